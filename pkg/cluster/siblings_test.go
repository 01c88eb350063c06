package cluster

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestCompanionObservesItsSiblings(t *testing.T) {
	const spec = `
scaleTargetRef: {name: worker}
triggers:
- {type: rabbitmq, metadata: {activationValue: "7"}}
- {type: external-push, metadata: {source: scaledobject}}
- {type: kafka, metricType: Value}
- {type: external, metadata: {source: scaledobject, metricName: trial}}
- {type: cpu}`
	for status, want := range map[string]decision.Siblings{
		`{lastActiveTime: "1999-12-31T23:59:00Z"}`:                                  {CooldownLeft: 4 * time.Minute},
		`{triggersActivity: {s0-jobs: {}, s1-dashpot-companion: {isActive: true}}}`: {Activity: decision.ReportedInactive},
		`{triggersActivity: {s0-jobs: {}, s2-lag: {isActive: true}}}`:               {Activity: decision.ReportedActive},
	} {
		synctest.Test(t, func(t *testing.T) {
			object := clustertest.Object(t, "ScaledObject", spec)
			object.Object["status"] = *clustertest.Parse[map[string]any](t, status)
			_, o := inCluster(t, object, deployment(nil, 1), kedaHPA(t, hpaSpec(
				" {scaleUp: {stabilizationWindowSeconds: 60}, scaleDown: {stabilizationWindowSeconds: 0}}",
				"s0-jobs: {averageValue: 5}", "s1-dashpot-companion: {averageValue: 1}",
				"s2-lag: {value: 500m}", "s3-dashpot-companion-trial: {averageValue: 1}"), "{}"))
			want.StepWait = 15 * time.Second
			if obs, err := o.Observe(t.Context(), worker, decision.CompanionMetric); err != nil || obs.Siblings != want || len(obs.HPA.Opaque) > 0 {
				t.Errorf("%s: got %+v, %v", status, obs, err)
			}
			got, err := ScaledObjects{Observer: o}.Siblings("shop", "worker")
			if !slices.Equal(got, []decision.Sibling{{Metric: "s0-jobs", Target: 5, Activation: 7}, {Metric: "s2-lag", Target: 0.5, ValueType: true}}) {
				t.Errorf("siblings %+v, %v", got, err)
			}
		})
	}
}

func TestCompanionOfResourceTriggersDoesNotApply(t *testing.T) {
	so := newScaledObject(clustertest.Object(t, "ScaledObject", "triggers: [{type: cpu}, {type: external, metadata: {source: scaledobject}}]"))
	if obs := observation(so, nil, replicas{}, decision.CompanionMetric); obs.CompanionOff() != decision.CompanionAlone || obs.OtherWakes {
		t.Errorf("got %+v", obs)
	}
}

func TestReadSiblingRequestsTheObjectsMetric(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/apis/external.metrics.k8s.io/v1beta1/namespaces/shop/s0-jobs" || r.FormValue("labelSelector") != "scaledobject.keda.sh/name=worker" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		fmt.Fprint(w, `{"items": [{"value": "1500m"}]}`)
	}))
	defer server.Close()
	clients, err := Connect(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	objects := ScaledObjects{Clients: clients}
	if got, err := objects.ReadSibling(t.Context(), "shop", "worker", "s0-jobs"); len(got) != 1 || got[0].MilliValue() != 1500 {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := objects.ReadSibling(t.Context(), "other", "worker", "s0-jobs"); err == nil || !strings.Contains(err.Error(), "grant") {
		t.Errorf("got %v, want the missing permission", err)
	}
}
