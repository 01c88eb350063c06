package watch

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// delayed is a query that returns 12 after that long.
type delayed time.Duration

func (delayed) Server() string             { return "prometheus" }
func (q delayed) String() string           { return time.Duration(q).String() }
func (delayed) ReadTimeout() time.Duration { return 10 * time.Second }

func delayedPolicy(delay time.Duration, costly bool) *scaling.Policy {
	return &scaling.Policy{Triggers: []scaling.Trigger{{Query: delayed(delay), Costly: costly}}}
}

// delayedSource reads a batch concurrently, and is active once the watcher has read a value.
type delayedSource struct{}

func (delayedSource) Read(ctx context.Context, queries []scaling.Query) []scaling.Outcome {
	start, outcomes := time.Now(), make([]scaling.Outcome, len(queries))
	deadline, _ := ctx.Deadline()
	for i, q := range queries {
		done := start.Add(time.Duration(q.(delayed)))
		time.Sleep(time.Until(earlier(done, deadline)))
		outcomes[i].Value = 12
		if done.After(deadline) {
			outcomes[i] = scaling.Outcome{Err: context.DeadlineExceeded}
		}
	}
	return outcomes
}

func (delayedSource) Evaluate(_ context.Context, req scaling.Request) scaling.Decision {
	return scaling.Decision{Active: req.OnFile || req.Outcomes != nil, OpenLoop: true}
}

func TestSlowSourceActivatesWithoutDelayingOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &bench{world: newWorld(), Watcher: New(delayedSource{}, delayedSource{}, exact()), t: t}
		go b.Run(t.Context())
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for reads in flight
		slow := b.watch("slow", delayedPolicy(4*time.Second, true))
		fast := b.watch("fast", delayedPolicy(time.Second, true))
		batched := b.watch("batched", delayedPolicy(5*time.Second, false))
		late := b.watch("late", delayedPolicy(11*time.Second, true))
		b.at(30) // the first read starts at 0.5
		b.want("fast", &fast.heard, 1.5)
		b.want("slow", &slow.heard, 4.5)
		b.want("batched", &batched.heard, 5.5)
		b.want("beyond its timeout", &late.heard)
	})
}

func TestOpeningSlowStreamsDelaysNoOtherStream(t *testing.T) {
	run(t, exact(), func(b *bench) {
		for i := range 2 * workers {
			name := fmt.Sprint("slow-", i)
			b.set(func() { b.stuck[name] = true })
			b.watch(name, delayedPolicy(4*time.Second, true))
		}
		b.set(func() { b.queues["redis/jobs"] = 1 })
		b.want("activated", &b.watch("fast", policyOf("redis/jobs")).heard, 0)
	})
}
