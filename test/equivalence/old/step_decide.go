package scaling

import (
	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// stabilise runs the recommendation through windows, policies and bounds, and
// decides whether the workload may sleep.
func (s *step) stabilise() {
	sleep := activation.Policy{CanSleep: s.canSleep, Quiet: s.p.quiet()}
	// What an onlooker reads is never work, so that it has no end of work to glide at:
	// it asks for its count as long as the workload runs, and others say whether it does.
	onlooker := s.canSleep && !s.p.canWork()
	s.d.Over = s.canSleep && !onlooker && !s.working && !s.unread && s.inSight() && (!s.rec.EverActive || sleep.Over(s.rec.LastActive, s.now))
	if s.rec.EverActive {
		s.d.CooldownUntil = s.wall(sleep.Until(s.rec.LastActive))
	}
	decided := s.count()
	s.remember()

	rest, kept := s.rest(), s.kept()
	asleep := onlooker || kept || s.rests() || sleep.Asleep(s.d.Over, decided, s.current, rest)
	// Without the store, what runs stays awake and what is at zero sleeps until a reading
	// wakes it: this replica's memory may be older than what others have decided.
	if s.in.Degraded {
		decided = max(decided, s.current)
		asleep = s.current == 0 && s.canSleep && !s.working
	}
	unseen := s.unseen()
	if unseen > 0 {
		decided, asleep = max(decided, unseen), onlooker
	}
	s.d.Awake = !asleep
	switch {
	case !asleep, kept, onlooker && max(s.obs.Spec, unseen) > 0:
		s.d.Replicas = max(decided, s.floor())
	case s.current > 0 && !s.simulated() && !s.obs.Native: // waiting for KEDA's own cooldown
		s.d.Replicas = rest
	}
}

// unseen is what may run where the API server does not answer: the count that was served last,
// if the workload was awake. The HPA may have followed it since this process last saw 5 run: 25 are
// served, the queue dips, and from 5 no window would hold the 25. 0 if there is nothing to go by, as
// for a shadow, which serves what nobody follows.
func (s *step) unseen() int32 {
	awake := s.rec.Active || !s.p.canWork() // cpu is never active, and asks for its count all the same
	if !s.obs.Stale || !awake || s.p.mode() == Shadow {
		return 0
	}
	if s.as == PassThrough { // without a reading the HPA keeps what its own window held at the last one
		return algorithm.Stabilize(s.bounds.Max, s.rec.Served, s.rec.History, s.rec.GoodAt, algorithm.DefaultBehavior()).Replicas
	}
	return min(s.rec.Served, s.bounds.Max)
}

// rest is the count that a workload sleeps from: its floor, or what runs if it does not shrink
// by policy, or if the HPA would not take the last step: with a tolerance of 0.1 a floor of 50 is
// never reached from 53.
func (s *step) rest() int32 {
	floor := s.floor()
	if s.current <= floor {
		return floor
	}
	fixed := s.p.Behavior.ScaleDown.Select == algorithm.SelectDisabled
	if fixed || !s.simulated() && !algorithm.Encode(floor, s.current, s.current, s.hpaTarget(), s.obs.HPA.Tolerance).Reachable {
		return s.current
	}
	return floor
}

// kept: work is over, and the count stays where it is: nothing has moved for as long as the whole
// glide takes. To wait for the floor would be to wait for ever, for the memory that idle pods use
// as another metric, or for an HPA that may not shrink. If the count falls after all, the glide
// goes on, and the workload is awake.
func (s *step) kept() bool {
	if !s.d.Over || s.simulated() || s.obs.Native || s.current <= s.floor() {
		return false
	}
	wait := algorithm.MaxWindow // whatever it is that keeps the count
	if s.obs.HPA.Others && len(s.obs.HPA.Opaque) == 0 {
		wait = GapLimit // three syncs of an HPA that passes counts on
	}
	since := max(s.rec.SettledAt, s.rec.SeenSince, s.rec.LastActive+s.p.quiet())
	return s.now-since >= s.saving(s.floor())+wait
}

// rests: the workload is at zero, and whoever asked last was told that it may be. Only work wakes it
// from there, and no cooldown that has been made longer.
func (s *step) rests() bool {
	return s.current == 0 && s.canSleep && !s.simulated() && !s.working && !s.rec.Active
}

// inSight: a scale-down window has been seen since the last time without sight.
// What has come down to its floor has nothing to be held for.
func (s *step) inSight() bool {
	return s.current <= s.floor() || s.now-s.rec.SeenSince >= s.downWindow()
}

// count is the number of replicas after windows, policies and bounds. A count
// outside the bounds is brought back at once, as the HPA does, if it takes the way: with a
// tolerance of 0.1 it would stay at 65 for ever, and not go to a bound of 60. When work is over,
// the floor is the wish and no window holds it. Limits are computed from at least
// one replica, so that a Percent-only policy can still wake a workload.
func (s *step) count() int32 {
	b, from := *s.p.Behavior, max(1, s.current)
	if back := s.bounded(from); s.current > 0 && back.Reason != algorithm.DesiredWithinRange && s.lands(back.Replicas) {
		s.d.Limited = back
		return back.Replicas
	}
	var wish int32
	switch {
	case s.d.Over:
		wish = s.floor()
		s.d.Stabilized = Checked{Replicas: wish, Reason: algorithm.ReadyForNewScale}
	default:
		held := algorithm.Stabilize(s.reached(), s.desired, s.rec.History, s.now, b)
		s.d.Stabilized = Checked{Replicas: held.Replicas, Reason: held.Reason}
		if held.Until > 0 {
			s.d.Stabilized.Until = s.wall(held.Until)
		}
		wish = held.Replicas
	}
	limited := algorithm.Limit(from, wish, s.bounds, b, s.rec.Events, s.now)
	s.d.Limited = Checked{Replicas: limited.Replicas, Reason: limited.Reason}
	if limited.Until > 0 {
		s.d.Limited.Until = s.wall(limited.Until)
	}
	if s.current > 0 && limited.Reason == algorithm.DesiredWithinRange {
		s.d.Limited = s.bounded(limited.Replicas)
	}
	return s.d.Limited.Replicas
}

// bounded is a count, or the bound that it is beyond.
func (s *step) bounded(replicas int32) Checked {
	switch {
	case replicas > s.bounds.Max:
		return Checked{Replicas: s.bounds.Max, Reason: algorithm.TooManyReplicas}
	case replicas < s.bounds.Min:
		return Checked{Replicas: s.bounds.Min, Reason: algorithm.TooFewReplicas}
	}
	return Checked{Replicas: replicas, Reason: algorithm.DesiredWithinRange}
}

// reached is the count that the windows hold. What sleeps may long be awake, and at the
// highest count that was served since it fell asleep, where nobody has seen it yet: who
// then served 2 after 4 would have the HPA take two pods away within the window.
func (s *step) reached() int32 {
	if s.current > 0 {
		return s.current
	}
	return max(1, s.rec.Highest)
}

// remember adds a fresh recommendation to the windows. Upstream adds the count
// before windows and limits, after it has used them; so do we. A fallback is
// nothing that was recommended, and is not remembered.
//
// An HPA recommends anew each time that it asks. With an interval of 300 s, a window of as much
// would be over when the next reading comes, and one empty answer would take 9 of 10 pods at once:
// a reading that serves for as long as GapLimit is remembered again.
func (s *step) remember() {
	highs := s.rec.History.Highs
	switch {
	case s.d.Fallback:
	case s.fresh:
		s.rec.Recommended = s.desired
		s.rec.History = s.rec.History.Add(s.now, s.desired)
	case s.desired > 0 && len(highs) > 0 && s.now-highs[len(highs)-1].At >= GapLimit:
		s.rec.History, s.changed = s.rec.History.AddHigh(s.now, s.desired), true
	}
}

// passThrough leaves the decision to the HPA. The count is what the HPA's formula
// gives, without the HPA's windows and policies, which are not ours to know. A native
// HPA that may scale to zero is told 0 where there is no work, and one that may not
// is told every reading. The store has no part in it: a reading is as good without, and one
// higher value in its place would begin the HPA's window of 300 s anew.
func (s *step) passThrough() {
	s.remember()
	s.d.Awake = s.working || s.unread || !s.canWork() || s.obs.Native && !s.canSleep
	switch desired := min(s.desired, s.bounds.Max); {
	case s.d.Awake, s.current > 0 && !s.obs.Native:
		s.d.Replicas = max(desired, s.floor())
	case !s.obs.Native:
		s.d.Replicas = desired
	}
}

// encode finds the value to send: the count itself where the windows are ours, the
// reading where they are the HPA's.
func (s *step) encode() {
	target := s.hpaTarget()
	s.d.Active = s.d.Awake
	switch {
	case s.as != PassThrough:
		s.saveUp()
		s.encodeFor(s.d.Replicas, target)
	case s.obs.Native && !s.d.Awake: // 0
	case s.d.Fallback:
		s.d.Value = target.Times(s.desired)
	default:
		s.encodeReading(target)
	}
}

// encodeReading sends the reading of the trigger that decided. KEDA's HPA divides by
// the target of the only trigger, whose reading passes unchanged. Where the target is
// another, because there are several triggers, each in its own unit, or because the
// policy is shared or the HPA has a target of its user's, the reading is expressed in
// its unit: 37 at 5 per replica are 7.4 at 1.
func (s *step) encodeReading(target algorithm.Milli) {
	i := s.d.Decider
	if s.p.Triggers[i].Counts && !s.obs.Formula {
		s.encodeFor(s.d.Replicas, target)
		return
	}
	sent := s.rec.Readings[i].Value
	if len(s.p.Triggers) > 1 || s.obs.Native || s.p.Target != s.p.Triggers[i].Target {
		sent = sent / s.p.Triggers[i].Target.Float() * target.Float()
	}
	value, err := algorithm.NearestMilli(sent)
	if err != nil { // the reading is sound, so in the metric's unit it is only too large
		value = algorithm.MaxMilli
	}
	if s.working {
		value = max(value, 1) // 2 jobs at 5000 each are 0.0004 replicas: not 0, which lets an HPA sleep
	}
	s.d.Value = value
}

// encodeFor encodes a count for the HPA that reads it, as far as it is seen.
func (s *step) encodeFor(replicas int32, target algorithm.Milli) {
	if s.obs.HPA.Target == 0 {
		s.d.Value = target.Times(replicas)
		return
	}
	encoded := algorithm.Encode(replicas, s.obs.Spec, s.obs.Status, target, s.obs.HPA.Tolerance)
	s.d.Value, s.d.Swallowed = encoded.Value, !encoded.Reachable
}
