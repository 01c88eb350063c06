package explain

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// stopped covers a workload for which Dashpot gets no requests.
func (s *situation) stopped() verdict {
	switch {
	case s.gone:
		object := "the " + s.id().Kind
		if s.native() {
			object += " or its HPA"
		}
		return verdict{state: Unknown, cause: CauseNoRequests, reason: "deleted", because: object + " has been deleted; the last decision was at " + s.clock(s.At)}
	case s.Paused():
		return s.pause(Paused, "KEDA is paused")
	case s.silent && s.Flags.Has(history.KEDANotReady):
		return s.failingInKEDA()
	case s.silent:
		return verdict{
			state: Unknown, cause: CauseNoRequests, problem: true, reason: "no recent requests",
			because: "Dashpot has recorded no request for this workload since " + s.clock(s.At),
			finding: "The object was paused or deleted, its Dashpot trigger was removed, or KEDA or the HPA could not reach Dashpot.",
			fix:     s.describeObject(),
		}
	}
	return verdict{}
}

// failingInKEDA covers an error that Dashpot does not see, as in the edit of another trigger.
func (s *situation) failingInKEDA() verdict {
	if !s.Flags.Has(history.KEDANotReady) {
		return verdict{}
	}
	return verdict{
		state: Failing, cause: CauseKEDAError, problem: true, reason: "KEDA reports an error", because: "KEDA reports that the " + s.id().Kind + " is not Ready",
		finding: "Its Ready condition and Events have the error. Until it is fixed, KEDA may use outdated settings.", fix: s.describeObject(),
	}
}

func (s *situation) describeObject() string {
	return fmt.Sprintf("kubectl describe %s %s -n %s", strings.ToLower(s.id().Kind), s.object.Name, s.object.Namespace)
}

func (s *situation) pause(state State, what string) verdict {
	return verdict{
		state: state, cause: CausePause, reason: "paused by an annotation", because: what + " by the annotation " + s.Pause,
		finding: "Scaling resumes when the annotation is removed.",
		fix:     fmt.Sprintf("kubectl annotate %s %s -n %s %s-", strings.ToLower(s.id().Kind), s.object.Name, s.object.Namespace, s.Pause),
	}
}

// heldByKEDA covers a workload that still runs although Dashpot reports it inactive.
func (s *situation) heldByKEDA() verdict {
	if s.native() || s.Mode == decision.Shadow || s.Flags.Has(history.Awake) || !s.Flags.Has(history.CanScaleToZero) {
		return verdict{}
	}
	if s.Flags.Has(history.OtherActive) {
		return s.otherTrigger("trigger " + s.Other + " is active, and Dashpot does not serve it")
	}
	v := verdict{
		state: CoolingDown, cause: CauseKEDACooldown, reason: "KEDA's cooldown", until: s.KEDACooldownEnd,
		because: fmt.Sprintf("no trigger is active, and KEDA waits for its %d s cooldownPeriod", s.KEDACooldown),
		next:    &Next{Text: "KEDA scales to zero when its cooldownPeriod ends."},
		finding: "KEDA's own cooldown delays scale to zero.", fix: "To reach zero sooner, lower spec.cooldownPeriod of the ScaledObject.",
	}
	if !v.until.IsZero() {
		v.next = &Next{v.until, fmt.Sprintf("KEDA scales to zero at about %s.", s.clock(v.until))}
	}
	if hpa := s.heldByHPA(); s.Current > s.floor() && hpa.until.Before(v.until) { // the HPA acts first
		return hpa
	}
	return v
}

func (s *situation) otherTrigger(because string) verdict {
	return verdict{
		state: Holding, cause: CauseOtherTrigger, reason: "another trigger", because: because,
		finding: "The HPA follows its highest metric, and KEDA any active trigger.", fix: "Check the value and target of " + s.Other + ": " + s.describeHPA(),
	}
}

