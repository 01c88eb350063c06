package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// situation is a workload at one time: the record of its deciding trigger, and what surrounds it.
type situation struct {
	history.Record
	object decision.Ref
	// others are the records of the object's other Dashpot triggers.
	others []history.Record
	// before is the timeline that led here, if it was loaded.
	before timeline
	now    time.Time
	loc    *time.Location
	// silent is true if the record is too old to describe now. gone is true if the object was deleted.
	silent, gone bool
}

// present returns a workload's situation now.
func present(w *history.Workload, now time.Time, loc *time.Location) situation {
	s := choose(w.Ref, slices.Clone(w.Latest), 0, loc)
	s.now, s.gone, s.silent = now, w.Gone, now.Sub(s.At) > s.patience()
	return s
}

// choose picks the deciding trigger from the last record of each. It ignores triggers that an
// edit has removed: they are the oldest, and have been silent for more than an interval.
func choose(object decision.Ref, records []history.Record, interval time.Duration, loc *time.Location) situation {
	slices.SortFunc(records, func(a, b history.Record) int { return b.At.Compare(a.At) })
	newest := situation{Record: records[0]}
	if n := newest.Policies; n > 0 && n < len(records) {
		records = records[:n]
	}
	records = slices.DeleteFunc(records, func(r history.Record) bool { return newest.At.Sub(r.At) > interval+newest.patience() })
	slices.SortFunc(records, func(a, b history.Record) int {
		return cmp.Or(
			rank(b.Flags.Has(history.Failed))-rank(a.Flags.Has(history.Failed)), rank(b.Flags.Has(history.Awake))-rank(a.Flags.Has(history.Awake)),
			cmp.Compare(b.Decided, a.Decided), cmp.Compare(b.Desired, a.Desired), cmp.Compare(a.Policy, b.Policy))
	})
	s := situation{Record: records[0], object: object, others: records[1:], now: newest.At, loc: loc}
	s.At, s.Current = newest.At, newest.Current
	return s
}

// patience is the longest time between two records of a workload that is being polled.
func (s *situation) patience() time.Duration {
	return history.Heartbeat + max(time.Minute, 2*time.Duration(s.Polling)*time.Second)
}

func (s *situation) id() ID {
	id := ID{s.object.Kind, s.object.Namespace, s.object.Name}
	if s.Job {
		id.Kind = kindScaledJob
	}
	return id
}

// all returns the records of all triggers, starting with the deciding one.
func (s *situation) all() []history.Record { return append([]history.Record{s.Record}, s.others...) }

// native reports whether a plain HPA scales the workload, without KEDA.
func (s *situation) native() bool { return s.object.Kind == decision.KindStabilizedMetric }

// stabilizes reports whether Dashpot's windows and scaling policies were applied.
func (s *situation) stabilizes() bool { return s.Limited.Replicas != history.Unknown }

// from is the count that the decision started from. In shadow mode it is simulated.
func (s *situation) from() int32 {
	if s.Mode == decision.Shadow && s.Decider >= 0 {
		return s.Basis
	}
	return s.Current
}

// floor is the lowest count of an active workload.
func (s *situation) floor() int32 { return max(1, s.Min) }

func (s *situation) summary(v verdict) Summary {
	summary := Summary{
		ID: s.id(), ScaleTarget: s.ScaleTarget, At: s.At, Mode: string(s.Mode),
		Current: known(s.Current), Desired: known(s.Desired), Decided: known(s.Decided),
		State: v.state, Cause: v.cause, Reason: v.reason, Problem: v.problem,
	}
	if len(s.Triggers) > 0 {
		i := max(0, s.Decider)
		summary.Trigger, summary.Target, summary.Value = s.Triggers[i].Query, &s.Triggers[i].Target, valueOf(s.Readings[i])
	}
	return summary
}

func (s *situation) report() Report {
	v := s.judge()
	report := Report{Summary: s.summary(v), Headline: v.headline, Steps: s.steps(v.cause), Next: v.next}
	if v.fix != "" {
		report.Findings = append(report.Findings, Finding{v.cause, v.finding, v.fix})
	}
	if f, ok := s.podsNotReady(); ok && v.cause != CausePodsNotReady {
		report.Findings = append(report.Findings, f)
	}
	for _, r := range s.all() {
		for _, w := range r.Warnings {
			if !slices.Contains(report.Warnings, w) {
				report.Warnings = append(report.Warnings, w)
			}
		}
	}
	return report
}

func known(replicas int32) *int32 {
	if replicas == history.Unknown {
		return nil
	}
	return &replicas
}

func valueOf(r history.Reading) *float64 {
	if !r.Known {
		return nil
	}
	return &r.Value
}
