package history

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
)

type query string

func (query) Server() string   { return "redis" }
func (q query) String() string { return string(q) }

var (
	worker = decision.Ref{Kind: decision.KindScaledObject, Namespace: "shop", Name: "worker"}
	policy = &decision.Policy{
		Record: "jobs", Metric: "jobs", Target: 5000, Interval: time.Second, Behavior: new(algorithm.DefaultBehavior()),
		Triggers: []decision.Trigger{{Type: "redis", Target: 5000, Query: query("redis redis.shop:6379 jobs")}},
	}
)

// decide makes a first decision for a workload, some seconds after start.
func decide(ref decision.Ref, seconds int, replicas int32, outcome decision.Outcome) *decision.Decision {
	return new(decision.Step(decision.Input{
		Key: decision.Key{Ref: ref, Target: "apps/Deployment/" + ref.Name, Record: policy.Record}, Policy: policy,
		Now: start.Add(time.Duration(seconds) * time.Second), Outcomes: []decision.Outcome{outcome},
		Observation: decision.Observation{Spec: replicas, Status: replicas, Bounds: algorithm.Bounds{Min: 1, Max: 200}, ToZero: true},
	}).Decision)
}

// pod is a recorder that knows its previous decision, as the evaluator does.
type pod struct {
	*Recorder
	last decision.Decision
}

func newPod(store Store, budget int) *pod {
	return &pod{Recorder: NewRecorder(Options{Store: store, Retention: DefaultRetention, Budget: budget, Log: slog.New(slog.DiscardHandler)})}
}

func (p *pod) record(d *decision.Decision) {
	p.OnDecision(&p.last, d)
	p.last = *d
}

func (p *pod) serve(t *testing.T, seconds int, replicas int32, value float64) {
	t.Helper()
	p.record(decide(worker, seconds, replicas, decision.Outcome{Value: value}))
	p.Flush(t.Context(), p.last.At)
}

func inRedis(t *testing.T) (Store, *redistest.Server, *redis.Client) {
	t.Helper()
	server := redistest.Start(t)
	state, err := redisstore.Open(server.URL(), redisstore.Options{Instance: "test", Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	admin := redis.NewClient(&redis.Options{Addr: server.Addr()})
	t.Cleanup(func() { _, _ = state.Close(), admin.Close() })
	return NewRedis(state.Pipeline, "a/{b}"), server, admin
}

func inBoth(t *testing.T, test func(*testing.T, Store)) {
	t.Helper()
	t.Run("memory", func(t *testing.T) { test(t, NewMemory()) })
	t.Run("redis", func(t *testing.T) {
		store, _, _ := inRedis(t)
		test(t, store)
	})
}

func all(decision.Ref) bool { return true }

func counts(w Workload) (replicas []int32) {
	for _, r := range w.Records {
		replicas = append(replicas, r.Current)
	}
	return replicas
}

func TestPodsShareOneHistory(t *testing.T) {
	inBoth(t, func(t *testing.T, store Store) {
		t.Helper()
		pods := []*pod{newPod(store, DefaultBudget), newPod(store, DefaultBudget)}
		for i, replicas := range []int32{1, 1, 4, 4, 8, 8} {
			pods[i%2].serve(t, i, replicas, 40)
		}
		first, notice := pods[0].Load(t.Context(), worker, start)
		restarted, _ := newPod(store, DefaultBudget).Load(t.Context(), worker, start)
		if got := slices.Compact(counts(first)); notice != "" || !slices.Equal(got, []int32{1, 4, 8}) || !reflect.DeepEqual(first, restarted) {
			t.Errorf("replicas %v, notice %q; want 1, 4, 8 on every pod\n%+v\n%+v", got, notice, first, restarted)
		}
	})
}

func TestChangingValuesDoNotDisplaceReplicaChanges(t *testing.T) {
	inBoth(t, func(t *testing.T, store Store) {
		t.Helper()
		p := newPod(store, DefaultBudget)
		p.serve(t, 0, 100, 500)
		p.serve(t, 15, 101, 500)
		const day = 24 * 3600
		for second := 30; second < day; second += 60 {
			p.record(decide(worker, second, 100, decision.Outcome{Value: float64(490 + second%7)}))
			if second%1800 == 30 {
				p.Flush(t.Context(), p.last.At)
			}
		}
		w, _ := p.Load(t.Context(), worker, p.last.At)
		if got := slices.Compact(counts(w)); !slices.Equal(got, []int32{100, 101, 100}) {
			t.Errorf("replicas %v; want 100, 101, 100", got)
		}
		for i := 1; i < len(w.Records); i++ {
			if gap := w.Records[i].At.Sub(w.Records[i-1].At); gap > 10*time.Minute {
				t.Fatalf("no sample for %v before %v", gap, w.Records[i].At)
			}
		}
		if w, _ = p.Load(t.Context(), worker, start.Add(30*time.Hour)); w.Records[0].At.Before(start.Add(6 * time.Hour)) {
			t.Errorf("a record of %v outlasts the retention", w.Records[0].At)
		}
	})
}

// memoryUsed sums MEMORY USAGE of the history's keys, and checks that each expires.
func memoryUsed(t *testing.T, admin *redis.Client) (total int) {
	t.Helper()
	for _, key := range admin.Keys(t.Context(), "*").Val() {
		total += int(admin.MemoryUsage(t.Context(), key, 0).Val())
		if ttl := admin.TTL(t.Context(), key).Val(); ttl <= 0 || ttl > DefaultRetention || !strings.HasPrefix(key, "dashpot:history:1:{a%2F%7Bb%7D") {
			t.Errorf("key %s has TTL %v", key, ttl)
		}
	}
	return total
}

// churn fills all rings and details of some workloads.
func churn(t *testing.T, p *pod, workloads, steps int) {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 2))
	for step := range steps {
		for i := range workloads {
			outcome := decision.Outcome{Value: 800 + random.Float64()*400}
			if step%13 == 0 {
				outcome.Err = fmt.Errorf("error %d: %s", step, strings.Repeat("x", 300))
			}
			ref := decision.Ref{Kind: worker.Kind, Namespace: "shop", Name: fmt.Sprint("worker-", i)}
			p.OnDecision(&decision.Decision{}, decide(ref, step*86400/steps, int32(150+step/4%40), outcome))
		}
		if step%20 == 19 {
			p.Flush(t.Context(), start.Add(time.Duration(step)*time.Minute))
		}
	}
}

