package host

import (
	"context"
	"strings"
	"testing"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
)

func ref(pairs ...string) *pb.ScaledObjectRef {
	values := map[string]string{"type": "rabbitmq"}
	for i := 0; i < len(pairs); i += 2 {
		values[pairs[i]] = pairs[i+1]
	}
	return &pb.ScaledObjectRef{Namespace: "shop", ScalerMetadata: values}
}

func TestMetricSpecNeedsNoServer(t *testing.T) {
	withRig(t, healthy, func(r *rig) {
		ctx := context.Background()
		specs, _ := r.GetMetricSpec(ctx, ref())
		r.expectCounts(t, 0, 0)
		spec := specs.GetMetricSpecs()[0]
		got, err := r.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: ref(), MetricName: spec.GetMetricName()})
		if values := got.GetMetricValues(); len(values) != 1 || values[0].GetMetricValueFloat()/spec.GetTargetSizeFloat() != 8 {
			t.Errorf("got %v, %v; want 8 replicas", got, err)
		}
		if active, err := r.IsActive(ctx, ref()); !active.GetResult() {
			t.Errorf("inactive: %v", err)
		}
	})
}

func TestRulesApplyBeforeAScalerIsBuilt(t *testing.T) {
	for _, c := range []struct{ key, value, fix string }{
		{"type", "mysql", "scalerHost.types"},
		{"podIdentity", "aws", "scalerHost.ambientIdentity"},
		{"metadata.identityOwner", "operator", "scalerHost.ambientIdentity"},
		{"auth.awsRoleArn", "role", "scalerHost.ambientIdentity"},
		{"auth.ccacheName", "ticket", "scalerHost.ambientIdentity"},
		{"metadata.credentialsFromEnvFile", "FILE", "scalerHost.ambientIdentity"},
	} {
		withRig(t, healthy, func(r *rig) {
			if _, err := r.read(context.Background(), ref(c.key, c.value)); err == nil || !strings.Contains(err.Error(), c.fix) {
				t.Errorf("%s: got %v, want %s", c.key, err, c.fix)
			}
			r.expectCounts(t, 0, 0)
			r.rules = rules{types: []string{"rabbitmq", "mysql"}, ambientIdentity: true}
			if _, err := r.read(context.Background(), ref(c.key, c.value)); err != nil {
				t.Errorf("%s after opting in: %v", c.key, err)
			}
		})
	}
}

func TestInvalidCommandLines(t *testing.T) {
	for args, want := range map[string]string{
		"":                             "--tls-dir is required",
		"--tls-dir=x --idle-timeout=0": "at least 1s",
		"--types rabbitmq kafka":       `"kafka" is not a flag`,
		"--tls-dir=missing":            "missing/tls.crt",
	} {
		var out strings.Builder
		if code := Main(t.Context(), strings.Fields(args), nil, &out, &out); code == 0 || !strings.Contains(out.String(), want) {
			t.Errorf("%q: exit %d: %s", args, code, &out)
		}
	}
}
