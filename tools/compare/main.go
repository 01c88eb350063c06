// Command compare prints the table of simulated costs in docs/reference/performance.md:
//
//	go run ./tools/compare DIRECTORY
//
// That page says where the directory's traces come from.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/trace"
	"github.com/dashpot-project/dashpot/internal/tune"
)

const scaledObject = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  maxReplicaCount: 200
  triggers:
  - `

const (
	list     = `{type: redis, metadata: {address: "redis.shop:6379", listName: jobs}}`
	inFlight = `{type: aws-sqs-queue, metadata: {queueURL: jobs}}`
	jobQueue = `{type: external-push, metadata: {scalerAddress: "dashpot-scaler.dashpot:9090", source: bullmq, address: "redis.shop:6379", queueName: jobs}}`
)

// The first row sets the goal of the tuned ones: its p95 wait on the part for tuning.
var rows = []struct {
	name, trigger string
	tuned         bool
}{
	{"KEDA, Redis list, defaults", list, false},
	{"KEDA, Redis list, tuned", list, true},
	{"KEDA, SQS, defaults", inFlight, false},
	{"KEDA, SQS, tuned", inFlight, true},
	{"Dashpot, BullMQ, defaults", jobQueue, false},
	{"Dashpot, BullMQ, tuned", jobQueue, true},
}

type recording struct {
	name, file string
	events     bool
	scale      float64
	split      time.Duration
}

var recordings = []recording{
	{"ELB × 5", "elb_request_count.csv", false, 5, 48 * time.Hour},
	{"World Cup × 0.01", "worldcup98_two_weeks.csv", false, 0.01, 48 * time.Hour},
	{"Azure LLM", "azure_llm_code.csv", true, 1, 30 * time.Minute},
}

func main() {
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	if len(os.Args) != 2 {
		return errors.New("give the directory with the traces")
	}
	lines := []string{"| Setup |", "|---|"}
	for _, row := range rows {
		lines = append(lines, "| "+row.name+" |")
	}
	lines = append(lines, "| Lower bound |")
	for _, r := range recordings {
		cells, err := r.column(ctx, os.Args[1])
		if err != nil {
			return fmt.Errorf("%s: %w", r.file, err)
		}
		lines[0], lines[1] = lines[0]+" "+r.name+" |", lines[1]+"---|"
		for i, cell := range cells {
			lines[i+2] += " " + cell + " |"
		}
	}
	fmt.Println(strings.Join(lines, "\n"))
	return nil
}

func (r recording) column(ctx context.Context, dir string) (cells []string, err error) {
	t, err := (&trace.Options{File: filepath.Join(dir, r.file), Events: r.events}).Load(ctx, nil)
	if err != nil {
		return nil, err
	}
	load, err := simulate.ArrivalLoad(t, simulate.Arrivals{Scale: r.scale, JobDuration: 10 * time.Second, Concurrency: 4, Seed: 1})
	if err != nil {
		return nil, err
	}
	o := tune.Options{Split: r.split, Simulation: simulate.Options{Startup: 20 * time.Second}}
	for i, row := range rows {
		w, err := simulate.Parse(ctx, row.name, scaledObject+row.trigger)
		if err != nil {
			return nil, err
		}
		if w.Name = r.name + ": " + row.name; i == 0 {
			first, err := w.Run(ctx, load.Until(r.split), o.Simulation)
			if err != nil {
				return nil, err
			}
			o.MaxWait = time.Duration(first.Jobs.WaitP95)
		}
		s, err := validate(ctx, w, load, o, row.tuned)
		if err != nil {
			return nil, err
		}
		cells = append(cells, fmt.Sprintf("%.1f (%v)", s.ReplicaHours, s.Jobs.WaitP95))
	}
	return append(cells, fmt.Sprintf("%.1f", load.WorkHours(r.split))), nil
}

// validate returns the result after the split.
func validate(ctx context.Context, w *simulate.Workload, load *simulate.Load, o tune.Options, tuned bool) (*simulate.Summary, error) {
	if !tuned {
		o.Simulation.From = o.Split
		result, err := w.Run(ctx, load, o.Simulation)
		if err != nil {
			return nil, err
		}
		return &result.Summary, nil
	}
	result, err := tune.Search(ctx, w, load, o)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(os.Stderr, "%s: goal %v, reached %v, setting %+v\n", w.Name, simulate.Seconds(o.MaxWait), result.Reached, result.Best.Setting)
	return &result.Best.Validation, nil
}
