// Command dashpot works with autoscaling manifests and explains decisions. Installed as
// kubectl-dashpot, it is a kubectl plugin.
package main

import (
	"context"
	"os"
	"runtime/debug"

	"github.com/dashpot-project/dashpot/internal/cli"
)

func main() {
	// Parsing YAML produces much short-lived garbage, and the command exits soon.
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(300)
	}
	os.Exit(cli.Run(context.Background(), os.Args, os.Stdin, os.Stdout, os.Stderr))
}
