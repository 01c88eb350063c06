package redisstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// sampledSlots is enough keys that they are practically never all on one Cluster node.
const sampledSlots = 32

// Ready checks that Redis can serve as the store, by loading and swapping a key that expires
// at once. A read-only replica, for example, responds to PING but fails this check.
func (s *Store) Ready(ctx context.Context) error {
	key := s.checkKey(rand.Text())
	for _, step := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"ping Redis", func(ctx context.Context) error { return s.client.Ping(ctx).Err() }},
		{"read test keys from Redis", s.checkSlots},
		{"load a test key from Redis", func(ctx context.Context) error {
			_, err := s.runLoad(ctx, key, "")
			return err
		}},
		{"write a test key to Redis", func(ctx context.Context) error {
			_, err := swapScript.run(ctx, s.client, key, "", "", "check", 1)
			return err
		}},
	} {
		if err := s.doIdempotent(ctx, s.operationTimeout(), step.run); err != nil && !s.clusterIsDown(err) {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return nil
}

// clusterIsDown reports an outage of a correctly addressed Cluster, as during a failover. A
// pod that starts then must become ready, so that workloads can still scale up.
func (s *Store) clusterIsDown(err error) bool {
	_, cluster := s.client.(*redis.ClusterClient)
	return cluster && redis.IsClusterDownError(err)
}

// checkSlots detects a Cluster node addressed as a single server, which serves only some keys.
func (s *Store) checkSlots(ctx context.Context) error {
	if _, ok := s.client.(*redis.ClusterClient); ok {
		return nil
	}
	pipe := s.client.Pipeline()
	for i := range sampledSlots {
		pipe.HGet(ctx, s.checkKey(strconv.Itoa(i)), "version")
	}
	cmds, _ := pipe.Exec(ctx) // each command carries its error
	for _, cmd := range cmds {
		if err := cmd.Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	return nil
}

func (s *Store) checkKey(name string) string {
	return s.redisKey(scaling.Key{Ref: scaling.Ref{Kind: "Readiness", Name: name}})
}
