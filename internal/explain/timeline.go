package explain

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
)

// timeline is a workload's situation after each record, in order of time.
type timeline []situation

func newTimeline(w *history.Workload, loc *time.Location) timeline {
	line, last := make(timeline, len(w.Records)), map[uint16]history.Record{}
	for i, r := range w.Records {
		last[r.Policy] = r
		line[i] = choose(w.Ref, slices.Collect(maps.Values(last)), w.Interval, loc)
		line[i].before = line[:i+1]
	}
	return line
}

// until cuts the timeline after the second of a time, because users see and type whole seconds.
func (line timeline) until(at time.Time) timeline {
	return line[:sort.Search(len(line), func(i int) bool { return line[i].At.Unix() > at.Unix() })]
}

// changes lists the changes of the replica count, and of what holds it.
func (line timeline) changes() []Change {
	changes := []Change{}
	var last verdict
	for i := range line {
		s := &line[i]
		v, from := s.judge(), line[max(0, i-1)].Current
		scaled := from != s.Current && from != history.Unknown && s.Current != history.Unknown
		switch {
		case scaled:
			changes = append(changes, Change{s.At, from, s.Current, scaledText(&line[i-1], s, last, v)})
		case v.cause != last.cause && s.Current != history.Unknown && noteworthy(v, last):
			changes = append(changes, Change{s.At, s.Current, s.Current, v.headline})
		}
		last = v
	}
	return changes
}

// noteworthy reports whether a new cause deserves a line without a change of the replica count.
// A step gets its line once it has happened.
func noteworthy(v, last verdict) bool {
	switch v.state {
	case ScalingUp, ScalingDown, Steady, Inactive:
		return v.problem || last.state == Failing
	default:
		return v.cause != CauseTolerance
	}
}

// scaledText explains a change of the replica count by the decision before it, or by the one
// after it if the HPA or KEDA acted on a value that Dashpot saw only then.
func scaledText(before, after *situation, was, is verdict) string {
	up := after.Current > before.Current
	wanted := func(s *situation) bool {
		return s.Decided != history.Unknown && (up && s.Decided >= after.Current || !up && s.Decided <= after.Current)
	}
	action := fmt.Sprintf("Scaled down from %d to %d", before.Current, after.Current)
	if up {
		action = fmt.Sprintf("Scaled up from %d to %d", before.Current, after.Current)
	}
	var because string
	switch {
	case after.Paused():
		because = is.because
	case was.state == CoolingDown && !up && after.Current <= after.floor(), after.Current == 0 && is.state == Inactive:
		because = "the cooldown ended"
	case before.Flags.Has(history.KEDAActivates):
		because = "KEDA found an active trigger"
	case wanted(before) && (was.state == ScalingUp || was.state == ScalingDown || was.cause == CauseHPAPolicy || was.cause == CauseFallback):
		because = was.because
	case wanted(before):
		because = before.demand()
	case wanted(after):
		because = after.demand()
	case after.OtherReplicas >= after.Current && up:
		because = fmt.Sprintf("the HPA's metric %s needs %d", after.Other, after.OtherReplicas)
	default:
		because = "this was not Dashpot's decision; another trigger or client may have set it"
	}
	return action + ": " + because + "."
}

// series returns the numbers of each situation, with a sample of missing data after a silence.
func (line timeline) series(interval time.Duration) Series {
	series := Series{Triggers: line.triggers()}
	for i := range line {
		s := &line[i]
		sample := Sample{s.At, make([]*float64, len(series.Triggers)), known(s.Desired), known(s.Decided), known(s.Current)}
		for _, r := range s.all() {
			for j, trigger := range r.Triggers {
				if column := slices.Index(series.Triggers, trigger.Query); column >= 0 {
					sample.Values[column] = valueOf(r.Readings[j])
				}
			}
		}
		// An idle companion reads nothing, but KEDA has just found every trigger inactive.
		if s.Flags.Has(history.KEDAActivates) && !s.Flags.Has(history.KEDANotReady) && len(series.Triggers) == 1 {
			sample.Values[0], sample.Desired = new(0.0), new(int32(0))
		}
		series.Samples = append(series.Samples, sample)
		if end := s.At.Add(s.patience()); i+1 < len(line) && line[i+1].At.Sub(end) > interval {
			series.Samples = append(series.Samples, Sample{At: end, Values: make([]*float64, len(series.Triggers))})
		}
	}
	return series
}

// triggers lists the queries that have had a value, which leaves out mistyped ones.
func (line timeline) triggers() []string {
	queries := []string{}
	for i := range line {
		for _, r := range line[i].all() {
			for j, trigger := range r.Triggers {
				if r.Readings[j].Known && !slices.Contains(queries, trigger.Query) {
					queries = append(queries, trigger.Query)
				}
			}
		}
	}
	return queries
}
