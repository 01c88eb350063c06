package main

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/internal/redistest"
)

// patience is how long a test waits for what has to happen. It is no measure.
const patience = 30 * time.Second

// scaler is one run() of the program.
type scaler struct {
	t              *testing.T
	http           string
	announced      chan [2]string // message and address
	cancel         context.CancelFunc
	ended          chan error
	grpcListenerAt string
}

// startScaler runs the program on free ports, with what a command line says, until
// the test ends. Its triggers may lead to this machine.
func startScaler(t *testing.T, args ...string) *scaler {
	t.Helper()
	return startBlindScaler(t, append([]string{"--allow-address=127.0.0.0/8"}, args...)...)
}

// startBlindScaler is startScaler, but its triggers may not.
func startBlindScaler(t *testing.T, args ...string) *scaler {
	t.Helper()
	o, err := parse(append([]string{"--grpc-address=127.0.0.1:0", "--http-address=127.0.0.1:0", "--observe=off", "--redis-timeout=1s"}, args...),
		func(string) string { return "" }, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &scaler{t: t, announced: make(chan [2]string, 10), cancel: cancel, ended: make(chan error, 1)}
	go func() { s.ended <- run(ctx, o, slog.New(slog.NewJSONHandler(s, nil))) }()
	t.Cleanup(cancel)
	s.http = s.address("serving HTTP")
	return s
}

// Write takes the lines of the log, and keeps the addresses.
func (s *scaler) Write(line []byte) (int, error) {
	var entry struct {
		Msg     string `json:"msg"`
		Address string `json:"address"`
	}
	if err := json.Unmarshal(line, &entry); err != nil {
		s.t.Errorf("log line %q: %v", line, err)
	}
	if entry.Address != "" {
		s.announced <- [2]string{entry.Msg, entry.Address}
	}
	return len(line), nil
}

// address waits for the log to tell an address.
func (s *scaler) address(message string) string {
	s.t.Helper()
	select {
	case said := <-s.announced:
		if said[0] != message {
			s.t.Fatalf("the log says %q; want %q", said[0], message)
		}
		return said[1]
	case err := <-s.ended:
		s.t.Fatalf("run ended before it said %q: %v", message, err)
	case <-time.After(patience):
		s.t.Fatalf("run did not say %q", message)
	}
	return ""
}

// dial connects to the gRPC server, once it serves.
func (s *scaler) dial(transport credentials.TransportCredentials) *grpc.ClientConn {
	s.t.Helper()
	if s.grpcListenerAt == "" {
		s.grpcListenerAt = s.address("serving KEDA")
	}
	conn, err := grpc.NewClient(s.grpcListenerAt, grpc.WithTransportCredentials(transport))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func (s *scaler) client() pb.ExternalScalerClient {
	s.t.Helper()
	return pb.NewExternalScalerClient(s.dial(insecure.NewCredentials()))
}

// request makes an HTTP request and returns its answer.
func (s *scaler) request(method, path string) (status int, body string) {
	s.t.Helper()
	request, err := http.NewRequestWithContext(s.t.Context(), method, "http://"+s.http+path, http.NoBody)
	if err != nil {
		s.t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	return response.StatusCode, string(data)
}

// want checks the answer of an HTTP request.
func (s *scaler) want(method, path string, status int, text string) {
	s.t.Helper()
	if got, body := s.request(method, path); got != status || !strings.Contains(body, text) {
		s.t.Errorf("%s %s: %d %s; want %d with %q", method, path, got, body, status, text)
	}
}

// end does what SIGTERM does, and expects an orderly end.
func (s *scaler) end() {
	s.t.Helper()
	s.cancel()
	select {
	case err := <-s.ended:
		if err != nil {
			s.t.Errorf("run ended with %v; want nil", err)
		}
	case <-time.After(patience):
		s.t.Error("run did not end")
	}
}

// queue is a Redis server with a list, and a client that fills it.
func queue(t *testing.T) (*redistest.Server, *redis.Client) {
	t.Helper()
	server := redistest.Start(t)
	client := redis.NewClient(&redis.Options{Addr: server.Addr()})
	t.Cleanup(func() { _ = client.Close() })
	return server, client
}

// stoppedServer returns an address that refuses connections.
func stoppedServer(t *testing.T) string {
	t.Helper()
	server := redistest.Start(t)
	server.Kill()
	return server.Addr()
}

func push(t *testing.T, client *redis.Client, jobs int) {
	t.Helper()
	for range jobs {
		if err := client.RPush(t.Context(), "jobs", "job").Err(); err != nil {
			t.Fatal(err)
		}
	}
}

// unlimited is a behavior that goes to any count at once.
const unlimited = "scaleUp: {policies: [{type: Pods, value: 100, periodSeconds: 15}]}"

// worker is a ScaledObject over the list of a server.
func worker(server *redistest.Server, extra ...string) *pb.ScaledObjectRef {
	metadata := map[string]string{
		"scalerAddress": "dashpot:9090", "source": "redis", "address": server.Addr(), "listName": "jobs", "listLength": "5",
	}
	for i := 0; i < len(extra); i += 2 {
		metadata[extra[i]] = extra[i+1]
	}
	return &pb.ScaledObjectRef{Namespace: "shop", Name: "worker", ScalerMetadata: metadata}
}

// ask does what KEDA does at a poll: the spec, then the metric of that name.
func ask(t *testing.T, client pb.ExternalScalerClient, ref *pb.ScaledObjectRef) (target, value float64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	spec, err := client.GetMetricSpec(ctx, ref)
	if err != nil {
		t.Fatal(err)
	}
	metrics, err := client.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: ref, MetricName: spec.MetricSpecs[0].MetricName})
	if err != nil {
		t.Fatal(err)
	}
	return spec.MetricSpecs[0].TargetSizeFloat, metrics.MetricValues[0].MetricValueFloat
}
