package decision

import (
	"cmp"
	"time"
)

// CompanionSource is the source of a companion trigger.
const CompanionSource = "scaledobject"

// CompanionMetric is the metric name of a companion trigger, or its prefix if the trigger
// sets metricName. Companions recognize each other by it.
const CompanionMetric = "dashpot-companion"

// Siblings describes the other triggers of a companion's ScaledObject, and what KEDA and
// the HPA do with them.
type Siblings struct {
	// None is true if the object has only companion, cpu and memory triggers.
	None bool
	// Paused is true if an annotation has stopped KEDA.
	Paused bool
	// Activity is the result of KEDA's last poll, or zero if KEDA does not publish it.
	Activity Activity
	// StepWait is the longest time that the HPA's behavior can delay a step down. It is 0
	// if scale-down is disabled.
	StepWait time.Duration
	// CooldownLeft is how much of KEDA's cooldownPeriod remains.
	CooldownLeft time.Duration
}

// Sibling is the metric of one of the other triggers.
type Sibling struct {
	// Metric is its name in the HPA.
	Metric string
	Target float64
	// ValueType is true for metricType Value.
	ValueType bool
	// Activation is the activation threshold in the trigger's metadata, or 0.
	Activation float64
}

// Progress is the lowest replica count since the last activity, and when it was reached.
type Progress struct {
	Replicas int32         `json:"replicas"`
	At       time.Duration `json:"at"`
}

// CompanionState is what a companion trigger does. It is zero for other triggers.
type CompanionState uint8

// The values of CompanionState. From CompanionOnJob on, the companion does not apply.
const (
	CompanionFollowing   CompanionState = iota + 1 // KEDA and the HPA decide
	CompanionDelaying                              // KEDA has to wait for the HPA's scale-down
	CompanionBlocked                               // the HPA will not reach the minimum
	CompanionStabilizing                           // the policy's behavior applies
	CompanionIdle
	CompanionPoked
	CompanionPaused
	CompanionOnJob
	CompanionWithFormula
	CompanionUnobserved
	CompanionAlone
)

// Idle reports whether KEDA has scaled the workload to zero or to idleReplicaCount.
func (obs *Observation) Idle() bool { return obs.Spec == 0 || obs.ToZero && obs.Spec < obs.Bounds.Min }

// CompanionOff returns why a companion has nothing to do on this object, or 0.
func (obs *Observation) CompanionOff() CompanionState {
	switch {
	case obs.Job:
		return CompanionOnJob
	case obs.Formula:
		return CompanionWithFormula
	case obs.OpenLoop:
		return CompanionUnobserved
	case obs.Siblings.None:
		return CompanionAlone
	case obs.Siblings.Paused:
		return CompanionPaused
	}
	return 0
}

// accompany is decide for a companion. The HPA follows its highest metric and KEDA any
// active trigger, so the response "0, inactive" changes nothing. A failed read is never
// returned: KEDA already has the sibling's error, and applies spec.fallback to it.
func (s *Stepper) accompany() {
	d := &s.Decision
	s.obs.Fallback, s.obs.ValueType = nil, false
	if s.p.Shadow {
		d.Mode = Shadow
	}
	if d.Companion = s.obs.CompanionOff(); d.Companion != 0 {
		d.Replicas, d.Awake, d.CanSleep = s.obs.Spec, s.obs.Spec > 0, false
		d.Active = d.Companion == CompanionAlone // as KEDA is if all triggers are cpu or memory
		return
	}
	switch {
	case !s.obs.Idle():
		s.accompanyRunning()
	case s.mode == Shadow && s.current > 0: // the simulated scale-down outlasts the real one
		s.companionActivity(false, s.now)
		s.holdFloor()
	default:
		s.accompanyIdle()
	}
	if s.p.Shadow {
		d.Value, d.Active, d.Swallowed = 0, false, false
	}
}

// accompanyIdle leaves activation to KEDA, unless an activation request has just read a
// value above 0. Nothing else reads at this replica count.
func (s *Stepper) accompanyIdle() {
	d := &s.Decision
	r, ok := s.p.cached(s.Record.Readings, 0, s.obs.Spec)
	poked := ok && !r.Failed() && r.Spec == s.obs.Spec && r.Value > 0 && r.At >= s.Record.SettledAt && s.now-r.At < s.p.Interval
	s.companionActivity(poked, r.At)
	d.Companion, d.Replicas = CompanionIdle, s.obs.Spec
	if poked {
		d.Companion, d.Replicas, d.Awake, d.Active = CompanionPoked, s.floor(), true, true
	}
}

