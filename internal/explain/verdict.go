package explain

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// verdict is the one cause of a situation.
type verdict struct {
	state   State
	cause   Cause
	problem bool
	// reason has a few words, and because is a clause with the numbers.
	reason, because string
	// until is when the cause ends, if that is known.
	until time.Time
	next  *Next
	// finding and fix are set if a user can act.
	finding, fix string
	headline     string
}

// judge returns the first cause that applies.
func (s *situation) judge() verdict {
	var v verdict
	for _, rule := range []func() verdict{s.stopped, s.failing, s.failingInKEDA, s.idle, s.heldByKEDA, s.heldByHPA, s.constrained, s.following} {
		if v = rule(); v.cause != "" {
			break
		}
	}
	if v.state == "" {
		v.state = [...]State{ScalingDown, Holding, ScalingUp}[1+cmp.Compare(s.Decided, s.from())]
	}
	if (v.state == ScalingUp || v.state == ScalingDown) && !s.Job {
		v.next = s.nextStep(v)
	}
	v.headline = s.action(v) + ": " + v.because + "."
	return v
}

// action is the start of the headline.
func (s *situation) action(v verdict) string {
	text := "Holding " + replicas(s.from())
	switch {
	case s.from() == history.Unknown && v.state == Failing:
		text = "Not scaling"
	case s.from() == history.Unknown, v.state == Unknown, v.state == Inactive && s.from() == 0:
		text = string(v.state)
	case v.state == Paused, v.state == Steady, v.state == Inactive, v.cause == CauseKEDAError:
		text = fmt.Sprintf("%s at %s", v.state, replicas(s.from()))
	case v.state == ScalingUp, v.cause == CauseFallback && s.Decided > s.from():
		text = fmt.Sprintf("Scaling up from %d to %s", s.from(), replicas(s.Decided))
	case v.state == ScalingDown, v.cause == CauseFallback && s.Decided < s.from():
		text = fmt.Sprintf("Scaling down from %d to %s", s.from(), replicas(s.Decided))
	case s.from() == 0:
		text = "Staying at 0 replicas"
	case v.until.After(s.now):
		text += " until " + s.clock(v.until)
	}
	if s.Mode == decision.Shadow {
		text += " (shadow mode, not applied)"
	}
	return text
}

func (s *situation) nextStep(v verdict) *Next {
	text := fmt.Sprintf("The HPA sets %s at its next sync.", replicas(s.Decided))
	switch {
	case s.Mode == decision.Shadow:
		return nil
	case s.from() == 0 && !s.native():
		text = fmt.Sprintf("KEDA activates the workload with %s, and the HPA takes over at its next sync.", replicas(s.floor()))
	case !s.stabilizes():
		text = fmt.Sprintf("The HPA scales toward %s at its next sync, as far as its own behavior allows.", replicas(s.Decided))
	case v.until.After(s.now):
		text += " The step after that is possible from " + s.clock(v.until) + "."
	}
	return &Next{s.At, text}
}

func (s *situation) failing() verdict {
	v := verdict{state: Failing, cause: CauseError, problem: true, reason: "configuration error", because: clause(s.Error)}
	switch {
	case s.Flags.Has(history.HPADisabled):
		v.cause, v.reason = CauseHPADisabled, "the HPA is disabled"
	case s.Flags.Has(history.Fallback):
		v.cause, v.reason = CauseFallback, "fallback after a source error"
		v.because = fmt.Sprintf("the fallback of %s applies, because the source cannot be read: %s", replicas(s.Desired), v.because)
		v.next = &Next{Text: "Scaling by the metric resumes when the source responds."}
	case s.Flags.Has(history.SourceFailed):
		v.cause, v.reason, v.because = CauseSourceError, "the source cannot be read", "the source cannot be read: "+v.because
		v.next = &Next{Text: "Scaling resumes when the source responds."}
	case !s.Flags.Has(history.Failed):
		return verdict{}
	}
	return v
}

// idle covers workloads that have no HPA at work.
func (s *situation) idle() verdict {
	v := verdict{state: Inactive, cause: CauseNoActivity, reason: "no trigger is active", because: "no trigger is above its activation threshold"}
	switch awake := s.Flags.Has(history.Awake); {
	case s.Job && awake:
		return verdict{state: Steady, cause: CauseMetric, reason: "KEDA starts jobs", because: s.demand() + ", and KEDA starts jobs for them up to maxReplicaCount"}
	case s.Flags.Has(history.KEDAActivates):
		v.because = "KEDA has found no active trigger"
		v.next = &Next{Text: "KEDA activates the workload at the first poll that finds a trigger active."}
	case !awake && (s.Job || s.from() == 0):
		v.next = &Next{Text: "The workload activates when a metric value exceeds its activation threshold."}
	default:
		return verdict{}
	}
	return v
}

