package scaling

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
)

func TestLocalReadFailureDoesNotAffectOtherPods(t *testing.T) {
	for name, first := range map[string]bool{"is asked first": true, "is asked second": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(0)
				blind, _ := r.blindTo("a")
				ask := func(jobs float64) (seen, unseen Decision) {
					t.Helper()
					time.Sleep(15 * time.Second)
					r.source.set("a", jobs, false)
					if first {
						unseen = blind.Evaluate(t.Context(), request("a"))
						time.Sleep(time.Millisecond)
					}
					seen = r.Evaluate(t.Context(), request("a"))
					time.Sleep(time.Millisecond)
					if !first {
						unseen = blind.Evaluate(t.Context(), request("a"))
					}
					return seen, unseen
				}

				if seen, _ := ask(50); !seen.Active || seen.Err != nil {
					t.Fatalf("with work it is not woken: %v", seen.Err)
				}
				r.observer.replicas(1)
				ask(100)
				// The blind one follows, by the readings of the other.
				seen, unseen := ask(100)
				wantReplicas(t, seen, 20)
				wantReplicas(t, unseen, 20)
				r.observer.replicas(20)
				// The window and the cooldown are a minute each. Every failure that counted as time
				// without sight would make them longer.
				for range 6 {
					seen, unseen = ask(0)
					r.observer.replicas(max(seen.Replicas, 1))
				}
				if seen.Replicas != 1 || seen.Active || unseen.Active {
					t.Errorf("without work for 90 s: %d, %s; active: %v and %v, want 1 that may sleep", seen.Replicas, seen.Why(), seen.Active, unseen.Active)
				}
			})
		})
	}
}

func TestFailureIsLocalIfAnotherPodHasReadSince(t *testing.T) {
	good, bad := Reading{Known: true}, Reading{Known: true, Error: "timed out"}
	now := time.Now()
	p := &Policy{Interval: time.Minute} // which makes it 105 s
	const limit, since = 105 * time.Second, 10 * time.Minute
	last := fetch.Failure{At: now.Add(-time.Minute), GoodAt: since}
	for name, c := range map[string]struct {
		state state
		want  bool
	}{
		"read by another since":      {state{failure: last, View: keystate.View{Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, true},
		"read by nobody since":       {state{failure: last, View: keystate.View{Record: Record{Readings: []Reading{good}, GoodAt: since}}}, false},
		"the first failure":          {state{View: keystate.View{Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, false},
		"the first for long":         {state{failure: fetch.Failure{At: now.Add(-limit), GoodAt: since}, View: keystate.View{Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, false},
		"another fails by now":       {state{failure: last, View: keystate.View{Record: Record{Readings: []Reading{good, bad}, GoodAt: since + 1}}}, false},
		"nobody knows when that was": {state{failure: last, View: keystate.View{ClockBehind: true, Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, false},
		"as old as it may be":        {state{failure: last, View: keystate.View{Elapsed: limit, Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, true},
		"too old":                    {state{failure: last, View: keystate.View{Elapsed: limit + 1, Record: Record{Readings: []Reading{good}, GoodAt: since + 1}}}, false},
	} {
		c.state.At, c.state.Record.Clock = now, since+1
		if got := c.state.peerCanRead(p); got != c.want {
			t.Errorf("%s: read by others: %v", name, got)
		}
	}
}

func TestSinglePodStoresFailuresAndRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		for i, fails := range []bool{false, true, true, false, true, false} {
			time.Sleep(5 * time.Second)
			r.source.set("a", 20, false)
			r.source.fails["a"] = fails
			for range 3 { // an interval has 5 s
				if d := r.Evaluate(t.Context(), request("a")); (d.Held != nil) != fails {
					t.Errorf("read %d: %s", i+1, d.Why())
				}
				time.Sleep(time.Second)
			}
			if reads := r.source.count("a"); reads != i+1 {
				t.Errorf("%d reads in %d intervals", reads, i+1)
			}
		}
	})
}

func TestConcurrentSuccessWinsOverFailure(t *testing.T) {
	for name, outcomes := range map[string][]Outcome{"poll": nil, "push stream": {{Err: errors.New("timed out")}}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(1)
				blind, _ := r.blindTo("a")
				r.source.set("a", 20, false)
				r.store.before = func() { wantReplicas(t, r.Evaluate(t.Context(), request("a")), 4) }
				req := request("a")
				req.Outcomes = outcomes
				wantReplicas(t, blind.Evaluate(t.Context(), req), 4)
			})
		})
	}
}

// blindTo is another process, which cannot read from a server.
func (r *rig) blindTo(server string) (*Evaluator, *fakeSource) {
	source := newFakeSource()
	source.fail(server)
	return NewEvaluator(Options{Source: source, Store: r.store, Observer: r.observer}), source
}

func twoTriggers() Request {
	r := request("a")
	r.Policy.Triggers = append(r.Policy.Triggers, Trigger{Type: "fake", Target: 5000, Query: fakeQuery{"b", "jobs at b"}})
	return r
}

func TestPartialReadFailureKeepsGoodValue(t *testing.T) {
	pushed := []Outcome{{Value: 100}, {Err: ErrNoData}}
	for name, play := range map[string]func(t *testing.T, r *rig, half *Evaluator, source *fakeSource) Decision{
		"polled": func(t *testing.T, r *rig, half *Evaluator, source *fakeSource) Decision {
			t.Helper()
			for _, e := range []*Evaluator{r.Evaluator, half, r.Evaluator} {
				time.Sleep(15 * time.Second)
				e.Evaluate(t.Context(), twoTriggers())
			}
			time.Sleep(15 * time.Second)
			source.set("a", 100, false)
			return half.Evaluate(t.Context(), twoTriggers())
		},
		"pushed": func(t *testing.T, r *rig, half *Evaluator, _ *fakeSource) Decision {
			t.Helper()
			for _, e := range []*Evaluator{r.Evaluator, half, r.Evaluator} {
				time.Sleep(15 * time.Second)
				e.Evaluate(t.Context(), twoTriggers())
			}
			time.Sleep(time.Second)
			req := twoTriggers()
			req.Outcomes = pushed
			return half.Evaluate(t.Context(), req)
		},
		"pushed, and the other is faster": func(t *testing.T, r *rig, half *Evaluator, _ *fakeSource) Decision {
			t.Helper()
			r.Evaluate(t.Context(), twoTriggers())
			time.Sleep(15 * time.Second)
			r.store.before = func() { r.Evaluate(t.Context(), twoTriggers()) }
			req := twoTriggers()
			req.Outcomes = pushed
			return half.Evaluate(t.Context(), req)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(0)
				half, source := r.blindTo("b")
				if d := play(t, r, half, source); !d.Active || d.Err != nil {
					t.Errorf("it has read 100 jobs, and it sleeps: %s", d.Why())
				}
			})
		})
	}
}

