//go:build e2e

package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"github.com/redis/go-redis/v9"
	"google.golang.org/grpc"
)

// BenchmarkGetMetrics compares the scaler with a minimal gRPC handler, or with -against.
func BenchmarkGetMetrics(b *testing.B) { compareThroughput(b, startBaseline) }

// BenchmarkHistory compares the scaler with one that keeps no history.
func BenchmarkHistory(b *testing.B) {
	compareThroughput(b, func(b *testing.B, redisURL string) *server {
		b.Helper()
		return startScaler(b, thisCheckout, "--redis-url="+redisURL, "--instance=baseline", "--history=0")
	})
}

// compareThroughput has the scaler and a baseline take short turns, so that other load on the
// machine affects both alike. Every list changes in each turn.
func compareThroughput(b *testing.B, baseline func(b *testing.B, redisURL string) *server) {
	b.Helper()
	for _, store := range []string{"memory", "redis"} {
		b.Run(store, func(b *testing.B) {
			d, url := startRedis(b), ""
			if store == "redis" {
				url = d.URL()
			}
			objects := d.objects(b, 100)
			servers := [2]*server{startScaler(b, thisCheckout, "--redis-url="+url), baseline(b, url)}
			var seconds, cpu [2]float64
			for i, s := range servers {
				closedLoop(2*len(objects), 4, s.metrics(objects)).check(b)
				cpu[i] = s.cpuSeconds(b)
			}
			const perTurn = 2000
			turns := sized(200)
			for turn := range 2 * turns {
				closedLoop(len(objects), 4, func(i int) error { return d.client.RPush(b.Context(), objects[i].Name, "job").Err() }).check(b)
				i, began := (turn+1)/2%2, time.Now() // A B B A
				closedLoop(perTurn, callers, servers[i].metrics(objects)).check(b)
				seconds[i] += time.Since(began).Seconds()
			}
			for i, prefix := range []string{"", "baseline-"} {
				cpu[i] = servers[i].cpuSeconds(b) - cpu[i]
				report(b, float64(turns*perTurn)/seconds[i], prefix+"req/s")
				report(b, cpu[i]*1e6/float64(turns*perTurn), prefix+"cpu-µs/req")
			}
			report(b, seconds[1]/seconds[0], "throughput-ratio")
			report(b, cpu[0]/cpu[1], "cpu-ratio")
		})
	}
}

func startBaseline(b *testing.B, redisURL string) *server {
	if *against != "" {
		return startScaler(b, *against, "--redis-url="+redisURL, "--instance=baseline")
	}
	address := freeAddress(b)
	cmd := exec.Command("/proc/self/exe", "baseline", address, redisURL)
	cmd.Env = []string{}
	return start(b, cmd, address)
}

// baseline returns a constant. With Redis it first gets a value about the size of a record.
type baseline struct {
	pb.UnimplementedExternalScalerServer
	client *redis.Client
}

func (h baseline) GetMetrics(ctx context.Context, _ *pb.GetMetricsRequest) (_ *pb.GetMetricsResponse, err error) {
	if h.client != nil {
		err = h.client.Get(ctx, "record").Err()
	}
	return &pb.GetMetricsResponse{MetricValues: []*pb.MetricValue{{MetricName: "redis-worker-replicas", MetricValueFloat: 7}}}, err
}

