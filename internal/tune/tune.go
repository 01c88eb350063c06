// Package tune searches for the cheapest autoscaling settings that keep jobs from waiting long.
package tune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/simulate"
)

// closeCost is the difference in replica-hours within which fewer scale events win.
const closeCost = 0.02

// Options set the goal of a search.
type Options struct {
	// MaxWait is the longest acceptable p95 wait.
	MaxWait time.Duration
	// Split divides the load. The search sees only what comes before it.
	Split      time.Duration
	Simulation simulate.Options
	// Progress is optional. It gets the finished and total parts of the search, one call at a time.
	Progress func(done, total int)
}

// Candidate is a setting and its results.
type Candidate struct {
	// Setting is nil for the manifest as it is.
	Setting *simulate.Setting
	// Tuning is the result before the split, and Validation the result after it.
	Tuning, Validation simulate.Summary
}

func (c *Candidate) wait() time.Duration { return time.Duration(c.Tuning.Jobs.WaitP95) }

// Result is the outcome of a search.
type Result struct {
	Tried   int
	Current *Candidate
	// Best is the cheapest candidate within the goal or, unless Reached, the one that waits least.
	// It may be Current.
	Best    *Candidate
	Reached bool
	// TradeOff has Best and other candidates that buy shorter waits, sorted by wait.
	TradeOff []*Candidate
}

// Search tunes a workload on the first part of a load of jobs, and validates on the rest.
func Search(ctx context.Context, w *simulate.Workload, load *simulate.Load, o Options) (*Result, error) {
	switch before := load.JobsBefore(o.Split); {
	case !load.HasJobs():
		return nil, errors.New("tuning needs the waits of jobs, which metric values do not give; add --arrivals and --job-duration")
	case o.MaxWait < 0:
		return nil, fmt.Errorf("--max-wait is %v; use 0s or more", o.MaxWait)
	case before == 0 || before == len(load.Jobs):
		return nil, fmt.Errorf("%d of %d jobs arrive in the part for tuning, and both parts need some; change --split or the trace", before, len(load.Jobs))
	}
	s := &search{Options: o, workload: w, load: load.Until(o.Split)}
	current, err := s.try(ctx, nil)
	if err != nil {
		return nil, err
	}
	found, err := s.explore(ctx)
	if err != nil {
		return nil, err
	}
	all := append([]*Candidate{current}, found...)
	r := &Result{Tried: len(found), Current: current}
	r.Best, r.Reached = choose(all, o.MaxWait)
	r.TradeOff = tradeOff(all, r.Best, o.MaxWait)

	s.load, s.Simulation.From = load, o.Split
	shown := r.TradeOff
	if !slices.Contains(shown, current) {
		shown = append(slices.Clone(shown), current)
	}
	return r, inParallel(ctx, len(shown), func(ctx context.Context, i int) (err error) {
		shown[i].Validation, err = s.run(ctx, shown[i].Setting)
		return err
	})
}

func byCost(a, b *Candidate) int { return cmp.Compare(a.Tuning.ReplicaHours, b.Tuning.ReplicaHours) }

func byWait(a, b *Candidate) int { return cmp.Or(cmp.Compare(a.wait(), b.wait()), byCost(a, b)) }

func within(all []*Candidate, maxWait time.Duration) []*Candidate {
	return slices.DeleteFunc(slices.Clone(all), func(c *Candidate) bool { return c.wait() > maxWait })
}

// choose prefers the earlier of equal candidates.
func choose(all []*Candidate, maxWait time.Duration) (best *Candidate, reached bool) {
	good := within(all, maxWait)
	if len(good) == 0 {
		return slices.MinFunc(all, byWait), false
	}
	limit := slices.MinFunc(good, byCost).Tuning.ReplicaHours * (1 + closeCost)
	good = slices.DeleteFunc(good, func(c *Candidate) bool { return c.Tuning.ReplicaHours > limit })
	return slices.MinFunc(good, func(a, b *Candidate) int {
		return cmp.Or(cmp.Compare(a.Tuning.ScaleEvents, b.Tuning.ScaleEvents), byCost(a, b), byWait(a, b))
	}), true
}

// tradeOff adds to the best candidate the choices for stricter and looser goals.
func tradeOff(all []*Candidate, best *Candidate, maxWait time.Duration) []*Candidate {
	rows, middle := []*Candidate{best}, max(maxWait, best.wait(), time.Second)
	for _, factor := range []float64{0.25, 0.5, 1.5, 2, 4} {
		c, reached := choose(all, time.Duration(float64(middle)*factor))
		if reached && !slices.Contains(rows, c) && (c.wait() < best.wait() || byCost(c, best) < 0) {
			rows = append(rows, c)
		}
	}
	slices.SortStableFunc(rows, byWait)
	return rows
}
