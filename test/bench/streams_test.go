//go:build e2e

package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc"
)

type stream = grpc.ServerStreamingClient[pb.IsActiveResponse]

// idleStreams opens n push streams for empty lists, and waits until the scaler watches them.
func idleStreams(b *testing.B, n int, tracking bool) (*server, *database, []stream) {
	d := startRedis(b)
	s, streams := startScaler(b, thisCheckout, d.flag(), fmt.Sprint("--disable-client-tracking=", !tracking)), make([]stream, n)
	ctx, cancel := context.WithTimeout(b.Context(), 3*time.Minute)
	b.Cleanup(cancel)
	closedLoop(n, 1, func(i int) (err error) {
		streams[i], err = s.StreamIsActive(ctx, d.object(i))
		return err
	}).check(b)
	waitFor(b, "every list to be watched", func() bool {
		if tracking {
			return d.stat(b, "tracking_total_keys") >= float64(n)
		}
		return d.calls(b, "type") >= float64(3*n)
	})
	return s, d, streams
}

func (d *database) stat(b *testing.B, name string) float64 {
	return numberAfter(b, d.client.Info(b.Context(), "stats").Val(), name+":")
}

// BenchmarkIdleStreams counts all commands that idle queues cost Redis, without and with client
// tracking.
func BenchmarkIdleStreams(b *testing.B) {
	const period = 30 * time.Second // one safety poll of every queue
	var polling float64
	for _, tracking := range []bool{false, true} {
		b.Run(fmt.Sprint("tracking=", tracking), func(b *testing.B) {
			s, d, streams := idleStreams(b, sized(10_000), tracking)
			time.Sleep(sized(5 * time.Second)) // keeps the safety polls away from the period's ends
			before := d.stat(b, "total_commands_processed")
			reportUsage(b, s, d, func() { time.Sleep(sized(period)) })
			rate := (d.stat(b, "total_commands_processed") - before) / sized(period).Seconds()
			report(b, rate, "commands/s")
			report(b, float64(len(streams)), "streams")
			if !tracking {
				polling = rate
			} else if polling > 0 && !testing.Short() {
				report(b, polling/rate, "times-fewer")
			}
		})
	}
}

// BenchmarkActivation measures the time from RPUSH until the push stream reports active, with client
// tracking, with polling and an activation request (poke), and with polling alone.
func BenchmarkActivation(b *testing.B) {
	for _, n := range []int{sized(100), sized(5000)} {
		for _, mode := range []string{"tracking", "poke", "polling"} {
			b.Run(fmt.Sprintf("streams=%d/%s", n, mode), func(b *testing.B) {
				_, d, streams := idleStreams(b, n, mode == "tracking")
				order := rand.New(rand.NewPCG(1, 2)).Perm(n) // unrelated to the order of reads
				openLoop(min(n, sized(200)), 37, func(i int) error {
					object, pipe := d.object(order[i]), d.client.Pipeline()
					pipe.RPush(b.Context(), object.Name, "job")
					if mode == "poke" {
						pipe.Publish(b.Context(), "dashpot:poke", object.Namespace+"/"+object.Name)
					}
					_, err := pipe.Exec(b.Context())
					var response *pb.IsActiveResponse
					for err == nil && !response.GetResult() {
						response, err = streams[order[i]].Recv()
					}
					return err
				}).report(b, "")
			})
		}
	}
}
