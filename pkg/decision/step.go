package decision

import (
	"fmt"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// GapLimit is the longest pause in requests that is not a gap: three HPA syncs at the
// default period of 15 s.
const GapLimit = 45 * time.Second

// eventResolution is the precision of scale event times. A finer one would make concurrent
// requests compete to store the same state.
const eventResolution = 250 * time.Millisecond

// Result is a decision and the scaling state after it.
type Result struct {
	Decision Decision
	Record   Record
	// Changed is true if Record needs to be stored.
	Changed bool
}

// Step makes one decision. It is pure and never changes its input. With cached values it
// allocates only for an error, a change in replicas or a new record.
func Step(in Input) Result {
	var s Stepper
	s.In = in
	s.Run()
	return s.Result
}

// Stepper is Step without the copies of its input and result. It can be reused.
type Stepper struct {
	In Input
	Result
	scratch
}

// scratch is the working state of one step.
type scratch struct {
	p    *Policy
	mode Mode // the policy's mode, or PassThrough for the value that a shadow sends
	obs  Observation
	now  time.Duration
	// current and status are spec.replicas and status.replicas. In open loop and in
	// shadow mode, both are the last decided count.
	current, status int32
	bounds          algorithm.Bounds
	desired         int32
	fresh           bool // the input has new metric values
	outdated        bool // the record has a newer observation than the input
	active          bool // a trigger is above its activation threshold
	unread          bool // pods run, and a trigger that may be active cannot be read
	canScaleToZero  bool
	undecided       bool // the result is an error instead of a count
}

// Run sets Result to the decision for In.
func (s *Stepper) Run() {
	s.Decision, s.scratch = Decision{}, scratch{}
	if problem := s.In.problem(); problem != "" {
		s.Decision.Key, s.Decision.Decider, s.Decision.Err = s.In.Key, -1, fmt.Errorf("%w: %s", ErrBadInput, problem)
		s.Record, s.Changed = s.In.Record, false
		return
	}
	s.p, s.mode, s.obs, s.Record = s.In.Policy, s.In.Policy.Mode(), s.In.Observation, s.In.Record
	s.begin()
	if s.p.Invalid != nil {
		s.hold(s.p.Invalid)
		s.Changed = false
		return
	}
	s.endUnrecordedGap()
	s.seed()
	s.recordScale()
	s.recordZero()
	if last := s.Record.Overruled; last.Times > 1 && s.now-last.At <= overruledLimit {
		s.Decision.Overruled = last
	}
	s.takeOutcomes()
	if s.p.Companion {
		s.accompany()
	} else {
		s.decide()
	}
	s.undecided = s.Decision.Err != nil
	if s.mode == Shadow && !s.p.Companion {
		s.sendAsPassThrough()
	}
	s.finish()
}

// decide computes the replica count from the cached values, and encodes it for the HPA.
func (s *Stepper) decide() {
	err := s.recommend()
	s.activity()
	if err == nil && s.isolated() {
		err = errIsolated
	}
	switch {
	case err != nil:
		s.hold(err)
		return
	case s.mode == PassThrough:
		s.passThrough()
	default:
		s.stabilise()
	}
	s.encode()
}

// errIsolated is returned by a pod that last saw zero replicas, and cannot know whether
// another pod has activated the workload since.
var errIsolated = fmt.Errorf("%w: the API server and the state store are both unavailable", ErrUnobserved)

// isolated reports whether to return errIsolated. KEDA retries after an error, and may
// reach a healthy pod.
func (s *Stepper) isolated() bool {
	return s.mode == Stabilised && s.In.Degraded && s.obs.Stale && s.mayRun() <= 0 && !s.active
}

// sendAsPassThrough sets a shadow's response from a second, pass-through decision. That
// one uses the observed replicas and a copy of the state.
func (s *Stepper) sendAsPassThrough() {
	sent := *s
	sent.mode, sent.fresh, sent.active, sent.unread = PassThrough, false, false, false
	sent.Decision = Decision{Decider: -1}
	sent.bounds, sent.canScaleToZero = s.obs.Bounds, s.obs.ToZero && s.canActivate() // the policy's bounds apply only with behavior
	if !s.obs.OpenLoop {
		sent.current, sent.status = s.obs.Spec, s.obs.Status
	}
	sent.decide()
	if s.undecided { // hold returned an error, as it does for a plain HPA or at zero
		s.Decision.Held, s.Decision.Replicas, s.Decision.Awake = s.Decision.Err, s.current, s.current > 0
	}
	s.Decision.Value, s.Decision.Active, s.Decision.Swallowed, s.Decision.Err = sent.Decision.Value, sent.Decision.Active, sent.Decision.Swallowed, sent.Decision.Err
}

func (s *Stepper) begin() {
	s.now, s.Changed = s.Record.Clock+s.In.Elapsed, s.In.Unsaved || s.In.Degraded
	s.outdated = s.obs.CatchUp(&s.Record, s.p, s.now, s.In.Blind)
	s.current, s.status = s.obs.Spec, s.obs.Status
	if s.simulated() && (s.Record.Seeded || s.obs.OpenLoop) {
		s.current, s.status = s.Record.Served, s.Record.Served
	}
	s.bounds = boundsOf(s.p, &s.obs)
	s.canScaleToZero = s.obs.ToZero
	if s.obs.Native && s.p.Min != nil && *s.p.Min > 0 {
		s.canScaleToZero = false // KEDA scales to zero by its own minimum; a plain HPA follows the value
	}
	if s.obs.OpenLoop && s.p.Min != nil {
		s.canScaleToZero = *s.p.Min == 0
	}
	if !s.canActivate() {
		s.canScaleToZero = false // nothing could scale it from zero
	}
	d := &s.Decision
	d.Key, d.Mode, d.At, d.From = s.In.Key, s.mode, s.In.Now, s.Record.Time
	d.Current, d.Status, d.Running, d.Bounds = s.current, s.status, s.obs.Spec, s.bounds
	d.OpenLoop, d.Degraded, d.Stale, d.Decider = s.obs.OpenLoop, s.In.Degraded, s.obs.Stale, -1
	d.StoreErr = s.In.StoreErr
	d.CanSleep, d.KEDACooldown, d.Formula = s.canScaleToZero, s.obs.Cooldown, s.obs.Formula
	d.Native, d.HPA, d.ZeroReason, d.Warnings = s.obs.Native, s.obs.HPA, s.obs.ZeroReason, s.p.Warnings
}

// canActivate reports whether this policy or another trigger can activate the workload.
func (s *Stepper) canActivate() bool { return s.p.canActivate() || s.obs.OtherWakes }

// boundsOf clamps the policy's bounds to the HPA's, which apply whatever value is sent.
func boundsOf(p *Policy, obs *Observation) algorithm.Bounds {
	b := obs.Bounds
	within := func(n int32) int32 {
		if obs.OpenLoop {
			return n
		}
		return min(max(n, obs.Bounds.Min), obs.Bounds.Max)
	}
	if p.Min != nil {
		b.Min = within(*p.Min)
	}
	if p.Max != nil {
		b.Max = within(*p.Max)
	}
	b.Max = max(b.Max, b.Min)
	return b
}

// simulated reports whether the current count is the last decision, not an observation.
func (s *Stepper) simulated() bool { return s.obs.OpenLoop || s.mode == Shadow }

// floor is the minimum replica count of an active workload.
func (s *Stepper) floor() int32 { return max(1, s.bounds.Min) }

// wall converts a time from the record's clock to the store's.
func (s *Stepper) wall(at time.Duration) time.Time { return s.In.Now.Add(at - s.now) }

// seed initializes a new record: a running workload starts its scale-down window and
// cooldown now, and one at zero stays inactive. The same applies after lost writes and to
// a recreated object. A record of unknown age restarts the window, but not the cooldown.
func (s *Stepper) seed() {
	recreated, recovering := s.adopt(), s.In.Blind || s.In.Lost
	if s.Record.Seeded && !recovering && !recreated {
		return
	}
	s.Changed = true
	if s.current > 0 && (!s.In.Blind || s.In.Lost) {
		s.Record = s.Record.Restarted(s.now, s.current)
	} else {
		s.Record = s.Record.windowRestarted(s.now, s.current)
		s.Record.EverActive = s.Record.EverActive && s.current > 0
	}
	if s.In.Blind {
		s.Record.Readings = nil
	}
	if s.Record.Seeded {
		return
	}
	s.Record.Seeded = true
	s.Record.Replicas, s.Record.Served = s.current, s.current
	s.Record.Lowest, s.Record.Highest = s.current, s.current
}

// adopt sets the record's UID, and reports whether it belonged to another object.
func (s *Stepper) adopt() (recreated bool) {
	before := s.Record.UID
	if s.obs.UID == "" || s.obs.UID == before {
		return false
	}
	s.Record.UID, s.Changed = s.obs.UID, true
	return before != ""
}

// finish updates the record. While the workload has not reached the decided count, even an
// unchanged evaluation is stored, because its time may date the next scale event.
func (s *Stepper) finish() {
	pending := s.mode == Stabilised && s.Decision.Err == nil && s.Decision.Replicas != s.current &&
		s.now-s.Record.EvaluatedAt >= eventResolution
	served, active := s.Decision.Replicas, s.Decision.Active
	if s.undecided {
		served = s.Record.Served
	}
	if s.Decision.Err != nil {
		active = s.Record.Active
	}
	if served < s.Record.Lowest || served > s.Record.Highest || s.Record.Served != served || s.Record.Active != active || s.Record.Replicas != s.current || pending || s.observationDue() {
		s.Changed = true
	}
	if !s.Changed { // leave the record untouched
		return
	}
	s.recordSimulatedScale(served)
	s.Record.Served, s.Record.Active, s.Record.Replicas = served, active, s.current
	s.Record.Lowest, s.Record.Highest = min(s.Record.Lowest, served), max(s.Record.Highest, served)
	s.Record.Clock, s.Record.EvaluatedAt, s.Record.Time = s.now, s.now, s.In.Now
	if !s.canScaleToZero {
		s.Record.SettledAt = s.now
	}
	s.recordObservation()
}
