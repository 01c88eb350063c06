package cluster

import (
	"log/slog"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/controller"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/report"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type (
	// Policies keeps a policy for every StabilizedMetric. It is safe for concurrent use.
	Policies = controller.Policies
	// PoliciesOptions configure Policies.
	PoliciesOptions = controller.Options
	// PolicyParser builds the policy of a StabilizedMetric.
	PolicyParser = controller.Parser
	// Events records a Kubernetes Event when a metric starts or stops having a problem.
	Events = report.Events
	// Statuses writes decisions to the status of StabilizedMetrics.
	Statuses = report.Statuses
)

// NewPolicies returns the StabilizedMetric controller. Call Run to start it.
func NewPolicies(c Clients, parser PolicyParser, options PoliciesOptions) (*Policies, error) {
	return controller.New(c.Kubernetes, c.Dynamic, c.Namespaces, parser, options)
}

// NewEvents returns a recorder whose Events name component as their source. reference is
// Observer.Reference or Policies.Reference. Failed writes are logged and retried.
func NewEvents(client kubernetes.Interface, component string, reference func(scaling.Ref) corev1.ObjectReference, log *slog.Logger) *Events {
	return report.NewEvents(client, component, reference, log)
}

// NewStatuses returns a status writer. The client should allow 100 requests per second.
// Failed writes are logged and retried.
func NewStatuses(client dynamic.Interface, log *slog.Logger) *Statuses {
	return report.NewStatuses(client, log)
}
