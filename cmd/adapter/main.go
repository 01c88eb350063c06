// Command adapter serves the Kubernetes external metrics API, so that a
// HorizontalPodAutoscaler can scale on a StabilizedMetric without KEDA.
package main

import (
	"os"

	"github.com/dashpot-project/dashpot/internal/process"
)

func main() { os.Exit(program().Main()) }

func program() process.Program[options] {
	return process.Program[options]{Name: "adapter", Parse: parse, Run: run}
}
