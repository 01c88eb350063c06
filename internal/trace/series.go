package trace

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

var errTooShort = errors.New("a trace needs at least two different times")

// conflictError reports two values of one series at the same time.
type conflictError struct {
	name string
	at   time.Duration
}

func (e *conflictError) Error() string {
	return quote(e.name) + " has different values for the same time"
}

// sampling is what is known about the times of samples.
type sampling struct {
	// step is the interval, or 0 if it has to be detected.
	step   time.Duration
	maxGap time.Duration
	// held is set if long intervals are normal, however regular the others are.
	held bool
	// joined is set if an empty cell can come from a row that only another series has.
	joined bool
}

func (t *Trace) note(format string, args ...any) {
	t.Notes = append(t.Notes, fmt.Sprintf(format, args...))
}

// setSeries sorts the samples, makes their times relative to origin and marks the gaps.
func (t *Trace) setSeries(series []Series, origin time.Duration, how sampling) error {
	spacings := make([]spacing, len(series))
	for i := range series {
		s := &series[i]
		if err := s.sort(); err != nil {
			return err
		}
		for j := range s.Samples {
			s.Samples[j].At -= origin
		}
		if own, ok := ownSamples(s.Samples); ok && how.joined && !how.held {
			s.Samples = own
			t.note("%s has its own interval, so its values hold across the rows of other columns.", quote(s.Name))
		}
		spacings[i] = how.spacing(s.Samples)
		t.Length = max(t.Length, s.Samples[len(s.Samples)-1].At+spacings[i].step)
	}
	longest := slices.MaxFunc(spacings, func(a, b spacing) int { return cmp.Compare(a.step, b.step) })
	if longest.step == 0 {
		return errTooShort
	}
	if !slices.ContainsFunc(series, func(s Series) bool { return slices.ContainsFunc(s.Samples, Sample.present) }) {
		return errors.New("all values are missing")
	}
	for i := range series {
		if spacings[i].step == 0 { // One sample has no interval of its own.
			spacings[i] = longest
			t.Length = max(t.Length, series[i].Samples[0].At+longest.step)
		}
	}
	for i := range series {
		series[i].Samples = spacings[i].markGaps(series[i].Samples, t.Length)
		t.noteGaps(series[i], spacings[i])
	}
	if slices.ContainsFunc(spacings, func(s spacing) bool { return s.limit == noLimit }) && !how.held {
		t.note("The samples are irregular, so each value holds until the next. Pass --max-gap to limit that, or --events if each row is one event.")
	}
	t.Series = series
	return nil
}

func (s Sample) present() bool { return !math.IsNaN(s.Value) }

