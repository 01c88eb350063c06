package redissource

import (
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/jobqueue"
)

var lengthCommands = map[string]string{"list": "llen", "set": "scard", "zset": "zcard", "hash": "hlen"}

// collectionLength sends the commands of KEDA's script. A key that is deleted between the two
// has length 0.
var collectionLength = &measure{title: "list %s", start: func(q query) step {
	return step{command: []any{"type", q.key}, next: func(reply *redis.Cmd) step {
		kind, err := reply.Text()
		switch {
		case err != nil:
			return finish(0, err)
		case kind == "none":
			return finish(absent, nil)
		case lengthCommands[kind] == "":
			return finish(0, replyError("WRONGTYPE key is a "+kind))
		}
		return step{command: []any{lengthCommands[kind], q.key}, next: func(reply *redis.Cmd) step { return finish(reply.Int64()) }}
	}}
}}

var (
	listNameKey = metadata.Key{
		Name: "listName", Required: true, Format: "the name of a list, set, sorted set or hash",
		Meaning: "Key to measure; patterns are not supported. A missing key has length 0.",
	}
	listLengthKey     = driver.TargetKey("listLength", "Target entries per replica.")
	listActivationKey = driver.ActivationKey("activationListLength")
)

// listType is KEDA's redis, redis-cluster and redis-sentinel.
func listType(t topology, timeout time.Duration) driver.Type {
	return driver.Type{
		Name:     "redis" + string(t),
		Keys:     slices.Concat([]metadata.Key{listNameKey, listLengthKey, listActivationKey}, jobqueue.SortedSetKeys(), connectionKeys(t)),
		Interval: interval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			q := query{measure: collectionLength, key: m.Text(listNameKey), timeout: timeout}
			if spec, ok := jobqueue.ParseSortedSet(m, q.key); ok {
				q = jobQuery(spec, timeout)
			} else if hint := jobqueue.Hint(q.key); hint != "" {
				m.Warn("listName: %s", hint)
			}
			q = q.parse(m, t)
			return scaling.Trigger{
				Target:     driver.Target(m, listLengthKey),
				Activation: driver.Number(m, listActivationKey),
				Query:      q,
			}, "redis-" + q.key
		},
	}
}
