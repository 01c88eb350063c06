//go:build e2e

package e2e

import (
	"slices"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/test/jobs/app"
)

// testJobQueue scales two Deployments on one real Asynq queue: one with the asynq source, and
// one with KEDA's trigger on the list of pending tasks.
func testJobQueue(t *testing.T) {
	w, withKEDA := newWorkload(t, env.pair, 0), newWorkload(t, env.pair, 0)
	queue := app.Start(t, w.Redis.Addr(), app.BuildAsynq(t))
	queue.Do(slices.Repeat([]string{"add mail hold 86400 0"}, 50)...)
	ours, theirs := w.Record(), withKEDA.Record()
	w.apply(editable(trigger{kind: "external-push", metadata: map[string]string{
		"scalerAddress": env.pair.Target(), "source": "asynq", "address": w.Redis.Addr(), "queueName": "mail", "interval": "1",
	}}))
	list := editable(w.keda("asynq:{mail}:pending"))
	withKEDA.apply(list)
	w.Steady(ours, 3*polling*time.Second, 0)

	// Only a worker moves a due task to the list, so KEDA never sees it.
	enqueued := time.Now()
	queue.Do("add mail hold 6 0")
	if after := w.Await(1, time.Minute).Sub(enqueued); after < 5*time.Second { // Asynq rounds down to seconds
		t.Errorf("a task with a delay of 6 s activated the workload after %v", after)
	}
	withKEDA.Steady(theirs, 2*polling*time.Second, 0)

	queue.Do("add mail hold 0 0")
	withKEDA.Await(1, time.Minute)
	queue.Work()
	withKEDA.Await(0, time.Minute)
	w.Steady(ours, time.Duration(list.cooldown)*time.Second/2, 0, 1)

	w.Do("SET", "release", "1")
	w.Await(0, time.Minute)
}
