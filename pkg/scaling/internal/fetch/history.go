package fetch

import "time"

// History is what a Dashpot pod remembers of its own reads for one key.
type History struct {
	Failure Failure
	// Unreported is the ReadAt of the last read, until Report consumes it.
	Unreported time.Duration
}

// Report returns true once if this pod made the read with this ReadAt.
func (h *History) Report(readAt time.Duration) bool {
	if readAt == 0 || h.Unreported != readAt {
		return false
	}
	h.Unreported = 0
	return true
}

// Failure describes consecutive failed reads. It is zero after a successful one.
type Failure struct {
	// At is the pod's clock at the last failure.
	At time.Time
	// GoodAt is the record's GoodAt at the first failure. A later value in the record
	// shows that another pod can read the source.
	GoodAt time.Duration
}

// Within reports whether a read failed less than limit ago.
func (f Failure) Within(limit time.Duration, now time.Time) bool {
	return !f.At.IsZero() && now.Sub(f.At) < limit
}
