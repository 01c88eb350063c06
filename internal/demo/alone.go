package demo

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/dashpot-project/dashpot/internal/simulate"
)

const aloneManifest = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  maxReplicaCount: %d
  pollingInterval: %d
  cooldownPeriod: %d
  advanced: {horizontalPodAutoscalerConfig: {behavior: %s}}
  triggers:
  - type: redis
    metadata: {address: "redis.demo:6379", listName: jobs, listLength: "%d"}
`

// kedaAlone simulates the same jobs and settings without Dashpot. Its cooldownPeriod is the sum
// of both cooldowns. A simulated second is a unit.
func kedaAlone(ctx context.Context, s script) ([]change, error) {
	// The simulator sizes the workload for the first minute, so that minute has no jobs.
	const idle = time.Minute
	rounded := func(units float64) int { return int(math.Round(float64(s.seconds(units)) / s.unit.Seconds())) }
	workload, err := simulate.Parse(ctx, "keda.yaml", fmt.Sprintf(aloneManifest,
		maxReplicas, pollUnits, rounded(cooldownUnits)+kedaCooldownUnits, behavior(rounded(windowUnits), rounded(periodUnits)), listLength))
	if err != nil {
		return nil, fmt.Errorf("simulate KEDA alone: %w", err)
	}
	load, inSeconds := &simulate.Load{Length: idle + 2*columns*time.Second, Concurrency: 1}, script{time.Second}
	for _, at := range inSeconds.arrivals() {
		load.Jobs = append(load.Jobs, simulate.Job{At: idle + at, Duration: inSeconds.jobDuration()})
	}
	result, err := workload.Run(ctx, load, simulate.Options{Sync: time.Second})
	if err != nil {
		return nil, fmt.Errorf("simulate KEDA alone: %w", err)
	}
	var changes []change
	for i, c := range result.Changes[1:] {
		units := (time.Duration(c.At) - idle).Seconds()
		changes = append(changes, change{at: time.Duration(units * float64(s.unit)), from: result.Changes[i].Replicas, to: c.Replicas})
	}
	return changes, nil
}

// until returns the changes up to a time.
func until(changes []change, at time.Duration) []change {
	for i, c := range changes {
		if c.at > at {
			return changes[:i]
		}
	}
	return changes
}

// replicasAfter returns the count after the last change.
func replicasAfter(changes []change) int {
	if len(changes) == 0 {
		return 0
	}
	return int(changes[len(changes)-1].to)
}
