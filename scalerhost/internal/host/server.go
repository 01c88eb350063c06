package host

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
)

var testedTypes = []string{"rabbitmq", "postgresql", "nats-jetstream", "kafka", "aws-sqs-queue"}

// Main serves until the context ends. It returns the exit code: 1 for a failure, 2 for an
// invalid command line.
func Main(ctx context.Context, args []string, build BuildFunc, stdout, stderr io.Writer) int {
	p := &pool{build: build, log: slog.New(slog.NewJSONHandler(stderr, nil)), entries: map[string]*entry{}}
	s := &service{pool: p}
	flags := pflag.NewFlagSet("scalerhost", pflag.ContinueOnError)
	flags.SetOutput(stdout)
	address := flags.String("grpc-address", ":9091", "listen address (HOST:PORT)")
	dir := flags.String("tls-dir", "", "directory with tls.crt, tls.key and the ca.crt of client certificates; read for each connection (required)")
	flags.StringSliceVar(&s.rules.types, "types", testedTypes, "allowed KEDA trigger types")
	flags.BoolVar(&s.rules.ambientIdentity, "ambient-identity", false, "let every trigger use this pod's cloud identity")
	flags.DurationVar(&p.timeout, "timeout", 30*time.Second, "replace a scaler that takes longer to connect and read")
	flags.DurationVar(&p.idle, "idle-timeout", 10*time.Minute, "close a scaler after this long without a request")
	flags.IntVar(&p.limit, "max-scalers", 1000, "maximum number of open scalers")
	printVersion := flags.Bool("version", false, "print the version and exit")
	err := flags.Parse(args)
	switch {
	case errors.Is(err, pflag.ErrHelp):
		return 0
	case err != nil:
	case *printVersion:
		fmt.Fprintln(stdout, version())
		return 0
	case flags.NArg() > 0:
		err = fmt.Errorf("argument %q is not a flag; positional arguments are not supported", flags.Arg(0))
	case *dir == "":
		err = errors.New("--tls-dir is required, because requests contain credentials")
	case p.timeout < time.Second || p.idle < time.Second || p.limit < 1:
		err = errors.New("--timeout and --idle-timeout must be at least 1s, and --max-scalers at least 1")
	}
	if err != nil {
		fmt.Fprintln(stderr, err)
		return 2
	}
	if err := s.serve(ctx, *address, *dir); err != nil {
		p.log.Error("scaler host failed", "error", err)
		return 1
	}
	return 0
}

func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == "vcs.revision" { // release tags do not apply to a nested module
				return setting.Value
			}
		}
	}
	return "(devel)"
}

func (s *service) serve(ctx context.Context, address, dir string) error {
	if _, err := loadTLS(dir); err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return err
	}
	server := grpc.NewServer(
		grpc.Creds(credentials.NewTLS(&tls.Config{
			MinVersion:         tls.VersionTLS13,
			GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return loadTLS(dir) },
		})),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
	)
	pb.RegisterExternalScalerServer(server, s)
	go s.pool.closeIdle(ctx)
	defer context.AfterFunc(ctx, server.GracefulStop)()
	s.pool.log.Info("serving gRPC", "address", listener.Addr().String(), "types", s.rules.types,
		"ambientIdentity", s.rules.ambientIdentity, "version", version())
	return server.Serve(listener)
}

func loadTLS(dir string) (*tls.Config, error) {
	pair, pairErr := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
	ca, caErr := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err := errors.Join(pairErr, caErr); err != nil {
		return nil, fmt.Errorf("load --tls-dir: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		return nil, errors.New("load --tls-dir: ca.crt contains no PEM certificate")
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair},
		ClientCAs: roots, ClientAuth: tls.RequireAndVerifyClientCert,
	}, nil
}
