package decision

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Condition is a status condition. It uses the HPA's types and reasons where they exist.
type Condition struct {
	Type    string `json:"type"`
	Status  bool   `json:"status"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

func conditions(d Decision) []Condition {
	list := []Condition{scalingActive(d)}
	if r := d.Stabilized.Reason; r != "" {
		list = append(list, Condition{"AbleToScale", true, string(r), until("the stabilization windows allow "+replicas(d.Stabilized.Replicas), d.Stabilized.Until)})
	}
	if r := d.Limited.Reason; r != "" {
		list = append(list, Condition{"ScalingLimited", r != algorithm.DesiredWithinRange, string(r), until("the scaling policies and replica limits allow "+replicas(d.Limited.Replicas), d.Limited.Until)})
	}
	if d.Held != nil {
		list = append(list, Condition{"Held", true, "Held", d.Why()})
	}
	switch {
	case d.Degraded:
		message := "the state store (Redis) is unavailable, so this Dashpot pod uses its local state; triggers with behavior do not scale down"
		if d.StoreErr != nil {
			message += ": " + oneLine(d.StoreErr)
		}
		list = append(list, Condition{"Degraded", true, "StoreUnreachable", message})
	case d.Stale:
		list = append(list, Condition{"Degraded", true, "APIServerUnreachable", "the API server is unavailable, so Dashpot uses the last known replica count; triggers with behavior do not scale down"})
	}
	if d.OpenLoop {
		list = append(list, Condition{"OpenLoop", true, "NotObserved", "Dashpot does not watch the cluster, and assumes that its last decision was applied"})
	}
	list = append(list, hpaConditions(d)...)
	if errors.Is(d.Err, ErrAmbiguousTarget) {
		list = append(list, Condition{"AmbiguousTarget", true, "AmbiguousTarget", oneLine(d.Err)})
	}
	if o := d.Overruled; o.Times > 0 {
		list = append(list, Condition{"Overruled", true, "ReplicasSetByOthers", fmt.Sprintf(
			"another client set replicas to %d, overriding Dashpot %d times within an hour. "+
				"Remove replicas from the workload's manifest, and check for a second autoscaler", o.To, o.Times)})
	}
	if d.ZeroReason != "" {
		list = append(list, Condition{"ScaledToZero", true, "NotByDashpot", d.ZeroReason})
	}
	return list
}

// hpaConditions reports problems of the HPA that reads the metric, each with its fix.
func hpaConditions(d Decision) []Condition {
	fix := "Set in the ScaledObject, advanced.horizontalPodAutoscalerConfig:\n" + portableBehavior
	if d.Native {
		fix = "Set in its spec:\n" + portableBehavior
	}
	if d.Companion != 0 {
		fix = "Replace scaleDown in the ScaledObject, advanced.horizontalPodAutoscalerConfig:\n" + transparentScaleDown
	} else if d.HPA.Others {
		fix = "The fix also affects the HPA's other metrics, so move them to Dashpot first. " + fix
	}
	var list []Condition
	if d.Mode == Stabilised && d.HPA.Target > 0 && len(d.HPA.Opaque) > 0 {
		list = append(list, Condition{"HPANotTransparent", true, "HPANotTransparent",
			fmt.Sprintf("HPA %s applies its own behavior on top of Dashpot's: %s. %s", d.HPA.Name, strings.Join(d.HPA.Opaque, "; "), fix)})
	}
	if d.Swallowed {
		list = append(list, Condition{"SwallowedByTolerance", true, "SwallowedByTolerance",
			fmt.Sprintf("HPA %s does not scale from %d to %d replicas, because the change is within its tolerance. "+
				"It scales once the change is larger. Kubernetes 1.35 and later also let you lower the tolerance in the HPA's behavior", d.HPA.Name, d.Current, d.Replicas)})
	}
	if d.CanSleep && d.HPA.CannotWake != "" {
		list = append(list, Condition{"CannotWake", true, "CannotWake", fmt.Sprintf("HPA %s: %s", d.HPA.Name, d.HPA.CannotWake)})
	}
	if d.Stranded != "" {
		list = append(list, Condition{"ScaledToZero", true, string(d.Stranded), d.stranded()})
	}
	if len(d.HPA.Owners.Names) > 0 {
		list = append(list, Condition{"SharedTarget", true, "SharedTarget", fmt.Sprintf(
			"%s is scaled by HPAs %s: the HPA controller disables all of them while it has pods. Delete all but one", d.Key.Target, d.HPA.Owners)})
	}
	return list
}

// String formats the names as "a, b and c".
func (o Owners) String() string {
	parts := slices.Clone(o.Names)
	if o.More > 0 {
		parts = append(parts, fmt.Sprintf("%d more", o.More))
	}
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + " and " + parts[last]
}

// stranded explains why the HPA will not scale from zero, and the fix.
func (d Decision) stranded() string {
	if d.Stranded == LostCondition {
		return fmt.Sprintf("HPA %s scaled to zero, but lost its ScaledToZero condition, so it will not scale from zero. "+
			"Set replicas of the scale target to 1 or more, or set the condition to True again in the HPA's status; "+
			"if it happens every time, the feature gate HPAScaleToZero is off in kube-controller-manager", d.HPA.Name)
	}
	return fmt.Sprintf("replicas was set to 0 outside HPA %s, so the HPA is disabled and will not scale from zero. "+
		"Set replicas of the scale target to 1 or more, and the HPA takes over", d.HPA.Name)
}

// scalingActive reports whether the triggers were usable, with the HPA's reasons.
func scalingActive(d Decision) Condition {
	err := cmp.Or(d.Err, d.Held)
	if d.Fallback {
		err = &notReadError{d.Basis}
	}
	if err != nil {
		return Condition{"ScalingActive", false, "FailedGetExternalMetric", oneLine(err)}
	}
	if d.Companion.NotApplicable() {
		return Condition{"ScalingActive", false, "NotApplicable", d.Why()}
	}
	if d.Companion >= CompanionIdle {
		return Condition{"ScalingActive", true, "LeftToKEDA", d.Why()}
	}
	return Condition{"ScalingActive", true, "ValidMetricFound", fmt.Sprintf("%s needs %s", d.decider(), replicas(d.Recommended))}
}

// until appends the end time, if there is one.
func until(message string, end time.Time) string {
	if end.IsZero() {
		return message
	}
	return message + " until " + end.UTC().Format(time.RFC3339)
}

// portableBehavior is TransparentBehavior without the field that older clusters reject.
var portableBehavior = strings.ReplaceAll(TransparentBehavior, "    tolerance: \"0\"\n", "")

// warnings adds a warning if KEDA's rounding of the value changes the replica count.
func warnings(d Decision) []string {
	if !d.HPA.WholeNumbers || d.Err != nil || d.Basis.Policy == nil {
		return d.Warnings
	}
	count := func(value algorithm.Milli) int32 {
		if d.Basis.ValueType {
			value = value.Times(d.Status)
		}
		n, _ := algorithm.AverageValue(value, whole(d.Basis.Policy.Target), d.Status, d.HPA.Tolerance)
		return n
	}
	exact, rounded := count(d.Value), count(whole(d.Value))
	if exact == rounded {
		return d.Warnings
	}
	return append(slices.Clone(d.Warnings), fmt.Sprintf("KEDA before 2.17 reads integers: the metric value %v is rounded up, which gives %s instead of %d; upgrade KEDA, or use a smaller unit",
		d.Value.Float(), replicas(rounded), exact))
}
