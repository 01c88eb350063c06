package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Workload is the history of one object.
type Workload struct {
	decision.Ref
	// Latest has the last record of each trigger, with the cluster's present view.
	Latest []Record
	// Gone is true if the object has been deleted.
	Gone bool
	// Records has all records in order of time. Only Recorder.Load sets it.
	Records []Record
	// Interval is the time between the samples of one trigger.
	Interval time.Duration
}

// Notice says why a result may be incomplete, or is empty.
type Notice string

var errOff = errors.New("--history is 0")

// List returns the latest records of the objects that match.
func (r *Recorder) List(ctx context.Context, match func(decision.Ref) bool) ([]Workload, Notice) {
	if err := r.unavailable(); err != nil {
		return r.local(match), localNotice(err)
	}
	objects, err := r.Store.objects(ctx)
	objects = slices.DeleteFunc(objects, func(ref decision.Ref) bool { return !match(ref) })
	var heads []map[string]string
	if err == nil {
		heads, err = r.Store.heads(ctx, objects)
	}
	if err != nil {
		return r.local(match), localNotice(err)
	}
	workloads := make([]Workload, 0, len(objects))
	for i, object := range objects {
		if w := r.assemble(object, heads[i], nil, time.Time{}); len(w.Latest) > 0 {
			workloads = append(workloads, w)
		}
	}
	return workloads, r.budgetNotice()
}

// Load returns the history of an object up to now. Its Latest is empty if it has none.
func (r *Recorder) Load(ctx context.Context, object decision.Ref, now time.Time) (Workload, Notice) {
	err := r.unavailable()
	var heads []map[string]string
	var entries []string
	if err == nil {
		heads, err = r.Store.heads(ctx, []decision.Ref{object})
	}
	if err == nil && len(heads[0]) > 0 {
		entries, err = r.Store.entries(ctx, object)
	}
	if err == nil {
		if len(heads[0]) == 0 {
			return Workload{Ref: object}, r.budgetNotice()
		}
		return r.assemble(object, heads[0], entries, now.Add(-r.Retention)), ""
	}
	w := Workload{Ref: object}
	if found := r.local(func(ref decision.Ref) bool { return ref == object }); len(found) > 0 {
		w = found[0]
		w.Records = slices.SortedFunc(slices.Values(w.Latest), byTime)
	}
	return w, localNotice(err)
}

// unavailable returns why the store lacks the latest decisions.
func (r *Recorder) unavailable() error {
	if r.Retention == 0 {
		return errOff
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failure
}

func localNotice(err error) Notice {
	return Notice(fmt.Sprintf("Only the last decisions of one Dashpot pod are shown, because the history is unavailable: %v.", err))
}

func (r *Recorder) budgetNotice() Notice {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.refused {
		return ""
	}
	return Notice(fmt.Sprintf("Some workloads are missing: %v.", r.budgetError()))
}

// local returns this pod's last decisions.
func (r *Recorder) local(match func(decision.Ref) bool) []Workload {
	var workloads []Workload
	index := map[decision.Ref]int{}
	for _, d := range r.Local() {
		if !match(d.Key.Ref) || unknownObject(&d) {
			continue
		}
		i, ok := index[d.Key.Ref]
		if !ok {
			i, index[d.Key.Ref] = len(workloads), len(workloads)
			workloads = append(workloads, Workload{Ref: d.Key.Ref})
		}
		record, gone := r.describe(d.Key.Ref, capture(&d))
		workloads[i].Latest, workloads[i].Gone = append(workloads[i].Latest, record), gone
	}
	return workloads
}

// assemble decodes what the store returned. It skips what is corrupt or older than since.
func (r *Recorder) assemble(object decision.Ref, heads map[string]string, entries []string, since time.Time) Workload {
	w := Workload{Ref: object}
	byPolicy, details := map[uint16]*head{}, map[uint16]*Details{}
	for _, text := range heads {
		h, ok := decodeHead(text)
		if !ok {
			continue
		}
		record, ok := h.record(h.entry, details)
		if !ok {
			continue
		}
		if byPolicy[h.entry.Policy] = h; len(h.Notes) == len(record.Readings) {
			record.Notes = h.Notes
		}
		if entries != nil {
			w.Records = append(w.Records, record)
		}
		record, w.Gone = r.describe(object, record)
		w.Latest, w.Interval = append(w.Latest, record), max(w.Interval, h.interval())
	}
	for _, text := range entries {
		if e, err := decode([]byte(text)); err == nil && byPolicy[e.Policy] != nil && !e.At.Before(since) {
			if record, ok := byPolicy[e.Policy].record(e, details); ok {
				w.Records = append(w.Records, record)
			}
		}
	}
	slices.SortStableFunc(w.Records, byTime)
	w.Records = slices.CompactFunc(w.Records, func(a, b Record) bool { return byTime(a, b) == 0 })
	return w
}

func byTime(a, b Record) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Policy, b.Policy)) }
