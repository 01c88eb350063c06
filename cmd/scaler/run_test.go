package main

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/internal/process/certtest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// TestRun is a life of the scaler on the memory store: metrics, the trace, a poke
// that wakes an open stream, and an end that breaks nothing off.
func TestRun(t *testing.T) {
	server, jobs := queue(t)
	s := startScaler(t)
	client := s.client()
	s.want("GET", "/healthz", 200, "ok")
	s.want("GET", "/readyz", 200, "ok")
	s.want("POST", "/v1/poke/shop/worker", 404, "no stream of this object is open")

	ref := worker(server, "behavior", unlimited, "metricName", "jobs", "maxReplicaCount", "20")
	stream, err := client.StreamIsActive(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the stream is watched", func() bool {
		status, _ := s.request("GET", "/v1/policies/shop/worker")
		return status == 200
	})
	push(t, jobs, 37)
	s.want("POST", "/v1/poke/shop/worker", 202, `"poked": "shop/worker"`)
	if answer, err := stream.Recv(); err != nil || !answer.Result {
		t.Errorf("stream: %v, error %v; want true", answer, err)
	}
	if target, value := ask(t, client, ref); target != 1 || value != 8 {
		t.Errorf("value %v at target %v; want the 8 replicas that 37 jobs need", value, target)
	}

	s.want("GET", "/v1/policies/shop/worker", 200, `"replicas": 8`)
	s.want("GET", "/v1/policies", 200, `"OpenLoop"`)
	s.want("GET", "/metrics", 200, `dashpot_policy_decided_replicas{kind="ScaledObject",name="worker",namespace="shop",record="jobs"} 8`)
	s.want("GET", "/metrics", 200, `dashpot_rpc_duration_seconds_count{code="OK",method="/externalscaler.ExternalScaler/GetMetrics"} 1`)
	s.want("DELETE", "/v1/policies/shop/worker", 200, `"forgotten": 1`)

	s.end()
	for err == nil {
		_, err = stream.Recv()
	}
	if !errors.Is(err, io.EOF) {
		t.Errorf("the stream ended with %v; want OK", err)
	}
	if conn, err := net.Dial("tcp", s.http); err == nil {
		_ = conn.Close()
		t.Error("HTTP is still served")
	}
}

// TestTwoReplicas share a Redis: a decision of one is the other's, and a poke of one
// reaches the stream of the other.
func TestTwoReplicas(t *testing.T) {
	server, jobs := queue(t)
	first, second := startScaler(t, "--redis-url="+server.URL()), startScaler(t, "--redis-url="+server.URL())
	ref := worker(server, "behavior", unlimited, "maxReplicaCount", "20")
	one, two := first.client(), second.client()
	stream, err := two.StreamIsActive(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the stream is watched", func() bool {
		status, _ := second.request("GET", "/v1/policies/shop/worker")
		return status == 200
	})
	push(t, jobs, 37)
	first.want("POST", "/v1/poke/shop/worker", 202, "shop/worker")
	if answer, err := stream.Recv(); err != nil || !answer.Result {
		t.Errorf("stream: %v, error %v; want true", answer, err)
	}
	if err := jobs.Del(t.Context(), "jobs").Err(); err != nil {
		t.Fatal(err)
	}
	if _, value := ask(t, one, ref); value != 8 {
		t.Errorf("the first replica sends %v; want the 8 that the second has decided", value)
	}
	first.end()
	second.end()
}

// TestReplicaThatCannotRead takes nothing from the other, though it is asked first, as a round
// robin may have it, and goes by the readings of that one.
func TestReplicaThatCannotRead(t *testing.T) {
	server, jobs := queue(t)
	push(t, jobs, 37)
	blind := startBlindScaler(t, "--redis-url="+server.URL()).client()
	sees := startScaler(t, "--redis-url="+server.URL()).client()
	// Longer than the test is patient: a failure on file must not last for an interval.
	ref := worker(server, "behavior", unlimited, "maxReplicaCount", "20", "interval", "60")
	if answer, err := blind.GetMetrics(t.Context(), &pb.GetMetricsRequest{ScaledObjectRef: ref}); status.Code(err) != codes.Unavailable {
		t.Errorf("nobody has read: %v, error %v; want Unavailable", answer, err)
	}
	for _, client := range []pb.ExternalScalerClient{sees, blind} {
		if _, value := ask(t, client, ref); value != 8 {
			t.Errorf("value %v; want the 8 replicas that 37 jobs need", value)
		}
	}
}

