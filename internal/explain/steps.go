package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// steps lists the steps of the algorithm that ran.
func (s *situation) steps(cause Cause) []Step {
	steps := []Step{}
	add := func(name, text string, decides ...Cause) {
		if text != "" {
			steps = append(steps, Step{name, text, slices.Contains(decides, cause)})
		}
	}
	for _, r := range s.all() {
		for i := range r.Triggers {
			if r.Readings[i].Known {
				add("value", valueText(&r, i), CauseNoActivity)
			} else {
				add("value", r.Triggers[i].Query+" cannot be read", CauseSourceError, CauseFallback)
			}
		}
	}
	if s.Desired == history.Unknown || s.Job || cause == CauseNoActivity {
		return steps
	}
	add("formula", s.formulaText(), CauseMetric)
	add("tolerance", s.toleranceText(), CauseTolerance, CauseHPATolerance)
	add("window", s.windowText(), CauseWindow, CauseHPAWindow)
	add("policy", s.policyText(), CausePolicy, CauseHPAPolicy)
	add("bounds", s.boundsText(), CauseMaximum, CauseMinimum)
	add("cooldown", s.cooldownText(), CauseCooldown, CauseKEDACooldown)
	return steps
}

func valueText(r *history.Record, i int) string {
	text := fmt.Sprintf("%s is %s", r.Triggers[i].Query, number(r.Readings[i].Value))
	switch {
	case i < len(r.Notes) && r.Notes[i] != "" && r.Companion:
		text = r.Notes[i]
	case i < len(r.Notes) && r.Notes[i] != "":
		text += " (" + r.Notes[i] + ")"
	case r.Companion:
		text = "the ScaledObject's highest metric is " + number(r.Readings[i].Value)
	}
	return text
}

// usage returns the deciding value as a total, and the target per replica.
func (s *situation) usage() (value, target float64, ok bool) {
	if s.Decider < 0 || s.Triggers[s.Decider].Counts || s.Triggers[s.Decider].Target <= 0 {
		return 0, 0, false
	}
	value = s.Readings[s.Decider].Value
	if s.ValueType {
		value *= float64(max(1, s.Current))
	}
	return value, s.Triggers[s.Decider].Target, true
}

// exact is the recommendation without the tolerance.
func (s *situation) exact() int32 {
	value, target, ok := s.usage()
	usage, usageErr := algorithm.ToMilli(value)
	per, targetErr := algorithm.NearestMilli(target)
	if !ok || usageErr != nil || targetErr != nil {
		return s.Desired
	}
	n, _ := algorithm.AverageValue(usage, per, s.Basis, algorithm.Tolerance{})
	return n
}

// tolerance is the one in the direction of the exact recommendation.
func (s *situation) tolerance() float64 { return s.Tolerance[rank(s.exact() > s.Basis)] }

func (s *situation) formulaText() string {
	value, target, ok := s.usage()
	switch {
	case s.Flags.Has(history.Fallback):
		return "the fallback is " + replicas(s.Desired)
	case !ok:
		return "the trigger needs " + replicas(s.Desired)
	case s.ValueType:
		return fmt.Sprintf("ceil(%s / %s × %d) = %s", number(s.Readings[s.Decider].Value), number(target), max(1, s.Current), replicas(s.exact()))
	}
	return fmt.Sprintf("ceil(%s / %s per replica) = %s", number(value), number(target), replicas(s.exact()))
}

func (s *situation) toleranceText() string {
	value, target, ok := s.usage()
	if !ok || s.Basis <= 0 {
		return ""
	}
	ratio := value / (target * float64(s.Basis))
	verb := "outside"
	if (algorithm.Tolerance{Down: s.Tolerance[0], Up: s.Tolerance[1]}).Contains(ratio) {
		verb = "within"
	}
	return fmt.Sprintf("the load on %s is %s of the target, %s %s to %s: recommends %d",
		replicas(s.Basis), percent(ratio), verb, percent(math.Max(0, 1-s.Tolerance[0])), percent(1+s.Tolerance[1]), s.Desired)
}

// direction returns the rules of a behavior that apply to the recommendation.
func (s *situation) direction(b *history.Behavior) (string, history.Rules) {
	if s.Desired > s.from() {
		return "scale-up", b.Up
	}
	return "scale-down", b.Down
}

func (s *situation) windowText() string {
	switch {
	case s.Flags.Has(history.CooldownOver):
		return "none applies after the cooldown"
	case s.Stabilized.Replicas != history.Unknown && s.Behavior != nil:
		direction, rules := s.direction(s.Behavior)
		text := fmt.Sprintf("the %d s %s window allows %d", rules.Window, direction, s.Stabilized.Replicas)
		if !s.Stabilized.Until.IsZero() {
			text = strings.Replace(text, "allows", "holds", 1) + " until " + s.clock(s.Stabilized.Until)
		}
		return text
	case !s.stabilizes() && s.HPABehavior != nil:
		direction, rules := s.direction(s.HPABehavior)
		return fmt.Sprintf("the HPA applies its own %d s %s window", rules.Window, direction)
	}
	return ""
}

func (s *situation) policyText() string {
	switch {
	case s.Stabilized.Replicas != history.Unknown && s.Behavior != nil:
		direction, rules := s.direction(s.Behavior)
		if s.Limited.Reason != algorithm.ScaleDownLimit && s.Limited.Reason != algorithm.ScaleUpLimit {
			return fmt.Sprintf("the %s policy (%s) does not limit this step", direction, rules.Policies)
		}
		text := fmt.Sprintf("the %s policy (%s) allows %d", direction, rules.Policies, s.Limited.Replicas)
		if !s.Limited.Until.IsZero() {
			text += " until " + s.clock(s.Limited.Until)
		}
		return text
	case !s.stabilizes() && s.HPABehavior != nil:
		direction, rules := s.direction(s.HPABehavior)
		return fmt.Sprintf("the HPA applies its own %s policy (%s)", direction, rules.Policies)
	}
	return ""
}

func (s *situation) boundsText() string {
	if s.Decided == history.Unknown {
		return ""
	}
	return fmt.Sprintf("%d to %d replicas while active: decided on %d", s.floor(), s.Max, s.Decided)
}

func (s *situation) cooldownText() string {
	var parts []string
	switch {
	case !s.Flags.Has(history.CanScaleToZero):
		return "the workload does not scale to zero"
	case s.Active():
		return "not started, because a trigger is active"
	case s.from() == 0:
		return "ended"
	case s.Flags.Has(history.CooldownOver):
		parts = append(parts, fmt.Sprintf("Dashpot's %d s have ended", s.Cooldown))
	case !s.CooldownEnd.IsZero():
		parts = append(parts, fmt.Sprintf("Dashpot's %d s (the longer of its cooldownPeriod and window) end at %s", s.Cooldown, s.clock(s.CooldownEnd)))
	case s.Companion && s.Flags.Has(history.Awake):
		parts = append(parts, fmt.Sprintf("scale to zero waits until the HPA has reached %s", replicas(s.floor())))
	}
	switch {
	case s.native():
	case s.KEDACooldownEnd.IsZero() || s.Flags.Has(history.Awake):
		parts = append(parts, fmt.Sprintf("KEDA's cooldownPeriod is %d s", s.KEDACooldown))
	default:
		parts = append(parts, fmt.Sprintf("KEDA's %d s end at %s", s.KEDACooldown, s.clock(s.KEDACooldownEnd)))
	}
	return strings.Join(parts, "; ")
}
