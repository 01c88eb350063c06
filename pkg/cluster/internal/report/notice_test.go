package report

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// stranded is a decision on a workload at zero that its HPA does not wake.
func stranded(why scaling.Stranded) scaling.Decision {
	d := counted(3, 12)
	d.Current, d.CanSleep, d.Stranded = 0, true, why
	return d
}

// What a native HPA's metric suffers from is told in the words of its status, the worst
// first.
func TestEventsOfNativeMetrics(t *testing.T) {
	opaque := counted(3, 12)
	opaque.HPA = scaling.HPA{Name: "worker", Target: 1000, Opaque: []string{"scaleDown.stabilizationWindowSeconds is 300, want 0"}}
	sleepless := opaque
	sleepless.CanSleep, sleepless.HPA.CannotWake = true, "scaleUp has only Percent policies; add one of type Pods"
	swallowed := counted(3, 12)
	swallowed.Swallowed = true
	for name, test := range map[string]struct {
		d    scaling.Decision
		want string
	}{
		"well":                               {counted(3, 12), ""},
		"no HPA asks":                        {failed(fmt.Errorf("%w: no HPA asks", scaling.ErrUnobserved)), ""},
		"the caller left":                    {failed(context.Canceled), ""},
		"held by the step":                   {swallowed, ""},
		"invalid":                            {failed(errTwoBad), "Warning InvalidPolicy x1: " + invalidMessage + "; invalid policy: interval is \"1h\", want 1s to 5m"},
		"not read":                           {failed(errTimeout), "Warning FailedGetExternalMetric x1: metric jobs: " + errTimeout.Error()},
		"two targets":                        {failed(scaling.ErrAmbiguousTarget), warningFor(t, failed(scaling.ErrAmbiguousTarget), "AmbiguousTarget")},
		"scaled to zero by a user":           {stranded(scaling.ForeignZero), warningFor(t, stranded(scaling.ForeignZero), "NotByHPA")},
		"a lost condition":                   {stranded(scaling.LostCondition), warningFor(t, stranded(scaling.LostCondition), "ConditionLost")},
		"an HPA that cannot scale from zero": {sleepless, warningFor(t, sleepless, "CannotWake")},
		"an HPA that is not transparent":     {opaque, warningFor(t, opaque, "HPANotTransparent")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, _, events := reporters(t, 1)
				reportTo(events[0], test.d)
				var want []string
				if test.want != "" {
					want = []string{test.want}
				}
				wantEvents(t, f, want...)
				time.Sleep(time.Minute)
				reportTo(events[0], counted(3, 12))
				if want != nil {
					want = append([]string{resumedEvent}, want...)
				}
				wantEvents(t, f, want...)
			})
		})
	}
}

// Who is elected no longer forgets what it told: it is news again when it is elected
// again. What it was told of meanwhile is not: somebody else was.
func TestEventsOfAnElectedReplica(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, _, _ := reporters(t, 0)
		e := NewEvents(f.Kube, "dashpot", func(r scaling.Ref) corev1.ObjectReference {
			return corev1.ObjectReference{Kind: r.Kind, Namespace: r.Namespace, Name: r.Name}
		}, slog.New(slog.DiscardHandler))
		for range 2 {
			ctx, resign := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- e.Run(ctx) }()
			synctest.Wait()
			reportTo(e, failed(errTimeout))
			time.Sleep(time.Minute)
			resign()
			if err := <-done; err != nil || len(e.entries) != 0 {
				t.Errorf("Run: %v, and %d metrics are remembered", err, len(e.entries))
			}
			reportTo(e, failed(errBadList))
			time.Sleep(time.Minute)
		}
		wantEvents(t, f, "Warning FailedGetExternalMetric x2: metric jobs: "+errTimeout.Error())
	})
}

// shared is a decision on a workload that others scale too.
func shared(d scaling.Decision, names ...string) scaling.Decision {
	d.Key.Target, d.HPA.Owners.Names = "apps/Deployment/worker", names
	return d
}

