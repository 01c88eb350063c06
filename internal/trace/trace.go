// Package trace reads recorded load from files and from Prometheus.
package trace

import "time"

// Trace is load over time. It has either Series or Events.
type Trace struct {
	// Start is the time of the first row. It is zero if the file has only relative times.
	Start time.Time
	// Length includes the interval of the last sample.
	Length time.Duration
	Series []Series
	// Events are the sorted times since Start of a file with one row per event.
	Events []time.Duration
	// Notes tell the user what was assumed or skipped, such as gaps and unused columns.
	Notes []string
}

// Series is one column of values, sorted by time.
type Series struct {
	Name string
	// Unit is the suffix of formatted values, such as req/s, or empty.
	Unit    string
	Samples []Sample
}

// Sample is a value that holds until the next sample. NaN is missing data.
type Sample struct {
	// At is the time since Trace.Start.
	At    time.Duration
	Value float64
}
