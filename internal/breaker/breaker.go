// Package breaker is a circuit breaker for calls to one server.
//
// It opens after a number of consecutive failures and rejects calls for a pause. It then
// admits one call as a probe. Any success closes it. The pause does not grow: a single
// probe does not burden a server, and scaling should resume as soon as the server does.
package breaker

import (
	"sync"
	"time"
)

// Pacing selects the event from which the pause before the next probe is measured.
type Pacing int

const (
	// FromProbeEnd admits one probe at a time, however long it takes. Every probe must
	// end with Success, Failure or Cancel.
	FromProbeEnd Pacing = iota
	// FromProbeStart admits probes at a fixed rate. They need not report a result.
	FromProbeStart
	// FromLastFailure is FromProbeStart, except that every failure restarts the pause.
	FromLastFailure
)

// Config configures a Breaker.
type Config struct {
	// Threshold is the number of consecutive failures that opens the breaker.
	Threshold int
	Pause     time.Duration
	Pacing    Pacing
}

// Breaker is a circuit breaker. It is safe for concurrent use.
type Breaker struct {
	config Config

	mu        sync.Mutex
	failures  int
	cause     error
	nextProbe time.Time
	probing   bool // FromProbeEnd only
}

// New returns a closed Breaker.
func New(config Config) *Breaker { return &Breaker{config: config} }

// Allow admits a call, or rejects it with the last failure. The failure is not wrapped, so
// one outage produces one message. Pass probe on to Failure or Cancel.
func (b *Breaker) Allow(now time.Time) (probe bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.rejection(now); err != nil || !b.open() {
		return false, err
	}
	if b.config.Pacing == FromProbeEnd {
		b.probing = true
	} else {
		b.nextProbe = now.Add(b.config.Pause)
	}
	return true, nil
}

// Err returns the error that Allow would return, without starting a probe.
func (b *Breaker) Err(now time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.rejection(now)
}

// Success records a response from the server and closes the breaker.
func (b *Breaker) Success() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failures, b.cause, b.probing = 0, nil, false
}

// Failure records a call that got no response. The cause must not be nil.
func (b *Breaker) Failure(now time.Time, probe bool, cause error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if probe {
		b.probing = false
	} else if b.open() && b.config.Pacing == FromProbeEnd {
		return // the call started before the breaker opened
	}
	if !b.open() || b.config.Pacing != FromProbeStart {
		b.nextProbe = now.Add(b.config.Pause)
	}
	b.failures++
	b.cause = cause
}

// Cancel records a call that ended for a reason unrelated to the server.
func (b *Breaker) Cancel(probe bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if probe {
		b.probing = false
	}
}

func (b *Breaker) open() bool { return b.failures >= b.config.Threshold }

func (b *Breaker) rejection(now time.Time) error {
	if b.open() && (b.probing || now.Before(b.nextProbe)) {
		return b.cause
	}
	return nil
}
