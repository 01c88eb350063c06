// Package host serves scalers over KEDA's external scaler protocol.
//
// A request's scalerMetadata has the keys type and podIdentity, and the scaler's parameters
// with the prefix "metadata.", "auth." or "env.". GetMetrics serves two metrics:
//
//   - "replicas" is the value divided by the scaler's target. GetMetricSpec advertises it with
//     target 1, because a KEDA scaler reveals its own target only after it has connected.
//   - "sample" has the items value, target and active (0 or 1). Dashpot uses it to get all
//     three from one read of the server.
package host

import (
	"context"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// maxMessage bounds errors, some of which quote a whole HTTP response.
const maxMessage = 600

type service struct {
	pb.UnimplementedExternalScalerServer
	rules rules
	pool  *pool
}

// GetMetricSpec never connects to the trigger's server.
func (*service) GetMetricSpec(context.Context, *pb.ScaledObjectRef) (*pb.GetMetricSpecResponse, error) {
	return &pb.GetMetricSpecResponse{MetricSpecs: []*pb.MetricSpec{{MetricName: "replicas", TargetSizeFloat: 1}}}, nil
}

// IsActive reads the trigger's activity.
func (s *service) IsActive(ctx context.Context, ref *pb.ScaledObjectRef) (*pb.IsActiveResponse, error) {
	sample, err := s.read(ctx, ref)
	if err != nil {
		return nil, err
	}
	return &pb.IsActiveResponse{Result: sample.Active}, nil
}

// GetMetrics reads the trigger's value.
func (s *service) GetMetrics(ctx context.Context, request *pb.GetMetricsRequest) (*pb.GetMetricsResponse, error) {
	sample, err := s.read(ctx, request.GetScaledObjectRef())
	if err != nil {
		return nil, err
	}
	if name := request.GetMetricName(); name != "sample" {
		return &pb.GetMetricsResponse{MetricValues: []*pb.MetricValue{{MetricName: name, MetricValueFloat: sample.Value / sample.Target}}}, nil
	}
	active := 0.0
	if sample.Active {
		active = 1
	}
	return &pb.GetMetricsResponse{MetricValues: []*pb.MetricValue{
		{MetricName: "value", MetricValueFloat: sample.Value},
		{MetricName: "target", MetricValueFloat: sample.Target},
		{MetricName: "active", MetricValueFloat: active},
	}}, nil
}

// read never returns Unavailable, which tells the client that the host itself is down.
func (s *service) read(ctx context.Context, ref *pb.ScaledObjectRef) (Sample, error) {
	t := parseTrigger(ref)
	if err := s.rules.check(t); err != nil {
		return Sample{}, status.Error(codes.PermissionDenied, err.Error())
	}
	sample, err := s.pool.read(ctx, t)
	switch {
	case ctx.Err() != nil:
		return Sample{}, status.FromContextError(ctx.Err()).Err()
	case err != nil:
		return Sample{}, status.Errorf(codes.Unknown, "%.*s", maxMessage, t.redact(err.Error()))
	case sample.Target <= 0:
		return Sample{}, status.Error(codes.InvalidArgument, "the scaler's target is not above 0; set the target value in the trigger's metadata")
	}
	return sample, nil
}