// heldByHPA covers an HPA that does not set the decided count.
func (s *situation) heldByHPA() verdict {
	if s.Mode == decision.Shadow || s.Decided == s.Current || s.Current == 0 {
		return verdict{}
	}
	direction, paused, stabilized, limited := "scale-up", observed.PausedScaleOut, algorithm.ScaleUpStabilized, algorithm.ScaleUpLimit
	down, rules := rulesOf(s.HPABehavior)
	if s.Decided < s.Current {
		direction, paused, stabilized, limited, rules = "scale-down", observed.PausedScaleIn, algorithm.ScaleDownStabilized, algorithm.ScaleDownLimit, down
	}
	switch {
	case s.Pause == paused:
		return s.pause(Holding, s.demand()+", but "+direction+" is paused")
	case s.Decided < s.Current && s.OtherReplicas >= s.Current:
		return s.otherTrigger(fmt.Sprintf("%s, but the HPA's metric %s needs %d", s.demand(), s.Other, s.OtherReplicas))
	case s.Restraint == stabilized:
		return s.hpaWindow(direction, rules.Window)
	case s.Restraint == limited:
		return verdict{
			state: Holding, cause: CauseHPAPolicy, reason: "the HPA's " + direction + " policy",
			because: fmt.Sprintf("%s, but the HPA's own %s policy limits each step (%s)", s.demand(), direction, rules.Policies),
			next:    &Next{Text: fmt.Sprintf("The HPA scales toward %s as its policy allows.", replicas(s.Decided))},
			finding: "The HPA applies its own scaling policy.", fix: s.behaviorFix(direction, "policies"),
		}
	case s.Flags.Has(history.Swallowed):
		return verdict{
			state: Holding, cause: CauseHPATolerance, reason: "within the HPA's tolerance",
			because: fmt.Sprintf("the step to %d is within the HPA's own tolerance", s.Decided),
			finding: "The HPA ignores small changes.", fix: s.behaviorFix(direction, "tolerance") + " It needs Kubernetes 1.35.",
		}
	}
	return verdict{}
}

func (s *situation) hpaWindow(direction string, window int) verdict {
	v := verdict{
		state: Holding, cause: CauseHPAWindow, reason: "the HPA's " + direction + " window",
		because: fmt.Sprintf("%s, but the HPA's own %d s %s window still contains a recommendation of %d", s.demand(), window, direction, s.Current),
		next:    &Next{Text: fmt.Sprintf("The HPA starts to scale toward %s within %d s.", replicas(s.Decided), window)},
		finding: "The HPA applies its own stabilization window.", fix: s.behaviorFix(direction, "stabilizationWindowSeconds"),
	}
	// The window started when the decided count last left the current one.
	side := cmp.Compare(s.Decided, s.Current)
	for i := len(s.before) - 1; i > 0; i-- {
		if earlier := &s.before[i-1]; earlier.Decided != history.Unknown && cmp.Compare(earlier.Decided, s.Current) != side {
			if until := s.before[i].At.Add(time.Duration(window) * time.Second); until.After(s.now) {
				v.until = until
				v.next = &Next{until, fmt.Sprintf("The HPA starts to scale toward %s at about %s.", replicas(s.Decided), s.clock(until))}
			}
			break
		}
	}
	return v
}

// behaviorFix says where a field of the HPA's behavior is set.
func (s *situation) behaviorFix(direction, field string) string {
	rules := map[string]string{"scale-up": "scaleUp", "scale-down": "scaleDown"}[direction]
	where := s.setting("spec.advanced.horizontalPodAutoscalerConfig.behavior."+rules+"."+field, "spec.behavior."+rules+"."+field)
	return "To scale sooner, change " + where + "."
}

func (s *situation) describeHPA() string {
	if s.native() {
		return "kubectl describe hpa -n " + s.object.Namespace
	}
	return fmt.Sprintf("kubectl describe hpa -n %s -l scaledobject.keda.sh/name=%s", s.object.Namespace, s.object.Name)
}

func (s *situation) podsNotReady() (Finding, bool) {
	if s.Ready == history.Unknown || s.Ready >= s.Current {
		return Finding{}, false
	}
	return Finding{
		CausePodsNotReady, fmt.Sprintf("Only %d of %d pods are ready. The others are Pending, starting or failing.", s.Ready, s.Current),
		fmt.Sprintf("If this lasts, check node capacity, quotas and probes: kubectl events -n %s --types=Warning, and kubectl describe %s -n %[1]s",
			s.object.Namespace, strings.ToLower(path.Base(path.Dir(s.ScaleTarget)))+"/"+path.Base(s.ScaleTarget)),
	}, true
}