func TestWorkloadUsesAtMost32KiB(t *testing.T) {
	store, _, admin := inRedis(t)
	churn(t, newPod(store, DefaultBudget), 1, 2000)
	used := memoryUsed(t, admin)
	t.Log(used, "bytes")
	if used > maxShare || used < maxShare/2 {
		t.Errorf("a full history uses %d bytes; want most of %d", used, maxShare)
	}
}

func TestWorkloadsShareTheBudget(t *testing.T) {
	store, _, admin := inRedis(t)
	const budget = 16 * minShare
	p := newPod(store, budget)
	churn(t, p, 8, 300)
	if used := memoryUsed(t, admin); used > budget {
		t.Errorf("8 workloads use %d bytes; want at most %d", used, budget)
	}
	admin.FlushAll(t.Context())
	p = newPod(store, budget)
	churn(t, p, 20, 100)
	workloads, notice := p.List(t.Context(), all)
	if used := memoryUsed(t, admin); used > budget || len(workloads) != 16 || !strings.Contains(string(notice), "--history-max-mib") {
		t.Errorf("%d workloads use %d bytes, notice %q; want 16 in %d", len(workloads), used, notice, budget)
	}
}

func TestDecisionsOfAnOutageAreWrittenAfterIt(t *testing.T) {
	store, server, _ := inRedis(t)
	p := newPod(store, DefaultBudget)
	p.Local = func() []decision.Decision { return []decision.Decision{p.last} }
	server.Kill()
	p.serve(t, 0, 1, 40)
	p.serve(t, 15, 8, 40)
	if w, notice := p.Load(t.Context(), worker, start); !slices.Equal(counts(w), []int32{8}) || !strings.Contains(string(notice), "check that Redis is running") {
		t.Errorf("replicas %v, notice %q; want the pod's last decision and the cause", counts(w), notice)
	}
	server.Restart()
	for second, deadline := 30, time.Now().Add(time.Minute); p.unavailable() != nil && time.Now().Before(deadline); second += 15 {
		time.Sleep(100 * time.Millisecond) // go-redis pauses after failed dials
		p.Flush(t.Context(), start.Add(time.Duration(second)*time.Second))
	}
	if w, notice := p.Load(t.Context(), worker, start); !slices.Equal(counts(w), []int32{1, 8}) || notice != "" {
		t.Errorf("replicas %v, notice %q; want 1, 8", counts(w), notice)
	}
}

func TestNothingIsWrittenToAnAlmostFullRedis(t *testing.T) {
	store, _, admin := inRedis(t)
	admin.Set(t.Context(), "jobs", make([]byte, 30<<20), 0)
	if err := admin.ConfigSet(t.Context(), "maxmemory", "40mb").Err(); err != nil {
		t.Fatal(err)
	}
	p := newPod(store, DefaultBudget)
	p.serve(t, 0, 1, 40)
	if keys := admin.Keys(t.Context(), "dashpot:*").Val(); len(keys) > 0 || !errors.Is(p.unavailable(), errFull) {
		t.Errorf("keys %v, error %v; want none, because Redis is full", keys, p.unavailable())
	}
}

func TestUnknownObjectsAndRepeatsAreNotQueued(t *testing.T) {
	p := newPod(NewMemory(), DefaultBudget)
	p.record(&decision.Decision{Key: decision.Key{Ref: worker}, At: start, Err: decision.ErrUnobserved})
	for second := range 61 {
		p.record(decide(worker, second, 8, decision.Outcome{Value: 40}))
	}
	if len(p.queue) != 2 {
		t.Errorf("%d decisions queued; want the first, and one after a minute", len(p.queue))
	}
}
