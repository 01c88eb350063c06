// Package hpabehavior analyzes the behavior field of an HPA.
package hpabehavior

import (
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

const syncPeriod = 15 * time.Second

// Effective returns a behavior, which may be nil, with Kubernetes' defaults filled in.
func Effective(b *autoscalingv2.HorizontalPodAutoscalerBehavior) algorithm.Behavior {
	effective := algorithm.DefaultBehavior()
	if b != nil {
		override(&effective.ScaleUp, b.ScaleUp)
		override(&effective.ScaleDown, b.ScaleDown)
	}
	return effective
}

func override(rules *algorithm.Rules, given *autoscalingv2.HPAScalingRules) {
	if given == nil {
		return
	}
	if given.StabilizationWindowSeconds != nil {
		rules.Window = time.Duration(*given.StabilizationWindowSeconds) * time.Second
	}
	if given.SelectPolicy != nil {
		rules.Select = algorithm.SelectPolicy(*given.SelectPolicy)
	}
	if given.Tolerance != nil {
		rules.Tolerance = given.Tolerance.AsApproximateFloat64()
	}
	if len(given.Policies) > 0 {
		rules.Policies = nil
	}
	for _, p := range given.Policies {
		rules.Policies = append(rules.Policies, algorithm.RatePolicy{
			Type: algorithm.PolicyType(p.Type), Value: p.Value, Period: time.Duration(p.PeriodSeconds) * time.Second,
		})
	}
}

// ReplicasAfter returns how many replicas are left of bounds.Max after the load has been zero
// for some time. It looks ahead one week at most.
func ReplicasAfter(down algorithm.Rules, bounds algorithm.Bounds, idle time.Duration) int32 {
	behavior, replicas := algorithm.Behavior{ScaleDown: down}, bounds.Max
	var events []algorithm.Event
	for now := max(0, down.Window); now <= min(idle, 7*24*time.Hour) && replicas > bounds.Min; now += syncPeriod {
		if next := algorithm.Limit(replicas, bounds.Min, bounds, behavior, events, now).Replicas; next != replicas {
			events = algorithm.AddEvent(events, algorithm.Event{At: now, Change: next - replicas}, behavior.LongestPeriod())
			replicas = next
		}
	}
	return replicas
}

// StepWait returns the longest time that a behavior, which may be nil, can delay a step down.
// It is 0 if scale-down is disabled.
func StepWait(b *autoscalingv2.HorizontalPodAutoscalerBehavior) time.Duration {
	down, period := Effective(b).ScaleDown, syncPeriod
	if down.Select == algorithm.SelectDisabled {
		return 0
	}
	for _, p := range down.Policies {
		period = max(period, p.Period)
	}
	return down.Window + period
}
