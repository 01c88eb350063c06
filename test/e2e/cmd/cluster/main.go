// Command cluster runs the local sandbox of the quickstarts until it is interrupted: a
// Kubernetes control plane, Redis and two Dashpot processes. It writes their addresses to a
// file of shell variables.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/spf13/pflag"
)

func main() {
	redis.SetLogger(silent{})
	var o options
	pflag.BoolVar(&o.withoutKEDA, "without-keda", false, "run Dashpot's metrics adapter instead of KEDA and the scaler")
	pflag.IntVar(&o.replicas, "replicas", 2, "number of Dashpot processes")
	pflag.DurationVar(&o.hpaSync, "hpa-sync", 15*time.Second, "sync period of the HPA controller")
	pflag.StringVar(&o.dir, "dir", "", "keep logs and data in this directory instead of a temporary one")
	pflag.StringVar(&o.env, "env", "bin/cluster.env", "file to write shell variables to; removed on exit")
	pflag.BoolVar(&o.buildOnly, "build-only", false, "build and cache the control plane, then exit")
	pflag.Parse()
	o.args = pflag.Args()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1) //nolint:gocritic // children end with this process
	}
}

// silent drops what go-redis writes of a server that is only just starting.
type silent struct{}

func (silent) Printf(context.Context, string, ...any) {}
