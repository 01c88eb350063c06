package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

func TestDescribeNamesWhatHoldsAWorkload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		object := clustertest.Object(t, "ScaledObject", `
scaleTargetRef: {name: worker}
pollingInterval: 10
triggers: [{type: external-push}, {type: kafka}, {type: rabbitmq}]`)
		object.SetAnnotations(map[string]string{observed.PausedScaleIn: "true", observed.Paused: "false"})
		object.Object["status"] = *clustertest.Parse[map[string]any](t,
			`{conditions: [{type: Ready, status: Unknown, reason: PartialTriggerError}], lastActiveTime: "1999-12-31T23:59:00Z", triggersActivity: {cpu: {isActive: true}, s0-jobs: {isActive: true}, s1-lag: {}, s2-mail: {isActive: true}}}`)
		target := deployment(new(int32(8)), 8)
		target.Status.ReadyReplicas = 5
		_, o := inCluster(t, object, target, kedaHPA(t,
			hpaSpec(" {scaleDown: {stabilizationWindowSeconds: 120}}", "s0-jobs: {averageValue: 5}", "s1-lag: {averageValue: 10}", "s2-mail: {averageValue: 1}"), `
currentReplicas: 8
currentMetrics:
- resource: {current: {averageUtilization: 25}}
- external: {current: {averageValue: 50}}
- external: {current: {averageValue: 7501m}}
- external: {current: {averageValue: 125m}}
conditions: [{type: ScalingActive, status: "True"}, {type: AbleToScale, reason: ScaleDownStabilized}, {type: ScalingLimited, reason: ScaleDownLimit}]`))
		if _, err := o.Observe(t.Context(), worker, "jobs"); err != nil {
			t.Fatal(err)
		}

		got, gone := o.Describe(worker, "jobs")
		if got == nil || gone || got.Behavior.ScaleDown.Window != 2*time.Minute || time.Since(got.LastActive) < time.Minute || got.LastActive.IsZero() {
			t.Fatalf("got %+v, gone %v", got, gone)
		}
		want := observed.Workload{
			Replicas: 8, Ready: 5, Triggers: 1, NotReady: true, Pause: observed.PausedScaleIn, Polling: 10 * time.Second, LastActive: got.LastActive, OtherActive: "s2-mail",
			Behavior: got.Behavior, Restraint: algorithm.ScaleDownStabilized, Other: observed.Metric{Name: "s1-lag", Replicas: 6},
		}
		if *got != want {
			t.Errorf("got  %+v\nwant %+v", *got, want)
		}
		if got, _ := o.Describe(worker, scaling.CompanionMetric); got.OtherActive != "" || got.Other != (observed.Metric{Name: "cpu", Replicas: 4}) {
			t.Errorf("a companion reads all external metrics, but got %+v", got)
		}
		for kind, want := range map[string]bool{scaling.KindScaledObject: true, scaling.KindStabilizedMetric: false} {
			if got, gone := o.Describe(scaling.Ref{Kind: kind, Namespace: "shop", Name: "deleted"}, "jobs"); got != nil || gone != want {
				t.Errorf("a missing %s: got %+v, gone %v; want gone %v", kind, got, gone, want)
			}
		}
	})
}

func TestDescribeAScaledJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		object := clustertest.Object(t, "ScaledJob", "triggers: [{type: external}, {type: kafka}]")
		object.SetAnnotations(map[string]string{observed.Paused: "true"})
		_, o := inCluster(t, object)
		want := observed.Workload{Job: true, Replicas: -1, Ready: -1, Triggers: 1, Pause: observed.Paused, Polling: 30 * time.Second}
		if got, _ := o.Describe(worker, "jobs"); got == nil || *got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}
