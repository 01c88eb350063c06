package redissource

import (
	"cmp"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

var streamLength = &measure{title: "stream %s length", start: func(q query) step {
	return step{command: []any{"xlen", q.key}, next: func(reply *redis.Cmd) step {
		length, err := reply.Int64()
		return finish(cmp.Or(length, absent), err) // XLEN cannot tell empty from missing
	}}
}}

// streamPending fails if the stream exists without the group: nothing would ever be pending,
// and 0 would hide that.
var streamPending = &measure{title: "stream %s pending in group %s", start: func(q query) step {
	return step{command: []any{"xpending", q.key, q.group}, next: func(reply *redis.Cmd) step {
		summary, err := reply.Slice()
		if redis.HasErrorPrefix(err, "NOGROUP") {
			return step{command: []any{"type", q.key}, next: func(reply *redis.Cmd) step {
				if reply.Val() == "none" {
					return finish(absent, nil)
				}
				return finish(0, err)
			}}
		}
		if len(summary) > 0 {
			if pending, ok := summary[0].(int64); ok {
				return finish(pending, nil)
			}
		}
		return finish(0, cmp.Or(err, errMalformed))
	}}
}}

var (
	streamKey = metadata.Key{
		Name: "stream", Required: true, Format: "the name of a stream",
		Meaning: "Stream to measure. A missing stream counts as empty.",
	}
	groupKey = metadata.Key{
		Name:    "consumerGroup",
		Meaning: "Consumer group to measure. If unset, the value is the stream length.",
	}
	streamLengthKey = driver.TargetKey("streamLength", "Target stream entries per replica. Used without consumerGroup.")
	pendingKey      = driver.TargetKey("pendingEntriesCount", "Target unacknowledged entries per replica. Used with consumerGroup unless lagCount is set.")
	lagKey          = metadata.Key{
		Name: "lagCount", Kind: metadata.Number, Range: metadata.Range{Min: 0.001, Max: driver.MaxTarget},
		Meaning: "Target undelivered entries per replica. Requires consumerGroup. 0 means unset.",
	}
	lagActivationKey = driver.ActivationKey("activationLagCount")
)

// streamType is KEDA's redis-streams, redis-cluster-streams and
// redis-sentinel-streams.
func streamType(t topology, timeout time.Duration) driver.Type {
	return driver.Type{
		Name:     "redis" + string(t) + "-streams",
		Keys:     append([]metadata.Key{streamKey, groupKey, lagKey, pendingKey, streamLengthKey, lagActivationKey}, connectionKeys(t)...),
		Interval: interval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			figure, perReplica := streamNumber(m)
			q := query{measure: figure, key: m.Text(streamKey), group: m.Text(groupKey), timeout: timeout}.parse(m, t)
			return scaling.Trigger{
				Target:     perReplica,
				Activation: driver.Number(m, lagActivationKey),
				Query:      q,
			}, "redis-streams-" + q.key
		},
	}
}

// streamNumber selects the measure as KEDA does, and ignores the targets of the others.
func streamNumber(m *metadata.Map) (*measure, algorithm.Milli) {
	lag, err := strconv.ParseFloat(m.Text(lagKey), 64)
	switch {
	case !m.Has(groupKey):
		driver.WarnUnused(m, "without consumerGroup, streamLength is the target", pendingKey, lagKey)
		return streamLength, driver.Target(m, streamLengthKey)
	case m.Has(lagKey) && (lag != 0 || err != nil):
		driver.WarnUnused(m, "with consumerGroup and lagCount, lagCount is the target", pendingKey, streamLengthKey)
		return streamLag, driver.Target(m, lagKey)
	}
	driver.WarnUnused(m, "with consumerGroup and without lagCount, pendingEntriesCount is the target", streamLengthKey)
	return streamPending, driver.Target(m, pendingKey)
}
