//go:build e2e

package e2e

import (
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// Cooldowns and polling of most scenarios, in seconds. KEDA's cooldown is two polls.
// Every poll writes the status, so faster polling overloads the API server on two cores.
const (
	polling      = 5
	kedaCooldown = 10
)

func stabilised(triggers ...trigger) object {
	return object{max: 20, polling: polling, cooldown: kedaCooldown, behavior: transparent, triggers: triggers}
}

// editable is for ScaledObjects that change while pods run. KEDA counts a poll that an edit
// interrupts as inactive, so its cooldown must outlast a few delayed polls.
func editable(triggers ...trigger) object {
	o := stabilised(triggers...)
	o.cooldown = 25
	return o
}

// testPushActivates can pass only through the stream: KEDA's second poll is ten minutes away.
func testPushActivates(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	o := stabilised(w.dashpot("jobs", nil))
	o.polling = tenMinutes
	w.apply(o)
	w.awaitFirstPoll()
	w.Queue("jobs", 1)
	w.Await(1, time.Minute)
}

// jumpUp lets a policy go up at once.
const jumpUp = `scaleUp: {policies: [{type: Pods, value: 1000, periodSeconds: 1}]}`

// testExactCount: 37 jobs, 5 per replica, take the workload from 0 to exactly 8; once
// the queue is empty it returns to 0 after the cooldown and not before.
func testExactCount(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	w.apply(stabilised(w.dashpot("jobs", map[string]string{
		"cooldownPeriod": "15", "behavior": jumpUp + "\nscaleDown: {stabilizationWindowSeconds: 0}",
	})))
	r := w.Record()
	w.Queue("jobs", 37)
	w.Await(8, time.Minute)
	busy := w.awaitRecommendation(8)
	w.Queue("jobs", 0)
	zero := w.Await(0, 2*time.Minute)
	w.Expect(r, 0, 1, 8, 1, 0)
	if idle := zero.Sub(busy); idle < 15*time.Second {
		t.Errorf("0 replicas after %v, want the cooldown of 15s first", idle)
	}
}

// testBoundsWithinTolerance needs steps of 5 %, which the HPA's default tolerance ignores
// unless the metric value lies beyond the bound.
func testBoundsWithinTolerance(t *testing.T) {
	w := newWorkload(t, env.pair, 19)
	w.Queue("jobs", 1000)
	o := stabilised(w.dashpot("jobs", map[string]string{"behavior": jumpUp + "\nscaleDown: {stabilizationWindowSeconds: 0}"}))
	o.min, o.behavior = 19, withoutTolerance(o.behavior)
	w.apply(o)
	w.Await(20, time.Minute)
	w.Queue("jobs", 0)
	w.Await(19, time.Minute)
}

// glide takes a workload from 6 replicas to 0 by one pod per 15 s.
func glide(t *testing.T, p *pair, disturb func()) {
	w := newWorkload(t, p, 6)
	w.Queue("jobs", 30)
	w.apply(stabilised(w.dashpot("jobs", map[string]string{
		"cooldownPeriod": "20",
		"behavior":       "scaleDown: {stabilizationWindowSeconds: 0, policies: [{type: Pods, value: 1, periodSeconds: 15}]}",
	})))
	r := w.Record()
	busy := w.awaitRecommendation(6)
	w.Queue("jobs", 0)
	w.Await(4, 3*time.Minute)
	disturb()
	w.Await(0, 5*time.Minute)
	if h := w.Expect(r, 6, 5, 4, 3, 2, 1, 0); !t.Failed() {
		scenario.CheckRate(t, h[1:len(h)-1], busy, 15*time.Second, hpaSync)
	}
}

func testOnePodPer15s(t *testing.T) { glide(t, env.pair, func() {}) }

func testOnePodPer15sKilled(t *testing.T) {
	p := ownPair(t)
	glide(t, p, func() { p.killBoth(t) })
}

// dip empties the queue for 20 s inside a window of 60 s.
func dip(t *testing.T, p *pair, disturb func()) {
	w := newWorkload(t, p, 6)
	w.Queue("jobs", 30)
	w.apply(stabilised(w.dashpot("jobs", map[string]string{
		"cooldownPeriod": "20", "behavior": "scaleDown: {stabilizationWindowSeconds: 60}",
	})))
	r := w.Record()
	w.awaitRecommendation(6)
	w.Queue("jobs", 0)
	w.Steady(r, 10*time.Second, 6)
	disturb()
	w.Steady(r, 10*time.Second, 6)
	w.Queue("jobs", 30)
	w.Steady(r, 15*time.Second, 6)
	busy := w.awaitRecommendation(6)
	w.Queue("jobs", 0)
	w.Await(0, 2*time.Minute)
	if h := w.Expect(r, 6, 1, 0); !t.Failed() && h[1].At.Sub(busy) < time.Minute {
		t.Errorf("scaled down after %v, want the window of 60s first", h[1].At.Sub(busy))
	}
}

func testDip(t *testing.T) { dip(t, env.pair, func() {}) }

func testDipKilled(t *testing.T) {
	p := ownPair(t)
	dip(t, p, func() { p.killBoth(t) })
}
