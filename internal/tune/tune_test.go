package tune

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/simulate"
)

// example returns the workloads of KEDA alone, the companion and a job queue source.
func example(tb testing.TB, scale float64) ([]*simulate.Workload, *simulate.Load) {
	tb.Helper()
	files, err := simulate.ExampleFiles()
	if err != nil {
		tb.Fatal(err)
	}
	workloads, err := simulate.Find(tb.Context(), manifest.Objects(files), simulate.Assumptions{})
	if err != nil {
		tb.Fatal(err)
	}
	load, err := simulate.ArrivalLoad(simulate.ExampleTrace(), simulate.Arrivals{Scale: scale, JobDuration: 10 * time.Second, Concurrency: 4, Seed: 1})
	if err != nil {
		tb.Fatal(err)
	}
	return workloads, load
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
	workloads, _ := example(t, 0.001)
	progress := 0.0
	o := Options{Split: 40 * time.Minute, Progress: func(done, total int) { progress = float64(done) / float64(total) }}
	search := func(load *simulate.Load) *Result {
		r, err := Search(t.Context(), workloads[2], load, o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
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

// BenchmarkSearch tunes on two days of over 200,000 jobs.
func BenchmarkSearch(b *testing.B) {
	workloads, load := example(b, 1)
	for _, w := range workloads {
		b.Run(w.Name, func(b *testing.B) {
			for b.Loop() {
				o := Options{MaxWait: 15 * time.Second, Split: 46*time.Hour + 5*time.Minute, Simulation: simulate.Options{Startup: 20 * time.Second}}
				r, err := Search(b.Context(), w, load, o)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(r.Tried), "settings")
			}
		})
	}
}
