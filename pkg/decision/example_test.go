package decision_test

import (
	"fmt"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

type queue string

func (queue) Server() string   { return "broker" }
func (q queue) String() string { return string(q) }

func ExampleStep() {
	in := decision.Input{
		Policy: &decision.Policy{
			// Targets are in thousandths: 5 jobs per replica, and a target of 1 in the HPA.
			Triggers: []decision.Trigger{{Query: queue("jobs"), Target: 5_000}},
			Target:   1_000,
			Behavior: new(algorithm.Behavior{ScaleDown: algorithm.Rules{Window: 20 * time.Second}}.WithDefaults()),
		},
		Observation: decision.Observation{Spec: 8, Status: 8, Bounds: algorithm.Bounds{Min: 1, Max: 20}},
	}
	for _, jobs := range []float64{40, 10, 10} {
		in.Outcomes = []decision.Outcome{{Value: jobs}} // in whole units
		result := decision.Step(in)
		fmt.Println(result.Decision.Replicas, "-", result.Decision.Why())
		if result.Changed {
			in.Record, in.Elapsed = result.Record, 0
		}
		in.Elapsed += 15 * time.Second // the age of in.Record at the next step
	}
	// Output:
	// 8 - jobs needs 8 replicas
	// 8 - jobs needs 2 replicas; the scale-down window holds 8 (ScaleDownStabilized)
	// 2 - jobs needs 2 replicas
}
