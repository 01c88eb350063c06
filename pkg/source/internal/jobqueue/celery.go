package jobqueue

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/tidwall/gjson"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

var (
	separatorKey = metadata.Key{
		Name:    "prioritySeparator",
		Meaning: "The sep of broker_transport_options, if the application sets it.",
	}
	visibilityKey = metadata.Key{
		Name: "visibilityTimeout", Kind: metadata.Seconds, Range: metadata.Range{Min: 1, Max: 366 * 86400}, Default: "3600",
		Meaning: "The visibility_timeout of broker_transport_options. An unacknowledged task counts for this long.",
	}
)

type celeryOptions struct {
	separator  string
	visibility time.Duration
}

// String lists the options that differ from the defaults.
func (o celeryOptions) String() (text string) {
	if o.separator != "" {
		text += fmt.Sprintf(" separator %q", o.separator)
	}
	if o.visibility != 0 && o.visibility != time.Hour {
		text += " visibility " + o.visibility.String()
	}
	return text
}

var celery = &Framework{
	Name:    "celery",
	pattern: regexp.MustCompile(`^(?P<queue>celery)(:\d)?$|^(?P<queue>.+)\x06\x16\d$|^unacked(_index)?$`),
	keys:    []metadata.Key{separatorKey, visibilityKey},
	parse: func(m *metadata.Map, s *Spec) {
		s.celery = celeryOptions{m.Text(separatorKey), m.Seconds(visibilityKey)}
	},
	count: func(c *Count) {
		c.remark = "running tasks are visible only with task_acks_late"
		separator := cmp.Or(c.spec.celery.separator, "\x06\x16")
		for _, q := range c.queues {
			celeryWaiting(c, q, c.spec.prefix+q.name)
			for priority := 1; priority <= 9; priority++ { // covers any priority_steps
				celeryWaiting(c, q, c.spec.prefix+q.name+separator+strconv.Itoa(priority))
			}
		}
		celeryUnacked(c)
	},
}

// celeryETA returns when a message is due. ok is false for an immediate task.
func celeryETA(message string) (eta time.Time, ok bool) {
	eta, err := time.Parse(time.RFC3339, gjson.Get(message, "headers.eta").Str)
	return eta, err == nil
}

// celeryDue returns the sum for a scheduled task, or nil if it is not due.
func celeryDue(c *Count, q *queue, eta time.Time) *int64 {
	if eta.After(c.horizon) {
		c.expect(seconds.score(eta), seconds)
		return nil
	}
	return &q.due
}

// celeryWaiting counts a list, which also holds the scheduled tasks while no worker runs. To
// keep an ordinary backlog cheap, the list is sampled only if a task at either end has an ETA.
func celeryWaiting(c *Count, q *queue, key string) {
	load := func(n int64, tooLarge func(), then func([]string)) {
		c.readLarge([]command{{"lrange", key, 0, n - 1}}, tooLarge, func(replies []*redis.Cmd) { then(c.texts(replies[0])) })
	}
	classify := func(message string) *int64 {
		if eta, ok := celeryETA(message); ok {
			return celeryDue(c, q, eta)
		}
		return &q.waiting
	}
	c.read(command{"llen", key}, func(reply *redis.Cmd) {
		length := c.integer(reply)
		if length == 0 {
			return
		}
		countAll := func() { q.waiting += length }
		c.readLarge([]command{{"lrange", key, 0, 0}, {"lrange", key, -1, -1}}, countAll, func(ends []*redis.Cmd) {
			for _, message := range slices.Concat(c.texts(ends[0]), c.texts(ends[1])) {
				if _, ok := celeryETA(message); ok {
					c.sample(sample{total: length, load: load, classify: classify, unknown: &q.waiting})
					return
				}
			}
			countAll()
		})
	})
}

// celeryUnacked counts the tasks that workers hold. All queues share one hash of messages and
// one index of delivery times.
func celeryUnacked(c *Count) {
	index, oldest := c.spec.prefix+"unacked_index", c.now.Add(-c.spec.celery.visibility)
	load := func(n int64, tooLarge func(), then func([]string)) {
		c.readLarge([]command{{"zrange", index, -n, -1, "withscores"}}, tooLarge, func(replies []*redis.Cmd) {
			get := command{"hmget", c.spec.prefix + "unacked"}
			for _, tag := range c.members(replies[0]) {
				if tag.score > seconds.score(oldest) {
					get = append(get, tag.text)
				}
			}
			if len(get) > 2 {
				c.readLarge([]command{get}, tooLarge, func(replies []*redis.Cmd) { then(c.texts(replies[0])) })
			}
		})
	}
	classify := func(entry string) *int64 { // [message, exchange, routing key]
		q := c.byName[gjson.Get(entry, "2").Str]
		if q == nil {
			if gjson.Get(entry, "1").Str == "" {
				return nil
			}
			q, c.estimate = &c.shared, true // a named exchange can route to any queue
		}
		if eta, ok := celeryETA(gjson.Get(entry, "0").Raw); ok && eta.After(c.now) {
			return celeryDue(c, q, eta)
		}
		return &q.running
	}
	c.read(command{"zcount", index, seconds.after(oldest), "+inf"}, func(reply *redis.Cmd) {
		c.sample(sample{total: c.integer(reply), load: load, classify: classify, unknown: &c.shared.running})
	})
}
