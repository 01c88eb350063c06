package decision

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// drawRules are rules by which any count is reached within hours: one pod a minute is the
// slowest.
func drawRules(t *rapid.T, name string) algorithm.Rules {
	rules := algorithm.Rules{
		Window: time.Duration(rapid.SampledFrom([]int{0, 60, 300}).Draw(t, name+" window")) * time.Second,
		Select: rapid.SampledFrom([]algorithm.SelectPolicy{algorithm.SelectMax, algorithm.SelectMin}).Draw(t, name+" selects"),
	}
	for range rapid.IntRange(1, 2).Draw(t, name+" policies") {
		rules.Policies = append(rules.Policies, algorithm.RatePolicy{
			Type:   algorithm.PodsPolicy,
			Value:  rapid.Int32Range(1, 5).Draw(t, name+" pods"),
			Period: time.Duration(rapid.IntRange(15, 60).Draw(t, name+" period")) * time.Second,
		})
	}
	return rules
}

// drawFollower draws a workload with its policy, and how often it is asked about.
func drawFollower(t *rapid.T) (h *follower, every time.Duration) {
	behavior := algorithm.Behavior{ScaleUp: drawRules(t, "up"), ScaleDown: drawRules(t, "down")}
	h = newFollower(rapid.Int32Range(1, 100).Draw(t, "from"), behavior, rapid.SampledFrom([]float64{0.1, 0, 0.3}).Draw(t, "tolerance"))
	least := rapid.Int32Range(1, 60).Draw(t, "min")
	most := rapid.Int32Range(least, 100).Draw(t, "max")
	h.in.Policy.Min, h.in.Policy.Max, h.in.Policy.Cooldown = &least, &most, 5*time.Minute
	return h, time.Duration(rapid.SampledFrom([]int{15, 30, 60}).Draw(t, "asked every")) * time.Second
}

// The count settles at the desired replicas, or as close as bounds and tolerance allow.
func TestSteadyLoadConverges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h, every := drawFollower(t)
		least, most := *h.in.Policy.Min, *h.in.Policy.Max
		for range 3 {
			jobs := rapid.Int32Range(1, 150).Draw(t, "jobs")
			h.follow(float64(jobs), 5*time.Hour, every)
			moves := len(h.runs)
			h.follow(float64(jobs), time.Hour, every)
			wanted, runs := min(max(jobs, least), most), h.in.Observation.Spec
			if wanted != runs && algorithm.Encode(wanted, runs, runs, 1000, h.in.Observation.HPA.Tolerance).Reachable {
				t.Fatalf("%d jobs, and %d run, want %d: %s", jobs, runs, wanted, strings.Join(h.runs, " "))
			}
			if len(h.runs) > moves {
				t.Fatalf("%d jobs do not settle: %s", jobs, strings.Join(h.runs, " "))
			}
		}
	})
}

// It does so only after the cooldown, and once the count can fall no further.
func TestIdleWorkloadAlwaysScalesToZero(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h, every := drawFollower(t)
		h.follow(float64(rapid.Int32Range(1, 150).Draw(t, "jobs")), time.Hour, every)
		h.follow(0, 4*time.Minute, every)
		if !h.last.Active {
			t.Fatalf("asleep within the cooldown: %s", h.last.Why())
		}
		for range 12 * int(time.Hour/every) {
			if h.follow(0, every, every); !h.last.Active {
				break
			}
		}
		runs, floor := h.in.Observation.Spec, h.last.Bounds.Min
		if h.last.Active || runs != floor && algorithm.Encode(floor, runs, runs, 1000, h.in.Observation.HPA.Tolerance).Reachable {
			t.Fatalf("active %t at %d, with a floor of %d: %s; %s", h.last.Active, runs, floor, h.last.Why(), strings.Join(h.runs, " "))
		}
	})
}
