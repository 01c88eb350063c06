package redissource

import (
	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// collectionLength reads the type and the length at one moment. Asked one after the
// other, a worker that takes the last element in between makes an error of a zero.
var collectionLength = &redisNumber{
	title: "list %s",
	script: redis.NewScript(`
local sizes = {list = 'LLEN', set = 'SCARD', zset = 'ZCARD', hash = 'HLEN'}
local kind = redis.call('TYPE', KEYS[1]).ok
if kind == 'none' then
  return -1
end
if not sizes[kind] then
  return redis.error_reply('WRONGTYPE key is a ' .. kind .. ', not a list, set, zset or hash')
end
return redis.call(sizes[kind], KEYS[1])
`),
}

var (
	listNameKey = metadata.Key{
		Name: "listName", Required: true, Format: "the name of a list, set, sorted set or hash",
		Meaning: "Key to measure; patterns are not supported. A missing key has length 0.",
	}
	listLengthKey     = driver.TargetKey("listLength", "Target entries per replica.")
	listActivationKey = driver.ActivationKey("activationListLength")
)

// listType is KEDA's redis, redis-cluster and redis-sentinel.
func listType(t topology) driver.Type {
	return driver.Type{
		Name:     "redis" + string(t),
		Keys:     append([]metadata.Key{listNameKey, listLengthKey, listActivationKey}, connectionKeys(t)...),
		Interval: interval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			q := newQuery(parseServer(m, t), collectionLength, m.Text(listNameKey), "")
			return scaling.Trigger{
				Target:     driver.Target(m, listLengthKey),
				Activation: driver.Number(m, listActivationKey),
				Query:      q,
			}, "redis-" + q.key
		},
	}
}
