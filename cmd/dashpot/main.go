// Command dashpot works with autoscaling manifests. Installed as kubectl-dashpot, it is a
// kubectl plugin.
package main

import (
	"context"
	"os"

	"github.com/dashpot-project/dashpot/internal/cli"
)

func main() {
	os.Exit(cli.Run(context.Background(), os.Args, os.Stdin, os.Stdout, os.Stderr))
}
