package jobqueue

import (
	"regexp"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// bullUnit is milliseconds, followed by 12 bits that order the jobs of one millisecond.
const bullUnit unit = 1000 << 12

// bullMQ also reads Bull, which keeps prioritized jobs in the wait list.
var bullMQ = &Framework{
	Name: "bullmq", prefix: "bull", separator: ":",
	pattern: regexp.MustCompile(`^(?P<prefix>.+):(?P<queue>[^:]+):(wait|prioritized)$|^(?P<prefix>\{?bull\}?):(?P<queue>.+):(active|delayed|paused|priority)$`),
	count: func(c *Count) {
		for _, q := range c.queues {
			base := c.spec.prefix + q.name + ":"
			c.scheduled(q, base+"delayed", bullUnit)
			bullWaiting(c, q, base+"paused") // pausing renames the list before BullMQ 6
			bullWaiting(c, q, base+"wait")
			c.add(&q.waiting, "zcard", base+"prioritized")
			bullRunning(c, q, base)
			c.add(&q.paused, "hexists", base+"meta", "paused")
			c.add(&q.paused, "exists", base+"meta-paused") // Bull
		}
	},
}

// isBullMarker recognizes the list entry with which BullMQ 4 signals its workers.
func isBullMarker(id string) bool { return strings.HasPrefix(id, "0:") }

func bullWaiting(c *Count, q *queue, key string) {
	c.read(command{"llen", key}, func(reply *redis.Cmd) {
		length := c.integer(reply)
		if length == 0 {
			return
		}
		q.waiting += length
		c.read(command{"lrange", key, -1, -1}, func(reply *redis.Cmd) {
			if slices.ContainsFunc(c.texts(reply), isBullMarker) {
				q.waiting--
			}
		})
	})
}

// bullRunning counts the active jobs that are locked. A dead worker's jobs stay in the list,
// but their locks expire.
func bullRunning(c *Count, q *queue, base string) {
	var active int64
	c.add(&active, "llen", base+"active")
	c.read(command{"lrange", base + "active", 0, maxIDs - 1}, func(reply *redis.Cmd) {
		exists := command{"exists"}
		for _, id := range c.texts(reply) {
			exists = append(exists, base+id+":lock")
		}
		if len(exists) == 1 {
			return
		}
		c.read(exists, func(reply *redis.Cmd) {
			q.running = c.extrapolate(c.integer(reply), maxIDs, active)
			q.abandoned = max(active-q.running, 0)
		})
	})
}
