package cluster

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
)

func clientsOf(f clustertest.Server) Clients { return Clients{Kubernetes: f.Kube, Dynamic: f.Dynamic} }

func deployment(spec *int32, status int32) *appsv1.Deployment {
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "worker"},
		Spec:       appsv1.DeploymentSpec{Replicas: spec},
		Status:     appsv1.DeploymentStatus{Replicas: status},
	}
}

// kedaHPA is the HPA that KEDA writes for worker.
func kedaHPA(tb testing.TB, spec, status string) *autoscalingv2.HorizontalPodAutoscaler {
	tb.Helper()
	h := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "keda-hpa-worker"}}
	h.Spec = *clustertest.Parse[autoscalingv2.HorizontalPodAutoscalerSpec](tb, spec)
	h.Status = *clustertest.Parse[autoscalingv2.HorizontalPodAutoscalerStatus](tb, status)
	return h
}

const plainSpec = `
scaleTargetRef: {name: worker}
triggers: [{type: external-push, metadata: {scalerAddress: "dashpot:9090"}}]
`
