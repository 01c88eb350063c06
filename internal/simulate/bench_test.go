package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
)

// noisyDays has a sample every 15 s: a daily cycle with noise, and nights at zero.
func noisyDays(days int) *trace.Trace {
	random, t := rand.New(rand.NewPCG(1, 2)), &trace.Trace{Length: time.Duration(days) * 24 * time.Hour, Series: make([]trace.Series, 1)}
	for at := time.Duration(0); at < t.Length; at += 15 * time.Second {
		value := max(0, 0.5+math.Sin(at.Hours()/12*math.Pi)) * 60 * random.Float64()
		t.Series[0].Samples = append(t.Series[0].Samples, trace.Sample{At: at, Value: math.Round(value)})
	}
	return t
}

func BenchmarkRun(b *testing.B) {
	for _, c := range []struct{ name, manifest string }{
		{"keda", scaledObject("", list)},
		{"companion", scaledObject(twoPods, list, companion)},
		{"behavior", example(b, "redis-list/stabilised.yaml")},
		{"arrivals", example(b, "job-queue/bullmq.yaml")},
	} {
		for _, days := range []int{14, 140} {
			b.Run(fmt.Sprintf("%s/%dd", c.name, days), func(b *testing.B) {
				w, load := parse(b, c.manifest), must(MetricLoad(noisyDays(days), 1))
				if c.name == "arrivals" {
					load = must(ArrivalLoad(noisyDays(days), Arrivals{Scale: 1, JobDuration: 10 * time.Second, Concurrency: 10}))
				}
				for b.Loop() {
					must(w.Run(b.Context(), load, Options{Startup: 20 * time.Second}))
				}
			})
		}
	}
}
