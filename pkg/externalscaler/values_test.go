package externalscaler_test

import (
	"context"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/externalscaler"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/memstore"
)

// noMetrics is a cluster without StabilizedMetrics.
type noMetrics struct{}

func (noMetrics) Metric(context.Context, string, string) (scaling.Metric, error) {
	return scaling.Metric{}, scaling.ErrNoSuchMetric
}

func serviceOver(t *testing.T, from sourceFunc, obs *scaling.Observation, metrics externalscaler.Metrics) *externalscaler.Service {
	t.Helper()
	table := source.New(source.Options{})
	t.Cleanup(table.Close)
	observe := observerFunc(func() (scaling.Observation, error) { return *obs, nil })
	evaluator := scaling.NewEvaluator(scaling.Options{Source: from, Store: memstore.New(), Observer: observe})
	return externalscaler.New(evaluator, policy.Parser{Sources: table}, nil, metrics)
}

func prometheusTrigger(query, threshold string) *pb.ScaledObjectRef {
	return worker(map[string]string{"source": "prometheus", "serverAddress": "http://prometheus:9090", "metricName": "leftover", "query": query, "threshold": threshold})
}

func valueOf(t *testing.T, s *externalscaler.Service, ref *pb.ScaledObjectRef) *pb.MetricValue {
	t.Helper()
	response, err := s.GetMetrics(t.Context(), &pb.GetMetricsRequest{ScaledObjectRef: ref})
	if err != nil {
		t.Fatal(err)
	}
	return response.GetMetricValues()[0]
}

// KEDA before 2.17 reads only the integers.
func TestIntegerFieldsGiveTheSameReplicas(t *testing.T) {
	for _, test := range []struct {
		threshold   string
		value, want float64
	}{
		{"5", 12, 3}, {"5", 10.2, 3}, {"5", 0, 0}, {"0.5", 3, 6}, {"2.5", 25, 10}, {"0.1", 0.7, 7}, {"0.3", 2.1, 7},
		{"0.5", math.NaN(), 4}, // a failed read holds the current replicas
	} {
		for _, metrics := range []externalscaler.Metrics{nil, noMetrics{}} {
			synctest.Test(t, func(t *testing.T) {
				obs, ref := deployment(4), prometheusTrigger("up", test.threshold)
				s := serviceOver(t, reads(test.value), &obs, metrics)
				spec, _ := s.GetMetricSpec(t.Context(), ref)
				target := spec.GetMetricSpecs()[0].GetTargetSize()
				if metrics != nil {
					obs.HPA.Target = algorithm.Milli(target * 1000)
				}
				if value := valueOf(t, s, ref).GetMetricValue(); math.Ceil(float64(value)/float64(target)) != test.want {
					t.Errorf("%+v, cluster %t: value %d, target %d", test, metrics != nil, value, target)
				}
			})
		}
	}
}

func TestSlowTriggersWithOneMetricNameKeepTheirValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := serviceOver(t, func(ctx context.Context, queries []scaling.Query) []scaling.Outcome {
			time.Sleep(700 * time.Millisecond)
			if strings.Contains(queries[0].String(), "busy") {
				return reads(100)(ctx, queries)
			}
			return reads(0)(ctx, queries)
		}, new(deployment(1)), nil)
		for poll := range 4 {
			busy := valueOf(t, s, prometheusTrigger("busy", "5")).GetMetricValueFloat()
			idle := valueOf(t, s, prometheusTrigger("idle", "5")).GetMetricValueFloat()
			if poll > 0 && (busy != 100 || idle != 0) { // the first poll does not wait 700 ms
				t.Errorf("poll %d: %v and %v, want 100 and 0", poll, busy, idle)
			}
			time.Sleep(15 * time.Second)
		}
	})
}

func TestScaledJobReadsOncePerPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var count atomic.Int32
		obs, ref := scaling.Observation{Job: true, Bounds: algorithm.Bounds{Min: 1, Max: 100}}, prometheusTrigger("up", "1")
		s := serviceOver(t, func(ctx context.Context, queries []scaling.Query) []scaling.Outcome {
			return reads(float64(count.Add(1)))(ctx, queries)
		}, &obs, nil)
		for want := int64(1); want <= 3; want++ {
			value := valueOf(t, s, ref).GetMetricValue()
			if active, err := s.IsActive(t.Context(), ref); err != nil || !active.GetResult() || value != want {
				t.Errorf("poll %d got the value of read %d; active %v, %v", want, value, active, err)
			}
			time.Sleep(2 * time.Second)
		}
	})
}
