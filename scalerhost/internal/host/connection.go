package host

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"
)

// Sample is the result of one read. Target is the value per replica.
type Sample struct {
	Value, Target float64
	Active        bool
}

// Scaler reads one trigger. Its methods are never called concurrently. They may panic or
// ignore their context.
type Scaler interface {
	Read(ctx context.Context) (Sample, error)
	Close(ctx context.Context) error
}

// BuildFunc connects a scaler. The context lasts until the scaler is closed, because some
// scalers refresh tokens with it. The timeout is for each of the scaler's HTTP requests.
type BuildFunc func(ctx context.Context, t Trigger, timeout time.Duration) (Scaler, error)

type connection struct {
	scaler Scaler
	cancel context.CancelFunc
}

// attempt reads with c, or with a new connection if c is nil or fails: the server may have
// closed it since the last read. It returns a connection only on success.
func (p *pool) attempt(ctx context.Context, t Trigger, c *connection) (*connection, Sample, error) {
	for {
		fresh := c == nil
		var sample Sample
		err := p.recovering(func() (err error) {
			if fresh {
				if c, err = p.connect(ctx, t); err != nil {
					return err
				}
			}
			sample, err = c.scaler.Read(ctx)
			return err
		})
		if err == nil {
			return c, sample, nil
		}
		p.disconnect(ctx, c)
		if fresh || ctx.Err() != nil {
			return nil, Sample{}, err
		}
		c = nil
	}
}

func (p *pool) connect(ctx context.Context, t Trigger) (*connection, error) {
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	detach := context.AfterFunc(ctx, cancel)
	scaler, err := p.build(lifetime, t, p.timeout)
	if err != nil {
		return nil, err
	}
	detach()
	return &connection{scaler, cancel}, nil
}

func (p *pool) disconnect(ctx context.Context, c *connection) {
	if c == nil {
		return
	}
	defer c.cancel()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), p.timeout)
	defer cancel()
	_ = p.recovering(func() error { return c.scaler.Close(ctx) }) // a broken connection often fails to close
}

// recovering turns a panic into an error. It logs only the stack, which has no credentials.
func (p *pool) recovering(call func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			p.log.Error("scaler panicked", "stack", string(debug.Stack()))
			err = fmt.Errorf("the scaler panicked: %v; the scaler host's log has the stack", cause)
		}
	}()
	return call()
}
