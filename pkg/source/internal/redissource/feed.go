package redissource

import (
	"bufio"
	"cmp"
	"context"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// heartbeat detects a connection that died without being closed.
	heartbeat      = 2 * time.Second
	reconnectPause = time.Second
	refusedPause   = time.Minute
)

// trackingOn is also the heartbeat: it is idempotent, and PING would need another permission.
var trackingOn = []string{"client", "tracking", "on"}

// feed is a connection on which one Redis node reports writes. Redis reports the first write
// to a key after the connection has read it, even if the key did not exist.
type feed struct {
	timeout  time.Duration
	ready    atomic.Bool
	requests chan feedRequest
	stop     <-chan struct{}
	ended    chan struct{}

	conn   net.Conn
	frames chan frame
	// listeners has the time of each subscription, by key. Only run's goroutine uses it.
	listeners map[string]map[scaling.Listener]time.Time
}

type feedRequest struct {
	subscriptions []subscription
	accepted      chan []bool
}

func newFeed(timeout time.Duration, stop <-chan struct{}) *feed {
	return &feed{
		timeout: timeout, requests: make(chan feedRequest), stop: stop, ended: make(chan struct{}),
		frames: make(chan frame), listeners: map[string]map[scaling.Listener]time.Time{},
	}
}

// subscribe returns which subscriptions Redis accepted, or nil without a response.
func (f *feed) subscribe(ctx context.Context, subscriptions []subscription) []bool {
	request := feedRequest{subscriptions, make(chan []bool, 1)}
	select {
	case f.requests <- request:
		select {
		case accepted := <-request.accepted:
			return accepted
		case <-ctx.Done():
		}
	case <-f.ended:
	case <-ctx.Done():
	}
	return nil
}

// run serves one connection, and returns how long to wait before the next.
func (f *feed) run(ctx context.Context, node *redis.Options) time.Duration {
	defer close(f.ended)
	ctx, cancel := context.WithTimeout(ctx, f.timeout)
	defer cancel()
	// The client's dialer applies the address rules and TLS, and asks Sentinel for the primary.
	conn, err := node.Dialer(ctx, "tcp", node.Addr)
	if err != nil {
		return reconnectPause
	}
	defer func() { _ = conn.Close() }()
	f.conn = conn
	go f.receive()
	began := time.Now()
	if !f.succeed(handshake(node)...) {
		if time.Since(began) >= f.timeout {
			return reconnectPause
		}
		return refusedPause // an error reply, or a proxy that disconnects
	}
	f.ready.Store(true)
	f.serve()
	f.ready.Store(false)
	f.notifyAll()
	return reconnectPause
}

func handshake(node *redis.Options) [][]string {
	hello := []string{"hello", "3"}
	if node.Password != "" {
		hello = append(hello, "auth", cmp.Or(node.Username, "default"), node.Password)
	}
	hello = append(hello, "setname", "dashpot-tracking")
	if node.DB != 0 {
		return [][]string{hello, {"select", strconv.Itoa(node.DB)}, trackingOn}
	}
	return [][]string{hello, trackingOn}
}

func (f *feed) receive() {
	defer close(f.frames)
	for r := bufio.NewReader(f.conn); ; {
		next, err := readFrame(r, 0)
		if err != nil {
			return
		}
		select {
		case f.frames <- next:
		case <-f.ended:
			return
		}
	}
}

// serve returns when the connection fails or is no longer needed.
func (f *feed) serve() {
	beat, sweep := time.Tick(heartbeat), time.Tick(scaling.TrackingLease)
	for alive := true; alive; {
		select {
		case request := <-f.requests:
			accepted := f.add(request.subscriptions)
			request.accepted <- accepted
			alive = accepted != nil
		case next := <-f.frames:
			alive = f.handlePush(next)
		case <-beat:
			alive = f.succeed(trackingOn)
		case now := <-sweep:
			f.expire(now)
			alive = len(f.listeners) > 0
		case <-f.stop:
			return
		}
	}
}

// add reads every key again, tracked or not: the reply shows whether its cluster slot has moved.
func (f *feed) add(subscriptions []subscription) []bool {
	commands, now := make([][]string, len(subscriptions)), time.Now()
	for i, s := range subscriptions {
		if f.listeners[s.key] == nil {
			f.listeners[s.key] = map[scaling.Listener]time.Time{}
		}
		f.listeners[s.key][s.listener] = now
		commands[i] = []string{"type", s.key}
	}
	return f.exchange(commands)
}

func (f *feed) succeed(commands ...[]string) bool {
	accepted := f.exchange(commands)
	return accepted != nil && !slices.Contains(accepted, false)
}

// exchange pipelines commands and returns which succeeded, or nil if the connection failed.
func (f *feed) exchange(commands [][]string) (accepted []bool) {
	var out []byte
	for _, command := range commands {
		out = appendCommand(out, command)
	}
	timer := time.AfterFunc(f.timeout, func() { _ = f.conn.Close() })
	defer timer.Stop()
	if _, err := f.conn.Write(out); err != nil {
		return nil
	}
	for len(accepted) < len(commands) {
		select {
		case next, open := <-f.frames:
			if !open {
				return nil
			}
			if !f.handlePush(next) {
				accepted = append(accepted, next.kind != '-')
			}
		case <-f.stop:
			return nil
		}
	}
	return accepted
}

// handlePush reports whether the frame is a push, and delivers it if it is an invalidation.
func (f *feed) handlePush(push frame) bool {
	if push.kind != '>' {
		return false
	}
	if len(push.items) == 2 && push.items[0].text == "invalidate" {
		keys := push.items[1].items
		if len(keys) == 0 { // FLUSHALL or FLUSHDB
			f.notifyAll()
		}
		for _, key := range keys {
			f.notify(key.text)
		}
	}
	return true
}

func (f *feed) notify(key string) {
	for listener := range f.listeners[key] {
		listener.Changed()
	}
	delete(f.listeners, key)
}

func (f *feed) notifyAll() {
	for key := range f.listeners {
		f.notify(key)
	}
}

func (f *feed) expire(now time.Time) {
	for key, listeners := range f.listeners {
		maps.DeleteFunc(listeners, func(_ scaling.Listener, since time.Time) bool { return now.Sub(since) > scaling.TrackingLease })
		if len(listeners) == 0 {
			delete(f.listeners, key)
		}
	}
}
