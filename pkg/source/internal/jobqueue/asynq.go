package jobqueue

import "regexp"

var asynq = &Framework{
	Name: "asynq", prefix: "asynq", separator: ":",
	pattern: regexp.MustCompile(`^asynq:\{(?P<queue>.+)\}:(pending|active|scheduled|retry)$`),
	count: func(c *Count) {
		for _, q := range c.queues {
			base := c.spec.prefix + "{" + q.name + "}:"
			c.scheduled(q, base+"scheduled", seconds)
			c.scheduled(q, base+"retry", seconds)
			c.add(&q.waiting, "scard", base+"groups") // a worker aggregates each into one task
			c.add(&q.waiting, "llen", base+"pending")
			c.leased(q, base+"lease")
			c.add(&q.paused, "exists", base+"paused")
		}
	},
}