// constrained covers the steps of the algorithm that can change the recommendation.
func (s *situation) constrained() verdict {
	down, up := rulesOf(s.Behavior)
	switch {
	case s.Flags.Has(history.StoreDown|history.APIServerDown) && s.Mode == decision.Stabilised && s.Desired < s.Decided && s.Decided > s.floor():
		server := "the API server"
		if s.Flags.Has(history.StoreDown) {
			server = "the state store"
		}
		return verdict{cause: CauseOutage, problem: true, reason: server + " is unavailable", because: "scale-down is paused while " + server + " is unavailable"}
	case s.Limited.Reason == algorithm.ScaleDownLimit:
		return s.policy("scale-down", down, s.Limited.Until)
	case s.Limited.Reason == algorithm.ScaleUpLimit:
		return s.policy("scale-up", up, s.Limited.Until)
	case s.Desired > s.Max && s.Decided == s.Max:
		v := verdict{cause: CauseMaximum, problem: true, reason: "at the maximum", because: fmt.Sprintf("%s, but the maximum is %d", s.demand(), s.Max)}
		v.finding, v.fix = "The workload needs more replicas than it may have.", "Raise "+s.setting("maxReplicaCount", "maxReplicas")+", or the trigger's target."
		return v
	case !s.CooldownEnd.IsZero() && !s.Flags.Has(history.CooldownOver) && s.Decided == s.from() && s.Decided <= s.floor():
		return s.cooldown()
	case s.Stabilized.Reason == algorithm.ScaleDownStabilized && s.Stabilized.Replicas > s.floor():
		return s.window("scale-down", down)
	case s.Stabilized.Reason == algorithm.ScaleUpStabilized:
		return s.window("scale-up", up)
	case s.Flags.Has(history.CooldownOver) && s.Decided < s.from():
		return verdict{cause: CauseCooldown, reason: "the cooldown has ended", because: fmt.Sprintf("no trigger has been active for the %d s cooldown", s.Cooldown)}
	case s.Desired < s.floor() && s.Decided == s.floor() && s.Decided == s.from():
		v := verdict{state: Steady, cause: CauseMinimum, reason: "at the minimum", because: fmt.Sprintf("%s, but the minimum is %d", s.demand(), s.floor())}
		if s.Flags.Has(history.CanScaleToZero) {
			v.because += " while the workload is active"
		}
		return v
	}
	return verdict{}
}

func (s *situation) policy(direction string, rules history.Rules, until time.Time) verdict {
	v := verdict{cause: CausePolicy, reason: direction + " policy", until: until}
	v.because = fmt.Sprintf("%s, but the %s policy allows only %s", s.demand(), direction, rules.Policies)
	if rules.Policies == "disabled" {
		v.because = fmt.Sprintf("%s, but %s is disabled", s.demand(), direction)
	}
	if !until.IsZero() {
		v.next = &Next{until, fmt.Sprintf("The policy allows the next step at %s, and the HPA applies it at its next sync.", s.clock(until))}
	}
	return v
}

func (s *situation) window(direction string, rules history.Rules) verdict {
	held, until := s.Stabilized.Replicas, s.Stabilized.Until
	return verdict{
		cause: CauseWindow, reason: direction + " window", until: until,
		because: fmt.Sprintf("the %d s %s window still contains a recommendation of %d", rules.Window, direction, held),
		next: &Next{until, fmt.Sprintf("That recommendation leaves the window at %s. At its next sync, the HPA starts to scale toward %s.",
			s.clock(until), replicas(min(max(s.Desired, s.floor()), s.Max)))},
	}
}

func (s *situation) cooldown() verdict {
	v := verdict{
		state: CoolingDown, cause: CauseCooldown, reason: "cooldown", until: s.CooldownEnd,
		because: fmt.Sprintf("no trigger is active, and the %d s cooldown has not ended", s.Cooldown),
		next:    &Next{s.CooldownEnd, fmt.Sprintf("The HPA scales to zero at its first sync after %s.", s.clock(s.CooldownEnd))},
	}
	if !s.native() {
		v.until = cmp.Or(s.KEDACooldownEnd, s.CooldownEnd.Add(time.Duration(s.KEDACooldown)*time.Second))
		v.because = fmt.Sprintf("no trigger is active, and the %d s cooldown, followed by KEDA's %d s cooldownPeriod, has not ended", s.Cooldown, s.KEDACooldown)
		v.next = &Next{v.until, fmt.Sprintf("Dashpot reports inactive at %s, and KEDA scales to zero at about %s.", s.clock(s.CooldownEnd), s.clock(v.until))}
	}
	return v
}

// following covers a count that is the recommendation.
func (s *situation) following() verdict {
	v := verdict{cause: CauseMetric, reason: "follows the metric", because: s.demand()}
	if s.Decided != s.from() {
		return v
	}
	v.state = Steady
	if f, ok := s.podsNotReady(); ok && s.Flags.Has(history.Settled) {
		v.cause, v.problem, v.reason, v.finding, v.fix = CausePodsNotReady, true, "pods are not ready", f.Text, f.Fix
		v.because += fmt.Sprintf(", but only %d are ready", s.Ready)
	} else if exact := s.exact(); exact != s.Desired {
		v.state, v.cause, v.reason = Holding, CauseTolerance, "within the tolerance"
		v.because = fmt.Sprintf("%s, which is within the %s tolerance", s.demand(), percent(s.tolerance()))
		v.next = &Next{Text: "Nothing changes until the metric value leaves the tolerance."}
	}
	return v
}

// rulesOf returns the scale-down and scale-up rules of a behavior, which may be nil.
func rulesOf(b *history.Behavior) (down, up history.Rules) {
	if b == nil {
		return down, up
	}
	return b.Down, b.Up
}
