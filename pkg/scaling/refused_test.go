package scaling

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Who had a source read that gave no number is told; who asks again at once finds that on file.
func TestUnread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(6)
		r.source.set("a", 30, false)
		want := func(when string, unread bool) {
			t.Helper()
			if a := r.Answer(t.Context(), request("a")); a.Unread != unread || a.Err != nil || !a.Active {
				t.Errorf("%s: got %+v, want Unread %t", when, a, unread)
			}
		}
		want("read", false)
		r.source.fail("a")
		time.Sleep(5 * time.Second)
		want("refused", true)
		want("on file", false)
		r.store.set(func() { r.store.err = errors.New("away") })
		time.Sleep(5 * time.Second)
		want("refused, and nothing can be filed", false)
	})
}

// Who leaves reading to others reads only what nobody else has read for too long.
func TestOnFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(1)
		onFile := request("a")
		onFile.OnFile = true
		for _, step := range []struct {
			after    time.Duration
			replicas int32
			reads    int
		}{{0, 1, 1}, {45 * time.Second, 1, 1}, {time.Second, 1, 2}, {5 * time.Second, 0, 3}} { // what is asleep may be woken by it
			time.Sleep(step.after)
			r.observer.replicas(step.replicas)
			r.Evaluate(t.Context(), onFile)
			if n := r.source.count("a"); n != step.reads {
				t.Errorf("%v later: %d reads, want %d", step.after, n, step.reads)
			}
		}
	})
}

// An HPA of KEDA's with its usual window of 5 minutes, 20 pods and work for 5, while every tenth
// read fails: its pods go after 5 minutes, as they do behind KEDA's own scaler, whose errors
// the HPA does not remember. The count that runs, sent in place of an error, it would.
func TestAFailedReadBeginsNoWindow(t *testing.T) {
	in := ordinary()
	in.Policy.Behavior, in.Policy.Interval, in.Policy.Target, in.Record, in.Elapsed = nil, 15*time.Second, 5000, Record{}, 0
	in.Observation.HPA = HPA{Name: "keda-hpa", Target: 5000, Tolerance: algorithm.Tolerance{Down: 0.1, Up: 0.1}}
	hpa, remembered := algorithm.DefaultController(), algorithm.State{}
	replicas, now := int32(20), time.Duration(0)
	for ; replicas == 20 && now < time.Hour; now += 15 * time.Second {
		in.Outcomes = []Outcome{{Value: 25}}
		switch {
		case now == 0:
			in.Outcomes[0].Value = 100
		case now%(150*time.Second) == 0:
			in.Outcomes = []Outcome{{Err: errors.New("timeout")}}
		}
		in.Observation.Spec, in.Observation.Status = replicas, replicas
		r := Step(in)
		replicas = hpa.Reconcile(algorithm.Input{
			Spec: algorithm.Spec{
				Bounds:  algorithm.Bounds{Min: 1, Max: 100},
				Metrics: []algorithm.Metric{{Source: algorithm.ExternalSource, Target: algorithm.Target{AverageValue: 5000}}},
			},
			Workload: algorithm.Workload{Scale: algorithm.Scale{Spec: replicas, Status: replicas}, Now: now},
			Readings: []algorithm.Reading{{Series: []algorithm.Milli{r.Decision.Value}}},
		}, &remembered).Replicas
		in.Record, in.Elapsed, in.Now = r.Record, 15*time.Second, in.Now.Add(15*time.Second)
	}
	if want := 330 * time.Second; replicas != 5 || now > want {
		t.Errorf("%d replicas after %v, want 5 after %v", replicas, now, want)
	}
}

// TestToldOnce: of this process's last read, and of no other.
func TestToldOnce(t *testing.T) {
	m := newMemory(1, 0, time.Hour)
	m.read(Key{}, 2)
	for i, ask := range []struct {
		at   time.Duration
		told bool
	}{{1, false}, {3, false}, {2, true}, {2, false}, {1, false}, {0, false}} {
		if told := m.tell(Key{}, ask.at); told != ask.told {
			t.Errorf("question %d, of the read at %v: told %v", i+1, ask.at, told)
		}
	}
}
