package simulate

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
)

// signal supplies the value of one input during a run.
type signal struct {
	*input
	// counts is set if the value comes from the queue.
	counts Counts
	// value holds until the first of the samples. It is NaN in a gap.
	value   float64
	samples []trace.Sample
}

// Connect says, in a sentence for each trigger, what it reads of a load. It returns an error if
// the workload cannot run on the load.
func (w *Workload) Connect(load *Load) ([]string, error) {
	_, sentences, err := w.signals(load)
	return sentences, err
}

func (w *Workload) signals(load *Load) (signals []signal, sentences []string, err error) {
	traced := w.traced()
	if load.HasJobs() && len(traced) > 1 {
		return nil, nil, fmt.Errorf("%s: --arrivals models one queue, but %d triggers read the load; keep one, besides cron and the companion", w.Name, len(traced))
	}
	columns := columnsFor(traced, load.Series)
	for i := range w.inputs {
		in := &w.inputs[i]
		s, source := signal{input: in, value: math.NaN()}, "follows the dates of the trace"
		switch {
		case in.schedule != nil:
			if s.samples, err = in.schedule.samples(load); err != nil {
				return nil, nil, fmt.Errorf("%s: %w", w.Name, err)
			}
		case load.HasJobs():
			s.counts, source = w.describeCounts(in)
		case columns[in] == nil:
			return nil, nil, fmt.Errorf("%s: %d triggers need a column each, but the trace has %d; add columns, or repeat --column", w.Name, len(traced), len(load.Series))
		default:
			s.samples, source = columns[in].Samples, fmt.Sprintf("reads the column %q", columns[in].Name)
		}
		signals, sentences = append(signals, s), append(sentences, in.kind+" "+source)
	}
	return signals, sentences, nil
}

func (w *Workload) describeCounts(in *input) (Counts, string) {
	counts, assumed := w.measure(in)
	text := map[Counts]string{
		Waiting: "counts waiting jobs", WaitingAndRunning: "counts waiting and running jobs",
		Running: "counts running jobs", Rate: "measures arrivals per second over the last minute",
	}[counts]
	if assumed {
		text += " (assumed; see --counts)"
	}
	if counts == Running && w.toZero {
		text += ", so it cannot scale from zero; use a minimum of 1, or lagCount for a stream"
	}
	return counts, text
}

// columnsFor matches columns by trigger name, and the others in order.
func columnsFor(inputs []*input, series []trace.Series) map[*input]*trace.Series {
	columns, unused := map[*input]*trace.Series{}, slices.Clone(series)
	take := func(in *input, i int) {
		columns[in] = new(unused[i])
		unused = slices.Delete(unused, i, i+1)
	}
	for _, in := range inputs {
		if i := slices.IndexFunc(unused, func(s trace.Series) bool { return s.Name == in.name }); i >= 0 && in.name != "" {
			take(in, i)
		}
	}
	for _, in := range inputs {
		if columns[in] == nil && len(unused) > 0 {
			take(in, 0)
		}
	}
	return columns
}

func (s *signal) nextSample() time.Duration {
	if len(s.samples) == 0 {
		return never
	}
	return s.samples[0].At
}

func (s *signal) advance(to time.Duration) {
	for s.nextSample() <= to {
		s.value, s.samples = s.samples[0].Value, s.samples[1:]
	}
}

// read returns an input's value, which is NaN in a gap, and whether its trigger is active.
func (r *run) read(input int) (value float64, active bool) {
	s, q := &r.signals[input], &r.queue
	switch s.counts {
	case Waiting:
		value = float64(q.waiting())
	case Running:
		value = float64(len(q.running))
	case WaitingAndRunning:
		value = float64(q.waiting() + len(q.running))
	case Rate:
		value = float64(q.arrived-r.load.JobsBefore(r.now-time.Minute+1)) / min(max(r.now, time.Second), time.Minute).Seconds()
	default:
		value = s.value
	}
	return value, value > s.activation || s.jobQueue && len(q.running) > 0
}
