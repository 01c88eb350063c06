package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/trace"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// scaledObject surrounds the trigger of a picture. docs/tasks/tuning.md states the same values.
const scaledObject = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  pollingInterval: 30
  cooldownPeriod: 60
  triggers: %s
  advanced:
    horizontalPodAutoscalerConfig:
      %s
`

// replay returns the replica changes of an example's triggers, with a transparent HPA.
func replay(example spec, t *trace.Trace) ([]simulate.Change, error) {
	triggers, err := json.Marshal(example.Triggers)
	if err != nil {
		return nil, err
	}
	behavior := strings.ReplaceAll(scaling.TransparentBehavior, "\n", "\n      ")
	w, err := simulate.Parse(context.Background(), "example", fmt.Sprintf(scaledObject, triggers, behavior))
	if err != nil {
		return nil, err
	}
	load, err := simulate.MetricLoad(t, 1)
	if err != nil {
		return nil, err
	}
	result, err := w.Run(context.Background(), load, simulate.Options{Aligned: true})
	if err != nil {
		return nil, err
	}
	return result.Changes, nil
}
