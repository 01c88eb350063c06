package history

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// requiredACL is what history needs beyond the permissions of the state store.
const requiredACL = "+hgetall +hdel +rpush +ltrim +lrange +zadd +zcard +zrange +zremrangebyscore +info"

var (
	errDenied = errors.New("the Redis user lacks a permission; grant " + requiredACL + ", or set --history=0")
	errFull   = errors.New("the Redis server uses more than three quarters of its maxmemory, and the rest is left for scaling state; raise maxmemory")
)

// Pipeline is redisstore.Store.Pipeline.
type Pipeline func(ctx context.Context, queue func(redis.Pipeliner)) error

// NewRedis returns a store that all pods of an instance share. Its keys are:
//
//	dashpot:history:1:{INSTANCE}                          sorted set: KIND/NAMESPACE/NAME by last write
//	dashpot:history:1:{INSTANCE/KIND/NAMESPACE/NAME}      hash: the head of each trigger
//	dashpot:history:1:{INSTANCE/KIND/NAMESPACE/NAME}:N    list: ring N
func NewRedis(pipeline Pipeline, instance string) Store {
	return &redisStore{pipeline, "dashpot:history:1:{" + url.PathEscape(instance)}
}

type redisStore struct {
	pipeline Pipeline
	prefix   string
}

func (s *redisStore) index() string { return s.prefix + "}" }

func (s *redisStore) key(object decision.Ref) string { return s.prefix + "/" + member(object) + "}" }

func (s *redisStore) ringKey(object decision.Ref, r ring) string {
	return s.key(object) + ":" + strconv.Itoa(int(r))
}

func member(object decision.Ref) string {
	return object.Kind + "/" + object.Namespace + "/" + object.Name
}

func (s *redisStore) send(ctx context.Context, queue func(redis.Pipeliner)) error {
	err := s.pipeline(ctx, queue)
	if redis.HasErrorPrefix(err, "NOPERM") {
		return errDenied
	}
	return err
}

func (s *redisStore) prune(ctx context.Context, before time.Time) (int, error) {
	var count *redis.IntCmd
	err := s.send(ctx, func(p redis.Pipeliner) {
		p.ZRemRangeByScore(ctx, s.index(), "-inf", fmt.Sprint("(", before.Unix()))
		count = p.ZCard(ctx, s.index())
	})
	if err != nil {
		return 0, err
	}
	var info *redis.StringCmd
	// Some proxies reject INFO. The budget still applies there.
	if s.send(ctx, func(p redis.Pipeliner) { info = p.Info(ctx, "memory") }) == nil {
		if limit := infoNumber(info.Val(), "maxmemory"); limit > 0 && infoNumber(info.Val(), "used_memory") > limit/4*3 {
			return 0, errFull
		}
	}
	return int(count.Val()), nil
}

// infoNumber returns a field of INFO, or 0.
func infoNumber(info, field string) int64 {
	_, rest, _ := strings.Cut(info, "\n"+field+":")
	text, _, _ := strings.Cut(rest, "\r")
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func (s *redisStore) objects(ctx context.Context) ([]decision.Ref, error) {
	var members *redis.StringSliceCmd
	if err := s.send(ctx, func(p redis.Pipeliner) { members = p.ZRange(ctx, s.index(), 0, -1) }); err != nil {
		return nil, err
	}
	var objects []decision.Ref
	for _, m := range members.Val() {
		if parts := strings.SplitN(m, "/", 3); len(parts) == 3 {
			objects = append(objects, decision.Ref{Kind: parts[0], Namespace: parts[1], Name: parts[2]})
		}
	}
	return objects, nil
}

func (s *redisStore) heads(ctx context.Context, objects []decision.Ref) ([]map[string]string, error) {
	heads := make([]map[string]string, 0, len(objects))
	for batch := range slices.Chunk(objects, batchSize) {
		commands := make([]*redis.MapStringStringCmd, len(batch))
		err := s.send(ctx, func(p redis.Pipeliner) {
			for i, object := range batch {
				commands[i] = p.HGetAll(ctx, s.key(object))
			}
		})
		if err != nil {
			return nil, err
		}
		for _, c := range commands {
			heads = append(heads, c.Val())
		}
	}
	return heads, nil
}

func (s *redisStore) entries(ctx context.Context, object decision.Ref) ([]string, error) {
	var commands [ringCount]*redis.StringSliceCmd
	err := s.send(ctx, func(p redis.Pipeliner) {
		for r := range ringCount {
			commands[r] = p.LRange(ctx, s.ringKey(object, r), 0, -1)
		}
	})
	var entries []string
	for _, c := range commands {
		entries = append(entries, c.Val()...)
	}
	return entries, err
}

func (s *redisStore) write(ctx context.Context, updates []update, now time.Time, ttl time.Duration) error {
	return s.send(ctx, func(p redis.Pipeliner) {
		members := make([]redis.Z, len(updates))
		for i, u := range updates {
			members[i] = redis.Z{Score: float64(now.Unix()), Member: member(u.object)}
			s.queueUpdate(ctx, p, u, ttl)
		}
		p.ZAdd(ctx, s.index(), members...)
		p.PExpire(ctx, s.index(), ttl)
	})
}

func (s *redisStore) queueUpdate(ctx context.Context, p redis.Pipeliner, u update, ttl time.Duration) {
	for field, head := range u.heads {
		if head == "" {
			p.HDel(ctx, s.key(u.object), field)
		} else {
			p.HSet(ctx, s.key(u.object), field, head)
		}
	}
	p.PExpire(ctx, s.key(u.object), ttl)
	for r := range ringCount {
		key := s.ringKey(u.object, r)
		if len(u.push[r]) > 0 {
			p.RPush(ctx, key, u.push[r])
			p.PExpire(ctx, key, ttl)
		}
		if u.keep[r] > 0 {
			p.LTrim(ctx, key, -int64(u.keep[r]), -1)
		}
	}
}
