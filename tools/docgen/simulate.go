package main

import (
	"fmt"
	"math"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// The simulated cluster, in seconds. docs/tasks/tuning.md states the same values.
const (
	tick         = 5
	hpaSync      = 15
	kedaPoll     = 30
	kedaCooldown = 60
)

// point is a value that holds from its second until the next point.
type point struct{ second, value int }

// simulate runs the real decision step between models of KEDA and of a transparent HPA.
// It returns the changes of the replica count and of metric value / target.
func simulate(p *scaling.Policy, load []point) (replicas, demand []point, err error) {
	in := scaling.Input{Policy: p, Observation: scaling.Observation{
		Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, HPA: scaling.HPA{Target: p.Target},
	}}
	var current int32
	var value, lastActive int
	for now := 0; len(load) > 0; now += tick {
		if load[0].second <= now {
			value, load = load[0].value, load[1:]
		}
		in.Now = time.Unix(int64(now), 0)
		in.Outcomes = []scaling.Outcome{{Value: float64(value)}}
		in.Observation.Spec, in.Observation.Status = current, current
		result := scaling.Step(in)
		d := result.Decision
		if d.Err != nil {
			return nil, nil, fmt.Errorf("second %d: %w", now, d.Err)
		}
		if result.Changed {
			in.Record, in.Elapsed = result.Record, 0
		}
		in.Elapsed += tick * time.Second
		if d.Active {
			lastActive = now
		}
		switch {
		case current == 0 && d.Active:
			current = 1
		case now%kedaPoll == 0 && now-lastActive >= kedaCooldown:
			current = 0
		case current > 0 && now%hpaSync == 0:
			current = max(d.Replicas, 1)
		}
		replicas = appendChange(replicas, point{now, int(current)})
		demand = appendChange(demand, point{now, int(math.Ceil(float64(value) / p.Triggers[0].Target.Float()))})
	}
	return replicas, demand, nil
}

func appendChange(points []point, p point) []point {
	if n := len(points); n > 0 && points[n-1].value == p.value {
		return points
	}
	return append(points, p)
}
