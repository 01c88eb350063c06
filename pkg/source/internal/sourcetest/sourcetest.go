// Package sourcetest has helpers for the tests of sources.
package sourcetest

import (
	"context"
	"maps"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// Table is a source.Table or a driver.Registry.
type Table interface {
	scaling.Source
	Keys(triggerType string) []metadata.Key
	Parse(triggerType string, m *metadata.Map) (scaling.Trigger, string, time.Duration)
}

// Config allows loopback and has a timeout that a loaded machine does not reach.
func Config() driver.Config {
	return driver.Config{Addresses: egress.Everywhere(), Timeout: time.Minute}.WithDefaults()
}

// Parse returns a trigger, its default metric name and its findings.
func Parse(table Table, triggerType string, metadataValues map[string]string) (scaling.Trigger, string, *metadata.Map) {
	m := metadata.New(metadataValues)
	trigger, name, _ := table.Parse(triggerType, m)
	m.Finish(table.Keys(triggerType))
	return trigger, name, m
}

// Query parses a trigger that must be valid.
func Query(tb testing.TB, table Table, triggerType string, metadataValues map[string]string) scaling.Query {
	tb.Helper()
	trigger, _, m := Parse(table, triggerType, metadataValues)
	if m.Err() != nil {
		tb.Fatal(m.Err())
	}
	return trigger.Query
}

// Read reads one query.
func Read(tb testing.TB, table Table, q scaling.Query) scaling.Outcome {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), time.Minute)
	defer cancel()
	outcomes := table.Read(ctx, []scaling.Query{q})
	if len(outcomes) != 1 {
		tb.Fatalf("%d outcomes for one query", len(outcomes))
	}
	return outcomes[0]
}

// WantValue checks a query's value.
func WantValue(tb testing.TB, table Table, q scaling.Query, want float64) {
	tb.Helper()
	if got := Read(tb, table, q); got.Err != nil || got.Value != want {
		tb.Errorf("%s: got %v, %v, want %v", q, got.Value, got.Err, want)
	}
}

// WaitFor retries until the query has the value.
func WaitFor(t *testing.T, table Table, q scaling.Query, want float64) {
	t.Helper()
	var got scaling.Outcome
	for range 400 {
		if got = Read(t, table, q); got.Err == nil && got.Value == want {
			return
		}
		time.Sleep(25 * time.Millisecond)
	}
	t.Errorf("%s does not read %v again: %v, %v", q, want, got.Value, got.Err)
}

// ReadTrigger parses and reads a trigger, ignoring problems in its metadata.
func ReadTrigger(t *testing.T, table Table, name string, given map[string]string) scaling.Outcome {
	t.Helper()
	trigger, _, _ := Parse(table, name, given)
	return Read(t, table, trigger.Query)
}

// WantStableError checks that repeated reads fail with one message that contains part.
func WantStableError(t *testing.T, table Table, q scaling.Query, part string) {
	t.Helper()
	var first string
	for i := range 5 {
		got := Read(t, table, q)
		switch {
		case got.Err == nil:
			t.Fatalf("read %d: got %v, want an error", i, got.Value)
		case i == 0:
			first = got.Err.Error()
		case got.Err.Error() != first:
			t.Errorf("the same fault has two texts:\n%s\n%s", first, got.Err)
		}
	}
	if !strings.HasPrefix(first, q.String()+": ") || !strings.Contains(first, part) || strings.Contains(first, "\n") {
		t.Errorf("got\n%s\nwant in it\n%s", first, part)
	}
}

// Allocated returns the bytes that the process has allocated so far.
func Allocated() uint64 {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.TotalAlloc
}

// Merge combines metadata. Later values win.
func Merge(all ...map[string]string) map[string]string {
	merged := map[string]string{}
	for _, m := range all {
		maps.Copy(merged, m)
	}
	return merged
}

// QueryWithAuth is Query with the parameters of a TriggerAuthentication. Warnings fail the test.
func QueryWithAuth(tb testing.TB, table Table, triggerType string, given, params map[string]string) scaling.Query {
	tb.Helper()
	m := metadata.NewWithAuth(given, metadata.Auth{Name: `TriggerAuthentication "login"`, Params: params})
	trigger, _, _ := table.Parse(triggerType, m)
	if m.Err() != nil || len(m.Warnings()) > 0 {
		tb.Fatal(m.Err(), m.Warnings())
	}
	return trigger.Query
}
