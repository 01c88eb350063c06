package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

const (
	kindScaledJob = "ScaledJob"
	// recentChanges is the length of Report.Changes.
	recentChanges = 10
	// A list of more than cacheAbove workloads is reused for cacheFor, so that typing a search
	// does not read them again for every key.
	cacheAbove = 500
	cacheFor   = 5 * time.Second
)

// New returns the Reader of a history.
func New(h *history.Recorder) Reader { return &reader{history: h, now: time.Now} }

type reader struct {
	history *history.Recorder
	now     func() time.Time

	mu     sync.Mutex
	cached struct {
		at        time.Time
		namespace string
		list      List
	}
}

// List implements Reader.
func (r *reader) List(ctx context.Context, filter Filter) (List, error) {
	all := r.all(ctx, filter.Namespace)
	list, words := List{Workloads: []Summary{}, Notice: all.Notice}, strings.Fields(strings.ToLower(filter.Search))
	for _, s := range all.Workloads {
		text := strings.ToLower(s.Namespace + "/" + s.Name + " " + s.Trigger + " " + string(s.State))
		if slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) }) {
			continue
		}
		if list.Total >= filter.Offset && (filter.Limit == 0 || len(list.Workloads) < filter.Limit) {
			list.Workloads = append(list.Workloads, s)
		}
		list.Total++
		if s.Problem {
			list.Problems++
		}
	}
	return list, ctx.Err()
}

// all returns the sorted workloads of a namespace, or of all namespaces.
func (r *reader) all(ctx context.Context, namespace string) List {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.now()
	if now.Sub(r.cached.at) < cacheFor && r.cached.namespace == namespace {
		return r.cached.list
	}
	workloads, notice := r.history.List(ctx, func(ref decision.Ref) bool { return namespace == "" || ref.Namespace == namespace })
	list := List{Notice: string(notice)}
	for i := range workloads {
		if w := &workloads[i]; !w.Gone {
			s := present(w, now, time.UTC)
			list.Workloads = append(list.Workloads, s.summary(s.judge()))
		}
	}
	slices.SortFunc(list.Workloads, func(a, b Summary) int {
		return cmp.Or(rank(b.Problem)-rank(a.Problem), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
	})
	if len(workloads) > cacheAbove && ctx.Err() == nil {
		r.cached.at, r.cached.namespace, r.cached.list = now, namespace, list
	}
	return list
}

func rank(first bool) int {
	if first {
		return 1
	}
	return 0
}

// Explain implements Reader.
func (r *reader) Explain(ctx context.Context, id ID, at time.Time, loc *time.Location) (Report, error) {
	now := r.now()
	w, notice, err := r.load(ctx, id, now)
	if err != nil {
		return Report{}, err
	}
	line := newTimeline(&w, loc)
	s := present(&w, now, loc)
	if !at.IsZero() && at.Before(now) {
		if line = line.until(at); len(line) == 0 {
			return Report{}, notFound(fmt.Sprintf("for %s/%s at %s: its history starts at %s", id.Namespace, id.Name,
				at.In(loc).Format(time.DateTime), w.Records[0].At.In(loc).Format(time.DateTime)), notice)
		}
		s = line[len(line)-1]
		s.now, s.silent = at, at.Sub(s.At) > w.Interval+s.patience()
	}
	s.before = line
	report := s.report()
	changes := line.changes()
	report.Changes = changes[max(0, len(changes)-recentChanges):]
	if s.Approximate {
		notice += " The settings of that time are no longer kept, so later ones are shown."
	}
	report.Notice = strings.TrimSpace(notice)
	return report, nil
}

// Series implements Reader.
func (r *reader) Series(ctx context.Context, id ID, loc *time.Location) (Series, error) {
	w, notice, err := r.load(ctx, id, r.now())
	if err != nil {
		return Series{}, err
	}
	line := newTimeline(&w, loc)
	series := line.series(w.Interval)
	series.ID, series.Changes, series.Notice = line[len(line)-1].id(), line.changes(), notice
	return series, nil
}

// load finds the object of an ID.
func (r *reader) load(ctx context.Context, id ID, now time.Time) (history.Workload, string, error) {
	kinds := []string{decision.KindScaledObject, decision.KindStabilizedMetric}
	switch {
	case strings.EqualFold(id.Kind, decision.KindStabilizedMetric):
		kinds = kinds[1:]
	case id.Kind != "": // KEDA's requests do not tell a ScaledJob from a ScaledObject
		kinds = kinds[:1]
	}
	var found []history.Workload
	var notice history.Notice
	for _, kind := range kinds {
		w, n := r.history.Load(ctx, decision.Ref{Kind: kind, Namespace: id.Namespace, Name: id.Name}, now)
		if notice = cmp.Or(notice, n); len(w.Latest) > 0 {
			found = append(found, w)
		}
	}
	if len(found) > 1 && found[0].Gone != found[1].Gone {
		found = slices.DeleteFunc(found, func(w history.Workload) bool { return w.Gone })
	}
	switch {
	case ctx.Err() != nil:
		return history.Workload{}, "", ctx.Err()
	case len(found) == 0:
		return history.Workload{}, "", notFound(fmt.Sprintf("for %s/%s: check the namespace, and that it is a ScaledObject or ScaledJob "+
			"that is Ready and has a Dashpot trigger, or a StabilizedMetric that an HPA uses", id.Namespace, id.Name), string(notice))
	case len(found) > 1:
		return history.Workload{}, "", fmt.Errorf("%w: %s/%s is both a ScaledObject and a StabilizedMetric; give the kind, as in scaledobject/%[3]s",
			ErrAmbiguous, id.Namespace, id.Name)
	}
	return found[0], string(notice), nil
}

func notFound(text, notice string) error {
	if notice != "" {
		text += ". " + notice
	}
	return fmt.Errorf("%w %s", ErrNotFound, text)
}
