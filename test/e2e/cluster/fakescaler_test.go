package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc"
)

// fakeScalerCommand, as the first argument, makes this test binary a scaler.
const fakeScalerCommand = "fake-scaler"

// fakeScaler serves a constant and counts how often it was asked.
type fakeScaler struct {
	pb.UnimplementedExternalScalerServer
	calls atomic.Int64
}

func runFakeScaler(grpcAddr, httpAddr string) error {
	listener, err := net.Listen("tcp", grpcAddr)
	if err != nil {
		return err
	}
	scaler := &fakeScaler{}
	server := grpc.NewServer()
	pb.RegisterExternalScalerServer(server, scaler)
	failed := make(chan error, 2)
	go func() { failed <- server.Serve(listener) }()
	go func() {
		failed <- http.ListenAndServe(httpAddr, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprint(w, scaler.calls.Load())
		}))
	}()
	return <-failed
}

func (s *fakeScaler) IsActive(context.Context, *pb.ScaledObjectRef) (*pb.IsActiveResponse, error) {
	s.calls.Add(1)
	return &pb.IsActiveResponse{Result: true}, nil
}
