package scaling

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// kedaLoop models KEDA's polls and the HPA's syncs for a queue with a target of 5. The
// HPA removes 2 pods per 15 s. Two Dashpot pods take turns.
type kedaLoop struct {
	t *testing.T
	*rig
	pods   [2]*Evaluator
	policy *Policy // nil for KEDA alone

	queue, threshold float64
	cpu              func() int32 // replicas that a cpu trigger needs
	failing, oldKEDA bool
	cooldown         time.Duration
	behavior         algorithm.Behavior

	hpa                     algorithm.State
	now, lastActive, zeroAt time.Duration
	counts                  []int32
	reads, syncs, turns     int
}

func newKEDALoop(t *testing.T) *kedaLoop {
	t.Helper()
	l := &kedaLoop{t: t, rig: newRig(0), behavior: algorithm.DefaultBehavior(), cooldown: 20 * time.Second, policy: request("keda").Policy}
	l.policy.Companion, l.policy.Behavior, l.policy.Interval, l.policy.Triggers[0].Target = true, nil, 15*time.Second, 1000
	l.behavior.ScaleDown.Window = 30 * time.Second
	l.behavior.ScaleDown.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 2, Period: 15 * time.Second}}
	l.observer.obs.HPA = HPA{Target: 1000, Others: true, Tolerance: l.behavior.Tolerance()}
	l.observer.obs.Siblings.StepWait = 45 * time.Second
	l.restart()
	return l
}

// moveBehavior gives the scale-down rules and the cooldown to the companion.
func (l *kedaLoop) moveBehavior() {
	l.policy.Behavior = request("keda").Policy.Behavior
	l.policy.Behavior.ScaleDown, l.behavior.ScaleDown = l.behavior.ScaleDown, algorithm.DefaultBehavior().ScaleDown
	l.policy.Cooldown, l.cooldown, l.behavior.ScaleDown.Window = l.cooldown, 0, 0
}

func (l *kedaLoop) restart() {
	for i := range l.pods {
		l.pods[i] = NewEvaluator(Options{Source: l, Store: l.store, Observer: l.observer})
	}
}

func (l *kedaLoop) Read(context.Context, []Query) []Outcome {
	l.reads++
	if l.failing {
		return []Outcome{{Err: errors.New("broker is down")}}
	}
	return []Outcome{{Value: l.queue, Target: 5000, Spec: l.observer.obs.Spec, Activity: ActivityOf(l.queue > l.threshold)}}
}

func (l *kedaLoop) evaluate(poked bool) Decision {
	if l.policy == nil {
		return Decision{}
	}
	l.turns++
	l.observer.obs.Siblings.CooldownLeft = l.lastActive + l.cooldown - l.now
	d := l.pods[l.turns%2].Evaluate(l.t.Context(), Request{Ref: request("keda").Ref, Policy: l.policy, Poked: poked})
	if e := Explain(d); e.Error != "" || e.Why == "" {
		l.t.Fatalf("at %v: %+v", l.now, e)
	}
	return d
}

func (l *kedaLoop) scale(n int32) {
	if n != l.observer.obs.Spec {
		l.observer.replicas(n)
		if l.counts = append(l.counts, n); n == 0 {
			l.zeroAt = l.now
		}
	}
}

func (l *kedaLoop) poll() {
	active := !l.failing && l.queue > l.threshold
	switch companion := l.evaluate(false).Active; {
	case l.failing:
	case active, companion:
		l.lastActive = l.now
		l.scale(max(l.observer.obs.Bounds.Min, l.observer.obs.Spec))
	case l.now > l.lastActive+l.cooldown:
		l.scale(0)
	}
	if !l.oldKEDA {
		l.observer.obs.Siblings.Activity = ActivityOf(active)
	}
}

func (l *kedaLoop) sync() {
	l.syncs++
	obs := l.observer.obs
	in := algorithm.Input{
		Spec:     algorithm.Spec{Bounds: obs.Bounds, Behavior: &l.behavior},
		Workload: algorithm.Workload{Scale: algorithm.Scale{Spec: obs.Spec, Status: obs.Spec}, Now: l.now},
	}
	add := func(value, target algorithm.Milli) {
		in.Spec.Metrics = append(in.Spec.Metrics, algorithm.Metric{Source: algorithm.ExternalSource, Target: algorithm.Target{AverageValue: target}})
		in.Readings = append(in.Readings, algorithm.Reading{Series: []algorithm.Milli{value}})
	}
	add(algorithm.Milli(l.queue*1000), 5000)
	if l.failing {
		in.Readings[0] = algorithm.Reading{Err: ErrNotRead}
	}
	if l.policy != nil {
		add(l.evaluate(false).Value, 1000)
	}
	if l.cpu != nil {
		add(algorithm.Milli(l.cpu()), 1)
	}
	l.scale(algorithm.DefaultController().Reconcile(in, &l.hpa).Replicas)
}

func (l *kedaLoop) run(queue float64, seconds int) {
	l.queue = queue
	for range seconds / 5 {
		time.Sleep(5 * time.Second)
		if l.now += 5 * time.Second; l.now%(10*time.Second) == 0 {
			l.poll()
		}
		if l.now%(15*time.Second) == 0 && l.observer.obs.Spec > 0 {
			l.sync()
		}
	}
}