func serveBaseline(address, redisURL string) error {
	var handler baseline
	if redisURL != "" {
		options, err := redis.ParseURL(redisURL)
		if err != nil {
			return err
		}
		handler.client = redis.NewClient(options)
		handler.client.Set(context.Background(), "record", make([]byte, 512), 0)
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	s := grpc.NewServer()
	pb.RegisterExternalScalerServer(s, handler)
	return s.Serve(listener)
}

// BenchmarkRoundTrips counts calls to the state store: a load, and a write after a new sample.
func BenchmarkRoundTrips(b *testing.B) {
	for _, tt := range []struct {
		name, interval string
		limit          float64
	}{{"cached-sample", "300", 1}, {"new-sample", "1", 2}} {
		b.Run(tt.name, func(b *testing.B) {
			store, objects := startRedis(b), startRedis(b).objects(b, sized(200))
			for _, o := range objects { // one replica suffices, so no scale event is written
				o.ScalerMetadata["interval"], o.ScalerMetadata["listLength"] = tt.interval, "1000"
			}
			request := startScaler(b, thisCheckout, store.flag()).metrics(objects)
			closedLoop(2*len(objects), 1, request).check(b)
			if tt.interval == "1" {
				time.Sleep(1500 * time.Millisecond)
			}
			before := store.calls(b, "evalsha")
			closedLoop(len(objects), 1, request).check(b)
			trips := (store.calls(b, "evalsha") - before) / float64(len(objects))
			if trips == 0 || trips > tt.limit {
				b.Errorf("%.2f round trips per request, want %g", trips, tt.limit)
			}
			report(b, trips, "round-trips/req")
		})
	}
}

// BenchmarkHungSource measures healthy triggers before and while another trigger's Redis hangs.
func BenchmarkHungSource(b *testing.B) {
	healthy, hung := startRedis(b), startRedis(b)
	s := startScaler(b, thisCheckout, healthy.flag())
	measured, affected := s.metrics(healthy.objects(b, 100)), s.metrics(hung.objects(b, 150)[100:])
	closedLoop(100, 4, measured).check(b)
	measure := func(prefix string) {
		var background sync.WaitGroup
		defer background.Wait()
		background.Go(func() { openLoop(sized(1000), 50, affected) })
		openLoop(sized(10_000), 500, measured).report(b, prefix)
	}
	measure("before-")
	hung.Suspend()
	defer hung.Resume()
	measure("during-")
}

// BenchmarkScaledObjects measures CPU and memory at KEDA's default rate of six polls and HPA syncs
// per object and minute. The load is capped at that of 10,000 objects, 3,000 calls per second.
// Each list changes once in three polls. Latency is for the three calls of a poll together.
func BenchmarkScaledObjects(b *testing.B) {
	for _, n := range []int{sized(2000), sized(10_000), sized(100_000)} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			d := startRedis(b)
			objects, s, rate := d.objects(b, n), startScaler(b, thisCheckout, d.flag()), min(n, sized(10_000))/10
			poll := func(i int) error {
				o := objects[i%n]
				switch (i%n + i/n) % 6 {
				case 0:
					go d.client.RPush(b.Context(), o.Name, slices.Repeat([]any{"job"}, 10)...)
				case 3:
					go d.client.LTrim(b.Context(), o.Name, 0, int64(i*7%50))
				}
				return s.poll(o)
			}
			// A trigger's first poll costs several times more, which two cores cannot do at this rate.
			closedLoop(n, 4, poll).check(b)
			openLoop(sized(30*rate), rate, poll).check(b)
			reportUsage(b, s, d, func() { openLoop(sized(180*rate), rate, poll).report(b, "poll-") })
			report(b, float64(3*rate), "calls/s")
		})
	}
}

// BenchmarkRestart replaces a scaler and empties the lists. The stored windows must hold every count.
func BenchmarkRestart(b *testing.B) {
	d := startRedis(b)
	objects, s := d.objects(b, sized(10_000)), startScaler(b, thisCheckout, d.flag())
	before := make([]float64, len(objects))
	closedLoop(len(objects), 4, func(i int) (err error) {
		objects[i].ScalerMetadata["interval"] = "1"
		before[i], err = s.metric(objects[i])
		return errors.Join(err, d.client.Del(b.Context(), objects[i].Name).Err())
	}).check(b)
	waitFor(b, "all state to be stored", func() bool { return len(d.client.Keys(b.Context(), "dashpot:{*").Val()) >= len(objects) })
	s.stop()
	time.Sleep(time.Second) // the stored samples expire
	began := time.Now()
	s = startScaler(b, thisCheckout, d.flag())
	report(b, time.Since(began).Seconds()*1e3, "ready-ms")
	closedLoop(len(objects), 4, func(i int) error {
		after, err := s.metric(objects[i])
		if err == nil && after < before[i] {
			err = fmt.Errorf("%s fell from %g to %g", objects[i].Name, before[i], after)
		}
		return err
	}).check(b)
	report(b, time.Since(began).Seconds()*1e3, "all-served-ms")
}
