// Package activation decides when a workload scales from and to zero. It is pure:
// time is an argument, and the caller stores the time of the last activity.
//
// A workload that may scale to zero normally passes through these states:
//
//	Inactive → Active → CoolingDown → ScalingDown → Inactive
//
// A metric value above its activation threshold returns it to Active from any of
// them. Each decision takes two calls, because the replica count depends on the first
// and the second depends on the replica count: Policy.State, then Policy.Settle.
package activation

import "time"

// Policy configures scale to zero for one workload.
type Policy struct {
	// CanSleep is true if the workload may scale to zero.
	CanSleep bool
	// Quiet is the cooldown: the time from the last activity until scale to zero starts.
	Quiet time.Duration
}

// IsActive reports whether a metric value is strictly above its activation threshold,
// as in KEDA.
func IsActive(value, threshold float64) bool { return value > threshold }

// Over reports whether the cooldown has ended.
func (p Policy) Over(lastActive, now time.Duration) bool {
	return p.CanSleep && now-lastActive >= p.Quiet
}

// Until returns when the cooldown ends if there is no new activity.
func (p Policy) Until(lastActive time.Duration) time.Duration {
	return lastActive + p.Quiet
}

// Asleep reports whether the cooldown is over and both the decided and the current
// replica count have reached the floor. Scaling to zero from higher up would bypass the
// scale-down policy, or remove pods that another trigger needs.
func (p Policy) Asleep(over bool, decided, current, floor int32) bool {
	return p.CanSleep && over && decided <= floor && current <= floor
}

// Pause returns the time of the last activity, moved so that a metrics gap does not
// count toward the cooldown.
func Pause(lastActive, gap, now time.Duration) time.Duration { return min(now, lastActive+gap) }
