package decision

import "time"

// Fallback replaces the recommendation when readings have failed for long.
type Fallback struct {
	After    time.Duration
	Replicas int32
	// Static obeys Replicas even below the current count.
	Static bool
}

// ObjectFallback is a ScaledObject's spec.fallback.
type ObjectFallback struct {
	// After is about how long KEDA needs to count failureThreshold failures.
	After    time.Duration
	Replicas int32
	// Behavior has KEDA's values. Empty means static.
	Behavior string
}

// at returns the equivalent Fallback for a workload with this many replicas.
func (o *ObjectFallback) at(current int32) *Fallback {
	f := &Fallback{After: o.After, Replicas: o.Replicas}
	switch o.Behavior {
	case "", "static":
		f.Static = true
	case "currentReplicasIfHigher":
	case "currentReplicasIfLower":
		f.Replicas, f.Static = min(current, o.Replicas), true
	default: // currentReplicas: holding the count does the same
		return nil
	}
	return f
}

// kedaFallsBack reports whether failed reads go to KEDA as errors, which it counts for
// spec.fallback. With behavior, Dashpot applies spec.fallback itself: such objects have a
// short cooldownPeriod, and then KEDA can scale a busy workload to zero after an error.
func (s *Stepper) kedaFallsBack() bool {
	return s.obs.Fallback != nil && s.p.Fallback == nil && s.mode == PassThrough && s.p.Invalid == nil && s.Record.Failing()
}

// dueFallback returns the fallback if a trigger has failed for long enough, or nil.
func (s *Stepper) dueFallback(trigger int) *Fallback {
	f := s.p.Fallback
	if f == nil && (s.obs.Fallback == nil || s.mode == PassThrough) || s.obs.Formula || !s.Record.Failing() {
		return nil
	}
	if f == nil {
		f = s.obs.Fallback.at(s.current)
	}
	r, ok := s.p.cached(s.Record.Readings, trigger, s.obs.Spec)
	since := max(s.Record.FailingSince, r.At) // another trigger may have failed first
	// One failed read is not an outage, so wait at least an interval.
	if f == nil || !ok || !r.Failed() || s.now-since < max(f.After, s.p.Interval) {
		return nil
	}
	return f
}
