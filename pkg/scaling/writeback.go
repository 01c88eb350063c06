package scaling

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
)

const (
	writeBackEvery = time.Second
	// maxWriteFailures consecutive errors end a round: the store is still down.
	maxWriteFailures = 5
)

// writeBack stores records that were decided offline as soon as the store is available.
// Waiting for the next request is not enough: it may reach another pod, which would scale
// a workload to zero without knowing that this pod has just activated it.
type writeBack struct {
	store  Store
	memory *memory

	mu     sync.Mutex
	timer  *time.Timer // nil unless a round is scheduled or running
	cancel context.CancelFunc
	rounds sync.WaitGroup
	closed bool
}

// schedule starts the rounds, unless they are running.
func (w *writeBack) schedule() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil && !w.closed {
		w.timer = time.AfterFunc(writeBackEvery, w.round)
	}
}

// round writes all dirty keys, and repeats until there are none.
func (w *writeBack) round() {
	w.mu.Lock()
	defer w.mu.Unlock()
	keys := w.memory.dirty()
	if len(keys) == 0 || w.closed {
		w.timer = nil
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	timer := w.timer
	w.cancel = cancel
	w.rounds.Go(func() {
		defer cancel()
		_ = w.writeAll(ctx, keys) // the next round retries, and decisions report the outage
		timer.Reset(writeBackEvery)
	})
}

// flush ends the rounds and writes the remaining keys.
func (w *writeBack) flush(ctx context.Context) error {
	w.mu.Lock()
	w.closed = true
	if w.cancel != nil {
		w.cancel()
	}
	w.mu.Unlock()
	w.rounds.Wait()
	var err error
	for attempt := 0; ; attempt++ {
		keys := w.memory.dirty()
		if len(keys) == 0 {
			return nil
		}
		if err != nil || attempt == maxSwaps {
			return fmt.Errorf("could not save the scaling state of %d policies: %w", len(keys), cmp.Or(err, errConflict))
		}
		err = w.writeAll(ctx, keys)
	}
}

// writeAll returns the last error of the store.
func (w *writeBack) writeAll(ctx context.Context, keys map[Key]time.Duration) (last error) {
	failures := 0
	for key, ttl := range keys {
		err := w.write(ctx, key, ttl)
		if err == nil {
			failures = 0
			continue
		}
		last = err
		if failures++; failures == maxWriteFailures {
			break
		}
	}
	return last
}

// write merges the local record into the stored one. After a conflict the key stays dirty.
func (w *writeBack) write(ctx context.Context, key Key, ttl time.Duration) error {
	sent := time.Now()
	loaded, err := w.store.Load(ctx, key)
	if err != nil {
		return err
	}
	var view keystate.View
	w.memory.update(key, func(s *slot, now time.Time) {
		s.Loaded(keystate.Reply{Record: loaded.Record, Now: loaded.Now, Sent: sent}, &view, now)
	})
	record := view.WriteBack(loaded.Record)
	swapped, err := w.store.Swap(ctx, key, loaded.Version, record, ttl)
	if swapped {
		w.memory.update(key, func(s *slot, now time.Time) { s.WrittenBack(&record, &view, now) })
	}
	return err
}
