package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// attempts bounds the tries to set up a cell's fault. A violation is never retried.
const attempts = 3

// result sums up the responses of one cell.
type result struct {
	responses, pushes, errors, violations int
	late, disagreement, outage            time.Duration
	examples                              []string
}

func (r *result) add(v verdict, failed int) {
	r.responses += v.Answers
	r.pushes += v.Pushes
	r.errors += failed
	r.violations += v.Below + v.Zeros + v.Wakes + v.Mute
	r.late = max(r.late, v.Late)
	r.examples = append(r.examples, v.Examples...)
}

type runner struct {
	// run returns an error if the cell or its fault could not be set up.
	run             func(context.Context, cell) (result, error)
	parallel        int
	maxDisagreement time.Duration
	out             *log.Logger
}

// runAll prints each result as it arrives, and returns an error unless every cell passed.
func (r runner) runAll(ctx context.Context, cells []cell) error {
	r.out.Printf("running %d cells, %d at a time", len(cells), r.parallel)
	failures := make([]error, len(cells))
	var group errgroup.Group
	group.SetLimit(r.parallel)
	for i, c := range cells {
		group.Go(func() error {
			failures[i] = r.runCell(ctx, c)
			return ctx.Err()
		})
	}
	interrupted := group.Wait()
	failures = slices.DeleteFunc(failures, func(err error) bool { return err == nil })
	r.out.Printf("%d of %d cells passed", len(cells)-len(failures), len(cells))
	if interrupted != nil {
		return interrupted
	}
	return errors.Join(failures...)
}

func (r runner) runCell(ctx context.Context, c cell) error {
	for attempt := 1; attempt <= attempts && ctx.Err() == nil; attempt++ {
		got, err := r.run(ctx, c)
		if err != nil {
			r.out.Printf("SETUP %v: attempt %d of %d failed: %v", c, attempt, attempts, err)
			continue
		}
		if got.disagreement > r.maxDisagreement {
			got.violations++
			got.examples = append(got.examples, fmt.Sprintf("the scalers disagreed for more than %v after the fault", r.maxDisagreement))
		}
		summary := fmt.Sprintf("%v: %d responses (%d pushed), %d errors; longest scale-up delay %.1fs, disagreement %.1fs, outage %.1fs",
			c, got.responses, got.pushes, got.errors, got.late.Seconds(), got.disagreement.Seconds(), got.outage.Seconds())
		if got.violations > 0 {
			r.out.Printf("FAIL  %s\n\t%s", summary, strings.Join(got.examples, "\n\t"))
			return fmt.Errorf("%v: %d violations", c, got.violations)
		}
		r.out.Printf("ok    %s", summary)
		return nil
	}
	return fmt.Errorf("%v: not run, because its setup failed; try a lower -parallel", c)
}
