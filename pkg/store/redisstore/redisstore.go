// Package redisstore shares scaling state and activation requests between Dashpot pods
// through Redis: a single server, Sentinel or Cluster.
//
// The state of a key is one hash with the fields record (scaling.MarshalRecord) and
// version. Load and Swap each take one round trip. Redis does not resend a version that
// this process has cached.
//
// # Lost responses
//
// If the response to a Swap is lost, Redis may or may not have applied it. A retry would
// report a conflict with its own first attempt, so Swap is never retried. It returns an
// error, and the caller loads again and merges. A stalled server can apply the write
// later, but only if the version is still unchanged.
package redisstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// defaultTimeout is some 100 times what Redis needs within one network, and a tenth
// of what a caller of the evaluator is willing to wait.
const defaultTimeout = 50 * time.Millisecond

// Options configure a Store.
type Options struct {
	// Instance separates users of one Redis, such as two clusters. Required.
	Instance string
	// Timeout is the deadline of each operation, connecting included; 50 ms if zero.
	Timeout time.Duration
}

// Store is a scaling.Store in Redis. It is safe for concurrent use.
type Store struct {
	client   redis.UniversalClient
	instance string
	timeout  time.Duration
	decoded  *decoded
}

// errSlow is the cause of an operation's end when its own deadline passed, and not
// the caller's.
var errSlow = errors.New("timed out waiting for Redis")

// Open returns a store in the Redis that a URL names:
//
//	redis://[USER:PASSWORD@]HOST[:PORT][/DB]
//	redis-sentinel://[USER:PASSWORD@]HOST[:PORT][,HOST[:PORT]…][/DB]?master=NAME
//	redis-cluster://[USER:PASSWORD@]HOST[:PORT][,HOST[:PORT]…]
//
// and the same with TLS: rediss, rediss-sentinel, rediss-cluster. The ports default
// to 6379, that of a sentinel to 26379. The user and the password are those of the
// servers that keep the data; sentinels have their own in the parameters
// sentinel_username and sentinel_password. Of go-redis' parameters those apply that
// do not conflict with what a store promises: pool_size, dial_timeout, client_name
// and others.
//
// It connects on first use, so it fails only for a bad URL, naming the part and never
// the password, or bad options; [Store.Ready] tells whether Redis answers.
func Open(url string, o Options) (*Store, error) {
	if o.Instance == "" {
		return nil, errors.New("instance is empty; set a name that is unique among the installations sharing this Redis")
	}
	if o.Timeout == 0 {
		o.Timeout = defaultTimeout
	}
	if o.Timeout < time.Millisecond {
		return nil, fmt.Errorf("timeout is %s; it must be at least 1ms, or 0 for %s", o.Timeout, defaultTimeout)
	}
	target, err := parseURL(url)
	if err != nil {
		return nil, err
	}
	return &Store{
		client: target.connect(), instance: o.Instance, timeout: o.Timeout,
		decoded: recent.New[string, *versioned](decodedFor),
	}, nil
}

// Close closes all connections. A running Subscribe then fails to reconnect until
// its context ends.
func (s *Store) Close() error { return s.client.Close() }

// Ready returns nil if Redis answers, and why not otherwise. Of a Cluster it asks one
// node.
func (s *Store) Ready(ctx context.Context) error {
	if err := within(ctx, s.timeout, func(ctx context.Context) error { return s.client.Ping(ctx).Err() }); err != nil {
		return fmt.Errorf("ping Redis: %w", err)
	}
	return nil
}

// Load implements scaling.Store. Bytes that this release cannot read, a newer layout
// included, count as no record, but have a version and can be swapped over: a lost
// key costs blind time and heals with the next Swap, an error would last until the
// key expires.
func (s *Store) Load(ctx context.Context, key scaling.Key) (*scaling.Loaded, error) {
	name := s.redisKey(key)
	known, ok := s.decoded.Get(name)
	if !ok {
		known = &versioned{}
	}
	var reply any
	err := within(ctx, s.timeout, func(ctx context.Context) (err error) {
		reply, err = loadScript.run(ctx, s.client, name, string(known.version))
		return err
	})
	var loaded *scaling.Loaded
	if err == nil {
		loaded, err = parseLoaded(reply, known)
	}
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", key, err)
	}
	if loaded.Record != nil && loaded.Version != known.version {
		s.decoded.Put(name, &versioned{loaded.Version, loaded.Record})
	}
	return loaded, nil
}

// Swap implements scaling.Store. An error does not say whether the record was
// swapped: see Lost responses. A ttl below 1 ms is an error.
func (s *Store) Swap(ctx context.Context, key scaling.Key, version scaling.Version, next scaling.Record, ttl time.Duration) (bool, error) {
	if ttl < time.Millisecond {
		return false, fmt.Errorf("swap %s: ttl is %s; it must be at least 1ms", key, ttl)
	}
	data, err := scaling.MarshalRecord(next)
	if err != nil {
		return false, fmt.Errorf("swap %s: %w", key, err)
	}
	name, stored := s.redisKey(key), &versioned{scaling.Version(rand.Text()), &next}
	var swapped bool
	err = within(ctx, s.timeout, func(ctx context.Context) error {
		reply, err := swapScript.run(ctx, s.client, name, string(version), data, string(stored.version), ttl.Milliseconds())
		swapped = reply == int64(1)
		return err
	})
	if err != nil {
		return false, fmt.Errorf("swap %s: %w", key, err)
	}
	if swapped {
		s.decoded.Put(name, stored)
	}
	return swapped, nil
}

// within runs an operation against its deadline, and says if it was that which passed.
func within(ctx context.Context, timeout time.Duration, operation func(context.Context) error) error {
	limited, cancel := context.WithTimeoutCause(ctx, timeout, errSlow)
	defer cancel()
	err := limited.Err()
	if err == nil {
		err = operation(limited)
	}
	if err != nil && errors.Is(context.Cause(limited), errSlow) {
		return fmt.Errorf("%w (%s): %w", errSlow, timeout, err)
	}
	return err
}
