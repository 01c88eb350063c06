package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
)

// erlangC returns the share of jobs that wait in an M/M/c queue with this offered load.
func erlangC(workers int, offered float64) float64 {
	blocked := 1.0
	for n := 1; n <= workers; n++ {
		blocked = offered * blocked / (float64(n) + offered*blocked)
	}
	return blocked / (1 - offered/float64(workers)*(1-blocked))
}

func TestQueueAgreesWithErlangC(t *testing.T) {
	const jobs, jobSeconds = 200_000, 10
	for _, c := range []struct {
		replicas, concurrency int
		offered               float64
	}{{1, 1, 0.5}, {4, 1, 2.6}, {3, 4, 9}} {
		length := time.Duration(jobs * jobSeconds / c.offered * float64(time.Second))
		load := must(ArrivalLoad(&trace.Trace{Length: length, Series: []trace.Series{series("jobs", 0, jobs)}},
			Arrivals{Scale: 1, JobDuration: jobSeconds * time.Second, Concurrency: c.concurrency, Seed: 1}))
		w := parse(t, scaledObject(fmt.Sprintf("minReplicaCount: %d, maxReplicaCount: %[1]d", c.replicas), list))
		got := must(w.Run(t.Context(), load, Options{Sync: time.Hour}))

		workers := c.replicas * c.concurrency
		waits := erlangC(workers, c.offered)
		percentile := func(p float64) float64 { return math.Log(waits/(1-p)) * jobSeconds / (float64(workers) - c.offered) }
		for name, pair := range map[string][2]float64{
			"p95":                      {time.Duration(got.Jobs.WaitP95).Seconds(), percentile(0.95)},
			"p99":                      {time.Duration(got.Jobs.WaitP99).Seconds(), percentile(0.99)},
			"share of time backlogged": {float64(got.UnderProvisioned) / float64(length), waits * c.offered / float64(workers)},
		} {
			if t.Logf("%+v: %s is %.3f, by Erlang C %.3f", c, name, pair[0], pair[1]); math.Abs(pair[0]/pair[1]-1) > 0.07 {
				t.Error("the difference is above 7%")
			}
		}
	}
}

func TestRemovedPodFinishesItsJobs(t *testing.T) {
	q := queue{concurrency: 2, jobs: slices.Repeat([]Job{{Duration: time.Minute}}, 5)}
	q.scale(2, 10*time.Second)
	q.advance(20 * time.Second)
	q.scale(1, 0)
	q.advance(200 * time.Second)
	if q.onRemoved != 2 || math.Abs(q.podSeconds-270) > 1e-6 || q.maxBacklog != 5 || q.backlogged != 70*time.Second ||
		q.waits.percentile(0.8) != 10*time.Second || q.waits.percentile(1) != 70*time.Second {
		t.Errorf("%d jobs on removed pods, %v pod-seconds, backlog of %d for %v", q.onRemoved, q.podSeconds, q.maxBacklog, q.backlogged)
	}
}

func TestUnservedJobsCountAsWaiting(t *testing.T) {
	w := parse(t, scaledObject("", `{type: kafka, metadata: {activationLagThreshold: "5"}}`))
	load := &Load{Length: time.Hour, Concurrency: 1, Jobs: []Job{{10 * time.Minute, time.Second}}}
	if got := must(w.Run(t.Context(), load, Options{})).Jobs; got.Unserved != 1 || got.WaitP50 != Seconds(50*time.Minute) {
		t.Errorf("got %+v", got)
	}
}

func TestTriggersCountDifferentJobs(t *testing.T) {
	// After the first poll, all 20 jobs run on one pod.
	load := &Load{Length: time.Hour, Concurrency: 20, Jobs: slices.Repeat([]Job{{90 * time.Second, 2 * time.Hour}}, 20)}
	for trigger, want := range map[string]string{
		list:                                  "0@0 1@90 0@390",
		`{type: aws-sqs-queue, metadata: {}}`: "0@0 1@90 4@105",
		dashpot(`source: rq, address: "r.shop:1", queueName: q, activationJobs: "19"`): "0@0 1@90 4@105",
		`{type: rabbitmq, metadata: {mode: MessageRate, value: "0.2"}}`:                "0@0 1@90 2@105 0@420",
	} {
		if got := history(must(parse(t, scaledObject("", trigger)).Run(t.Context(), load, Options{Aligned: true}))); got != want {
			t.Errorf("%s: got %s, want %s", trigger, got, want)
		}
	}
}

func TestPercentilesAreAtMostOnePercentHigh(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var h histogram
	all := make([]time.Duration, 10_000)
	for i := range all {
		all[i] = time.Duration(math.Exp(35 * random.Float64()))
		h.add(all[i])
	}
	slices.Sort(all)
	for _, share := range []float64{0.0625, 0.25, 0.5, 0.875, 1} {
		if got, exact := h.percentile(share), all[int(share*10_000)-1]; got < exact || float64(got) > 1.01*float64(exact) {
			t.Errorf("%v: got %v, want %v", share, got, exact)
		}
	}
}

func TestArrivals(t *testing.T) {
	counts := []trace.Series{series("jobs", 0, 30, 60, gap, 180, 0, 240, 3)}
	for name, c := range map[string]struct {
		trace trace.Trace
		scale float64
		per   time.Duration
		want  [3]int // before 60 s, before 240 s, and in all
	}{
		"counts, and a gap at their rate": {trace.Trace{Series: counts}, 1, 0, [3]int{30, 90, 93}},
		"a fraction":                      {trace.Trace{Series: counts}, 0.25, 0, [3]int{7, 22, 23}},
		"rates":                           {trace.Trace{Series: counts}, 1, time.Second, [3]int{1800, 5400, 5580}},
		"events":                          {trace.Trace{Events: []time.Duration{0, time.Minute}}, 1.5, 0, [3]int{1, 3, 3}},
	} {
		c.trace.Length = 5 * time.Minute
		a := Arrivals{Scale: c.scale, Per: c.per, JobDuration: time.Second, Concurrency: 1}
		l := must(ArrivalLoad(&c.trace, a))
		sorted := slices.IsSortedFunc(l.Jobs, func(x, y Job) int { return int(x.At - y.At) })
		if got := [3]int{l.JobsBefore(time.Minute), l.JobsBefore(4 * time.Minute), len(l.Jobs)}; got != c.want || !sorted {
			t.Errorf("%s: got %v, want %v; sorted: %v", name, got, c.want, sorted)
		}
		if !slices.Equal(l.Jobs, must(ArrivalLoad(&c.trace, a)).Jobs) {
			t.Errorf("%s: the same seed gives other jobs", name)
		}
	}
}

func TestInvalidArrivals(t *testing.T) {
	for want, columns := range map[string][]trace.Series{
		"not negative":        {series("a", 0, -1)},
		"has no values":       {series("a", 0, gap)},
		"add --per 1s":        {series("sum(rate(jobs_total[1m]))", 0, 1)},
		"is a rate":           {{Name: "jobs", Unit: "req/s", Samples: series("", 0, 1).Samples}},
		"cumulative counter":  {series(`jobs_total{queue="mail"}`, 0, 100, 60, 130, 120, 190)},
		"gives 0 jobs":        {series("a", 0, 0)},
		"1 to 20000000":       {series("a", 0, 1e300)},
		"select one with --c": {series("a", 0, 1), series("b", 0, 1)},
	} {
		_, err := ArrivalLoad(&trace.Trace{Length: time.Hour, Series: columns}, Arrivals{Scale: 1, JobDuration: time.Second, Concurrency: 1})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
