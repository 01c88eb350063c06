//go:build unix

package tune

import (
	"fmt"
	"math"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/trace"
)

var cluster = simulate.Options{Startup: 20 * time.Second}

// workloads are KEDA alone, the companion, a job queue source, and a trigger with behavior.
func workloads(b *testing.B) []*simulate.Workload {
	b.Helper()
	files := append(must(simulate.ExampleFiles()), must(manifest.Read([]string{"../../examples/redis-list/stabilised.yaml"}, nil))...)
	return must(simulate.Find(b.Context(), manifest.Objects(files), simulate.Assumptions{}))
}

// noisyDays has a sample every 15 s: a daily cycle with noise, and nights at zero.
func noisyDays(days int) *trace.Trace {
	random, t := rand.New(rand.NewPCG(1, 2)), &trace.Trace{Length: time.Duration(days) * 24 * time.Hour, Series: make([]trace.Series, 1)}
	for at := time.Duration(0); at < t.Length; at += 15 * time.Second {
		value := max(0, 0.5+math.Sin(at.Hours()/12*math.Pi)) * 60 * random.Float64()
		t.Series[0].Samples = append(t.Series[0].Samples, trace.Sample{At: at, Value: math.Round(value)})
	}
	return t
}

func arrivals(days int) *simulate.Load {
	return must(simulate.ArrivalLoad(noisyDays(days), simulate.Arrivals{Scale: 1, JobDuration: 10 * time.Second, Concurrency: 6}))
}

// measure also reports CPU time, which depends less on what else the machine does.
func measure(b *testing.B, do func()) {
	b.Helper()
	seconds := func() float64 {
		var usage syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
	}
	before := seconds()
	for b.Loop() {
		do()
	}
	b.ReportMetric((seconds()-before)/float64(b.N), "cpu-s/op")
}

func BenchmarkSimulate(b *testing.B) {
	for _, days := range []int{14, 140} {
		all, metric := workloads(b), must(simulate.MetricLoad(noisyDays(days), 1))
		for _, w := range all {
			b.Run(fmt.Sprintf("%dd/metric/%s", days, w.Name), func(b *testing.B) {
				measure(b, func() { must(w.Run(b.Context(), metric, cluster)) })
			})
		}
		b.Run(fmt.Sprintf("%dd/arrivals", days), func(b *testing.B) {
			jobs := arrivals(days)
			measure(b, func() { must(all[2].Run(b.Context(), jobs, cluster)) })
		})
	}
}

// BenchmarkSearch tunes on two days, and validates on a third.
func BenchmarkSearch(b *testing.B) {
	load, o := arrivals(3), Options{MaxWait: 15 * time.Second, Split: 48 * time.Hour, Simulation: cluster}
	for _, w := range workloads(b) {
		b.Run(w.Name, func(b *testing.B) {
			tried := 0
			measure(b, func() { tried = must(Search(b.Context(), w, load, o)).Tried })
			b.ReportMetric(float64(tried), "settings")
			b.ReportMetric(float64(load.JobsBefore(o.Split)), "jobs")
		})
	}
}