// sort orders the samples and drops repeated ones.
func (s *Series) sort() error {
	slices.SortFunc(s.Samples, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
	kept := s.Samples[:1]
	for _, sample := range s.Samples[1:] {
		switch last := &kept[len(kept)-1]; {
		case sample.At != last.At:
			kept = append(kept, sample)
		case !last.present():
			*last = sample
		case sample.present() && sample.Value != last.Value:
			return &conflictError{name: s.Name, at: sample.At}
		}
	}
	s.Samples = kept
	return nil
}

// intervalsOf returns the intervals between n sorted times, without those of length 0.
func intervalsOf(n int, at func(int) time.Duration) []time.Duration {
	intervals := make([]time.Duration, 0, n)
	for i := 1; i < n; i++ {
		if d := at(i) - at(i-1); d > 0 {
			intervals = append(intervals, d)
		}
	}
	return intervals
}

func sampleIntervals(samples []Sample) []time.Duration {
	return intervalsOf(len(samples), func(i int) time.Duration { return samples[i].At })
}

// typical returns the median of the intervals, which it sorts, and whether that is a sampling interval: most
// intervals are near it, or half are and the others are multiples of it.
func typical(intervals []time.Duration) (median time.Duration, regular bool) {
	if len(intervals) == 0 {
		return 0, false
	}
	slices.Sort(intervals)
	median = intervals[(len(intervals)-1)/2]
	near, multiples := 0, 0
	for _, d := range intervals {
		if (d - median).Abs() <= median/4 {
			near++
		}
		if d%median == 0 {
			multiples++
		}
	}
	return median, 3*near >= 2*len(intervals) || near >= 3 && multiples == len(intervals)
}

// ownSamples removes the empty cells that a join adds to a regular series, if there are such cells.
func ownSamples(samples []Sample) ([]Sample, bool) {
	present := 0
	for _, s := range samples {
		if s.present() {
			present++
		}
	}
	if present < 3 || 3*present > 2*len(samples) {
		return nil, false
	}
	own := slices.DeleteFunc(slices.Clone(samples), func(s Sample) bool { return !s.present() })
	slices.SortFunc(own, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
	step, regular := typical(sampleIntervals(own))
	rowStep, _ := typical(sampleIntervals(samples))
	return own, regular && step > rowStep
}

func isJoined(series []Series) bool {
	return len(series) > 1 && slices.ContainsFunc(series, func(s Series) bool {
		_, ok := ownSamples(s.Samples)
		return ok
	})
}

const noLimit = time.Duration(math.MaxInt64)

// spacing says how long the samples of one series hold.
type spacing struct {
	step time.Duration
	// An interval above limit is a gap, which starts after hold.
	limit, hold time.Duration
}

func (how sampling) spacing(samples []Sample) spacing {
	step, regular := how.step, true
	if step == 0 {
		step, regular = typical(sampleIntervals(samples))
	}
	switch regular = regular && !how.held; {
	case regular && how.maxGap > 0:
		return spacing{step: step, limit: how.maxGap, hold: min(step, how.maxGap)}
	case regular:
		return spacing{step: step, limit: step + step/2, hold: step}
	case how.maxGap > 0:
		return spacing{step: step, limit: how.maxGap, hold: how.maxGap}
	}
	return spacing{step: step, limit: noLimit}
}

// markGaps returns samples that cover the time from 0 to length, with one NaN at the start of each gap.
func (s spacing) markGaps(samples []Sample, length time.Duration) []Sample {
	marked := make([]Sample, 0, len(samples)+len(samples)/16+1)
	add := func(sample Sample) {
		if sample.present() || len(marked) == 0 || marked[len(marked)-1].present() {
			marked = append(marked, sample)
		}
	}
	if samples[0].At > 0 {
		add(Sample{Value: math.NaN()})
	}
	for i, sample := range samples {
		add(sample)
		next := length
		if i+1 < len(samples) {
			next = samples[i+1].At
		}
		if next-sample.At > s.limit {
			add(Sample{At: sample.At + s.hold, Value: math.NaN()})
		}
	}
	return marked
}

func (t *Trace) noteGaps(series Series, s spacing) {
	var total time.Duration
	gaps := 0
	for i, sample := range series.Samples {
		if sample.present() {
			continue
		}
		end := t.Length
		if i+1 < len(series.Samples) {
			end = series.Samples[i+1].At
		}
		gaps++
		total += end - sample.At
	}
	if gaps == 0 {
		return
	}
	where, hint := "1 gap", ""
	if gaps > 1 {
		where = fmt.Sprintf("%d gaps", gaps)
	}
	if s.limit != noLimit {
		hint = " Pass --max-gap to hold values across missing rows."
	}
	t.note("%s has no data for %s in %s.%s", quote(series.Name), total.Round(time.Millisecond), where, hint)
}

// selectSeries applies --column to series that are not columns of a file.
func selectSeries(series []Series, selected []string) ([]Series, error) {
	if len(selected) == 0 {
		return series, nil
	}
	names := make([]string, len(series))
	for i, s := range series {
		names[i] = s.Name
	}
	var result []Series
	for _, name := range selected {
		i, err := findName(names, name, "--column")
		if err != nil {
			return nil, err
		}
		result = append(result, Series{Name: names[i], Samples: slices.Clone(series[i].Samples)})
	}
	return result, nil
}
