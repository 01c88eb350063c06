package main

import (
	"context"
	"errors"
	"log"
	"testing"
)

func TestOnlySetupFailuresAreRetried(t *testing.T) {
	for name, tt := range map[string]struct {
		setupFailures, runs int
		result              result
		passes              bool
	}{
		"no violation":       {runs: 1, passes: true},
		"setup fails once":   {setupFailures: 1, runs: 2, passes: true},
		"setup always fails": {setupFailures: attempts, runs: attempts},
		"violation":          {runs: 1, result: result{violations: 1}},
		"disagreement":       {runs: 1, result: result{disagreement: 2 * interval}},
	} {
		runs := 0
		r := runner{parallel: 1, maxDisagreement: interval, out: log.New(t.Output(), "", 0)}
		r.run = func(context.Context, cell) (result, error) {
			if runs++; runs <= tt.setupFailures {
				return result{}, errors.New("no failover")
			}
			return tt.result, nil
		}
		if err := r.runAll(t.Context(), []cell{{Fault: name}}); (err == nil) != tt.passes || runs != tt.runs {
			t.Errorf("%s: %d runs, error %v; want %+v", name, runs, err, tt)
		}
	}
}

func TestQuickSelectsFourCells(t *testing.T) {
	if cells, err := plan(quickFaults, single, "1"); len(cells) != 4 {
		t.Errorf("got %v, %v", cells, err)
	}
}

func TestVariantsApplyToTheSource(t *testing.T) {
	t.Chdir("../..")
	for _, variant := range []string{nextLayout, faultClock} {
		if _, err := overlay(t.TempDir(), variant); err != nil {
			t.Error(err)
		}
	}
}
