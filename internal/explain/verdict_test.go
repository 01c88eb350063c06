package explain

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

const (
	noWindow = "scaleDown: {stabilizationWindowSeconds: 0}"
	twoPods  = "scaleDown: {stabilizationWindowSeconds: 0, policies: [{type: Pods, value: 2, periodSeconds: 60}]}"
)

func with(behavior string) map[string]string { return map[string]string{"behavior": behavior} }

var (
	companion = map[string]string{"source": decision.CompanionSource}
	refused   = decision.Outcome{Err: errors.New("redis.shop:6379: connection refused")}
)

func TestCause(t *testing.T) {
	for name, test := range map[string]struct {
		metadata map[string]string
		play     func(*rig)
		state    State
		cause    Cause
		headline string
		// next is the time of the next change, and fix a part of the advice.
		next, fix string
	}{
		"metric": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(2, 40) }, state: Steady, cause: CauseMetric,
			headline: "Steady at 8 replicas: a metric value of 40 at a target of 5 needs 8 replicas.",
		},
		"scale-up": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(1, 60) }, state: ScalingUp, cause: CauseMetric, next: "03:00:15",
			headline: "Scaling up from 8 to 12 replicas: a metric value of 60 at a target of 5 needs 12 replicas.",
		},
		"window": {
			metadata: with("scaleDown: {stabilizationWindowSeconds: 300}"), play: func(r *rig) { r.sync(2, 40); r.sync(3, 10) },
			state: Holding, cause: CauseWindow, next: "03:05:30",
			headline: "Holding 8 replicas until 03:05:30: the 300 s scale-down window still contains a recommendation of 8.",
		},
		"tolerance": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(2, 43) }, state: Holding, cause: CauseTolerance,
			headline: "Holding 8 replicas: a metric value of 43 at a target of 5 needs 9 replicas, which is within the 10% tolerance.",
		},
		"policy": {
			metadata: with(twoPods), play: func(r *rig) { r.sync(1, 40); r.sync(2, 10) }, state: Holding, cause: CausePolicy, next: "03:01:30",
			headline: "Holding 6 replicas until 03:01:30: a metric value of 10 at a target of 5 needs 2 replicas, but the scale-down policy allows only 2 pods per 60 s.",
		},
		"maximum": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(5, 500) }, state: Holding, cause: CauseMaximum, fix: "maxReplicaCount",
			headline: "Holding 20 replicas: a metric value of 500 at a target of 5 needs 100 replicas, but the maximum is 20.",
		},
		"minimum": {
			metadata: with(noWindow), state: Steady, cause: CauseMinimum,
			play:     func(r *rig) { r.in.Observation.Bounds.Min, r.in.Observation.ToZero = 3, false; r.sync(4, 0) },
			headline: "Steady at 3 replicas: a metric value of 0 at a target of 5 needs 0 replicas, but the minimum is 3.",
		},
		"source": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(1, 40); r.read(2, refused) }, state: Failing, cause: CauseSourceError,
			headline: "Holding 8 replicas: the source cannot be read: redis.shop:6379: connection refused.",
		},
		"source at zero": {
			play: func(r *rig) { r.scale(0); r.read(1, refused) }, state: Failing, cause: CauseSourceError,
			headline: "Staying at 0 replicas: the source cannot be read: redis.shop:6379: connection refused.",
		},
		"fallback": {
			metadata: with(noWindow), state: Failing, cause: CauseFallback,
			play: func(r *rig) {
				r.in.Observation.Fallback = &decision.ObjectFallback{After: time.Second, Replicas: 12}
				r.read(2, refused)
			},
			headline: "Scaling up from 8 to 12 replicas: the fallback of 12 replicas applies, because the source cannot be read: redis.shop:6379: connection refused.",
		},
		"invalid trigger": {
			metadata: map[string]string{"listLength": "many"}, play: func(r *rig) { r.sync(1, 40) }, state: Failing, cause: CauseError,
			headline: "Holding 8 replicas: invalid policy: listLength",
		},
		"cooldown": {
			metadata: map[string]string{"behavior": noWindow, "cooldownPeriod": "100"}, play: func(r *rig) { r.sync(1, 40); r.sync(3, 0) },
			state: CoolingDown, cause: CauseCooldown, next: "03:02:15",
			headline: "Holding 1 replica until 03:02:15: no trigger is active, and the 100 s cooldown, followed by KEDA's 30 s cooldownPeriod, has not ended.",
		},
		"inactive": {
			metadata: with(noWindow), play: func(r *rig) { r.scale(0); r.sync(1, 0) }, state: Inactive, cause: CauseNoActivity,
			headline: "Inactive: no trigger is above its activation threshold.",
		},
		"store outage": {
			metadata: with(noWindow), play: func(r *rig) { r.sync(1, 40); r.in.Degraded = true; r.sync(2, 10) }, state: Holding, cause: CauseOutage,
			headline: "Holding 8 replicas: scale-down is paused while the state store is unavailable.",
		},
		"shadow": {
			metadata: map[string]string{"behavior": twoPods, "shadow": "true"}, play: func(r *rig) { r.sync(1, 40); r.sync(2, 10) },
			state: Holding, cause: CausePolicy, next: "03:01:30", headline: "Holding 6 replicas until 03:01:30 (shadow mode, not applied): ",
		},
		"the HPA's window": {
			play: func(r *rig) {
				r.sync(2, 40)
				r.cluster.Restraint = algorithm.ScaleDownStabilized
				r.sync(2, 15)
				r.sync(2, 10)
			},
			state: Holding, cause: CauseHPAWindow, next: "03:05:45", fix: "behavior.scaleDown.stabilizationWindowSeconds",
			headline: "Holding 8 replicas until 03:05:45: a metric value of 10 at a target of 5 needs 2 replicas, but the HPA's own 300 s scale-down window",
		},
		"the HPA's policy with a companion": {
			metadata: companion, state: Holding, cause: CauseHPAPolicy, fix: "behavior.scaleDown.policies",
			play: func(r *rig) {
				r.in.Observation.Siblings = decision.Siblings{Activity: decision.ReportedInactive, StepWait: time.Minute}
				r.cluster.Restraint = algorithm.ScaleDownLimit
				r.read(2, decision.Outcome{Target: 5000, Activity: decision.ReportedInactive})
			},
			headline: "Holding 8 replicas: a metric value of 0 at a target of 5 needs 0 replicas, but the HPA's own scale-down policy limits each step",
		},
		"idle companion": {
			metadata: companion, play: func(r *rig) { r.scale(0); r.sync(1, 0) }, state: Inactive, cause: CauseNoActivity,
			headline: "Inactive: KEDA has found no active trigger.",
		},
		"KEDA's cooldown": {
			play: func(r *rig) { r.sync(1, 40); r.scale(1); r.sync(1, 0) }, state: CoolingDown, cause: CauseKEDACooldown, next: "03:00:45", fix: "cooldownPeriod",
			headline: "Holding 1 replica until 03:00:45: no trigger is active, and KEDA waits for its 30 s cooldownPeriod.",
		},
		"another metric": {
			metadata: with(noWindow), state: Holding, cause: CauseOtherTrigger, fix: "kubectl describe hpa",
			play: func(r *rig) {
				r.frozen, r.cluster.Other = true, observed.Metric{Name: "cpu", Replicas: 8}
				r.sync(2, 10)
			},
			headline: "Holding 8 replicas: a metric value of 10 at a target of 5 needs 2 replicas, but the HPA's metric cpu needs 8.",
		},
		"another active trigger": {
			play: func(r *rig) { r.scale(1); r.cluster.OtherActive = "s1-mail"; r.sync(1, 0) }, state: Holding, cause: CauseOtherTrigger,
			headline: "Holding 1 replica: trigger s1-mail is active",
		},
		"KEDA's error": {
			play: func(r *rig) { r.sync(1, 40); r.cluster.NotReady = true }, state: Failing, cause: CauseKEDAError, fix: "kubectl describe scaledobject worker",
			headline: "Failing at 8 replicas: KEDA reports that the ScaledObject is not Ready.",
		},
		"paused ScaledJob": {
			play: func(r *rig) {
				r.cluster.Job = true
				r.sync(1, 40)
				r.cluster.Pause, r.cluster.Replicas = observed.Paused, -1
			},
			state: Paused, cause: CausePause, fix: "kubectl annotate scaledjob worker", headline: "Paused: KEDA is paused",
		},
		"pause": {
			play: func(r *rig) {
				r.sync(1, 40)
				r.cluster.Pause, r.cluster.Replicas, r.time = observed.PausedReplicas, 3, r.time.Add(time.Hour)
			},
			state: Paused, cause: CausePause, fix: "kubectl annotate scaledobject worker -n shop autoscaling.keda.sh/paused-replicas-",
			headline: "Paused at 3 replicas: KEDA is paused by the annotation autoscaling.keda.sh/paused-replicas.",
		},
		"Pending pods": {
			play: func(r *rig) { r.cluster.Ready = 5; r.sync(13, 40) }, state: Steady, cause: CausePodsNotReady, fix: "kubectl describe deployment/worker -n shop",
			headline: "Steady at 8 replicas: a metric value of 40 at a target of 5 needs 8 replicas, but only 5 are ready.",
		},
		"no requests": {
			play: func(r *rig) { r.sync(1, 40); r.time = r.time.Add(time.Hour) }, state: Unknown, cause: CauseNoRequests, fix: "kubectl describe scaledobject",
			headline: "Unknown: Dashpot has recorded no request for this workload since 03:00:15.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, test.metadata)
			test.play(r)
			got, next, fixes := r.explain(time.Time{}), "", ""
			if got.Next != nil && !got.Next.At.IsZero() {
				next = got.Next.At.Format(time.TimeOnly)
			}
			for _, f := range got.Findings {
				fixes += f.Fix
			}
			if got.State != test.state || got.Cause != test.cause || !strings.HasPrefix(got.Headline, test.headline) || next != test.next || !strings.Contains(fixes, test.fix) {
				t.Errorf("got  %s, %s, next %q, fix %q: %s\nwant %s, %s, next %q, fix %q: %s",
					got.State, got.Cause, next, fixes, got.Headline, test.state, test.cause, test.next, test.fix, test.headline)
			}
			if list, err := r.List(t.Context(), Filter{}); err != nil || len(list.Workloads) != 1 || list.Workloads[0].Cause != test.cause {
				t.Errorf("the list has %+v, %v; want the same cause", list, err)
			}
		})
	}
}
