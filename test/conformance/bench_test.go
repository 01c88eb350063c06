package conformance

import (
	"fmt"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
	"github.com/dashpot-project/dashpot/test/conformance/oracle"
)

// BenchmarkStep compares the step that the scaler and the adapter run, including activation and
// conditions, with the HPA controller's replica calculation and behavior normalization. The
// scale-down window holds one sample per second of a falling metric. That is Dashpot's worst case,
// because no sample can be dropped. The HPA takes a new sample on every sync; Dashpot reuses a
// cached one within the read interval. A speedup above 1 means that Dashpot is faster.
func BenchmarkStep(b *testing.B) {
	for _, samples := range []int{20, 300, 3600} {
		var upstream time.Duration
		b.Run(fmt.Sprintf("%d/kubernetes", samples), func(b *testing.B) { upstream = benchmarkUpstream(b, samples) })
		for _, kind := range []string{"new-sample", "cached-sample"} {
			b.Run(fmt.Sprintf("%d/%s", samples, kind), func(b *testing.B) {
				if took := benchmarkDashpot(b, samples, kind == "cached-sample"); upstream > 0 {
					b.ReportMetric(float64(upstream)/float64(took), "speedup")
				}
			})
		}
	}
}

// highest is where the metric begins to fall.
const highest = 10_000

func recommended(second int) int32 { return int32(highest - second) }

func benchmarkSpec(window time.Duration) algorithm.Spec {
	behavior := algorithm.DefaultBehavior()
	behavior.ScaleDown.Window = window
	behavior.ScaleDown.Tolerance = 0
	return algorithm.Spec{
		Bounds:   algorithm.Bounds{Min: 1, Max: highest},
		Metrics:  []algorithm.Metric{{Source: algorithm.ExternalSource, Target: algorithm.Target{AverageValue: 1000}}},
		Behavior: &behavior,
	}
}

type benchmarkQuery struct{}

func (benchmarkQuery) Server() string { return "redis" }
func (benchmarkQuery) String() string { return "jobs" }

func benchmarkDashpot(b *testing.B, samples int, cached bool) time.Duration {
	spec := benchmarkSpec(time.Hour)
	step := decision.Stepper{In: decision.Input{
		Policy: &decision.Policy{
			Metric: "jobs", Target: 1000, Behavior: spec.Behavior, Cooldown: 5 * time.Minute, Interval: time.Second,
			Triggers: []decision.Trigger{{Target: 1000, Query: benchmarkQuery{}}},
		},
		Observation: decision.Observation{Spec: highest, Status: highest, Bounds: spec.Bounds, ToZero: true, HPA: decision.HPA{Target: 1000}},
		Elapsed:     time.Second,
	}}
	for second := range samples {
		step.In.Record, step.In.Outcomes = step.Record, []decision.Outcome{{Value: float64(recommended(second))}}
		step.Run()
	}
	if cached {
		step.In.Record, step.In.Outcomes, step.In.Elapsed = step.Record, nil, time.Millisecond
	}
	in := step.In
	b.ReportAllocs()
	for b.Loop() {
		step.In = in
		step.Run()
	}
	if step.Decision.Replicas != highest || step.Record.Recommended != recommended(samples-1) || step.Changed == cached {
		b.Fatalf("the window does not hold the count: %+v", step.Decision)
	}
	return b.Elapsed() / time.Duration(b.N)
}

// benchmarkUpstream is on the real clock: its samples are all of the beginning, and the
// window is long enough to hold them until the end.
func benchmarkUpstream(b *testing.B, samples int) time.Duration {
	counts := make([]int32, samples)
	for i := range counts {
		counts[i] = recommended(i)
	}
	spec := benchmarkSpec(time.Hour)
	normalizer, err := oracle.NewNormalizer(spec, counts)
	if err != nil {
		b.Fatal(err)
	}
	calculator := oracle.NewExternalAverage(1000, spec.Behavior.Tolerance())
	step := func() int32 {
		return normalizer.Normalize(highest, calculator.Replicas(1000*algorithm.Milli(recommended(samples)), highest))
	}
	b.ReportAllocs()
	for b.Loop() {
		step()
	}
	if got := step(); got != highest {
		b.Fatalf("the window holds %d, want %d", got, highest)
	}
	return b.Elapsed() / time.Duration(b.N)
}
