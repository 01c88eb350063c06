package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// The limits of a load keep a run within seconds, and its jobs within 320 MB.
const (
	maxJobs   = 20_000_000
	maxLength = 400 * 24 * time.Hour
)

// Load is what a workload is run on. It is immutable, and safe for concurrent runs.
type Load struct {
	// Start is zero if the trace has only relative times.
	Start  time.Time
	Length time.Duration
	// Series are the metric values. They are empty for arrivals.
	Series []trace.Series
	// Jobs are the arrivals in order. Concurrency is how many one pod runs at once.
	Jobs        []Job
	Concurrency int
	Notes       []string
}

// Job arrives at a time, and occupies a worker for a duration.
type Job struct{ At, Duration time.Duration }

// Arrivals says how a trace becomes jobs.
type Arrivals struct {
	// Scale multiplies the number of jobs.
	Scale float64
	// Per makes each value a rate: jobs per this duration. If it is 0, a value counts the jobs
	// until the next sample.
	Per time.Duration
	// JobDuration is the mean of an exponential distribution, unless Constant is set.
	JobDuration time.Duration
	Constant    bool
	Concurrency int
	Seed        uint64
}

// HasJobs reports whether the load is arrivals rather than metric values.
func (l *Load) HasJobs() bool { return l.Concurrency > 0 }

func newLoad(t *trace.Trace, scale float64) (*Load, error) {
	switch {
	case !(scale > 0) || math.IsInf(scale, 0):
		return nil, fmt.Errorf("--scale is %v; use a number above 0", scale)
	case t.Length <= 0 || t.Length > maxLength:
		return nil, fmt.Errorf("the trace lasts %v; it must be longer than 0 and at most 400 days, so check its time column", t.Length)
	}
	for _, s := range t.Series {
		if i := slices.IndexFunc(s.Samples, func(s trace.Sample) bool { return s.Value < 0 || math.IsInf(s.Value, 0) }); i >= 0 {
			return nil, fmt.Errorf("column %q is %v after %v; load must be finite and not negative", s.Name, s.Samples[i].Value, s.Samples[i].At)
		}
		if !slices.ContainsFunc(s.Samples, isKnown) {
			return nil, fmt.Errorf("column %q has no values; select another with --column", s.Name)
		}
	}
	return &Load{Start: t.Start, Length: t.Length, Notes: slices.Clone(t.Notes)}, nil
}

func isKnown(s trace.Sample) bool { return !math.IsNaN(s.Value) }

// MetricLoad uses the columns of a trace, times scale, as the triggers' metric values.
func MetricLoad(t *trace.Trace, scale float64) (*Load, error) {
	if len(t.Series) == 0 {
		return nil, errors.New("the trace has one row per event and no metric values; add --arrivals and --job-duration")
	}
	l, err := newLoad(t, scale)
	if err != nil {
		return nil, err
	}
	gaps := false
	for _, s := range t.Series {
		s.Samples = slices.Clone(s.Samples)
		for i := range s.Samples {
			s.Samples[i].Value *= scale
			if limit := algorithm.MaxMilli.Float(); s.Samples[i].Value > limit {
				return nil, fmt.Errorf("column %q reaches %v, and a metric value can be at most %v; lower --scale", s.Name, s.Samples[i].Value, limit)
			}
			gaps = gaps || !isKnown(s.Samples[i])
		}
		l.Series = append(l.Series, s)
	}
	if gaps {
		l.Notes = append(l.Notes, "a gap in the trace counts as a failed read, which blocks scale-down")
	}
	return l, nil
}

