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
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Defaults of Options.
const (
	DefaultTimeout        = 50 * time.Millisecond
	DefaultConnectTimeout = 2 * time.Second
)

// Options configure a Store. Only Instance is required.
type Options struct {
	// Instance separates users of one Redis, such as two clusters.
	Instance string
	// Timeout limits each round trip. An operation that has to connect first may take eight
	// times as long, but at most one second longer.
	Timeout time.Duration
	// ConnectTimeout limits DNS, TCP and TLS for a new connection. The URL parameter
	// dial_timeout takes precedence.
	ConnectTimeout time.Duration
	TLS            TLSOptions
	// Logger receives the text of Redis' error responses, which returned errors omit.
	Logger *slog.Logger
}

func (o Options) withDefaults() Options {
	o.Timeout = cmp.Or(o.Timeout, DefaultTimeout)
	o.ConnectTimeout = cmp.Or(o.ConnectTimeout, DefaultConnectTimeout)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// Store is a scaling.Store in Redis. It is safe for concurrent use.
type Store struct {
	client   redis.UniversalClient
	pubsub   redis.UniversalClient // has a longer timeout
	bulk     redis.UniversalClient // for Pipeline
	instance string
	timeout  time.Duration
	decoded  *decoded
	log      *slog.Logger
	logged   *recent.Map[string, struct{}]
	// pipelineTime is set once the server has rejected TIME inside a script.
	pipelineTime atomic.Bool
}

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
// the password, or bad options; [Store.Ready] checks the server.
func Open(url string, o Options) (*Store, error) {
	if o.Instance == "" {
		return nil, errors.New("instance is empty; set a name that is unique among the installations sharing this Redis")
	}
	o = o.withDefaults()
	if min(o.Timeout, o.ConnectTimeout) < time.Millisecond {
		return nil, fmt.Errorf("--redis-timeout is %s and --redis-connect-timeout is %s; each must be at least 1ms", o.Timeout, o.ConnectTimeout)
	}
	target, err := parseURL(url)
	if err != nil {
		return nil, err
	}
	if err := o.TLS.validate(strings.HasPrefix(url, "rediss")); err != nil {
		return nil, err
	}
	return newStore(target, o), nil
}

func newStore(t target, o Options) *Store {
	pubsub, bulk := o, o
	pubsub.Timeout, bulk.Timeout = max(o.Timeout, pokeTimeout), max(o.Timeout, bulkTimeout)
	return &Store{
		client: t.connect(o), pubsub: t.connect(pubsub), bulk: t.connect(bulk), instance: o.Instance, timeout: o.Timeout, log: o.Logger,
		decoded: recent.New[string, *versioned](decodedFor), logged: recent.New[string, struct{}](time.Minute),
	}
}

// Close closes all connections. A running Subscribe then fails to reconnect until
// its context ends.
func (s *Store) Close() error { return errors.Join(s.client.Close(), s.pubsub.Close(), s.bulk.Close()) }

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
	err := s.doIdempotent(ctx, s.operationTimeout(), func(ctx context.Context) (err error) {
		reply, err = s.runLoad(ctx, name, string(known.version))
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
	err = s.do(ctx, s.operationTimeout(), func(ctx context.Context) error {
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
