package decision

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestSmallStepsAccumulateAtPolicyRate(t *testing.T) {
	for _, c := range []struct {
		name      string
		from      int32
		jobs      float64
		tolerance float64
		up, down  algorithm.RatePolicy
		want      string
		beside    []algorithm.RatePolicy // down
		choose    algorithm.SelectPolicy // down
	}{
		{"1 down per 15 s", 20, 0, 0.1, pods(9, 15), pods(1, 15), "20 18@30 17@45 16@60 15@75 14@90 13@105 12@120 11@135 10@150 9@165 8@180 7@195 6@210 5@225 4@240 3@255 2@270 1@285", nil, algorithm.SelectMax},
		{"2 up per 30 s", 20, 32, 0.1, pods(2, 30), pods(9, 15), "20 23@60 26@120 29@180 32@240", nil, algorithm.SelectMax},
		{"5 % down per minute", 40, 30, 0.1, pods(9, 15), algorithm.RatePolicy{Type: algorithm.PercentPolicy, Value: 5, Period: time.Minute}, "40 36@120 33@240", nil, algorithm.SelectMax},
		{"to a count within the tolerance", 20, 19, 0.1, pods(9, 15), pods(1, 15), "20", nil, algorithm.SelectMax},
		{"without a tolerance", 20, 15, 0, pods(9, 15), pods(1, 15), "20 19@0 18@15 17@30 16@45", nil, algorithm.SelectMax},
		{
			"1 down per minute, or 5 % in 10", 40, 30, 0.1, pods(9, 15), pods(1, 60), "40 36@240 33@420",
			[]algorithm.RatePolicy{{Type: algorithm.PercentPolicy, Value: 5, Period: 10 * time.Minute}}, algorithm.SelectMax,
		},
		{
			"1 down per minute, and 1 in 4", 20, 0, 0.1, pods(9, 15), pods(1, 60), "20 18@480 17@720 16@960",
			[]algorithm.RatePolicy{pods(1, 240)}, algorithm.SelectMin,
		},
	} {
		behavior := algorithm.DefaultBehavior()
		behavior.ScaleUp.Policies, behavior.ScaleDown.Policies = []algorithm.RatePolicy{c.up}, append([]algorithm.RatePolicy{c.down}, c.beside...)
		behavior.ScaleDown.Window, behavior.ScaleDown.Select = 0, c.choose
		h := newFollower(c.from, behavior, c.tolerance)
		h.follow(c.jobs, 20*time.Minute, 15*time.Second)
		if got := strings.Join(h.runs, " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// follower is an HPA that has a tolerance and passes on all else, with its workload.
type follower struct {
	in Input
	// runs are the counts, each with the second since which it runs.
	runs []string
	last Decision
}

func newFollower(from int32, behavior algorithm.Behavior, tolerance float64) *follower {
	return &follower{
		in: Input{
			Now: epoch, Policy: &Policy{
				Metric: "m", Target: 1000, Behavior: &behavior, Interval: 15 * time.Second,
				Triggers: []Trigger{{Type: "fake", Target: 1000, Query: fakeQuery{"s", "jobs"}}},
			},
			Observation: Observation{
				Target: "apps/Deployment/worker", Spec: from, Status: from, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, Revision: 1,
				HPA: HPA{Name: "worker", Target: 1000, Tolerance: algorithm.Tolerance{Down: tolerance, Up: tolerance}},
			},
		},
		runs: []string{fmt.Sprint(from)},
	}
}

// follow asks once every so often while there are so many jobs.
func (h *follower) follow(jobs float64, lasts, every time.Duration) {
	obs := &h.in.Observation
	for end := h.in.Now.Add(lasts); h.in.Now.Before(end); h.in.Now = h.in.Now.Add(every) {
		h.in.Outcomes = []Outcome{{Value: jobs}}
		r := Step(h.in)
		replicas, _ := algorithm.AverageValue(r.Decision.Value, 1000, obs.Status, obs.HPA.Tolerance)
		replicas = min(max(replicas, obs.Bounds.Min), obs.Bounds.Max)
		if replicas != obs.Spec {
			h.runs = append(h.runs, fmt.Sprintf("%d@%v", replicas, h.in.Now.Sub(epoch).Seconds()))
			obs.Revision++
		}
		obs.Spec, obs.Status = replicas, replicas
		h.in.Record, h.in.Elapsed, h.last = r.Record, every, r.Decision
	}
}

func TestBoundInsideToleranceNeitherBlocksNorIsExceeded(t *testing.T) {
	for _, c := range []struct {
		name       string
		from       int32
		own        algorithm.Bounds
		policy     algorithm.RatePolicy // in both directions
		jobs, then float64
		want       string
	}{
		{"35 are not left for 34", 37, algorithm.Bounds{Min: 35, Max: 100}, pods(1, 60), 5, 37, "37"},
		{"50 are not left for 51", 48, algorithm.Bounds{Min: 1, Max: 50}, pods(1, 60), 200, 48, "48"},
		{"from below, up", 34, algorithm.Bounds{Min: 35, Max: 100}, pods(100, 15), 5, 90, "34 90@3600"},
		{"from below, up by policy", 34, algorithm.Bounds{Min: 35, Max: 100}, pods(1, 60), 5, 40, "34 38@3600"},
		{"from above, down", 65, algorithm.Bounds{Min: 1, Max: 60}, pods(100, 15), 90, 3, "65 3@3645"},
		{"from above, down by policy", 65, algorithm.Bounds{Min: 1, Max: 60}, pods(10, 600), 90, 50, "65 55@3645"},
		{"from below, where nothing may go up", 34, algorithm.Bounds{Min: 35, Max: 100}, pods(0, 60), 90, 90, "34"},
		{"from far above, at once", 80, algorithm.Bounds{Min: 1, Max: 60}, pods(1, 60), 90, 90, "80 60@0"},
	} {
		behavior := algorithm.DefaultBehavior()
		behavior.ScaleDown.Window = time.Minute
		behavior.ScaleUp.Policies, behavior.ScaleDown.Policies = []algorithm.RatePolicy{c.policy}, []algorithm.RatePolicy{c.policy}
		if c.policy.Value == 0 {
			behavior.ScaleUp.Select = algorithm.SelectDisabled
		}
		h := newFollower(c.from, behavior, 0.1)
		h.in.Policy.Min, h.in.Policy.Max = &c.own.Min, &c.own.Max
		h.follow(c.jobs, time.Hour, 15*time.Second)
		h.follow(c.then, 5*time.Minute, 15*time.Second)
		if got := strings.Join(h.runs, " "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestStepsAccumulateAcrossPollingGaps(t *testing.T) {
	behavior := algorithm.DefaultBehavior()
	behavior.ScaleDown.Window, behavior.ScaleDown.Policies = 0, []algorithm.RatePolicy{pods(1, 60)}
	h := newFollower(20, behavior, 0.1)
	h.follow(17, time.Hour, time.Minute)
	if got, want := strings.Join(h.runs, " "), "20 18@120"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAccumulatedStepWaitsForItsPeriods(t *testing.T) {
	slowly := func(in *Input) {
		in.Policy.Behavior.ScaleUp.Policies, in.Policy.Behavior.ScaleDown.Policies = []algorithm.RatePolicy{pods(1, 15)}, []algorithm.RatePolicy{pods(1, 15)}
		in.Record.History, in.Record.Sight.Revision = algorithm.History{}, 1
	}
	moved := func(by int32, ago float64) change {
		return func(in *Input) {
			in.Record.Events = []algorithm.Event{{At: second(10_002 - ago), Change: by}}
		}
	}
	late := func(in *Input) { in.Observation.Status = 5 }
	testSteps(t, []stepRow{
		{
			"down", both(slowly, moves(20, 20, 20, 20)),
			"Replicas 18, Value 17.001, Current 20, Status 20, Running 20, Limited 18 ScaleDownLimit",
			"stored Served 18, Lowest 18",
		},
		{
			"down, 30 s after a move", both(slowly, moves(20, 20, 20, 20), moved(-1, 30)),
			"Replicas 18, Value 17.001, Current 20, Status 20, Running 20, Limited 18 ScaleDownLimit",
			"stored Served 18, Lowest 18",
		},
		{
			"down, sooner", both(slowly, moves(20, 20, 20, 20), moved(-1, 29)),
			"Replicas 19, Value 20, Current 20, Status 20, Running 20, Limited 19 ScaleDownLimit until 10003, Swallowed true",
			"stored Served 19, Lowest 19",
		},
		{
			"down, soon after a time without sight", both(slowly, moves(20, 20, 20, 20), func(in *Input) { in.Record.SeenSince = second(9_990) }),
			"Replicas 19, Value 20, Current 20, Status 20, Running 20, Limited 19 ScaleDownLimit until 10020, Swallowed true",
			"stored Served 19, Lowest 19",
		},
		{
			"up", both(slowly, moves(11, 11, 11, 11), onFile(100)),
			"Replicas 13, Value 13, Current 11, Status 11, Running 11, Recommended 20, Stabilized 20 ReadyForNewScale, Limited 13 ScaleUpLimit",
			"stored Served 13, Highest 13",
		},
		{
			"up, and never beyond the bound", both(slowly, moves(11, 11, 11, 11), onFile(100), most(12)),
			"Replicas 12, Value 11, Current 11, Status 11, Running 11, Bounds 1-12, Recommended 20, Stabilized 20 ReadyForNewScale, Limited 12 TooManyReplicas, Swallowed true",
			"stored Served 12, Highest 12",
		},
		{
			"above a bound that the HPA does not go to", both(runs(21), onFile(105), most(20)),
			"Replicas 20, Value 21, Current 21, Status 21, Running 21, Recommended 21, Stabilized 21 ReadyForNewScale, Limited 20 TooManyReplicas, Swallowed true",
			"stored Served 20, Lowest 20",
		},
		{
			"below one", both(runs(19), onFile(95), bounded(1, 30), least(20), most(20)),
			"Replicas 20, Value 19, Current 19, Status 19, Running 19, Bounds 20-20, Recommended 19, Stabilized 19 ReadyForNewScale, Limited 20 TooFewReplicas, Swallowed true",
			"stored Served 20, Highest 20",
		},
		{
			"not yet, where pods are late", both(slowly, moves(20, 20, 20, 20), moved(-1, 5), late),
			"Replicas 20, Value 20, Current 20, Status 5, Running 20, Limited 20 ScaleDownLimit until 10012",
			"",
		},
		{
			"from zero, by percent, where pods are still ending", both(slowly, moves(0, 0, 0, 0), onFile(100), func(in *Input) {
				in.Observation.Status = 10
				in.Policy.Behavior.ScaleUp.Policies = []algorithm.RatePolicy{{Type: algorithm.PercentPolicy, Value: 1000, Period: 15 * time.Second}}
			}),
			"Replicas 12, Value 12, Current 0, Status 10, Running 0, Recommended 20, Stabilized 20 ReadyForNewScale, Limited 12 ScaleUpLimit",
			"stored Served 12, Highest 12",
		},
		{
			"in shadow", both(slowly, shadow, moves(20, 20, 20, 20)),
			"Mode shadow, Replicas 19, Current 20, Status 20, Running 20, Limited 19 ScaleDownLimit",
			"stored Events -1@10002, Served 19, Lowest 19, Highest 19",
		},
	})
}

func pods(n int32, seconds int) algorithm.RatePolicy {
	return algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: n, Period: time.Duration(seconds) * time.Second}
}
