package main

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/test/e2e/binaries"
	"github.com/dashpot-project/dashpot/test/e2e/cluster"
)

// crds are the definitions of the adapter's objects, from the checkout's root.
const crds = "charts/dashpot/crds/dashpot.dev_stabilizedmetrics.yaml"

// namespace has the pods through which the dashpot command reaches the processes.
const namespace = "dashpot"

//go:embed pods.yaml
var podsManifest string

type options struct {
	buildOnly   bool
	withoutKEDA bool
	replicas    int
	hpaSync     time.Duration
	dir         string
	env         string
	args        []string // added to the replicas' command lines
}

func run(ctx context.Context, o options) error {
	if o.buildOnly {
		_, err := binaries.Ensure(ctx, logf)
		return err
	}
	if _, err := os.Stat(o.env); err == nil {
		return fmt.Errorf("%s exists: stop the cluster that runs in this directory, or delete the file if none does", o.env)
	}
	clients, err := os.MkdirTemp("", "dashpot-clients-")
	if err != nil {
		return fmt.Errorf("make a directory for the clients: %w", err)
	}
	defer os.RemoveAll(clients)      //nolint:errcheck // a temporary directory
	redis, err := redistest.Launch() //nolint:contextcheck // a server's start is bounded by itself
	if err != nil {
		return err
	}
	defer redis.Close()
	c, err := cluster.Start(ctx, cluster.Options{HPASync: o.hpaSync, Dir: o.dir, WithoutKEDA: o.withoutKEDA, Logf: logf})
	if err != nil {
		return err
	}
	defer c.Stop()
	if err := c.ApplyTemplate(ctx, "", podsManifest, struct{ Node string }{cluster.NodeName}); err != nil {
		return err
	}
	s := &session{cluster: c, redis: redis, env: o.env}
	start := s.startScalers
	if o.withoutKEDA {
		start = s.startAdapters
	}
	if err := start(ctx, o); err != nil {
		return err
	}
	if err := s.link(clients); err != nil {
		return err
	}
	if err := s.writeEnv(); err != nil {
		return err
	}
	defer os.Remove(o.env) //nolint:errcheck // there is nobody to tell
	fmt.Print(s)
	<-ctx.Done()
	return nil
}

func logf(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

// startScalers runs the scaler for KEDA.
func (s *session) startScalers(ctx context.Context, o options) error {
	program, err := build(ctx, "scaler")
	if err != nil {
		return err
	}
	scalers, err := s.cluster.StartScalers(ctx, program, o.replicas, func(_ int, grpcAddr, httpAddr string) []string {
		return append([]string{
			"--grpc-address=" + grpcAddr, "--http-address=" + httpAddr,
			"--redis-url=" + s.redis.URL(), "--kubeconfig=" + s.cluster.Kubeconfig(),
		}, o.args...)
	})
	if err != nil {
		return err
	}
	s.replicas, s.scalerAddress = scalers.Replicas, scalers.Target()
	return s.cluster.CreatePods(ctx, namespace, "scaler", s.replicas)
}

// startAdapters runs the adapter for HPAs.
func (s *session) startAdapters(ctx context.Context, o options) error {
	program, err := build(ctx, "adapter")
	if err != nil {
		return err
	}
	adapters, err := s.cluster.StartAdapters(ctx, cluster.AdapterOptions{
		Program: program, Replicas: o.replicas, CRDs: crds, Args: append([]string{"--redis-url=" + s.redis.URL()}, o.args...),
	})
	if err != nil {
		return err
	}
	s.replicas = adapters.Replicas
	return s.cluster.CreatePods(ctx, namespace, "adapter", s.replicas)
}

// build compiles one of this checkout's programs into bin, where the next start finds it.
func build(ctx context.Context, program string) (string, error) {
	logf("compiling the %s", program)
	path, err := filepath.Abs(filepath.Join("bin", program))
	if err != nil {
		return "", fmt.Errorf("find bin: %w", err)
	}
	command := exec.CommandContext(ctx, "go", "build", "-ldflags=-w", "-o", path, "github.com/dashpot-project/dashpot/cmd/"+program)
	if output, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the %s: %w\n%s", program, err, output)
	}
	return path, nil
}
