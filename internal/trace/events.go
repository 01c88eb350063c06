package trace

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// handWritten is the number of rows below which an irregular file is taken for a scenario, not a log.
const handWritten = 20

// areEvents tells a list of events from samples. Both can have numeric columns, so it goes by the times of the rows,
// and fails where those fit both.
func (c *csvReader) areEvents(sorted []time.Duration, series []Series) (bool, error) {
	o, t, line := c.options, c.table, c.lines[0]
	if o.Events {
		return true, nil
	}
	intervals := intervalsOf(len(sorted), func(i int) time.Duration { return sorted[i] })
	median, regular := typical(intervals)
	repeats := len(sorted) - 1 - len(intervals)
	declared := len(o.Columns) > 0 || o.MaxGap > 0 || c.seriesColumn >= 0 || t.isExport()
	if len(series) == 0 {
		empty := slices.ContainsFunc(c.columns, func(c *column) bool { return c.name != "" && !c.excluded })
		if declared || empty || t.hasOtherColumns() && regular && repeats == 0 {
			return false, fmt.Errorf("line %d: no column has load values: choose one of %s with --column, or pass --events if each row is one event",
				line, list(t.names))
		}
		return true, nil
	}
	switch {
	case declared:
		return false, nil
	case len(sorted) >= handWritten && 10*repeats > len(sorted) && (regular || median >= time.Second):
		// A log with whole seconds looks regular, and its rows can be identical.
		return false, fmt.Errorf("line %d: %d of %d rows repeat a time: pass --events if each row is one job or request, "+
			"--series-column NAME if the rows belong to several series, or --column %s if they are duplicates", line, repeats, len(sorted), quote(series[0].Name))
	case regular, isJoined(series), len(series) == 1 && strings.EqualFold(series[0].Name, "value"):
		return false, nil
	case median > 0 && median < time.Second: // No metric is sampled this often at irregular times.
		return true, nil
	case len(sorted) < handWritten:
		return false, nil
	}
	return false, fmt.Errorf("line %d: the rows are at irregular times, so they can be events or samples: pass --events if each row "+
		"is one job or request, or --column %s if that column is a metric", line, quote(series[0].Name))
}

// setEvents takes sorted times from any origin.
func (t *Trace) setEvents(sorted []time.Duration) error {
	first := sorted[0]
	for i := range sorted {
		sorted[i] -= first
	}
	last := sorted[len(sorted)-1]
	if last == 0 {
		return errTooShort
	}
	// The last event gets the mean interval, which keeps the rate of evenly spaced events.
	t.Events, t.Length = sorted, last+max(1, last/time.Duration(len(sorted)-1))
	return nil
}
