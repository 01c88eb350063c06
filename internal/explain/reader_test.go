package explain

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestStepsHaveTheirNumbers(t *testing.T) {
	r := newRig(t, with("scaleDown: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 2, periodSeconds: 60}]}"))
	r.sync(1, 40)
	r.sync(2, 20)
	r.sync(3, 7)
	var got []string
	for _, step := range r.explain(time.Time{}).Steps {
		got = append(got, fmt.Sprintf("%s %v: %s", step.Name, step.Decisive, step.Text))
	}
	want := []string{
		"value false: " + r.in.Policy.Triggers[0].Query.String() + " is 7",
		"formula false: ceil(7 / 5 per replica) = 2 replicas",
		"tolerance false: the load on 6 replicas is 23.3% of the target, outside 90% to 110%: recommends 2",
		"window false: the 60 s scale-down window holds 4 until 03:01:45",
		"policy true: the scale-down policy (2 pods per 60 s) allows 6 until 03:02:15",
		"bounds false: 1 to 20 replicas while active: decided on 6",
		"cooldown false: not started, because a trigger is active",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestThePastKeepsItsSettingsAndErrors(t *testing.T) {
	r := newRig(t, with("scaleDown: {stabilizationWindowSeconds: 300}"))
	r.sync(2, 40)
	r.sync(2, 10)
	held := r.time
	r.read(2, refused)
	failed := r.time
	r.time = r.time.Add(time.Hour)
	r.edit(with(noWindow))
	r.sync(3, 10)

	for at, want := range map[time.Time]string{
		held:                         "Holding 8 replicas until 03:05:30: the 300 s scale-down window",
		failed:                       "Holding 8 replicas: the source cannot be read: redis.shop:6379: connection refused",
		failed.Add(30 * time.Minute): "Unknown: Dashpot has recorded no request",
		r.time.Add(time.Hour):        "Steady at 2 replicas",
	} {
		if got := r.explain(at).Headline; !strings.HasPrefix(got, want) {
			t.Errorf("at %v: got %q, want %q", at, got, want)
		}
	}
	if _, err := r.Explain(t.Context(), worker, start, time.FixedZone("", 3600)); !errors.Is(err, ErrNotFound) || !strings.Contains(err.Error(), "starts at 2026-03-01 04:00:15") {
		t.Errorf("before the first decision: got %v", err)
	}

	series, err := r.Series(t.Context(), worker, time.UTC)
	var values []string
	for _, s := range series.Samples {
		switch {
		case s.Current == nil:
			values = append(values, "gap")
		case s.Values[0] == nil:
			values = append(values, "missing")
		default:
			values = append(values, number(*s.Values[0]))
		}
	}
	if want := []string{"40", "10", "missing", "gap", "10"}; err != nil || !slices.Equal(slices.Compact(values), want) {
		t.Errorf("values %v, %v; want %v", values, err, want)
	}
}

func TestEachChangeHasASentence(t *testing.T) {
	r := newRig(t, map[string]string{"behavior": twoPods, "cooldownPeriod": "120"})
	r.scale(0)
	r.sync(1, 0)
	r.sync(2, 15)
	r.sync(9, 0)
	r.frozen = true
	r.scale(0)
	r.sync(1, 0)
	r.scale(9)
	r.sync(1, 0)
	var got []string
	for _, c := range r.explain(time.Time{}).Changes {
		got = append(got, c.At.Format(time.TimeOnly)+" "+c.Text)
	}
	want := []string{
		"03:00:45 Scaled up from 0 to 3: a metric value of 15 at a target of 5 needs 3 replicas.",
		"03:01:15 Scaled down from 3 to 1: a metric value of 0 at a target of 5 needs 0 replicas.",
		"03:02:45 Holding 1 replica until 03:03:00: no trigger is active, and KEDA waits for its 30 s cooldownPeriod.",
		"03:03:15 Scaled down from 1 to 0: the cooldown ended.",
		"03:03:30 Scaled up from 0 to 9: this was not Dashpot's decision; another trigger or client may have set it.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestAnEditedTriggerReplacesTheOldOne(t *testing.T) {
	r := newRig(t, map[string]string{"address": "typo.shop:6379"})
	r.read(2, refused)
	r.edit(nil)
	r.sync(1, 40)
	if got := r.explain(time.Time{}); got.State != Steady {
		t.Errorf("got %s; want the corrected trigger", got.Headline)
	}
	if series, _ := r.Series(t.Context(), worker, time.UTC); len(series.Triggers) != 1 {
		t.Errorf("the series has the triggers %q; want only the one with values", series.Triggers)
	}
	r.cluster.Triggers = 2
	if got := r.explain(time.Time{}); got.State != Failing || got.Steps[1].Name != "value" {
		t.Errorf("with two triggers: got %s, %v; want the failure and both values", got.Headline, got.Steps)
	}
}

func TestAnIdleCompanionIsZeroUnlessKEDAFails(t *testing.T) {
	r := newRig(t, companion)
	r.read(1, decision.Outcome{Value: 40, Target: 5000, Activity: decision.ReportedActive})
	r.scale(0)
	r.sync(1, 0)
	r.cluster.NotReady = true
	r.sync(4, 0)
	series, err := r.Series(t.Context(), worker, time.UTC)
	if s := series.Samples; err != nil || len(s) != 3 || *s[0].Values[0] != 40 || *s[1].Values[0] != 0 || s[2].Values[0] != nil {
		t.Errorf("got %+v, %v; want 40, 0 and a missing value", s, err)
	}
}

func TestListPutsProblemsFirst(t *testing.T) {
	r := newRig(t, nil)
	for name, outcome := range map[string]decision.Outcome{"a": {Value: 40}, "b": refused, "c": {Value: 40}, "worker": {Value: 40}} {
		r.in.Key.Name, r.in.Record, r.last = name, decision.Record{}, decision.Decision{}
		r.read(1, outcome)
	}
	for filter, want := range map[Filter]string{
		{}: "b a c worker of 4, 1", {Offset: 1, Limit: 2}: "a c of 4, 1", {Search: "steady SHOP/w"}: "worker of 1, 0", {Namespace: "other"}: "of 0, 0",
	} {
		list, err := r.List(t.Context(), filter)
		got := ""
		for _, w := range list.Workloads {
			got += w.Name + " "
		}
		if got += fmt.Sprintf("of %d, %d", list.Total, list.Problems); err != nil || got != want {
			t.Errorf("%+v: got %q, %v; want %q", filter, got, err, want)
		}
	}

	r.in.Key.Kind, r.in.Key.Name, r.last = decision.KindStabilizedMetric, "worker", decision.Decision{}
	r.sync(1, 40)
	if _, err := r.Explain(t.Context(), worker, time.Time{}, time.UTC); !errors.Is(err, ErrAmbiguous) {
		t.Errorf("two kinds with one name: got %v", err)
	}
	r.gone = true
	deleted, err := r.Explain(t.Context(), ID{"scaledobject", "shop", "worker"}, time.Time{}, time.UTC)
	if list, _ := r.List(t.Context(), Filter{}); list.Total != 0 || err != nil || !strings.Contains(deleted.Headline, "has been deleted") {
		t.Errorf("after deletion: %d listed; %q, %v", list.Total, deleted.Headline, err)
	}
}
