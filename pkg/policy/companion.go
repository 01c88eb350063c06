package policy

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

func isCompanion(t scaling.Trigger) bool { return t.Type == scaling.CompanionSource }

// asCompanion removes from a policy what stays with KEDA and the HPA. The metric is a
// replica count in every mode, so its name does not depend on behavior.
func asCompanion(m *metadata.Map, policy *scaling.Policy) {
	policy.Companion, policy.Metric = true, scaling.CompanionMetric
	if m.Has(metricNameKey) {
		policy.Metric += "-" + policy.Record
	}
	policy.Record = policy.Metric
	policy.Min, policy.Max, policy.Fallback = nil, nil, nil
	for _, k := range []metadata.Key{minKey, maxKey, fallbackKey} {
		if m.Has(k) {
			m.Warn("%s: no effect on a companion trigger; set it in the ScaledObject's spec", k.Name)
		}
	}
	if !policy.Stabilised() {
		return
	}
	if entries, err := mapping(m.Text(behaviorKey)); err == nil && metadata.New(entries).Has(scaleUpKey) {
		m.Warn("behavior.scaleUp: no effect on a companion trigger; set it in advanced.horizontalPodAutoscalerConfig.behavior")
	}
	policy.Behavior.ScaleUp = algorithm.Rules{
		Select: algorithm.SelectMax, Tolerance: algorithm.DefaultTolerance,
		Policies: []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: maxCount, Period: time.Second}},
	}
}