// Both doors tell of owners once, and again when there is one left.
func TestEventsOfSharedTargets(t *testing.T) {
	recorded := warningFor(t, shared(counted(3, 12), "a", "b"), "SharedTarget")
	keda := decision(nil, nil)
	keda.Decider = -1
	for name, well := range map[string]scaling.Decision{"native": counted(3, 12), "KEDA's": keda} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f, _, events := reporters(t, 1)
				for _, step := range []struct {
					d    scaling.Decision
					want []string
				}{
					{well, nil},
					{shared(well, "a", "b"), []string{recorded}},
					{shared(well, "a", "b", "c"), []string{recorded}},
					{well, []string{resumedEvent, recorded}},
				} {
					reportTo(events[0], step.d)
					wantEvents(t, f, step.want...)
					time.Sleep(time.Minute)
				}
			})
		})
	}
}

// While a fallback is in force its source is not well, and nobody is told that it is.
func TestFallbackIsReportedAsHeld(t *testing.T) {
	d := decision(nil, nil)
	d.Mode, d.Fallback, d.Recommended, d.Awake = scaling.PassThrough, true, 5, true
	if n, ok := noticeOf(&d); !ok || n != (notice{reasonHeld, d.Why()}) {
		t.Errorf("got %+v, %t", n, ok)
	}
}

// The longest names that there may be fit into an Event.
func TestOwnersFitIntoAnEvent(t *testing.T) {
	long := strings.Repeat("n", 253+63+253+4) // an HPA with the kind and name of its owner
	d := shared(counted(3, 12), slices.Repeat([]string{long}, 5)...)
	d.Key.Target, d.HPA.Owners.More = strings.Repeat("t", 253+63+253), 1_000_000
	n, ok := noticeOf(&d)
	if _, _, message := n.event(strings.Repeat("m", 253)); !ok || !strings.HasSuffix(message, n.text) || !strings.Contains(message, "1000000") {
		t.Errorf("%d bytes: %s", len(message), message)
	}
}

// A StabilizedMetric that is deleted and made again, with the same fault: the new object has
// an Event too, and a sound one has none of a predecessor's recovery.
func TestRecreatedObjectGetsItsOwnEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := clustertest.NewServer()
		uid := types.UID("first")
		about := func(r scaling.Ref) corev1.ObjectReference {
			return corev1.ObjectReference{APIVersion: "dashpot.dev/v1alpha1", Kind: r.Kind, Namespace: r.Namespace, Name: r.Name, UID: uid}
		}
		e := NewEvents(f.Kube, "dashpot", about, slog.New(slog.DiscardHandler))
		clustertest.Run(t, e.Run)
		count := func(uid types.UID) (n int) {
			list, err := f.Kube.CoreV1().Events("shop").List(t.Context(), metav1.ListOptions{})
			if err != nil {
				t.Fatal(err)
			}
			for _, event := range list.Items {
				if event.InvolvedObject.UID == uid {
					n++
				}
			}
			return n
		}
		for range 4 {
			reportTo(e, failed(errTwoBad))
			clustertest.Advance(5 * time.Second)
		}
		uid = "second"
		for range 12 {
			reportTo(e, failed(errTwoBad))
			clustertest.Advance(5 * time.Second)
		}
		if count("first") != 1 || count("second") != 1 {
			t.Errorf("%d Events about the first object, %d about the second, want one each", count("first"), count("second"))
		}
	})
}

// warningFor is the Event that repeats the message of a decision's condition.
func warningFor(t *testing.T, d scaling.Decision, reason string) string {
	t.Helper()
	for _, c := range scaling.Explain(d).Conditions {
		if c.Reason == reason {
			return "Warning " + reason + " x1: metric jobs: " + c.Message
		}
	}
	t.Fatalf("no condition has the reason %s", reason)
	return ""
}
