package history

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Sizes in bytes, as Redis counts them.
const (
	// maxShare is the most that one workload uses, and minShare what its head needs.
	maxShare = 32 << 10
	minShare = 3 << 10
	// keyOverhead covers the keys of a workload and its place in the index.
	keyOverhead = 1400
	// minEntrySize is that of a typical long entry in a list.
	minEntrySize = 42
)

// ringPercent divides a workload's room. The rest covers the allocator's rounding.
var ringPercent = [ringCount]int{samples: 34, replicaChanges: 31, causeChanges: 18, valueChanges: 9}

// maxHeads limits the triggers of an object, including those that were edited away.
const maxHeads = 16

// planner turns an object's new records into an update.
type planner struct {
	update
	decoded map[string]*head
	// share is the object's part of the budget.
	share     int
	retention time.Duration
}

func plan(object decision.Ref, stored map[string]string, records []Record, share int, retention time.Duration) update {
	p := planner{update{object: object, heads: map[string]string{}}, map[string]*head{}, share, retention}
	for field, text := range stored {
		p.decoded[field], _ = decodeHead(text)
	}
	for _, r := range records {
		field := strconv.Itoa(int(r.Policy))
		if p.decoded[field] == nil {
			p.decoded[field] = &head{}
		}
		p.heads[field] = ""
	}
	for _, r := range records {
		p.add(p.decoded[strconv.Itoa(int(r.Policy))], r)
	}
	p.dropHeads(records[len(records)-1].At.Add(-retention))
	room := share - keyOverhead
	for field, h := range p.decoded {
		text := stored[field]
		if _, changed := p.heads[field]; changed {
			text = h.encode()
			p.heads[field] = text
		}
		room -= len(text) * 5 / 4
	}
	for r := range ringCount {
		// Each sample trims all rings, because the share shrinks as workloads are added.
		if len(p.push[r]) > 0 || len(p.push[samples]) > 0 {
			p.keep[r] = capacity(r, room, len(p.decoded[strconv.Itoa(int(records[0].Policy))].Latest))
		}
	}
	return p.update
}

func capacity(r ring, room, entrySize int) int {
	return max(2, room*ringPercent[r]/100/max(minEntrySize, entrySize+6))
}

// dropHeads deletes the heads that have expired or are too many, except those just written.
func (p *planner) dropHeads(before time.Time) {
	var fields []string
	for field := range p.decoded {
		if _, written := p.heads[field]; !written {
			fields = append(fields, field)
		}
	}
	slices.SortFunc(fields, func(a, b string) int { return p.decoded[a].entry.At.Compare(p.decoded[b].entry.At) })
	for _, field := range fields {
		if len(p.decoded) > maxHeads || p.decoded[field].entry.At.Before(before) {
			delete(p.decoded, field)
			p.heads[field] = ""
		}
	}
}

// add makes a record the head, and pushes it to the ring for what has changed.
func (p *planner) add(h *head, r Record) {
	details, id := r.Details.encode()
	e, last := r.Entry, h.entry
	e.DetailsID = id
	if e.At.Before(last.At) { // another pod was faster, or this one had to wait for Redis
		if e.Current != last.Current || causeOf(&e) != causeOf(&last) {
			p.push[causeChanges] = append(p.push[causeChanges], string(e.encode()))
		}
		return
	}
	scaled := h.Latest == nil || e.Current != last.Current
	if scaled {
		h.Scaled = e.At.Unix()
	}
	if e.At.Sub(time.Unix(h.Scaled, 0)) >= SettleTime {
		e.Flags |= Settled
	}
	encoded := e.encode()
	pushTo := func(r ring, entry []byte) { p.push[r] = append(p.push[r], string(entry)) }
	detailsRoom := p.share / 8
	h.Interval = int64(seconds(p.retention))*int64(len(p.decoded))/int64(capacity(samples, p.share-keyOverhead-detailsRoom*3/2, len(encoded))) + 1
	if h.Latest == nil || e.At.Unix()-h.Sampled >= h.Interval {
		h.Sampled = e.At.Unix()
		pushTo(samples, encoded)
	}
	switch {
	case scaled && h.Latest != nil && !h.Kept: // the previous decision is the reason
		pushTo(replicaChanges, h.Latest)
		fallthrough
	case scaled:
		pushTo(replicaChanges, encoded)
	case causeOf(&e) != causeOf(&last):
		pushTo(causeChanges, encoded)
	case !slices.Equal(e.Readings, last.Readings):
		pushTo(valueChanges, encoded)
	}
	h.entry, h.Latest, h.Kept, h.Notes = e, encoded, scaled, nil
	if slices.ContainsFunc(r.Notes, func(note string) bool { return note != "" }) {
		h.Notes = r.Notes
	}
	h.remember(details, detailsRoom/len(p.decoded))
}

// cause is the part of an entry that changes its explanation, apart from the replica count.
type cause struct {
	details          uint16
	flags            Flags
	reasons          [3]string
	desired, decided int
	active, unready  bool
}

func causeOf(e *Entry) cause {
	r := Record{Entry: *e}
	return cause{
		e.DetailsID, e.Flags &^ Settled, [3]string{string(e.Stabilized.Reason), string(e.Limited.Reason), string(e.Restraint)},
		cmp.Compare(e.Desired, e.Current), cmp.Compare(e.Decided, e.Current),
		r.Active(), e.Flags.Has(Settled) && e.Ready != Unknown && e.Ready < e.Current,
	}
}
