package watch

import (
	"context"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// safetyPoll is how often tracked triggers are read, for changes that a server does not report.
	safetyPoll = scaling.TrackingLease / 2
	// trackTimeout limits how long subscribing delays a read.
	trackTimeout = 250 * time.Millisecond
	// maxNotifications per safetyPoll switch a probe to polling for the rest of that period.
	// A key shared with busy queues is written constantly without activating the workload.
	maxNotifications = 5
)

// tracking is the subscription state of a probe.
type tracking struct {
	// skipUntil is when ticks read the probe again.
	skipUntil time.Time
	// stale is set if the value may have changed since the last read began.
	stale         bool
	notifications int
	countedSince  time.Time
}

// resumePolling makes the next tick read, whatever a read in flight returns.
func (t *tracking) resumePolling() { t.skipUntil, t.stale = time.Time{}, true }

// tick reports whether this tick has to read.
func (t *tracking) tick(now time.Time) bool {
	if now.Sub(t.countedSince) >= safetyPoll {
		t.notifications, t.countedSince = 0, now
	}
	return !now.Before(t.skipUntil)
}

type listener struct {
	watcher *Watcher
	probe   *probe
}

// Changed implements scaling.Listener.
func (l listener) Changed() {
	w, p := l.watcher, l.probe
	w.mu.Lock()
	defer w.mu.Unlock()
	p.resumePolling()
	if p.stream.inactive() && !p.queued[ticks] && p.notifications < maxNotifications {
		p.notifications++
		w.enqueue(p, ticks)
		w.wakeUp()
	}
}

// track subscribes to the queries of a batch, and returns the probes that are fully tracked.
func (w *Watcher) track(ctx context.Context, kind laneKind, batch []*probe) []*probe {
	if w.options.Tracker == nil || kind != ticks {
		return nil
	}
	batch = w.beginTracking(batch)
	listeners := make([]scaling.Listener, 0, len(batch))
	for _, p := range batch {
		for range p.triggers {
			listeners = append(listeners, listener{w, p})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, trackTimeout)
	defer cancel()
	subscribed := w.options.Tracker.Track(ctx, queriesOf(batch), listeners)
	var tracked []*probe
	for _, p := range batch {
		if !slices.Contains(subscribed[:len(p.triggers)], false) {
			tracked = append(tracked, p)
		}
		subscribed = subscribed[len(p.triggers):]
	}
	return tracked
}

// beginTracking marks the start of a read, and returns the probes that are worth tracking.
func (w *Watcher) beginTracking(batch []*probe) (quiet []*probe) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range batch {
		p.skipUntil, p.stale = time.Time{}, false
		if p.notifications < maxNotifications {
			quiet = append(quiet, p)
		}
	}
	return quiet
}

// pausePolling lets ticks skip tracked probes after a read that started at began.
func (w *Watcher) pausePolling(tracked []*probe, began time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range tracked {
		if !p.stale && p.answered && p.stream.inactive() {
			p.skipUntil = began.Add(p.idleFor())
		}
	}
}

// idleFor is how long the probe needs no read unless its data is written.
func (p *probe) idleFor() time.Duration {
	s := p.stream
	idle := safetyPoll - s.interval/2 // rounds to the nearest tick
	for _, i := range p.triggers {
		o := s.outcomes[i]
		// No write prompts the retry of a failed read or a failed evaluation.
		if o.Err != nil || s.policy.Triggers[i].Active(o.Value, o.Activity) {
			return 0
		}
		if o.ChangesIn > 0 {
			idle = min(idle, o.ChangesIn)
		}
	}
	return idle
}
