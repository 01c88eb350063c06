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
func idleStreams(b *testing.B, n int) (*server, *database, []stream) {
	d := startRedis(b)
	s, streams := startScaler(b, thisCheckout, d.flag()), make([]stream, n)
	ctx, cancel := context.WithTimeout(b.Context(), 3*time.Minute)
	b.Cleanup(cancel)
	closedLoop(n, 1, func(i int) (err error) {
		streams[i], err = s.StreamIsActive(ctx, d.object(i))
		return err
	}).check(b)
	waitFor(b, "three reads of every list", func() bool { return d.calls(b, "type") >= float64(3*n) })
	return s, d, streams
}

func BenchmarkIdleStreams(b *testing.B) {
	s, d, streams := idleStreams(b, sized(10_000))
	reads, period := d.calls(b, "type"), sized(30*time.Second)
	reportUsage(b, s, d, func() { time.Sleep(period) })
	report(b, (d.calls(b, "type")-reads)/period.Seconds(), "reads/s")
	report(b, float64(len(streams)), "streams")
}

// BenchmarkActivation measures the time from RPUSH until the push stream reports active, with and
// without an activation request (poke).
func BenchmarkActivation(b *testing.B) {
	for _, n := range []int{sized(100), sized(5000)} {
		for _, poke := range []bool{true, false} {
			b.Run(fmt.Sprintf("streams=%d/poke=%t", n, poke), func(b *testing.B) {
				_, d, streams := idleStreams(b, n)
				order := rand.New(rand.NewPCG(1, 2)).Perm(n) // unrelated to the order of reads
				openLoop(min(n, sized(200)), 37, func(i int) error {
					object, pipe := d.object(order[i]), d.client.Pipeline()
					pipe.RPush(b.Context(), object.Name, "job")
					if poke {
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
