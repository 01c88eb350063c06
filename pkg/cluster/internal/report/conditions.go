package report

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// maxConditionMessage is the API server's limit, in bytes.
	maxConditionMessage = 32768
	// maxWhy limits lastDecision.why. The conditions have the full text.
	maxWhy = 1024
)

// Ready reports whether the spec is valid. Ready and ScalingActive are always present.
// The other conditions describe a decision, and are absent when none could be made.
const (
	conditionReady     = "Ready"
	reasonPolicyValid  = "PolicyValid"
	messagePolicyValid = "the spec is valid"
)

// sameConditions compares conditions without their messages and times.
func sameConditions(a, b v1alpha1.Status) bool {
	return slices.EqualFunc(a.Conditions, b.Conditions, func(a, b metav1.Condition) bool {
		return a.Type == b.Type && a.Status == b.Status && a.Reason == b.Reason && a.ObservedGeneration == b.ObservedGeneration
	})
}

// sameValues compares messages and the last decision without its time.
func sameValues(a, b v1alpha1.Status) bool {
	sameMessage := func(a, b metav1.Condition) bool { return a.Message == b.Message }
	if a.LastDecision == nil || b.LastDecision == nil || !slices.EqualFunc(a.Conditions, b.Conditions, sameMessage) {
		return false
	}
	one, other := *a.LastDecision, *b.LastDecision
	one.Time, other.Time = metav1.Time{}, metav1.Time{}
	return equality.Semantic.DeepEqual(one, other)
}

// statusOf converts a decision to a status.
func statusOf(m scaling.Metric, d scaling.Decision, now time.Time) v1alpha1.Status {
	e := scaling.Explain(d)
	status := v1alpha1.Status{
		ObservedGeneration: m.Generation,
		Conditions:         []metav1.Condition{readiness(d)},
		LastDecision:       lastDecision(d, e, now),
	}
	for _, c := range e.Conditions {
		known := slices.ContainsFunc(status.Conditions, func(other metav1.Condition) bool { return other.Type == c.Type })
		if !known { // the API server rejects duplicate types
			status.Conditions = append(status.Conditions, condition(c.Type, c.Status, c.Reason, c.Message))
		}
	}
	for i := range status.Conditions {
		status.Conditions[i].ObservedGeneration = m.Generation
	}
	return status
}

// readiness lists the errors of an invalid spec, or the warnings of a valid one.
func readiness(d scaling.Decision) metav1.Condition {
	for _, err := range []error{d.Err, d.Held} {
		if errors.Is(err, scaling.ErrBadPolicy) {
			return condition(conditionReady, false, reasonInvalidPolicy, err.Error())
		}
	}
	message := strings.Join(append([]string{messagePolicyValid}, d.Warnings...), "\n")
	return condition(conditionReady, true, reasonPolicyValid, message)
}

func condition(kind string, holds bool, reason, message string) metav1.Condition {
	status := metav1.ConditionFalse
	if holds {
		status = metav1.ConditionTrue
	}
	return metav1.Condition{Type: kind, Status: status, Reason: reason, Message: truncate(message, maxConditionMessage)}
}

// lastDecision summarizes a decision. After an error the counts are absent, not 0.
func lastDecision(d scaling.Decision, e scaling.Explanation, now time.Time) *v1alpha1.LastDecision {
	last := &v1alpha1.LastDecision{
		Time:                    metav1.NewTime(d.At),
		HorizontalPodAutoscaler: d.HPA.Name,
		Why:                     truncate(e.Why, maxWhy),
	}
	if d.At.IsZero() { // the decision failed before the store supplied a time
		last.Time = metav1.NewTime(now)
	}
	if d.Decider >= 0 && d.Decider < len(e.Triggers) {
		last.Reading = decimal(e.Triggers[d.Decider].Value)
	}
	if d.Err == nil {
		last.CurrentReplicas, last.RecommendedReplicas, last.Replicas = &e.Current, &e.Recommended, &e.Replicas
		last.Active, last.Value = &e.Active, decimal(e.Value)
	}
	return last
}

// decimal formats a number without an exponent.
func decimal(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// truncate shortens a text to a number of bytes, including an ellipsis.
func truncate(text string, most int) string {
	const ellipsis = "…"
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most-len(ellipsis)], "") + ellipsis
}

// withTransitionTimes keeps the stored time of each condition whose status is unchanged.
func withTransitionTimes(desired, stored v1alpha1.Status, now time.Time) v1alpha1.Status {
	desired.Conditions = slices.Clone(desired.Conditions)
	for i := range desired.Conditions {
		c := &desired.Conditions[i]
		c.LastTransitionTime = metav1.NewTime(now)
		for _, before := range stored.Conditions {
			if before.Type == c.Type && before.Status == c.Status {
				c.LastTransitionTime = before.LastTransitionTime
			}
		}
	}
	return desired
}

// canceled reports whether a decision failed only because its caller disconnected.
func canceled(d *scaling.Decision) bool { return errors.Is(d.Err, context.Canceled) }