// ArrivalLoad turns the events, counts or rates of a trace into jobs. Every workload gets the
// same jobs, so differences in the results are not chance.
func ArrivalLoad(t *trace.Trace, a Arrivals) (*Load, error) {
	l, err := newLoad(t, a.Scale)
	switch {
	case err != nil:
		return nil, err
	case a.JobDuration < time.Millisecond || a.JobDuration > 7*24*time.Hour:
		return nil, fmt.Errorf("--job-duration is %v; use 1ms to 168h", a.JobDuration)
	case a.Concurrency < 1 || a.Concurrency > 1e6:
		return nil, fmt.Errorf("--concurrency is %d; use 1 to 1000000", a.Concurrency)
	case a.Per < 0 || a.Per > 0 && len(t.Series) == 0:
		return nil, errors.New("--per needs a positive duration and a trace of rates; remove it for one row per event")
	case len(t.Series) > 1:
		return nil, fmt.Errorf("--arrivals models one queue, but the trace has %d columns; select one with --column", len(t.Series))
	}
	for _, s := range t.Series {
		if err := a.checkKind(s); err != nil {
			return nil, err
		}
	}
	total, batches := 0.0, a.batches(t)
	for b := range batches {
		total += b.jobs
	}
	if total > maxJobs || total < 1 {
		return nil, fmt.Errorf("the trace gives %.0f jobs, and a simulation needs 1 to %d; change --scale or --per", math.Floor(total), maxJobs)
	}
	if len(t.Series) == 1 && slices.ContainsFunc(t.Series[0].Samples, func(s trace.Sample) bool { return !isKnown(s) }) {
		l.Notes = append(l.Notes, "jobs keep arriving at the last known rate during a gap in the trace")
	}
	l.Jobs, l.Concurrency = make([]Job, 0, int(total)+1), a.Concurrency
	random, due := rand.New(rand.NewPCG(a.Seed, 0)), 1e-6 //nolint:gosec // a simulation must be repeatable
	for b := range batches {
		first := len(l.Jobs)
		for due += b.jobs; due >= 1; due-- { // the fraction carries over
			job := Job{At: b.at + time.Duration(random.Float64()*float64(b.length)), Duration: a.JobDuration}
			if !a.Constant {
				job.Duration = time.Duration(random.ExpFloat64() * float64(a.JobDuration))
			}
			l.Jobs = append(l.Jobs, job)
		}
		slices.SortStableFunc(l.Jobs[first:], func(x, y Job) int { return cmp.Compare(x.At, y.At) })
	}
	return l, nil
}

// checkKind rejects a rate or a counter that would be misread as jobs per row.
func (a Arrivals) checkKind(s trace.Series) error {
	metric, _, _ := strings.Cut(s.Name, "{")
	known := slices.DeleteFunc(slices.Clone(s.Samples), func(s trace.Sample) bool { return !isKnown(s) })
	falls := 0
	for i := 1; i < len(known); i++ {
		if known[i].Value < known[i-1].Value {
			falls++
		}
	}
	switch {
	case a.Per > 0:
	case strings.Contains(s.Name, "rate(") || strings.HasSuffix(s.Unit, "/s"):
		return fmt.Errorf("column %q is a rate; add --per 1s, or the duration that it refers to", s.Name)
	case strings.HasSuffix(metric, "_total") && falls <= len(known)/20: // a counter falls only at a restart
		return fmt.Errorf("column %q is a cumulative counter; export its rate(), and add --per 1s", s.Name)
	}
	return nil
}

// batch is a number of jobs that arrive at random times within an interval.
type batch struct {
	at, length time.Duration
	jobs       float64
}

func (a Arrivals) batches(t *trace.Trace) func(yield func(batch) bool) {
	return func(yield func(batch) bool) {
		for _, at := range t.Events {
			if !yield(batch{at: at, jobs: a.Scale}) {
				return
			}
		}
		if len(t.Series) == 0 {
			return
		}
		samples := t.Series[0].Samples
		length := func(i int) time.Duration {
			if i+1 < len(samples) {
				return samples[i+1].At - samples[i].At
			}
			return t.Length - samples[i].At
		}
		known := slices.IndexFunc(samples, isKnown)
		for i, s := range samples {
			if isKnown(s) {
				known = i
			}
			share := float64(length(i)) / float64(cmp.Or(a.Per, length(known), 1))
			if !yield(batch{s.At, length(i), samples[known].Value * share * a.Scale}) {
				return
			}
		}
	}
}

// Until returns the first part of the load.
func (l *Load) Until(end time.Duration) *Load {
	part := *l
	part.Length, part.Jobs = end, l.Jobs[:l.JobsBefore(end)]
	return &part
}

// JobsBefore returns how many jobs arrive before a time.
func (l *Load) JobsBefore(at time.Duration) int {
	return sort.Search(len(l.Jobs), func(i int) bool { return l.Jobs[i].At >= at })
}

// WorkHours returns the replica-hours that the jobs from a time on need if no worker is ever
// idle. No autoscaler that serves them all can use fewer.
func (l *Load) WorkHours(from time.Duration) float64 {
	var hours float64
	for _, job := range l.Jobs[l.JobsBefore(from):] {
		hours += min(job.Duration, l.Length-job.At).Hours()
	}
	return hours / float64(max(1, l.Concurrency))
}
