package explain

import (
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/source"
)

var (
	start  = time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)
	worker = ID{Namespace: "shop", Name: "worker"}
)

// rig records the real step's decisions, one per 15 s. Tests set the cluster's view.
type rig struct {
	*reader
	t       *testing.T
	time    time.Time
	in      decision.Input
	last    decision.Decision
	cluster observed.Workload
	gone    bool
	// frozen keeps the HPA from applying decisions.
	frozen bool
}

// newRig starts a ScaledObject with 8 replicas and a target of 5.
func newRig(t *testing.T, metadata map[string]string) *rig {
	t.Helper()
	r := &rig{t: t, time: start, cluster: observed.Workload{Ready: -1, Triggers: 1, Polling: 15 * time.Second, Behavior: new(algorithm.DefaultBehavior())}}
	r.reader = &reader{now: func() time.Time { return r.time }, history: history.NewRecorder(history.Options{
		Store: history.NewMemory(), Retention: history.DefaultRetention, Budget: history.DefaultBudget, Log: slog.New(slog.DiscardHandler),
		Cluster: func(decision.Ref, string) (*observed.Workload, bool) { return &r.cluster, r.gone },
	})}
	r.in.Key = decision.Key{Ref: decision.Ref{Kind: decision.KindScaledObject, Namespace: "shop", Name: "worker"}, Target: "apps/Deployment/worker"}
	r.in.Observation = decision.Observation{
		Spec: 8, Status: 8, Bounds: algorithm.Bounds{Min: 1, Max: 20}, ToZero: true, Cooldown: 30 * time.Second, HPA: decision.HPA{Name: "keda-hpa-worker"},
	}
	r.edit(metadata)
	return r
}

func (r *rig) edit(metadata map[string]string) {
	r.t.Helper()
	all := map[string]string{"source": "redis", "address": "redis.shop:6379", "listName": "jobs", "listLength": "5"}
	if metadata["source"] != "" {
		clear(all)
	}
	maps.Copy(all, metadata)
	r.in.Policy = policy.Parser{Sources: source.New(source.Options{})}.Parse(all)
	if r.in.Key.Record != r.in.Policy.Record {
		r.in.Key.Record, r.in.Record, r.last = r.in.Policy.Record, decision.Record{}, decision.Decision{}
	}
}

// sync makes decisions on a metric value, and applies those of a policy with behavior.
func (r *rig) sync(times int, value float64) { r.read(times, decision.Outcome{Value: value}) }

func (r *rig) read(times int, outcome decision.Outcome) {
	const period = 15 * time.Second
	for range times {
		if d := r.last; d.Mode == decision.Stabilised && d.Err == nil && !r.frozen {
			r.scale(d.Replicas)
		}
		r.time = r.time.Add(period)
		r.in.Now, r.in.Elapsed, r.in.Outcomes = r.time, r.in.Elapsed+period, []decision.Outcome{outcome}
		result := decision.Step(r.in)
		if result.Changed {
			r.in.Record, r.in.Elapsed = result.Record, 0
		}
		if r.cluster.Replicas = r.in.Observation.Spec; result.Decision.Active {
			r.cluster.LastActive = r.time
		}
		r.history.OnDecision(&r.last, &result.Decision)
		r.history.Flush(r.t.Context(), r.time)
		r.last = result.Decision
	}
}

func (r *rig) scale(replicas int32) {
	r.in.Observation.Spec, r.in.Observation.Status = replicas, replicas
}

func (r *rig) explain(at time.Time) Report {
	r.t.Helper()
	report, err := r.Explain(r.t.Context(), worker, at, time.UTC)
	if err != nil {
		r.t.Fatal(err)
	}
	return report
}
