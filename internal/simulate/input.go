package simulate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Counts is what a metric measures of a job queue.
type Counts string

// The values of Counts. Rate is the arrivals per second, averaged over a minute.
const (
	Waiting           Counts = "waiting"
	WaitingAndRunning Counts = "waiting+running"
	Running           Counts = "running"
	Rate              Counts = "rate"
)

// input is the value that one trigger reads, with its thresholds.
type input struct {
	name, kind string
	target     algorithm.Milli
	activation float64
	valueType  bool
	// counts is empty if the manifest does not tell.
	counts Counts
	// jobQueue is set for Dashpot's job queue sources, which a running job keeps active.
	jobQueue bool
	// schedule is set for a cron trigger, which needs no trace.
	schedule *schedule
	// field has the target, unless that is an assumption. integer forbids fractions there.
	field   field
	integer bool
}

// readInput reads a trigger whose metadata is at path.
func (b *builder) readInput(o *manifest.Object, path []string, t manifest.Trigger) (in input, err error) {
	kind := t.Type
	byDashpot := offline.IsDashpot(t) || o.Kind == manifest.KindStabilizedMetric
	if byDashpot {
		kind = t.Source()
	}
	in = input{name: t.Name, kind: kind, target: 1000, valueType: t.MetricType == "Value"}
	if kind == "cron" {
		in.schedule, err = parseSchedule(t.Metadata)
		return in, err
	}
	s := scalerOf(kind, t.Metadata)
	in.counts, in.jobQueue = s.counts, s.activation == jobQueueActivation
	in.integer = !s.fractions // also for Dashpot's own trigger, so that it can move back to KEDA
	if in.activation, err = number(t.Metadata, s.activation, 0); err != nil {
		return in, err
	}
	target, err := number(t.Metadata, s.target, s.byDefault)
	switch {
	case err != nil:
		return in, err
	case target != 0 || t.Metadata[s.target] != "":
		in.field = field{object: o, path: append(slices.Clone(path), s.target), text: true}
		if b.assumptions.Target != 0 {
			b.notef("--target does not apply to the %s trigger, whose %s is %v", kind, s.target, target)
		}
	case b.assumptions.Target == 0:
		return in, fmt.Errorf("cannot find the target of this %q trigger; give its value per replica with --target", kind)
	default:
		target = b.assumptions.Target
		b.notef("the %s trigger has the target %v from --target, and is active above %v", kind, target, in.activation)
	}
	if in.target, err = algorithm.NearestMilli(target); err != nil || in.target <= 0 {
		return in, fmt.Errorf("the target %v is out of range; use 0.001 to %v", target, algorithm.MaxMilli.Float())
	}
	return in, nil
}

func number(metadata map[string]string, key string, byDefault float64) (float64, error) {
	text := strings.TrimSpace(metadata[key])
	if text == "" {
		return byDefault, nil
	}
	value, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(value) {
		return 0, fmt.Errorf("%s is %q; write a number", key, text)
	}
	return value, nil
}

// asTrigger completes a parsed trigger. The scaler host learns its thresholds only by reading.
func (in *input) asTrigger(t decision.Trigger) decision.Trigger {
	t.Target, t.Activation, t.Query = in.target, in.activation, query(in.kind)
	return t
}

// query stands for a source that is never read.
type query string

// Server implements decision.Query.
func (q query) Server() string { return string(q) }

func (q query) String() string { return string(q) }

// measure returns what the input counts of a job queue, and whether that is an assumption.
func (w *Workload) measure(in *input) (counts Counts, assumed bool) {
	return cmp.Or(in.counts, w.assumptions.Counts, Waiting), in.counts == ""
}

// traced returns the inputs that the load supplies.
func (w *Workload) traced() (inputs []*input) {
	for i := range w.inputs {
		if w.inputs[i].schedule == nil {
			inputs = append(inputs, &w.inputs[i])
		}
	}
	return inputs
}
