package history

import (
	"encoding/json"
	"slices"
	"time"
)

// head is the latest entry of one trigger, and what the next write needs to know.
type head struct {
	Latest []byte `json:"latest"`
	// Details are the last distinct ones, starting with those of Latest.
	Details []json.RawMessage `json:"details"`
	Notes   []string          `json:"notes,omitempty"`
	// Sampled is the time of the last sample, and Scaled that of the last replica change, in
	// Unix seconds. Interval is the seconds between samples.
	Sampled  int64 `json:"sampled"`
	Scaled   int64 `json:"scaled"`
	Interval int64 `json:"interval"`
	// Kept is true if Latest is in the ring of replica changes.
	Kept bool `json:"kept,omitempty"`

	entry Entry // Latest, decoded
}

// decodeHead reports false for a head that is missing or corrupt. The next write replaces it.
func decodeHead(text string) (*head, bool) {
	h := &head{}
	if json.Unmarshal([]byte(text), h) != nil || len(h.Details) == 0 {
		return &head{}, false
	}
	var err error
	if h.entry, err = decode(h.Latest); err != nil {
		return &head{}, false
	}
	return h, true
}

func (h *head) encode() string {
	data, _ := json.Marshal(h) // the details are valid JSON
	return string(data)
}

// remember moves details to the front, and drops the oldest others beyond a size.
func (h *head) remember(details json.RawMessage, limit int) {
	others := slices.DeleteFunc(h.Details, func(d json.RawMessage) bool { return slices.Equal(d, details) })
	h.Details = []json.RawMessage{details}
	for _, d := range others {
		if limit -= len(d); limit < len(details) {
			break
		}
		h.Details = append(h.Details, d)
	}
}

// record joins an entry with its details, or with the oldest that are kept. The cache maps IDs
// to decoded details.
func (h *head) record(e Entry, cache map[uint16]*Details) (Record, bool) {
	i := slices.IndexFunc(h.Details, func(d json.RawMessage) bool { return shortHash(d) == e.DetailsID })
	r := Record{Entry: e, Details: cache[e.DetailsID], Approximate: i < 0}
	if r.Details == nil {
		r.Details = &Details{}
		if json.Unmarshal(h.Details[(i+len(h.Details))%len(h.Details)], r.Details) != nil {
			return Record{}, false
		}
		if r.Approximate {
			r.Error, r.Pause, r.Warnings = "the message is no longer kept", "", nil
		}
		cache[e.DetailsID] = r.Details
	}
	if len(r.Triggers) != len(e.Readings) {
		r.Readings, r.Decider = make([]Reading, len(r.Triggers)), -1
	}
	return r, true
}

func (h *head) interval() time.Duration { return time.Duration(h.Interval) * time.Second }