// Otherwise the cooldown and the window would never end.
func TestRepeatedLocalFailuresAreNotShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(10)
		blind, _ := r.blindTo("a")
		var d Decision
		for i := range 30 {
			time.Sleep(15 * time.Second)
			d = []*Evaluator{r.Evaluator, blind, blind}[i%3].Evaluate(t.Context(), request("a"))
			r.observer.replicas(max(1, d.Replicas))
		}
		if d.Active || d.Replicas > 1 {
			t.Errorf("no jobs for 7 minutes: %d, active %v: %s", d.Replicas, d.Active, d.Why())
		}
	})
}

func TestSlowFailureUsesValueFromAnotherPod(t *testing.T) {
	for name, c := range map[string]struct {
		alone     bool
		otherRead time.Duration // after the read that fails has begun
	}{
		"it knows that it alone fails": {true, 300 * time.Millisecond},
		"its first failure":            {false, 800 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(1)
				blind, source := r.blindTo("a")
				req := request("a")
				req.Policy.Interval = time.Second
				for i := range 70 { // until the cooldown of a minute is over
					if i == 60 && c.alone {
						blind.Evaluate(t.Context(), req)
						time.Sleep(1100 * time.Millisecond)
					}
					if d := r.Evaluate(t.Context(), req); i == 69 && d.Active {
						t.Fatal("without work it stays awake")
					}
					time.Sleep(1100 * time.Millisecond)
				}
				source.set("a", 0, true)
				blind.reads, blind.readTimeout = fetch.NewGroup[*state](source, time.Minute), 1500*time.Millisecond
				go blind.Evaluate(t.Context(), req)
				time.Sleep(c.otherRead)
				r.source.set("a", 50, false)
				wantReplicas(t, r.Evaluate(t.Context(), req), 10)
				time.Sleep(1450*time.Millisecond - c.otherRead)
				for range 2 { // 50 ms before the read fails, and after it
					d := blind.Evaluate(t.Context(), req)
					wantReplicas(t, d, 10)
					if !d.Active || d.Held != nil {
						t.Errorf("active: %v, %s", d.Active, d.Why())
					}
					time.Sleep(100 * time.Millisecond)
				}
			})
		})
	}
}

func TestInvalidValueIsReadOncePerInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(3)
		r.source.set("a", 1e300, false)
		for range 5 {
			r.Evaluate(t.Context(), request("a"))
			time.Sleep(time.Second - 1)
		}
		if n := r.source.count("a"); n != 1 {
			t.Errorf("%d reads within an interval", n)
		}
	})
}

func TestOldFailureDoesNotHideNewOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(5)
		blind, _ := r.blindTo("a")
		blind.Answer(t.Context(), request("a"))
		for range 20 { // the other one reads for both
			time.Sleep(5 * time.Second)
			r.Answer(t.Context(), request("a"))
			blind.Answer(t.Context(), request("a"))
		}
		time.Sleep(5 * time.Second)
		if !blind.Answer(t.Context(), request("a")).Unread {
			t.Error("a read has failed, and KEDA is not told")
		}
	})
}
