package decision

import (
	"fmt"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// GapLimit is how long nobody may ask before the silence counts as a gap: three
// syncs of the HPA controller at its default of 15 s.
const GapLimit = 45 * time.Second

// moveResolution is how exactly the evaluation before a move is dated. Finer would
// only make many callers of one moment compete to store the same.
const moveResolution = 250 * time.Millisecond

// Result is a decision and what is remembered of it.
type Result struct {
	Decision Decision
	Record   Record
	// Changed: Record differs from the one given and is to be stored.
	Changed bool
}

// Step makes one decision. It is a pure function and never changes its input. Over
// readings on file it allocates nothing but an error to hold for, and what a count that
// has moved or a new record adds to the record.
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
	p   *Policy
	as  Mode // the policy's mode, or PassThrough for the value that a shadow sends
	obs Observation
	now time.Duration
	// current and status are spec.replicas and status.replicas. In open loop and in
	// shadow mode, both are the last decided count.
	current, status int32
	bounds          algorithm.Bounds
	desired         int32
	fresh           bool // the input has new metric values
	outdated        bool // the record has a newer observation than the input
	working         bool // a trigger is above its activation threshold
	unread          bool // pods run, and a trigger that may be active cannot be read
	canSleep        bool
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
	s.p, s.as, s.obs, s.Record = s.In.Policy, s.In.Policy.Mode(), s.In.Observation, s.In.Record
	s.begin()
	if s.p.Invalid != nil {
		s.hold(s.p.Invalid)
		s.Changed = false
		return
	}
	s.endUnrecorded()
	s.seed()
	s.noteMove()
	s.noteZero()
	if last := s.Record.Overruled; last.Times > 1 && s.now-last.At <= overruledLimit {
		s.Decision.Overruled = last
	}
	s.takeOutcomes()
	s.answer()
	s.undecided = s.Decision.Err != nil
	if s.as == Shadow {
		s.sendAsPassThrough()
	}
	s.finish()
}

// answer makes a decision of what is on file, and the value that says so to the HPA.
func (s *Stepper) answer() {
	err := s.recommend()
	s.activity()
	if err == nil && s.isLost() {
		err = errCutOff
	}
	switch {
	case err != nil:
		s.hold(err)
		return
	case s.as == PassThrough:
		s.passThrough()
	default:
		s.stabilise()
	}
	s.encode()
}

// errCutOff is the answer of a replica that has seen nothing run, and cannot know whether others have
// woken the workload since.
var errCutOff = fmt.Errorf("%w: the API server and the state store are both unavailable", ErrUnobserved)

// isLost reports whether there is only errCutOff to say. KEDA asks again at an error, and may reach
// a replica that knows.
func (s *Stepper) isLost() bool {
	return s.as == Stabilised && s.In.Degraded && s.obs.Stale && s.mayRun() <= 0 && !s.working
}

// sendAsPassThrough makes a second decision, from what really runs and as the HPA would
// decide, and sends that. A copy of all that is remembered goes with it.
func (s *Stepper) sendAsPassThrough() {
	sent := *s
	sent.as, sent.fresh, sent.working, sent.unread = PassThrough, false, false, false
	sent.Decision = Decision{Decider: -1}
	sent.bounds, sent.canSleep = s.obs.Bounds, s.obs.ToZero && s.canWork() // the policy's own count with behavior alone
	if !s.obs.OpenLoop {
		sent.current, sent.status = s.obs.Spec, s.obs.Status
	}
	sent.answer()
	if s.undecided { // natively, and at a zero of our own, an error is all there is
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
	s.canSleep = s.obs.ToZero
	if s.obs.Native && s.p.Min != nil && *s.p.Min > 0 {
		s.canSleep = false // KEDA would not ask us; a native HPA does
	}
	if s.obs.OpenLoop && s.p.Min != nil {
		s.canSleep = *s.p.Min == 0
	}
	if !s.canWork() {
		s.canSleep = false // nothing would ever wake it
	}
	d := &s.Decision
	d.Key, d.Mode, d.At, d.From = s.In.Key, s.as, s.In.Now, s.Record.Time
	d.Current, d.Status, d.Running, d.Bounds = s.current, s.status, s.obs.Spec, s.bounds
	d.OpenLoop, d.Degraded, d.Stale, d.Decider = s.obs.OpenLoop, s.In.Degraded, s.obs.Stale, -1
	d.StoreErr = s.In.StoreErr
	d.CanSleep, d.KEDACooldown, d.Formula = s.canSleep, s.obs.Cooldown, s.obs.Formula
	d.Native, d.HPA, d.ZeroReason, d.Warnings = s.obs.Native, s.obs.HPA, s.obs.ZeroReason, s.p.Warnings
}

// canWork reports whether anything can be work: a reading of the policy's, or one of a
// trigger beside it.
func (s *Stepper) canWork() bool { return s.p.canWork() || s.obs.OtherWakes }

// boundsOf are the policy's own bounds as far as the observed ones allow: the HPA
// applies its own whatever is sent.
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

// simulated: the count moves as decided, not as observed.
func (s *Stepper) simulated() bool { return s.obs.OpenLoop || s.as == Shadow }

// floor is the count below which an awake workload does not go.
func (s *Stepper) floor() int32 { return max(1, s.bounds.Min) }

// wall turns a moment of the record's clock into one of the store's.
func (s *Stepper) wall(at time.Duration) time.Time { return s.In.Now.Add(at - s.now) }

// seed gives a record without memory its first: a workload that runs counts as
// just active and keeps its count for a window; one that does not stays asleep.
// Losing a part of the memory is no different, nor is an object that was made again
// under the name of another; time that nobody can measure ends like that too, except
// that it is no activity.
func (s *Stepper) seed() {
	another, doubted := s.adopt(), s.In.Blind || s.In.Lost
	if s.Record.Seeded && !doubted && !another {
		return
	}
	s.Changed = true
	if s.current > 0 && (!s.In.Blind || s.In.Lost) {
		s.Record = s.Record.Restarted(s.now, s.current)
	} else {
		s.Record = s.Record.sighted(s.now, s.current)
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

// adopt makes the record that of the observed object, and reports whether it was that of
// another one before.
func (s *Stepper) adopt() (another bool) {
	before := s.Record.UID
	if s.obs.UID == "" || s.obs.UID == before {
		return false
	}
	s.Record.UID, s.Changed = s.obs.UID, true
	return before != ""
}

// finish closes the record. An evaluation whose count the workload has not reached
// yet is stored even if nothing else is new, because its time may date the coming
// move.
func (s *Stepper) finish() {
	pending := s.as == Stabilised && s.Decision.Err == nil && s.Decision.Replicas != s.current &&
		s.now-s.Record.EvaluatedAt >= moveResolution
	served, active := s.Decision.Replicas, s.Decision.Active
	if s.undecided {
		served = s.Record.Served
	}
	if s.Decision.Err != nil {
		active = s.Record.Active
	}
	if served < s.Record.Lowest || served > s.Record.Highest || s.Record.Served != served || s.Record.Active != active || s.Record.Replicas != s.current || pending || s.sightFades() {
		s.Changed = true
	}
	if !s.Changed { // then the record is as it was
		return
	}
	s.noteSimulated(served)
	s.Record.Served, s.Record.Active, s.Record.Replicas = served, active, s.current
	s.Record.Lowest, s.Record.Highest = min(s.Record.Lowest, served), max(s.Record.Highest, served)
	s.Record.Clock, s.Record.EvaluatedAt, s.Record.Time = s.now, s.now, s.In.Now
	if !s.canSleep {
		s.Record.SettledAt = s.now
	}
	s.see()
}
