// Package connpool shares clients between reads and closes idle ones.
package connpool

import (
	"errors"
	"sync"
	"time"
)

// ErrClosed is returned by Acquire after Close.
var ErrClosed = errors.New("closed")

// Pool keeps one reference-counted client per key.
type Pool[K comparable, C any] struct {
	idle  time.Duration
	open  func(K) (C, error)
	close func(C)

	mu      sync.Mutex
	closed  bool
	clients map[K]*pooled[C]
}

type pooled[C any] struct {
	client C
	users  int
	// expiry closes the client once nobody has used it for long.
	expiry *time.Timer
}

// New returns a Pool that closes a client after it has been unused for the idle time. The open
// function must not block.
func New[K comparable, C any](idle time.Duration, open func(K) (C, error), closeClient func(C)) *Pool[K, C] {
	return &Pool[K, C]{idle: idle, open: open, close: closeClient, clients: map[K]*pooled[C]{}}
}

// Acquire returns the key's client and a function that releases it.
func (p *Pool[K, C]) Acquire(key K) (client C, release func(), err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return client, nil, ErrClosed
	}
	c, ok := p.clients[key]
	if !ok {
		if client, err = p.open(key); err != nil {
			return client, nil, err
		}
		c = &pooled[C]{client: client}
		p.clients[key] = c
	}
	if c.expiry != nil {
		c.expiry.Stop()
	}
	c.users++
	return c.client, func() { p.release(key, c) }, nil
}

func (p *Pool[K, C]) release(key K, c *pooled[C]) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.users--
	switch {
	case c.users > 0 || p.closed:
	case c.expiry == nil:
		c.expiry = time.AfterFunc(p.idle, func() { p.expire(key, c) })
	default:
		c.expiry.Reset(p.idle)
	}
}

// expire closes a client unless it has been acquired again.
func (p *Pool[K, C]) expire(key K, c *pooled[C]) {
	p.mu.Lock()
	unused := c.users == 0 && p.clients[key] == c
	if unused {
		delete(p.clients, key)
	}
	p.mu.Unlock()
	if unused {
		p.close(c.client)
	}
}

// Close closes all clients, including those in use.
func (p *Pool[K, C]) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for _, c := range p.clients {
		if c.expiry != nil {
			c.expiry.Stop()
		}
		p.close(c.client)
	}
	clear(p.clients)
}
