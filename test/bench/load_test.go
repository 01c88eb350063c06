//go:build e2e

package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
)

const callers = 64

// object is ScaledObject i as KEDA sends it. Its list has the same name.
func (d *database) object(i int) *pb.ScaledObjectRef {
	name := fmt.Sprint("worker-", i)
	return &pb.ScaledObjectRef{Namespace: fmt.Sprint("team-", i%100), Name: name, ScalerMetadata: map[string]string{
		"scalerAddress": "dashpot.keda:9090", "source": "redis", "address": d.Addr(),
		"listName": name, "listLength": "5", "cooldownPeriod": "300",
		"behavior": `scaleDown:
  stabilizationWindowSeconds: 300
  policies: [{type: Percent, value: 50, periodSeconds: 60}]
scaleUp:
  policies: [{type: Pods, value: 4, periodSeconds: 15}, {type: Percent, value: 100, periodSeconds: 15}]
`,
	}}
}

// objects returns n ScaledObjects, and puts 1 to 50 jobs into the list of each.
func (d *database) objects(b *testing.B, n int) []*pb.ScaledObjectRef {
	objects := make([]*pb.ScaledObjectRef, n)
	closedLoop(n, callers, func(i int) error {
		objects[i] = d.object(i)
		return d.client.RPush(b.Context(), objects[i].Name, slices.Repeat([]any{"job"}, 1+i*7%50)...).Err()
	}).check(b)
	return objects
}

// The HPA controller's request timeout, which KEDA passes on.
const requestTimeout = time.Minute

func (s *server) metric(object *pb.ScaledObjectRef) (float64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	response, err := s.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: object})
	if err != nil {
		return 0, err
	}
	if values := response.GetMetricValues(); len(values) == 1 && values[0].MetricValueFloat > 0 {
		return values[0].MetricValueFloat, nil
	}
	return 0, fmt.Errorf("%s has jobs waiting, but the response is %v", object.Name, response)
}

// metrics returns a request that calls GetMetrics for the objects in turn.
func (s *server) metrics(objects []*pb.ScaledObjectRef) func(int) error {
	return func(i int) error {
		_, err := s.metric(objects[i%len(objects)])
		return err
	}
}

// poll makes the three calls of one KEDA poll or HPA sync.
func (s *server) poll(object *pb.ScaledObjectRef) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	_, specErr := s.GetMetricSpec(ctx, object)
	_, metricErr := s.metric(object)
	_, activeErr := s.IsActive(ctx, object)
	return errors.Join(specErr, metricErr, activeErr)
}

// samples collects request latencies and errors.
type samples struct {
	mu     sync.Mutex
	took   []time.Duration
	failed []error
}

func (s *samples) add(since time.Time, err error) {
	took := time.Since(since)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.took = append(s.took, took)
	if err != nil {
		s.failed = append(s.failed, err)
	}
}

func (s *samples) check(b *testing.B) {
	b.Helper()
	if len(s.failed) > 0 {
		b.Fatalf("%d of %d requests failed; the first: %v", len(s.failed), len(s.took), s.failed[0])
	}
}

func (s *samples) report(b *testing.B, prefix string) {
	s.check(b)
	slices.Sort(s.took)
	for _, p := range []int{50, 99} {
		report(b, s.took[len(s.took)*p/100].Seconds()*1e3, fmt.Sprintf("%sp%d-ms", prefix, p))
	}
}

// report hides ns/op, which would be the duration of the whole scenario.
func report(b *testing.B, value float64, unit string) {
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(value, unit)
}

// closedLoop makes n requests as fast as the responses arrive.
func closedLoop(n, concurrency int, request func(i int) error) *samples {
	var (
		s     samples
		next  atomic.Int64
		group sync.WaitGroup
	)
	for range concurrency {
		group.Go(func() {
			for i := int(next.Add(1)); i <= n; i = int(next.Add(1)) {
				s.add(time.Now(), request(i-1))
			}
		})
	}
	group.Wait()
	return &s
}

// openLoop starts n requests at a fixed rate per second. Latency counts from when a request was
// due, so that a stall shows in every request it delays.
func openLoop(n, rate int, request func(i int) error) *samples {
	var (
		s     samples
		group sync.WaitGroup
	)
	began := time.Now()
	for i := range n {
		due := began.Add(time.Duration(i) * time.Second / time.Duration(rate))
		time.Sleep(time.Until(due))
		group.Go(func() { s.add(due, request(i)) })
	}
	group.Wait()
	return &s
}

// reportUsage reports the CPU that a scaler and Redis use during work, and their peak resident memory.
func reportUsage(b *testing.B, s *server, d *database, work func()) {
	began, scalerCPU, redisCPU := time.Now(), s.cpuSeconds(b), d.cpuSeconds(b)
	work()
	seconds := time.Since(began).Seconds()
	report(b, (s.cpuSeconds(b)-scalerCPU)/seconds, "scaler-cores")
	report(b, (d.cpuSeconds(b)-redisCPU)/seconds, "redis-cores")
	report(b, s.peakMiB(b), "scaler-MiB")
	report(b, d.peakMiB(b), "redis-MiB")
}
