package lint

import (
	"slices"
	"strconv"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// hpa holds the settings of a plain HPA, or of the one that KEDA will create.
type hpa struct {
	behavior *autoscalingv2.HorizontalPodAutoscalerBehavior
	path     []string
	bounds   algorithm.Bounds
}

// checkBehavior applies the API server's limits. KEDA accepts a ScaledObject beyond them,
// and then cannot create its HPA.
func (a *autoscaler) checkBehavior(h hpa) (valid bool) {
	before, b := len(a.findings), hpabehavior.Effective(h.behavior)
	check := func(direction string, rules algorithm.Rules) {
		require := func(ok bool, fix string, field ...string) {
			if field = append([]string{direction}, field...); !ok {
				a.reportf(invalidValue, a.Line(slices.Concat(h.path, field)...), fix, "behavior.%s is invalid", manifest.FieldName(field))
			}
		}
		require(rules.Window >= 0 && rules.Window <= time.Hour, "use 0 to 3600", "stabilizationWindowSeconds")
		require(rules.Tolerance >= 0, "use 0 or more", "tolerance")
		require(slices.Contains([]string{"Max", "Min", "Disabled"}, string(rules.Select)), "use Max, Min or Disabled", "selectPolicy")
		for i, p := range rules.Policies {
			index := strconv.Itoa(i)
			require(p.Type == algorithm.PodsPolicy || p.Type == algorithm.PercentPolicy, "use Pods or Percent", "policies", index, "type")
			require(p.Value > 0, "use 1 or more", "policies", index, "value")
			require(p.Period > 0 && p.Period <= 30*time.Minute, "use 1 to 1800", "policies", index, "periodSeconds")
		}
	}
	check("scaleUp", b.ScaleUp)
	check("scaleDown", b.ScaleDown)
	return len(a.findings) == before
}

// checkStabilized reports HPA settings that alter the counts that Dashpot decides.
func (a *autoscaler) checkStabilized(h hpa, b algorithm.Behavior, downOnly bool) {
	overrides, directions := hpabehavior.Overrides(h.behavior), "scaleUp and scaleDown"
	if downOnly {
		overrides, directions = hpabehavior.ScaleDownOverrides(h.behavior), "scaleDown"
	}
	if len(overrides) > 0 {
		a.reportf(notTransparent, a.Line(h.path...),
			"set the HPA's "+directions+" to {stabilizationWindowSeconds: 0, policies: [{type: Pods, value: 100000, periodSeconds: 1}]}",
			"the HPA applies its own behavior on top of Dashpot's: %s", strings.Join(overrides, "; "))
	}
	goals := []int32{h.bounds.Min}
	if !downOnly {
		goals = append(goals, h.bounds.Max)
	}
	const maxReplicasChecked = 1000
	tolerance := hpabehavior.Effective(h.behavior).Tolerance()
	for from := h.bounds.Min; from <= min(h.bounds.Max, maxReplicasChecked); from++ {
		for _, goal := range goals {
			to := algorithm.Limit(from, goal, h.bounds, b, nil, 0).Replicas
			if to != from && to != goal && !algorithm.Encode(to, from, from, 1000, tolerance).Reachable {
				a.reportf(withinTolerance, a.Line(h.path...), `use larger steps, or set tolerance: "0" in the HPA's behavior (Kubernetes 1.35, KEDA 2.18)`,
					"the step from %d to %d replicas is within the HPA's tolerance, so Dashpot takes fewer, larger steps", from, to)
				return
			}
		}
	}
}
