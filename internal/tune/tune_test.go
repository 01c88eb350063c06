package tune

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/simulate"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// steady has a job of 10 s every second, and so needs 2.5 pods.
func steady(length time.Duration) *simulate.Load {
	load := &simulate.Load{Length: length, Concurrency: 4}
	for at := time.Duration(0); at < length; at += time.Second {
		load.Jobs = append(load.Jobs, simulate.Job{At: at, Duration: 10 * time.Second})
	}
	return load
}

func TestSearchFindsTheOptimumWithoutSeeingTheRest(t *testing.T) {
	jobQueue := must(simulate.ExampleFiles())[2]
	w, progress := must(simulate.Find(t.Context(), jobQueue.Objects, simulate.Assumptions{}))[0], 0.0
	o := Options{Split: 40 * time.Minute, Progress: func(done, total int) { progress = float64(done) / float64(total) }}
	search := func(load *simulate.Load) *Result { return must(Search(t.Context(), w, load, o)) }
	load := steady(time.Hour)
	r := search(load)
	if v := r.Best.Validation; !r.Reached || v.Jobs.WaitP95 != 0 || math.Abs(v.ReplicaHours-1) > 1e-6 || progress != 1 {
		t.Errorf("want 3 pods for 20 minutes, got %+v: %+v, %+v; progress %v", r.Best.Setting, v, v.Jobs, progress)
	}
	if r.Current.Validation.Jobs.WaitP95 == 0 {
		t.Errorf("the current target of 5 leaves too few pods, but got %+v", r.Current.Validation)
	}
	for i := load.JobsBefore(o.Split); i < len(load.Jobs); i++ {
		load.Jobs[i].Duration *= 5
	}
	if other := search(load); !reflect.DeepEqual(other.Best.Setting, r.Best.Setting) || other.Best.Validation.ReplicaHours < 2 {
		t.Errorf("with other jobs after the split: %+v, %+v", other.Best.Setting, other.Best.Validation)
	}
}

func TestChoose(t *testing.T) {
	candidate := func(hours float64, seconds, events int) *Candidate {
		return &Candidate{Tuning: simulate.Summary{ReplicaHours: hours, ScaleEvents: events, Jobs: &simulate.Jobs{WaitP95: simulate.Seconds(time.Duration(seconds) * time.Second)}}}
	}
	all := []*Candidate{candidate(50, 30, 1), candidate(100, 10, 90), candidate(101, 9, 20), candidate(103, 9, 2), candidate(200, 4, 5)}
	for wait, want := range map[time.Duration]int{30 * time.Second: 0, 10 * time.Second: 2, 4 * time.Second: 4, time.Second: 4} {
		if best, reached := choose(all, wait); best != all[want] || reached != (wait > time.Second) {
			t.Errorf("%v: got candidate %d, reached %v; want %d", wait, slices.Index(all, best), reached, want)
		}
	}
	if got := tradeOff(all, all[2], 10*time.Second); !slices.Equal(got, []*Candidate{all[4], all[2], all[0]}) {
		t.Errorf("the trade-off is %v of %v", got, all)
	}
}

func TestTargetsAreRoundAndAccepted(t *testing.T) {
	s := search{Options: Options{MaxWait: 10 * time.Second}, load: steady(time.Minute)}
	fractions, integers := s.targets(simulate.Range{}), s.targets(simulate.Range{IntegerTarget: true})
	if fractions[0] != 0.25 || !slices.IsSorted(fractions) || slices.ContainsFunc(fractions, func(x float64) bool { return x != math.Round(x*100)/100 }) {
		t.Errorf("got %v", fractions)
	}
	if !slices.Equal(integers[:5], []float64{1, 2, 3, 4, 5}) {
		t.Errorf("got %v", integers)
	}
}
