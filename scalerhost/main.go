// Command scalerhost runs KEDA's built-in scalers for Dashpot, without the KEDA operator. It
// serves KEDA's external scaler protocol over mutual TLS and needs no Kubernetes access.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	_ "time/tzdata" // the image has no time zone files

	"github.com/dashpot-project/dashpot/scalerhost/internal/host"
	"github.com/dashpot-project/dashpot/scalerhost/internal/keda"
)

func main() {
	keda.DiscardLogs()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := host.Main(ctx, os.Args[1:], keda.Build, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}
