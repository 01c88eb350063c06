package simulate

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
)

const (
	list      = `{type: redis, metadata: {address: "r.shop:1", listName: jobs}}`
	companion = `{type: external-push, metadata: {scalerAddress: "dashpot:1", source: scaledobject}}`
	twoPods   = "advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 2, periodSeconds: 60}]}}}}"
)

var gap = math.NaN()

func dashpot(metadata string) string {
	return `{type: external-push, metadata: {scalerAddress: "dashpot:1", ` + metadata + `}}`
}

var dashpotList = dashpot(`source: redis, address: "r.shop:1", listName: jobs`)

func scaledObject(fields string, triggers ...string) string {
	return fmt.Sprintf("apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: w}\nspec: {scaleTargetRef: {name: w}, triggers: [%s], %s}\n",
		strings.Join(triggers, ", "), fields)
}

func example(tb testing.TB, names ...string) string {
	tb.Helper()
	var texts []string
	for _, name := range names {
		texts = append(texts, string(must(os.ReadFile("../../examples/"+name))))
	}
	return strings.Join(texts, "---\n")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func parse(tb testing.TB, text string) *Workload {
	tb.Helper()
	w, err := Parse(tb.Context(), "w.yaml", text)
	if err != nil {
		tb.Fatal(err)
	}
	return w
}

// series takes pairs of a second and a value.
func series(name string, pairs ...float64) trace.Series {
	s := trace.Series{Name: name}
	for pair := range slices.Chunk(pairs, 2) {
		s.Samples = append(s.Samples, trace.Sample{At: time.Duration(pair[0]) * time.Second, Value: pair[1]})
	}
	return s
}

func hourOf(columns ...trace.Series) *Load {
	return must(MetricLoad(&trace.Trace{Start: ExampleTrace().Start, Length: time.Hour, Series: columns}, 1))
}

func history(r *Result) string {
	var words []string
	for _, c := range r.Changes {
		words = append(words, fmt.Sprintf("%d@%.0f", c.Replicas, time.Duration(c.At).Seconds()))
	}
	return strings.Join(words, " ")
}

func TestReplicaChanges(t *testing.T) {
	burst := []float64{0, 0, 40, 50, 200, 0}
	for name, c := range map[string]struct {
		manifest string
		load     []float64
		want     string
	}{
		"KEDA's defaults":        {scaledObject("", list), burst, "0@0 1@60 4@75 8@90 10@105 0@480"},
		"KEDA skips the policy":  {scaledObject(twoPods+", cooldownPeriod: 150", list), burst, "0@0 1@60 5@75 10@90 8@255 6@315 0@330"},
		"the companion keeps it": {scaledObject(twoPods+", cooldownPeriod: 150", list, companion), burst, "0@0 1@60 5@75 10@90 8@255 6@315 4@375 2@435 1@495 0@570"},
		"push activation":        {scaledObject("", dashpotList), burst, "0@0 1@40 4@45 8@60 10@75 0@480"},
		"a costly source":        {scaledObject("", dashpot(`source: prometheus, serverAddress: "http://p.shop", query: q, threshold: "5"`)), burst, "0@0 1@45 4@60 8@75 10@90 0@480"},
		"the scaler host":        {scaledObject("", dashpot(`source: aws-sqs-queue, queueURL: q, queueLength: "10"`)), burst, "0@0 1@45 4@60 5@75 0@480"},
		"a burst between polls":  {scaledObject("", list), []float64{0, 0, 35, 50, 55, 0}, "0@0"},
		"below the threshold":    {scaledObject("", `{type: kafka, metadata: {activationLagThreshold: "50"}}`), burst, "0@0"},
		"a minimum":              {scaledObject("minReplicaCount: 2, maxReplicaCount: 6", list), burst, "2@0 4@45 6@60 2@495"},
		"idleReplicaCount":       {scaledObject("minReplicaCount: 5, idleReplicaCount: 0", list), burst, "0@0 5@60 10@75 0@480"},
		"cached metrics":         {scaledObject("minReplicaCount: 5, pollingInterval: 100", strings.Replace(list, "{", "{useCachedMetrics: true, ", 1)), burst, "5@0 10@105 5@495"},
		"metricType Value":       {scaledObject("maxReplicaCount: 8", strings.Replace(list, "{", "{metricType: Value, ", 1)), []float64{0, 5, 40, 10}, "1@0 2@45 4@60 8@75"},
		"a formula":              {scaledObject(`advanced: {scalingModifiers: {formula: a, target: "25"}}`, list), burst, "0@0 1@60 2@75 0@480"},
		"a gap holds KEDA":       {scaledObject("", list), []float64{0, 50, 100, gap, 1805, 0}, "10@0 1@1815 0@1830"},
		"a gap holds Dashpot":    {example(t, "redis-list/stabilised.yaml"), []float64{0, 10, 100, gap, 1800, 10}, "2@0"},
		"behavior":               {example(t, "redis-list/stabilised.yaml"), []float64{0, 0, 40, 20, 200, 0}, "0@0 1@40 4@45 3@315 2@375 1@435 0@540"},
		"a StabilizedMetric":     {example(t, "native-redis/hpa.yaml", "native-redis/metric.yaml"), []float64{0, 0, 40, 20, 200, 0}, "0@0 4@45 3@315 2@375 1@435 0@495"},
		"an HPA alone":           {example(t, "native-redis/hpa.yaml"), []float64{0, 0, 40, 3, 200, 0}, "0@0 3@45 0@210"},
		"cron": {
			scaledObject("", list, `{type: cron, metadata: {timezone: Asia/Tokyo, start: "10 9 * * 1", end: "20 9 * * 1", desiredReplicas: "3"}}`),
			[]float64{0, 0}, "0@0 1@600 3@615 0@1470",
		},
	} {
		result := must(parse(t, c.manifest).Run(t.Context(), hourOf(series("jobs", c.load...)), Options{Aligned: true}))
		if got := history(result); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestSummary(t *testing.T) {
	w, load := parse(t, scaledObject("", list)), hourOf(series("jobs", 0, 0, 40, 20, 200, 0, 1800, 5))
	// 1@60 4@75 0@480 1@1800, and each pod is ready 10 s later.
	want := Summary{
		ReplicaHours: (15 + 4*405 + 1800) / 3600.0, ScaleEvents: 4, DirectionChanges: 2, ColdStarts: 2,
		AtZero: Seconds(1380 * time.Second), UnderProvisioned: Seconds(55 * time.Second),
	}
	later := Summary{ReplicaHours: 0.5, ScaleEvents: 1, DirectionChanges: 1, ColdStarts: 1, AtZero: Seconds(799 * time.Second), UnderProvisioned: Seconds(10 * time.Second)}
	for from, want := range map[time.Duration]Summary{0: want, 1001 * time.Second: later} {
		got := must(w.Run(t.Context(), load, Options{Aligned: true, Startup: 10 * time.Second, From: from})).Summary
		if math.Abs(got.ReplicaHours-want.ReplicaHours) < 1e-9 {
			got.ReplicaHours = want.ReplicaHours
		}
		if got != want {
			t.Errorf("from %v:\n got %+v\nwant %+v", from, got, want)
		}
	}
}

func TestColumnsMatchByNameThenByOrder(t *testing.T) {
	w := parse(t, scaledObject("", list, `{type: kafka, name: lag, metadata: {}}`))
	load := hourOf(series("lag", 0, 70), series("other", 0, 10))
	if got := history(must(w.Run(t.Context(), load, Options{}))); got != "7@0" {
		t.Errorf("got %s; %q", got, must(w.Connect(load)))
	}
	if _, err := w.Connect(hourOf(series("lag", 0, 70))); err == nil || !strings.Contains(err.Error(), "2 triggers need a column each") {
		t.Errorf("with one column: %v", err)
	}
}

// A companion only delays scale to zero, and no run leaves its bounds or beats the work itself.
func TestRandomLoads(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	workloads := []*Workload{
		parse(t, scaledObject(twoPods+", maxReplicaCount: 20", list)),
		parse(t, scaledObject(twoPods+", maxReplicaCount: 20", list, companion)),
		parse(t, example(t, "job-queue/bullmq.yaml")),
		parse(t, example(t, "redis-list/stabilised.yaml")),
	}
	for seed := range uint64(20) {
		pairs := []float64{0, 0, 30, 10}
		for at := 60.0; at < 1500; at += float64(1 + random.IntN(400)) {
			pairs = append(pairs, at, float64(random.IntN(2)*random.IntN(150)))
		}
		recorded := &trace.Trace{Length: time.Hour, Series: []trace.Series{series("jobs", append(pairs, 1500, 0)...)}}
		for _, c := range must(workloads[1].Run(t.Context(), must(MetricLoad(recorded, 1)), Options{})).toZero() {
			if c != 1 {
				t.Errorf("seed %d: the companion let KEDA scale from %d to zero", seed, c)
			}
		}
		load := must(ArrivalLoad(recorded, Arrivals{Scale: 1, JobDuration: 20 * time.Second, Concurrency: 2, Seed: seed}))
		for i, w := range workloads {
			r := must(w.Run(t.Context(), load, Options{Startup: 20 * time.Second}))
			outside := slices.ContainsFunc(r.Changes, func(c Change) bool { return c.Replicas < 0 || c.Replicas > 20 })
			if outside || r.ReplicaHours < load.WorkHours(0) || r.Jobs.Unserved > 0 || r.Changes[len(r.Changes)-1].Replicas != 0 {
				t.Errorf("seed %d, workload %d: %+v, %+v: %s", seed, i, r.Summary, r.Jobs, history(r))
			}
		}
	}
}

// toZero returns the counts from which the workload went to zero.
func (r *Result) toZero() (counts []int32) {
	for i, c := range r.Changes[1:] {
		if c.Replicas == 0 {
			counts = append(counts, r.Changes[i].Replicas)
		}
	}
	return counts
}

func TestRunStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := parse(t, scaledObject("", list)).Run(ctx, hourOf(series("jobs", 0, 1)), Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
