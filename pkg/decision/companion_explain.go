package decision

import "fmt"

const notApplicable = "the companion trigger does not apply "

var companionTexts = map[CompanionState]string{
	CompanionIdle:        "inactive: KEDA activates the workload, and Dashpot reads no metrics until then",
	CompanionPoked:       "activating: an activation request found a metric value above 0",
	CompanionPaused:      "KEDA is paused by an annotation",
	CompanionOnJob:       notApplicable + "to a ScaledJob and changes no count; remove it",
	CompanionWithFormula: notApplicable + "with scalingModifiers and changes no count; remove it",
	CompanionUnobserved:  notApplicable + "without access to the cluster; check the scaler's --observe and --kubeconfig flags",
	CompanionAlone:       notApplicable + "without a trigger other than cpu and memory; remove it",
}

// NotApplicable reports whether the companion cannot work on its object.
func (c CompanionState) NotApplicable() bool { return c >= CompanionOnJob }

// whyCompanion returns the reason for a companion's decision, or "" if it is the same as
// for any other trigger.
func (d Decision) whyCompanion() string {
	switch {
	case d.Companion == 0, d.Companion >= CompanionIdle:
		return companionTexts[d.Companion]
	case d.Companion == CompanionStabilizing && d.Awake && d.Limited.Replicas > d.Replicas:
		return d.demand() + "; the HPA scales up by its own behavior"
	case d.Companion == CompanionStabilizing:
		return ""
	case d.Held != nil:
		return "KEDA and the HPA decide, and scale to zero waits for the minimum: " + oneLine(d.Held)
	case d.Companion == CompanionDelaying:
		return fmt.Sprintf("no trigger is active: scale to zero waits until the HPA has scaled down from %d to %d", d.Current, d.Replicas)
	case d.Companion == CompanionBlocked:
		return fmt.Sprintf("no trigger is active, but a metric or its behavior keeps the HPA at %s: KEDA scales to zero after its cooldownPeriod", replicas(d.Current))
	case !d.Awake:
		return "no trigger is active: KEDA scales to zero after its cooldownPeriod"
	}
	return d.demand() + "; the HPA's own behavior applies"
}

// transparentScaleDown is the HPA behavior for a companion that has its own.
const transparentScaleDown = `behavior:
  scaleDown:
    stabilizationWindowSeconds: 0
`