func TestCompanionScalesToZeroByPolicy(t *testing.T) {
	steps := []int32{8, 6, 4, 2, 1, 0}
	for name, tt := range map[string]struct {
		script func(l *kedaLoop)
		want   []int32
	}{
		"queue emptied":            {func(l *kedaLoop) { l.run(0, 180) }, steps},
		"without triggersActivity": {func(l *kedaLoop) { l.oldKEDA, l.observer.obs.Siblings.Activity = true, 0; l.run(0, 180) }, steps},
		"restart":                  {func(l *kedaLoop) { l.run(0, 50); l.restart(); l.run(0, 130) }, steps},
		"idleReplicaCount":         {func(l *kedaLoop) { l.observer.obs.Bounds.Min = 3; l.run(0, 180) }, []int32{8, 6, 4, 3, 0}},
		"below the threshold":      {func(l *kedaLoop) { l.threshold = 25; l.run(20, 150) }, []int32{8, 6, 4, 0}},
		"cpu holds replicas":       {func(l *kedaLoop) { l.cpu = func() int32 { return 6 }; l.run(0, 330) }, []int32{8, 6, 0}},
		"failing sibling with spec.fallback": {func(l *kedaLoop) {
			l.failing, l.observer.obs.Fallback = true, &decision.ObjectFallback{Replicas: 30}
			l.run(0, 600)
			l.failing = false
			l.run(0, 240)
		}, steps},
	} {
		for mode, prepare := range map[string]func(*kedaLoop){"no keys": func(*kedaLoop) {}, "behavior": (*kedaLoop).moveBehavior} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					l := newKEDALoop(t)
					prepare(l)
					l.run(50, 60)
					tt.script(l)
					if want := append([]int32{1, 5, 10}, tt.want...); !slices.Equal(l.counts, want) {
						t.Errorf("counts %v, want %v", l.counts, want)
					}
					reads := l.reads
					l.run(l.queue, 120)
					if reads > l.syncs+1 || l.reads != reads || l.observer.obs.Spec != 0 {
						t.Errorf("%d reads in %d syncs, %d more at zero, counts %v", reads, l.syncs, l.reads-reads, l.counts)
					}
				})
			})
		}
	}
}

func TestCompanionChangesNoCount(t *testing.T) {
	for name, prepare := range map[string]func(*kedaLoop){
		"cooldown outlasts the scale-down": func(l *kedaLoop) { l.cooldown = 200 * time.Second },
		"shadow":                           func(l *kedaLoop) { l.policy.Shadow = true },
		"shadow with behavior":             func(l *kedaLoop) { l.moveBehavior(); l.policy.Shadow = true },
		"scalingModifiers":                 func(l *kedaLoop) { l.moveBehavior(); l.observer.obs.Formula = true },
		"ScaledJob":                        func(l *kedaLoop) { l.moveBehavior(); l.observer.obs.Job = true },
		"paused":                           func(l *kedaLoop) { l.observer.obs.Siblings.Paused = true },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				plain, twin := newKEDALoop(t), newKEDALoop(t)
				for _, l := range []*kedaLoop{plain, twin} {
					prepare(l)
					plain.policy = nil
					l.run(50, 60)
					l.run(12, 60)
					l.run(43, 45)
					l.run(0, 240)
				}
				if !slices.Equal(plain.counts, twin.counts) || plain.zeroAt != twin.zeroAt || twin.zeroAt == 0 {
					t.Errorf("counts %v until %v, want %v until %v", twin.counts, twin.zeroAt, plain.counts, plain.zeroAt)
				}
				obs, why := twin.observer.obs, twin.evaluate(false).Why()
				if (obs.Job || obs.Formula) && (twin.reads > 0 || !strings.Contains(why, "does not apply")) {
					t.Errorf("%d reads: %s", twin.reads, why)
				}
			})
		})
	}
}

func TestShadowCompanionReportsItsSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newKEDALoop(t)
		l.moveBehavior()
		l.policy.Shadow = true
		l.run(50, 60)
		var decided []int32
		for range 36 {
			l.run(0, 5)
			decided = append(decided, l.evaluate(false).Replicas)
		}
		if got := slices.Compact(decided); !slices.Equal(got[:5], []int32{10, 8, 6, 4, 2}) || got[len(got)-1] != 0 {
			t.Errorf("decided %v", got)
		}
	})
}

func TestCompanionGivesUpOnAVaryingCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newKEDALoop(t)
		l.cpu = func() int32 { return 3 + int32(l.syncs/3%2) }
		l.run(50, 60)
		l.run(0, 420)
		if l.zeroAt == 0 {
			t.Errorf("counts %v", l.counts)
		}
	})
}

func TestOnlyAPokeActivatesThroughACompanion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newKEDALoop(t)
		got := []bool{l.evaluate(true).Active}
		l.queue = 1
		got = append(got, l.evaluate(false).Active, l.evaluate(true).Active, l.evaluate(false).Active)
		time.Sleep(l.policy.Interval)
		got = append(got, l.evaluate(false).Active)
		if want := []bool{false, false, true, true, false}; !slices.Equal(got, want) || l.reads != 2 {
			t.Errorf("active %v after %d reads, want %v after 2", got, l.reads, want)
		}
	})
}
