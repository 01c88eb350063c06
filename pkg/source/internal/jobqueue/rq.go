package jobqueue

import "regexp"

var rq = &Framework{
	Name: "rq", prefix: "rq", separator: ":",
	pattern: regexp.MustCompile(`^rq:(queue|wip|scheduled):(?P<queue>.+)$`),
	count: func(c *Count) {
		for _, q := range c.queues {
			c.scheduled(q, c.spec.prefix+"scheduled:"+q.name, seconds) // includes retries
			c.add(&q.waiting, "llen", c.spec.prefix+"queue:"+q.name)
			c.leased(q, c.spec.prefix+"wip:"+q.name)
		}
		c.add(&c.shared.paused, "exists", c.spec.prefix+"suspended")
	},
}
