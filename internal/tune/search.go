package tune

import (
	"context"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

var (
	windows  = []time.Duration{0, 30 * time.Second, time.Minute, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute}
	policies = []algorithm.RatePolicy{
		{},
		{Type: algorithm.PercentPolicy, Value: 25, Period: time.Minute},
		{Type: algorithm.PodsPolicy, Value: 1, Period: time.Minute},
	}
	longerCooldowns = []time.Duration{5 * time.Minute, 15 * time.Minute, time.Hour}
)

type search struct {
	Options
	workload *simulate.Workload
	load     *simulate.Load
}

// explore searches the target for each combination of window, policy and cooldown. The order of
// its result does not depend on the number of cores.
func (s *search) explore(ctx context.Context) ([]*Candidate, error) {
	limits, err := s.workload.Range()
	if err != nil {
		return nil, err
	}
	targets := s.targets(limits)
	cooldowns, err := s.cooldowns(ctx, limits, targets[0])
	if err != nil {
		return nil, err
	}
	var grid []simulate.Setting
	for _, cooldown := range cooldowns {
		for _, policy := range policies {
			for _, window := range windows {
				grid = append(grid, simulate.Setting{Window: window, Policy: policy, Cooldown: cooldown})
			}
		}
	}
	found, done := make([][]*Candidate, len(grid)), 0
	var mu sync.Mutex
	err = inParallel(ctx, len(grid), func(ctx context.Context, i int) (err error) {
		found[i], err = s.bisect(ctx, grid[i], targets)
		mu.Lock()
		defer mu.Unlock()
		if done++; err == nil && s.Progress != nil {
			s.Progress(done, len(grid))
		}
		return err
	})
	return slices.Concat(found...), err
}

// targets returns round numbers about 7% apart, in ascending order. The largest leaves each pod
// a backlog that takes several times the goal to serve.
func (s *search) targets(limits simulate.Range) (targets []float64) {
	workers := float64(s.load.Concurrency)
	jobSeconds := max(0.001, s.load.WorkHours(0)*3600*workers/float64(len(s.load.Jobs)))
	lowest, highest := workers/16, 4*workers*(1+s.MaxWait.Seconds()/jobSeconds)
	if limits.Counts == simulate.Rate {
		lowest, highest = lowest/jobSeconds, 2*workers/jobSeconds
	}
	for x := lowest; x < min(highest, 1e12); x *= 1.07 {
		thousandths := math.Pow(10, max(0, math.Floor(math.Log10(x))+2)) // of the second digit
		target := max(1, math.Round(x*1000/thousandths)) * thousandths / 1000
		if limits.IntegerTarget {
			target = math.Ceil(target)
		}
		targets = append(targets, target)
	}
	return slices.Compact(targets)
}

// cooldowns returns only 0, which keeps the manifest's, if the workload never scales to zero.
// That is likeliest with the smallest target, which keeps the queue shortest.
func (s *search) cooldowns(ctx context.Context, limits simulate.Range, smallestTarget float64) ([]time.Duration, error) {
	if limits.MinCooldown == 0 {
		return []time.Duration{0}, nil
	}
	for _, window := range []time.Duration{0, slices.Max(windows)} {
		probe, err := s.run(ctx, &simulate.Setting{Target: smallestTarget, Window: window, Cooldown: limits.MinCooldown})
		if err != nil {
			return nil, err
		}
		if probe.AtZero > 0 {
			longer := slices.DeleteFunc(slices.Clone(longerCooldowns), func(d time.Duration) bool { return d <= limits.MinCooldown })
			return append([]time.Duration{limits.MinCooldown}, longer...), nil
		}
	}
	return []time.Duration{0}, nil
}

// bisect looks for the largest target within the goal, and returns all that it has tried. A
// larger target usually means fewer pods and longer waits.
func (s *search) bisect(ctx context.Context, setting simulate.Setting, targets []float64) (tried []*Candidate, err error) {
	for len(targets) > 0 {
		middle := len(targets) / 2
		setting.Target = targets[middle]
		c, err := s.try(ctx, new(setting))
		if err != nil {
			return nil, err
		}
		if tried = append(tried, c); c.wait() <= s.MaxWait {
			targets = targets[middle+1:]
		} else {
			targets = targets[:middle]
		}
	}
	return tried, nil
}

func (s *search) try(ctx context.Context, setting *simulate.Setting) (*Candidate, error) {
	summary, err := s.run(ctx, setting)
	return &Candidate{Setting: setting, Tuning: summary}, err
}

func (s *search) run(ctx context.Context, setting *simulate.Setting) (summary simulate.Summary, err error) {
	w := s.workload
	if setting != nil {
		if w, err = w.With(*setting); err != nil {
			return summary, err
		}
	}
	result, err := w.Run(ctx, s.load, s.Simulation)
	if err != nil {
		return summary, err
	}
	return result.Summary, nil
}

func inParallel(ctx context.Context, n int, do func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		group.Go(func() error { return do(ctx, i) })
	}
	return group.Wait()
}
