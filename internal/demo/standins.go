package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// standins do with the scaler's answers what KEDA and the HPA do, over real gRPC.
type standins struct {
	client pb.ExternalScalerClient
	ref    *pb.ScaledObjectRef
	world  *world
	script script
	metric string
}

func newStandins(ctx context.Context, addr string, w *world, s script, metadata map[string]string) (*standins, func(), error) {
	conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, nil, fmt.Errorf("dial the scaler: %w", err)
	}
	k := &standins{
		client: pb.NewExternalScalerClient(conn), world: w, script: s,
		ref: &pb.ScaledObjectRef{Namespace: namespace, Name: workloadName, ScalerMetadata: metadata},
	}
	spec, err := k.client.GetMetricSpec(ctx, k.ref)
	if err != nil {
		_ = conn.Close()
		return nil, nil, fmt.Errorf("get metric spec: %w", err)
	}
	k.metric = spec.MetricSpecs[0].MetricName
	return k, func() { _ = conn.Close() }, nil
}

// run polls, syncs and listens until the context ends.
func (k *standins) run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, loop := range []func(context.Context) error{k.keda, k.hpa, k.stream} {
		group.Go(func() error { return loop(ctx) })
	}
	return group.Wait()
}

// keda activates an active workload, and scales an inactive one to zero after its cooldown.
func (k *standins) keda(ctx context.Context) error {
	return every(ctx, pollUnits*k.script.unit, func() error {
		running := k.world.count()
		answer, err := k.client.IsActive(ctx, k.ref)
		switch {
		case err != nil:
			return err
		case answer.Result:
			k.activate("KEDA's poll")
		case running > 0 && time.Since(k.world.lastActive()) >= kedaCooldownUnits*k.script.unit:
			k.world.scale(running, 0, func(scaling.Decision) string { return "KEDA's cooldownPeriod ended" })
		}
		return nil
	})
}

// activate does what KEDA does for an active trigger.
func (k *standins) activate(who string) {
	k.world.sawActivity()
	k.world.scale(0, 1, func(last scaling.Decision) string { return who + ": " + why(last) })
}

// hpa syncs once a unit: a transparent HPA with target 1 rounds the value up.
func (k *standins) hpa(ctx context.Context) error {
	// As in the simulator, syncs fall between KEDA's polls.
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(k.script.unit / 2):
	}
	return every(ctx, k.script.unit, func() error {
		running := k.world.count()
		if running == 0 {
			return nil // an HPA at zero asks nobody
		}
		answer, err := k.client.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: k.ref, MetricName: k.metric})
		if err != nil {
			return err
		}
		wanted := int32(math.Ceil(answer.MetricValues[0].MetricValueFloat))
		k.world.scale(running, min(max(wanted, 1), maxReplicas), why)
		return nil
	})
}

// stream listens for activity, as KEDA does for external-push.
func (k *standins) stream(ctx context.Context) error {
	stream, err := k.client.StreamIsActive(ctx, k.ref)
	if err != nil {
		return fmt.Errorf("open the stream: %w", err)
	}
	for {
		answer, err := stream.Recv()
		switch {
		case over(err):
			return nil
		case err != nil:
			return fmt.Errorf("receive from the stream: %w", err)
		case answer.Result:
			k.activate("push")
		}
	}
}

// over reports whether an error is the demo's own end. The call's deadline is the
// demo's, and may be noticed before the context's.
func over(err error) bool {
	code := status.Code(err)
	return errors.Is(err, io.EOF) || code == codes.Canceled || code == codes.DeadlineExceeded
}

// every calls f at once and then periodically until the context ends or f fails. Like KEDA,
// it tries again in the next period if the metric is unavailable.
func every(ctx context.Context, period time.Duration, f func() error) error {
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		if err := f(); err != nil && !over(err) && status.Code(err) != codes.Unavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}
