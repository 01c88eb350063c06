package jobqueue

import (
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// unit is the score of one second in a sorted set that is ordered by Unix time.
type unit float64

const seconds unit = 1

func (u unit) score(t time.Time) float64 { return float64(t.UnixMicro()) / 1e6 * float64(u) }

func (u unit) upTo(t time.Time) string { return strconv.FormatFloat(u.score(t), 'f', -1, 64) }

func (u unit) after(t time.Time) string { return "(" + u.upTo(t) }

// scheduled counts the due members of a sorted set of job IDs.
func (c *Count) scheduled(q *queue, key string, u unit) {
	c.add(&q.due, "zcount", key, "-inf", u.upTo(c.horizon))
	c.read(command{"zrangebyscore", key, u.after(c.horizon), "+inf", "withscores", "limit", 0, 1}, func(reply *redis.Cmd) {
		for _, next := range c.members(reply) {
			c.expect(next.score, u)
		}
	})
}

// scheduledPayloads is scheduled for a sorted set whose members may be whole jobs.
func (c *Count) scheduledPayloads(key string, u unit, then func(due int64)) {
	var due int64
	c.add(&due, "zcount", key, "-inf", u.upTo(c.horizon))
	c.read(command{"zcard", key}, func(reply *redis.Cmd) {
		then(due)
		if c.integer(reply) <= due {
			return
		}
		soon := func() { c.expect(u.score(c.horizon.Add(time.Second)), u) }
		c.readLarge([]command{{"zrange", key, due, due, "withscores"}}, soon, func(replies []*redis.Cmd) {
			for _, next := range c.members(replies[0]) {
				c.expect(next.score, u)
			}
		})
	})
}

// expect records that a job is due at a score beyond the horizon.
func (c *Count) expect(score float64, u unit) {
	const year = 365 * 24 * 3600 // a score may be infinite
	wait := min(max((score-u.score(c.horizon))/float64(u), 0), year)
	if in := time.Duration(wait*float64(time.Second)) + time.Millisecond; c.changesIn == 0 || in < c.changesIn {
		c.changesIn = in
	}
}

// leased counts running jobs in a sorted set of the times at which their leases expire.
func (c *Count) leased(q *queue, key string) {
	c.add(&q.running, "zcount", key, seconds.after(c.now), "+inf")
	c.add(&q.abandoned, "zcount", key, "-inf", seconds.upTo(c.now))
}

var (
	units   = map[string]unit{"seconds": seconds, "milliseconds": 1e3, "microseconds": 1e6, "nanoseconds": 1e9}
	unitKey = metadata.Key{
		Name: "dueTimeUnit", Choices: []string{"seconds", "milliseconds", "microseconds", "nanoseconds"},
		Meaning: "Count only the due members of a sorted set whose scores are Unix times in this unit.",
	}
	sortedSet = &Framework{Name: "due members of", count: func(c *Count) {
		c.scheduledPayloads(c.spec.queues, units[c.spec.scoreUnit], func(due int64) { c.shared.due = due })
	}}
)

// SortedSetKeys describes the metadata that ParseSortedSet reads.
func SortedSetKeys() []metadata.Key { return []metadata.Key{unitKey, lookaheadKey} }

// ParseSortedSet returns a Spec for the due members of a key, if the metadata selects that.
func ParseSortedSet(m *metadata.Map, key string) (Spec, bool) {
	if !m.Has(unitKey) {
		driver.WarnUnused(m, "it requires dueTimeUnit", lookaheadKey)
		return Spec{}, false
	}
	return Spec{framework: sortedSet, queues: key, scoreUnit: m.Text(unitKey), lookahead: m.Seconds(lookaheadKey)}, true
}