func (s *Stepper) accompanyRunning() {
	err := s.recommend()
	r, usable := s.Decision.Basis.usable(0)
	if s.obs.Siblings.Activity == 0 && usable {
		s.companionActivity(r.Activity == ReportedActive, r.At)
	} else {
		s.companionActivity(s.obs.Siblings.Activity == ReportedActive, s.now)
	}
	s.recordProgress(usable && r.Activity == ReportedActive)
	switch {
	case s.mode == PassThrough:
		if err == nil && s.Record.Failing() {
			err = &notReadError{s.Decision.Basis}
		}
		s.delayZero(err)
	case err != nil:
		s.Decision.Companion, s.current = CompanionStabilizing, cmp.Or(s.current, s.obs.Spec)
		s.hold(err)
	default:
		s.holdFloor()
	}
}

// companionActivity updates LastActive, to the second so that not every request writes.
func (s *Stepper) companionActivity(active bool, at time.Duration) {
	s.active = active
	if active && (!s.Record.EverActive || at-s.Record.LastActive >= time.Second) {
		s.Record.LastActive, s.Record.EverActive, s.Changed = at, true, true
	}
	s.Decision.EverActive, s.Decision.LastActive = s.Record.EverActive, s.wall(s.Record.LastActive)
}

// recordProgress tracks the scale-down. Only a new lowest count is progress, or a count
// that varies with CPU usage would keep the workload from zero forever. It also records a
// scale-up, because the HPA and KEDA may have seen a peak between two of Dashpot's reads.
func (s *Stepper) recordProgress(aboveThreshold bool) {
	r := &s.Record
	activated := !s.simulated() && r.Replicas < s.floor()
	if activated {
		r.LastActive, r.EverActive = s.now, true
	}
	if s.current > r.Replicas {
		r.History = r.History.AddHigh(s.now, s.current)
	}
	restart := activated || s.active || aboveThreshold || !s.canScaleToZero || r.Progress.Replicas == 0
	gap := s.now-r.EvaluatedAt > s.p.MaxReadingAge() // the HPA had no metrics to scale down by
	if gap || s.current < r.Progress.Replicas || restart && s.current != r.Progress.Replicas || s.fresh && !s.canScaleToZero {
		r.Progress, s.Changed = Progress{s.current, s.now}, true
	}
}

// delayZero keeps KEDA from scaling to zero while the HPA scales down. Each active
// response restarts KEDA's cooldown, so it sends one only shortly before that ends.
func (s *Stepper) delayZero(err error) {
	d := &s.Decision
	d.Companion, d.Held = CompanionFollowing, err
	d.Replicas = min(max(s.desired, s.floor()), s.bounds.Max)
	switch {
	case !s.canScaleToZero, s.current <= s.floor():
	case err == nil && !s.active && s.blocked(s.Record.LastActive, 0):
		d.Companion = CompanionBlocked
	default:
		d.Active = s.obs.Siblings.CooldownLeft <= GapLimit // leaves room for a slow poll and clock skew
		if !s.active {
			d.Companion = CompanionDelaying
		}
	}
	if err != nil {
		d.Replicas = s.current
	}
	d.Awake = s.active || !s.canScaleToZero || d.Companion == CompanionDelaying
}

// blocked reports whether the HPA will not reach the floor: its scale-down is disabled, a
// value below the activation threshold needs the current replicas, or the next step is
// overdue. The scale-down began at start, and Dashpot's own policies may take ownWait.
func (s *Stepper) blocked(start, ownWait time.Duration) bool {
	r, usable := s.Decision.Basis.usable(0)
	needed := usable && r.Activity == ReportedInactive && r.At >= s.Record.LastActive && s.desired >= s.current
	since := max(start, s.Record.Progress.At, s.Record.SeenSince)
	return needed || s.obs.Siblings.StepWait == 0 || s.now-since >= ownWait+s.obs.Siblings.StepWait+2*GapLimit
}

// holdFloor applies the policy's scale-down behavior and cooldown. It never requests more
// than the current replicas, so only the siblings scale up.
func (s *Stepper) holdFloor() {
	s.stabilise()
	s.Decision.Companion = CompanionStabilizing
	s.Decision.Replicas = min(s.Decision.Replicas, max(s.current, s.obs.Spec, s.floor()))
	s.encode()
}