// TestStartWithoutRedis waits for it without serving KEDA, says so, and once it has
// answered goes on without it.
func TestStartWithoutRedis(t *testing.T) {
	server, _ := queue(t)
	server.Kill()
	s := startScaler(t, "--redis-url="+server.URL())
	until(t, "the reason is told", func() bool {
		status, body := s.request("GET", "/readyz")
		return status == 503 && strings.Contains(body, "store: ping Redis")
	})
	s.want("GET", "/healthz", 200, "ok")
	if len(s.announced) > 0 {
		t.Errorf("not ready, and the log says %q", <-s.announced)
	}
	server.Restart()
	client := s.client()
	s.want("GET", "/readyz", 200, "ok")
	server.Kill()
	s.want("GET", "/readyz", 200, "ok")
	if _, err := client.GetMetricSpec(t.Context(), worker(server)); err != nil {
		t.Error(err)
	}
	s.end()
}

// TestStartWithoutCluster is alive and not ready for as long as nobody answers, be it
// to learn the instance or to observe, and ends in order all the same.
func TestStartWithoutCluster(t *testing.T) {
	file := kubeconfig(t, "http://"+stoppedServer(t))
	for _, test := range []struct{ flag, reason string }{
		{"--redis-url=redis://" + stoppedServer(t), "cluster: identify the cluster"},
		{"--instance=test", "cluster: ScaledObjects are not listed yet"},
	} {
		s := startScaler(t, test.flag, "--observe=auto", "--kubeconfig="+file)
		until(t, "the reason is told", func() bool {
			status, body := s.request("GET", "/readyz")
			return status == 503 && strings.Contains(body, test.reason)
		})
		s.want("GET", "/healthz", 200, "ok")
		s.end()
	}
}

// TestMutualTLS refuses who shows no certificate, or that of another authority.
func TestMutualTLS(t *testing.T) {
	ours, theirs := certtest.NewAuthority(t, "ours"), certtest.NewAuthority(t, "theirs")
	dir := t.TempDir()
	cert, key, ca := filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"), filepath.Join(dir, "ca.crt")
	pair := ours.Issue(t, "scaler")
	certtest.Write(t, cert, pair.Cert)
	certtest.Write(t, key, pair.Key)
	certtest.Write(t, ca, ours.PEM)
	s := startScaler(t, "--tls-cert="+cert, "--tls-key="+key, "--tls-client-ca="+ca)
	for _, test := range []struct {
		name      string
		transport credentials.TransportCredentials
		served    bool
	}{
		{"our client", credentials.NewTLS(ours.Client(t, ours.Issue(t, "keda"))), true},
		{"client without a certificate", credentials.NewTLS(ours.Client(t)), false},
		{"client of another authority", credentials.NewTLS(ours.Client(t, theirs.Issue(t, "keda"))), false},
		{"client without TLS", insecure.NewCredentials(), false},
	} {
		health := healthpb.NewHealthClient(s.dial(test.transport))
		answer, err := health.Check(t.Context(), &healthpb.HealthCheckRequest{Service: "readiness"})
		if served := err == nil && answer.Status == healthpb.HealthCheckResponse_SERVING; served != test.served {
			t.Errorf("%s: served %v, error %v; want %v", test.name, served, err, test.served)
		}
	}
	s.end()
}

func TestDecisionIsJSONWithItsTrace(t *testing.T) {
	server, jobs := queue(t)
	push(t, jobs, 12)
	s := startScaler(t)
	if target, value := ask(t, s.client(), worker(server)); target != 5 || value != 12 {
		t.Errorf("value %v at target %v; want the reading as KEDA's own trigger sends it", value, target)
	}
	_, body := s.request("GET", "/v1/policies/shop/worker")
	var shown struct {
		Policies []scaling.Explanation `json:"policies"`
	}
	if err := json.Unmarshal([]byte(body), &shown); err != nil {
		t.Fatalf("%v in %s", err, body)
	}
	if len(shown.Policies) != 1 || shown.Policies[0].Mode != scaling.PassThrough || shown.Policies[0].Triggers[0].Value != 12 {
		t.Errorf("shows %s; want one pass-through policy with its reading of 12", body)
	}
	s.end()
}

func TestRunFailsForAPortInUse(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for _, flag := range []string{"--grpc-address=", "--http-address="} {
		o, err := parse([]string{"--observe=off", "--grpc-address=127.0.0.1:0", "--http-address=127.0.0.1:0", flag + listener.Addr().String()},
			func(string) string { return "" }, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		if err := run(t.Context(), o, slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), "address already in use") {
			t.Errorf("%s: ended with %v; want the reason", flag, err)
		}
	}
}
