package jobqueue

import (
	"regexp"
	"slices"

	"github.com/redis/go-redis/v9"
	"github.com/tidwall/gjson"
)

var sidekiq = &Framework{
	Name: "sidekiq", separator: ":",
	pattern: regexp.MustCompile(`^((?P<prefix>.*sidekiq[^:]*):)?(queue:(?P<queue>.+)|schedule|retry)$`),
	count: func(c *Count) {
		sidekiqDue(c, c.spec.prefix+"schedule")
		sidekiqDue(c, c.spec.prefix+"retry")
		for _, q := range c.queues {
			c.add(&q.waiting, "llen", c.spec.prefix+"queue:"+q.name)
			c.add(&q.paused, "sismember", c.spec.prefix+"paused", q.name) // Sidekiq Pro
		}
		c.read(command{"scard", c.spec.prefix + "processes"}, func(reply *redis.Cmd) { sidekiqProcesses(c, c.integer(reply)) })
	},
}

// sidekiqDue reads a sorted set that holds the jobs of all queues.
func sidekiqDue(c *Count, key string) {
	load := func(n int64, tooLarge func(), then func([]string)) {
		c.readLarge([]command{{"zrange", key, 0, n - 1, "withscores"}}, tooLarge, func(replies []*redis.Cmd) {
			var jobs []string
			for _, m := range c.members(replies[0]) {
				if m.score <= seconds.score(c.horizon) {
					jobs = append(jobs, m.text)
				}
			}
			then(jobs)
		})
	}
	classify := func(job string) *int64 {
		if q := c.byName[gjson.Get(job, "queue").Str]; q != nil {
			return &q.due
		}
		return nil
	}
	c.scheduledPayloads(key, seconds, func(due int64) {
		c.sample(sample{total: due, load: load, classify: classify, unknown: &c.shared.due})
	})
}

// sidekiqProcesses reads the heartbeats, which expire 60 s after a process dies.
func sidekiqProcesses(c *Count, total int64) {
	if total == 0 {
		return
	}
	tooLarge := func() { c.shared.running += total }
	c.readLarge([]command{{"srandmember", c.spec.prefix + "processes", maxSample}}, tooLarge, func(replies []*redis.Cmd) {
		ids := c.texts(replies[0])
		heartbeats := make([]command, len(ids))
		for i, id := range ids {
			heartbeats[i] = command{"hmget", c.spec.prefix + id, "busy", "info"}
		}
		c.readLarge(heartbeats, tooLarge, func(replies []*redis.Cmd) {
			sidekiqRunning(c, ids, replies, func(running int64) { c.shared.running = c.extrapolate(running, maxSample, total) })
		})
	})
}

// sidekiqRunning reads the jobs of a process only if it also serves other queues.
func sidekiqRunning(c *Count, ids []string, heartbeats []*redis.Cmd, then func(running int64)) {
	var running, mixed int64
	var work []command
	ours := func(name gjson.Result) bool { return c.byName[name.Str] != nil }
	for i, id := range ids {
		fields := c.texts(heartbeats[i])
		if len(fields) != 2 {
			continue
		}
		busy, queues := gjson.Parse(fields[0]).Int(), gjson.Get(fields[1], "queues").Array()
		switch {
		case busy <= 0 || len(queues) > 0 && !slices.ContainsFunc(queues, ours):
		case len(queues) > 0 && len(slices.DeleteFunc(queues, ours)) == 0:
			running += busy
		case mixed+busy > maxSample:
			running, c.estimate = running+busy, true
		default:
			mixed += busy
			// The name of the hash depends on the version.
			work = append(work, command{"hvals", c.spec.prefix + id + ":work"}, command{"hvals", c.spec.prefix + id + ":workers"})
		}
	}
	if len(work) == 0 {
		then(running)
		return
	}
	c.readLarge(work, func() { then(running + mixed) }, func(replies []*redis.Cmd) {
		for _, reply := range replies {
			for _, job := range c.texts(reply) {
				if ours(gjson.Get(job, "queue")) {
					running++
				}
			}
		}
		then(running)
	})
}
