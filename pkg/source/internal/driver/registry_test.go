package driver

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type sleepyQuery struct{ asleep time.Duration }

func (sleepyQuery) Server() string { return "sleepy" }
func (sleepyQuery) String() string { return "sleepy" }

// sleepy answers at once, but the process goes on only after a time.
type sleepy struct{}

func (sleepy) read(_ context.Context, queries []sleepyQuery) ([]scaling.Outcome, error) {
	time.Sleep(queries[0].asleep)
	return []scaling.Outcome{{Value: 7}}, nil
}

// An answer that has waited while this process was suspended would be filed as one of now.
func TestSuspendedWhileReading(t *testing.T) {
	table := &Registry{}
	Register(table, sleepy{}.read)
	for asleep, want := range map[time.Duration]error{0: nil, 3500 * time.Millisecond: nil, time.Minute: errSuspended} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			if got := table.Read(ctx, []scaling.Query{sleepyQuery{asleep}})[0]; !errors.Is(got.Err, want) || want == nil && got.Value != 7 {
				t.Errorf("after %v: %+v, want error %v", asleep, got, want)
			}
		})
	}
}
