package redisstore

import (
	"context"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// pipelinedLoadScript is loadScript for servers that reject TIME inside Lua. It is not the
// default, because a proxy may reject a plain TIME or send it to another shard.
var pipelinedLoadScript = func() script {
	s := newScript(strings.ReplaceAll(loadScript.text, ", redis.call('TIME')", ""))
	s.appendTime = true
	return s
}()

// runLoad runs whichever load script the server supports. Servers word their rejection of
// TIME differently, so the test is whether the other script works.
func (s *Store) runLoad(ctx context.Context, key, version string) (any, error) {
	if !s.pipelineTime.Load() {
		reply, err := loadScript.run(ctx, s.client, key, version)
		if err == nil || !isReply(err) || !slices.Contains([]string{"ERR", "NOPERM"}, replyCode(err)) {
			return reply, err
		}
	}
	reply, err := pipelinedLoadScript.run(ctx, s.client, key, version)
	if err == nil {
		s.pipelineTime.Store(true)
	}
	return reply, err
}

// timedCmd is a command that clockHook follows with TIME.
type timedCmd struct {
	once
	clock *redis.Cmd
}

// clockHook sends a timedCmd and TIME in one round trip. It works below the Cluster client,
// which would route TIME to a random node with a different clock.
type clockHook struct{ server *redis.Client }

// ProcessHook implements redis.Hook.
func (h clockHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if _, ok := cmd.(timedCmd); !ok {
			return next(ctx, cmd)
		}
		_, err := h.server.Pipelined(ctx, func(p redis.Pipeliner) error { return p.Process(ctx, cmd) })
		return err
	}
}

// ProcessPipelineHook implements redis.Hook. It also sees the pipeline of an ASK redirect.
func (clockHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		timed, ok := cmds[len(cmds)-1].(timedCmd)
		if !ok {
			return next(ctx, cmds)
		}
		if err := next(ctx, append(slices.Clip(cmds), timed.clock)); err != nil {
			return err
		}
		if err := timed.Err(); err != nil {
			return err
		}
		return timed.clock.Err()
	}
}

// DialHook implements redis.Hook.
func (clockHook) DialHook(next redis.DialHook) redis.DialHook { return next }
