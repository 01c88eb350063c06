// Package externalscaler implements the gRPC service that KEDA calls for external and
// external-push triggers. It translates requests; package scaling makes the decisions.
//
// GetMetricSpec never fails, because KEDA would remove the metric from the HPA. IsActive
// and GetMetrics fail together, because KEDA uses both results or neither.
package externalscaler

import (
	"context"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Evaluator makes decisions.
type Evaluator interface {
	Answer(ctx context.Context, req scaling.Request) scaling.Answer
}

// PolicyParser turns a trigger's metadata into a policy: always one, whose Invalid
// says what is wrong with it. It must not keep or change the map.
type PolicyParser interface {
	Parse(metadata map[string]string) *scaling.Policy
}

// Watcher watches an open stream, as watch.Watcher does: it calls send, on the
// caller's goroutine, each time that the client is to be told of activity, and
// returns nil when the stream is to end cleanly.
type Watcher interface {
	Watch(ctx context.Context, ref scaling.Ref, policy *scaling.Policy, send func() error) error
}

// Service implements KEDA's externalscaler.ExternalScaler.
type Service struct {
	pb.UnimplementedExternalScalerServer

	evaluator Evaluator
	watcher   Watcher
	metrics   Metrics
	parser    PolicyParser
	triggers  Triggers
}

// New returns a service over its parts. metrics is nil where no cluster is known.
func New(evaluator Evaluator, parser PolicyParser, watcher Watcher, metrics Metrics) *Service {
	return &Service{evaluator: evaluator, watcher: watcher, metrics: metrics, parser: parser, triggers: newSeenTriggers()}
}

// GetMetricSpec returns the one metric of a policy and its target per replica. It
// is a function of the metadata alone and never fails, not even for a policy that
// cannot be followed.
func (s *Service) GetMetricSpec(_ context.Context, ref *pb.ScaledObjectRef) (*pb.GetMetricSpecResponse, error) {
	policy := s.parser.Parse(ref.GetScalerMetadata())
	return &pb.GetMetricSpecResponse{MetricSpecs: []*pb.MetricSpec{{
		MetricName:      policy.Metric,
		TargetSize:      roundUp(policy.Target),
		TargetSizeFloat: policy.Target.Float(),
	}}}, nil
}

// GetMetrics returns the value that the decision sends for the policy's metric. A
// metric of another name is NotFound; names are compared without regard to case,
// for the HPA's path may have lowered them, and none means the policy's.
func (s *Service) GetMetrics(ctx context.Context, req *pb.GetMetricsRequest) (*pb.GetMetricsResponse, error) {
	ref, policy, err := s.resolve(req.GetScaledObjectRef())
	if err != nil {
		return nil, err
	}
	if asked := req.GetMetricName(); asked != "" && !strings.EqualFold(asked, policy.Metric) {
		return nil, status.Errorf(codes.NotFound, "metric %q not found: this trigger of %s/%s serves %q", asked, ref.Namespace, ref.Name, policy.Metric)
	}
	answer, err := s.decide(ctx, ref, policy, req.GetScaledObjectRef(), false)
	if err != nil {
		return nil, err
	}
	return &pb.GetMetricsResponse{MetricValues: []*pb.MetricValue{{
		MetricName:       policy.Metric,
		MetricValue:      s.integerValue(answer.Value, policy.Target),
		MetricValueFloat: answer.Value.Float(),
	}}}, nil
}

// IsActive reports whether the workload is to be awake.
func (s *Service) IsActive(ctx context.Context, sent *pb.ScaledObjectRef) (*pb.IsActiveResponse, error) {
	ref, policy, err := s.resolve(sent)
	if err != nil {
		return nil, err
	}
	answer, err := s.decide(ctx, ref, policy, sent, true)
	if err != nil {
		return nil, err
	}
	return &pb.IsActiveResponse{Result: answer.Active}, nil
}

// StreamIsActive sends true when the watcher says so, and never false: KEDA
// ignores it. It ends with OK when the watcher ends the stream, and when a policy that
// is shared gives way to another: KEDA opens the next one 2 s later.
func (s *Service) StreamIsActive(sent *pb.ScaledObjectRef, stream grpc.ServerStreamingServer[pb.IsActiveResponse]) error {
	ref, policy, err := s.resolve(sent)
	if err != nil {
		return err
	}
	send := func() error { return stream.Send(&pb.IsActiveResponse{Result: true}) }
	if policy.Shared != "" {
		return toStatus(s.watchShared(stream.Context(), ref, policy, send))
	}
	return toStatus(s.watchTrigger(stream.Context(), ref, sent.GetScalerMetadata(), policy, send))
}

// StreamMetricSpec is not offered: a target changes only with the metadata, of
// which KEDA learns first, and each opening would queue a reconcile. KEDA then
// polls GetMetricSpec.
func (s *Service) StreamMetricSpec(*pb.ScaledObjectRef, grpc.ServerStreamingServer[pb.GetMetricSpecResponse]) error {
	return status.Error(codes.Unimplemented, "metric specs are not streamed: they change with the trigger's metadata only; use GetMetricSpec")
}

// resolve checks whose policy a request is about, and parses it.
func (s *Service) resolve(sent *pb.ScaledObjectRef) (scaling.Ref, *scaling.Policy, error) {
	ref := scaling.Ref{Kind: scaling.KindScaledObject, Namespace: sent.GetNamespace(), Name: sent.GetName()}
	if ref.Name == "" || ref.Namespace == "" {
		return ref, nil, status.Errorf(codes.InvalidArgument, "the request needs a ScaledObject name and namespace: name is %q, namespace is %q", ref.Name, ref.Namespace)
	}
	return ref, s.parser.Parse(sent.GetScalerMetadata()), nil
}

// errEnvironment has KEDA look up anew what a trigger takes from its workload's environment, a
// password for one, which it does after an error only. It then asks again at once, and gets
// the answer: by then the failure is on file.
var errEnvironment = status.Error(codes.Unavailable, "the source read failed; KEDA will resolve the trigger's FromEnv values again and retry")

// decide evaluates a policy; its error is a status.
func (s *Service) decide(ctx context.Context, ref scaling.Ref, policy *scaling.Policy, sent *pb.ScaledObjectRef, activityOnly bool) (scaling.Answer, error) {
	if policy.Shared != "" {
		policy, _ = s.followed(ctx, ref, policy)
	} else {
		policy, _ = s.triggers.Resolve(ctx, ref, sent.GetScalerMetadata(), policy)
	}
	answer := s.evaluator.Answer(ctx, scaling.Request{Ref: ref, Policy: policy, ActivityOnly: activityOnly})
	if answer.Unread || answer.Err != nil {
		s.triggers.ReadFailed(ref)
	}
	if answer.Err == nil && answer.Unread && fromEnvironment(sent.GetScalerMetadata()) {
		return answer, errEnvironment
	}
	return answer, toStatus(answer.Err)
}

// fromEnvironment reports whether KEDA has looked up a value of some metadata. Inlined, its
// iterator would be on the stack of every request while it is answered (see scaling.evaluation).
//
//go:noinline
func fromEnvironment(metadata map[string]string) bool {
	for key := range metadata {
		if strings.HasSuffix(key, "FromEnv") {
			return true
		}
	}
	return false
}
