package scalerhost_test

import (
	"context"
	"crypto/tls"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
	"github.com/dashpot-project/dashpot/pkg/scalerhost"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// echo responds with the request's metadata. test/brokers uses the real scaler host.
type echo struct {
	pb.UnimplementedExternalScalerServer
}

func (echo) GetMetrics(_ context.Context, request *pb.GetMetricsRequest) (*pb.GetMetricsResponse, error) {
	response := &pb.GetMetricsResponse{}
	for name, text := range request.GetScaledObjectRef().GetScalerMetadata() {
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, err
		}
		response.MetricValues = append(response.MetricValues, &pb.MetricValue{MetricName: name, MetricValueFloat: value})
	}
	return response, nil
}

func TestReadUsesCurrentCertificatesAndChecksTheResponse(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	client := scalerhost.New(listener.Addr().String(), dir)
	defer client.Close()
	scalerhosttest.WriteCertificates(t, dir)
	pair, _ := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert})))
	pb.RegisterExternalScalerServer(server, echo{})
	go server.Serve(listener)
	defer server.Stop()

	got, err := client.Read(t.Context(), "shop", map[string]string{"value": "7", "target": "2.5", "active": "0"})
	if err != nil || got.Value != 7 || got.Target != 2500 || got.Activity != scaling.ActivityOf(false) {
		t.Errorf("got %+v, %v", got, err)
	}
	for want, items := range map[string]map[string]string{
		`no item "value"`: {"target": "5", "active": "0"},
		"out of range":    {"value": "1", "target": "0", "active": "1"},
		"invalid syntax":  {"value": "x"},
	} {
		if _, err := client.Read(t.Context(), "shop", items); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
