package simulate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// DefaultSync is the HPA controller's default sync period.
const DefaultSync = 15 * time.Second

// Options describe the cluster, and the part of a run that is measured.
type Options struct {
	// Sync is the HPA's sync period. The default is DefaultSync.
	Sync time.Duration
	// Aligned puts the HPA's syncs at multiples of Sync. Otherwise they are half a period later,
	// which gives the average delay after one of KEDA's polls.
	Aligned bool
	// Startup is the time from creating a pod until it is ready.
	Startup time.Duration
	// From is when the Summary starts to count.
	From time.Duration
}

// run is the state of one simulation.
type run struct {
	*Workload
	Options
	load    *Load
	signals []signal
	served  []served
	hpa     hpa
	queue   queue

	now, nextSync, nextPoll time.Duration
	replicas                int32
	direction               int
	// lastActive is KEDA's lastActiveTime.
	lastActive time.Duration
	result     Result
}

// Run replays a load. The same arguments give the same result.
func (w *Workload) Run(ctx context.Context, load *Load, o Options) (*Result, error) {
	if o.Sync = cmp.Or(o.Sync, DefaultSync); o.Sync < time.Second || o.Sync > time.Hour {
		return nil, fmt.Errorf("--hpa-sync is %v; use 1s to 1h", o.Sync)
	}
	if o.Startup < 0 || o.Startup > 24*time.Hour {
		return nil, fmt.Errorf("--startup is %v; use 0s to 24h", o.Startup)
	}
	signals, _, err := w.signals(load)
	if err != nil {
		return nil, err
	}
	r := &run{Workload: w, Options: o, load: load, signals: signals, queue: queue{jobs: load.Jobs, concurrency: load.Concurrency}}
	r.start()
	for steps := 0; r.now < load.Length; steps++ {
		if steps%1024 == 0 && ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if r.now == r.nextSync {
			r.sync()
		}
		if r.now == r.nextPoll {
			r.poll()
		}
		r.watch()
		r.advance(r.nextEvent())
	}
	return r.finish(), nil
}

// start assumes that the workload has been running before the trace, and fits its first load.
func (r *run) start() {
	r.advance(0)
	needed := 0.0
	for i := range r.signals {
		if value, active := r.read(i); active && r.signals[i].counts == "" {
			needed = max(needed, value/r.signals[i].target.Float())
		}
	}
	if r.load.HasJobs() {
		first := r.load.Until(min(time.Minute, r.load.Length))
		needed = max(needed, first.WorkHours(0)/first.Length.Hours())
	}
	switch {
	case needed > 0 || !r.toZero:
		r.replicas = max(int32(min(math.Ceil(needed), float64(r.bounds.Max))), r.bounds.Min)
	case r.keda != nil:
		r.replicas, r.lastActive = r.keda.idle, -r.keda.cooldown
	}
	r.queue.scale(int(r.replicas), 0)
	r.queue.advance(0)
	r.result.Changes = []Change{{Replicas: r.replicas}}
	r.startHPA()
	r.startMetrics()
	if !r.Aligned {
		r.nextSync = r.Sync / 2
	}
	if !r.polls() {
		r.nextPoll = never
	}
}

func (r *run) nextEvent() time.Duration {
	next := min(r.nextSync, r.nextPoll, r.nextWatch(), r.queue.nextReady(), r.load.Length)
	for i := range r.signals {
		next = min(next, r.signals[i].nextSample())
	}
	if r.now < r.From {
		next = min(next, r.From)
	}
	return next
}

// advance moves to a time before which neither the replicas nor a sample change.
func (r *run) advance(to time.Duration) {
	if r.replicas == 0 {
		r.result.AtZero += Seconds(to - r.now)
	}
	if !r.load.HasJobs() && r.underProvisioned() {
		r.result.UnderProvisioned += Seconds(to - r.now)
	}
	r.queue.advance(to)
	for i := range r.signals {
		r.signals[i].advance(to)
	}
	if r.now < r.From && to == r.From {
		r.result.Summary, r.queue.usage = Summary{}, usage{}
	}
	r.now = to
}

func (r *run) underProvisioned() bool {
	for i := range r.signals {
		s, pods := &r.signals[i], r.queue.ready
		if s.valueType {
			pods = min(pods, 1)
		}
		if s.value > s.target.Float()*float64(pods)*(1+algorithm.DefaultTolerance) {
			return true
		}
	}
	return false
}

func (r *run) scale(replicas int32) {
	direction := cmp.Compare(replicas, r.replicas)
	if direction == 0 {
		return
	}
	r.result.ScaleEvents++
	if direction == -r.direction {
		r.result.DirectionChanges++
	}
	if r.replicas == 0 {
		r.result.ColdStarts++
	}
	r.replicas, r.direction = replicas, direction
	r.result.Changes = append(r.result.Changes, Change{Seconds(r.now), replicas})
	r.queue.scale(int(replicas), r.Startup)
	r.queue.advance(r.now)
}

func (r *run) finish() *Result {
	q, result := &r.queue, r.result
	result.ReplicaHours = q.podSeconds / 3600
	if r.load.HasJobs() {
		for _, job := range q.jobs[q.started:q.arrived] {
			q.waits.add(r.now - job.At)
		}
		result.UnderProvisioned = Seconds(q.backlogged)
		result.Jobs = &Jobs{
			WaitP50: Seconds(q.waits.percentile(0.5)), WaitP95: Seconds(q.waits.percentile(0.95)), WaitP99: Seconds(q.waits.percentile(0.99)),
			MaxBacklog: q.maxBacklog, OnRemovedPods: q.onRemoved, Unserved: q.waiting(),
		}
	}
	return &result
}
