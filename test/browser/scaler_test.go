//go:build e2e

package browser

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

// scaler is the real program. One Redis has its state and the queues.
type scaler struct {
	t       *testing.T
	url     string
	command []string
	process *child.Process
	redis   *redis.Client
	client  pb.ExternalScalerClient
}

func startScaler(t *testing.T) *scaler {
	t.Helper()
	program := filepath.Join(t.TempDir(), "scaler")
	if output, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", program, "../../cmd/scaler").CombinedOutput(); err != nil {
		t.Fatalf("build the scaler: %v\n%s", err, output)
	}
	server := redistest.Start(t)
	httpAddress, grpcAddress := fmt.Sprint("127.0.0.1:", freePort(t)), fmt.Sprint("127.0.0.1:", freePort(t))
	conn, err := grpc.NewClient(grpcAddress, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	s := &scaler{
		t: t, url: "http://" + httpAddress, client: pb.NewExternalScalerClient(conn), redis: redis.NewClient(&redis.Options{Addr: server.Addr()}),
		command: []string{
			program, "--http-address=" + httpAddress, "--grpc-address=" + grpcAddress, "--observe=off", "--log-level=error",
			"--redis-url=" + server.URL(), "--redis-timeout=1s", "--allow-address=127.0.0.0/8",
		},
	}
	t.Cleanup(func() {
		conn.Close()
		s.redis.Close()
	})
	s.start()
	return s
}

func (s *scaler) start() {
	s.t.Helper()
	cmd := exec.Command(s.command[0], s.command[1:]...)
	cmd.Stderr = s.t.Output()
	process, err := child.Start(cmd)
	if err != nil {
		s.t.Fatal(err)
	}
	s.process = process
	s.t.Cleanup(process.Kill)
	eventually(s.t, "the scaler", func() error {
		if !process.Running() {
			s.t.Fatalf("the scaler ended: %v", process.Err())
		}
		_, err := get(s.url + "/readyz")
		return err
	})
}

func get(url string) (string, error) {
	response, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

func (s *scaler) push(t *testing.T, queue string, jobs int) {
	t.Helper()
	if err := s.redis.RPush(t.Context(), queue, slices.Repeat([]string{"job"}, jobs)).Err(); err != nil {
		t.Fatal(err)
	}
}

// poll does what KEDA does for a ScaledObject in the namespace shop, with 5 jobs per replica.
func (s *scaler) poll(ctx context.Context, name, queue string) error {
	ref := &pb.ScaledObjectRef{Namespace: "shop", Name: name, ScalerMetadata: map[string]string{
		"source": "redis", "address": s.redis.Options().Addr, "listName": queue, "listLength": "5", "interval": "1",
		"behavior": "scaleUp: {policies: [{type: Pods, value: 100, periodSeconds: 15}]}",
	}}
	spec, err := s.client.GetMetricSpec(ctx, ref)
	if err != nil {
		return err
	}
	_, err = s.client.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: ref, MetricName: spec.MetricSpecs[0].MetricName})
	return err
}
