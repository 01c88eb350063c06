package source

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/connpool"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

type values = map[string]string

func newTable(tb testing.TB) *Table {
	tb.Helper()
	table := New(Options{Addresses: egress.Everywhere(), Timeout: time.Minute})
	tb.Cleanup(table.Close)
	return table
}

func TestUnknownType(t *testing.T) {
	table := newTable(t)
	if table.Keys("zeromq") != nil {
		t.Error("keys of a type that does not exist")
	}
	if _, _, m := sourcetest.Parse(table, "zeromq", nil); m.Err() == nil {
		t.Error("parsed a type that does not exist")
	}
	want := []string{"redis", "redis-streams", "redis-cluster", "redis-cluster-streams", "redis-sentinel", "redis-sentinel-streams", "bullmq", "sidekiq", "celery", "rq", "asynq", "prometheus", "metrics-api", "cron", "cpu", "memory", "external-metric", "scaledobject"}
	if got := table.Types(); !slices.Equal(got, want) {
		t.Errorf("types %v, want %v", got, want)
	}
}

func TestForeignAndNoQueries(t *testing.T) {
	table := newTable(t)
	if got := table.Read(t.Context(), nil); len(got) != 0 {
		t.Errorf("got %v for nothing", got)
	}
	if got := table.Read(t.Context(), []scaling.Query{foreign{}}); len(got) != 1 || got[0].Err == nil {
		t.Errorf("got %v for a query of another source", got)
	}
	table.Close()
	for name, given := range triggersAt(sourcetest.ClosedPort(t)) {
		if got := sourcetest.ReadTrigger(t, table, name, given); !errors.Is(got.Err, connpool.ErrClosed) {
			t.Errorf("%s: got %v from a closed table", name, got)
		}
	}
}

type foreign struct{}

func (foreign) Server() string { return "elsewhere" }

func (foreign) String() string { return "foreign" }
