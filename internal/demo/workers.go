package demo

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/alicebob/miniredis/v2"
)

// ticksPerUnit is how often the simulated workload moves.
const ticksPerUnit = 100

// queue is a real Redis protocol server with one list.
type queue struct{ server *miniredis.Miniredis }

func newQueue() (*queue, error) {
	server := miniredis.NewMiniRedis()
	if err := server.StartAddr("127.0.0.1:0"); err != nil {
		return nil, fmt.Errorf("start the built-in queue: %w", err)
	}
	return &queue{server}, nil
}

// pop takes a job, and reports whether there was one.
func (q *queue) pop() bool {
	_, err := q.server.Lpop("jobs")
	return err == nil
}

func (q *queue) length() int {
	jobs, err := q.server.List("jobs")
	if err != nil {
		return 0 // an empty list is no key
	}
	return len(jobs)
}

// run lets jobs arrive and the replicas take them until the context ends. arrived is called
// when a job arrives in the empty queue.
func (q *queue) run(ctx context.Context, s script, w *world, arrived func()) {
	ticker := time.NewTicker(s.unit / ticksPerUnit)
	defer ticker.Stop()
	arrivals := s.arrivals()
	var running []time.Duration // when each job ends
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now, waiting := time.Since(w.start), q.length()
		for ; len(arrivals) > 0 && arrivals[0] <= now; arrivals = arrivals[1:] {
			_, _ = q.server.Push("jobs", "job") // the key is a list and stays one
		}
		if waiting == 0 && q.length() > 0 {
			arrived()
		}
		running = slices.DeleteFunc(running, func(end time.Duration) bool { return end <= now })
		for len(running) < int(w.count()) && q.pop() {
			running = append(running, now+s.jobDuration())
		}
	}
}
