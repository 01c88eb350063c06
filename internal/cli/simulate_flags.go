package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/trace"
)

// simulationFlags are those that simulate and tune share.
type simulationFlags struct {
	paths                []string
	output               string
	trace                trace.Options
	isArrivals           bool
	arrivals             simulate.Arrivals
	distribution, counts string
	target               float64
	options              simulate.Options
}

func addSimulationFlags(cmd *cobra.Command) *simulationFlags {
	f, flags := &simulationFlags{}, cmd.Flags()
	flags.SortFlags = false
	addFilenameFlag(cmd, &f.paths)
	addChoiceFlag(cmd, &f.output, "output", "o", "output format", "text", "json")
	flags.BoolVar(&f.isArrivals, "arrivals", false, "read the trace as incoming jobs instead of metric values")
	flags.DurationVar(&f.arrivals.JobDuration, "job-duration", 0, "mean time that a job takes; required with --arrivals")
	addChoiceFlag(cmd, &f.distribution, "job-distribution", "", "how job durations vary", "exponential", "constant")
	flags.IntVar(&f.arrivals.Concurrency, "concurrency", 1, "jobs that one pod runs at once")
	flags.DurationVar(&f.options.Startup, "startup", 20*time.Second, "time until a new pod is ready")
	flags.DurationVar(&f.arrivals.Per, "per", 0, "the trace has jobs per this duration, such as 1s for rate() (default: jobs per row)")
	flags.Float64Var(&f.arrivals.Scale, "scale", 1, "multiply the load by this `factor`")
	flags.Uint64Var(&f.arrivals.Seed, "seed", 1, "seed of the random arrival times and job durations")
	flags.Float64Var(&f.target, "target", 0, "`value` per replica, for a trigger whose target is not found")
	addChoiceFlag(cmd, &f.counts, "counts", "", "what a trigger measures of the jobs, if its type does not tell",
		string(simulate.Waiting), string(simulate.WaitingAndRunning), string(simulate.Running), string(simulate.Rate))
	flags.DurationVar(&f.options.Sync, "hpa-sync", simulate.DefaultSync, "sync period of the HPA controller")
	f.trace.AddFlags(flags)
	cmd.Args, cmd.ValidArgsFunction = f.validate, cobra.NoFileCompletions
	return f
}

func (f *simulationFlags) validate(cmd *cobra.Command, args []string) error {
	changed := cmd.Flags().Changed
	switch {
	case len(args) > 0:
		return fmt.Errorf("unexpected argument %q; give -f before each manifest, and --trace before the trace", args[0])
	case !f.trace.Given():
		return nil
	case len(f.paths) == 0:
		return errors.New("give the manifests to run the trace through with -f")
	case f.trace.File == "-" && slices.Contains(f.paths, "-"):
		return errors.New("only one of -f and --trace can read standard input; save the other to a file")
	case f.isArrivals && !changed("job-duration"):
		return errors.New("--arrivals needs --job-duration, the mean time that a job takes, such as 10s")
	case f.isArrivals && f.trace.Prometheus != "" && !changed("per"):
		return errors.New("--arrivals with --prometheus needs --per: 1s for rate(), or the range of increase()")
	}
	for _, name := range []string{"job-duration", "job-distribution", "concurrency", "per", "counts"} {
		if changed(name) && !f.isArrivals {
			return fmt.Errorf("--%s applies only to jobs; add --arrivals, or remove it", name)
		}
	}
	return nil
}

// workloads returns the built-in example if no file is named.
func (f *simulationFlags) workloads(cmd *cobra.Command) (files []*manifest.File, found []*simulate.Workload, err error) {
	if len(f.paths) == 0 {
		files, err = simulate.ExampleFiles()
	} else {
		files, err = manifest.Read(f.paths, cmd.InOrStdin())
	}
	if err != nil {
		return nil, nil, err
	}
	found, err = simulate.Find(cmd.Context(), manifest.Objects(files), simulate.Assumptions{Target: f.target, Counts: simulate.Counts(f.counts)})
	return files, found, err
}

// load returns the built-in example if no trace is named.
func (f *simulationFlags) load(cmd *cobra.Command) (*simulate.Load, error) {
	f.arrivals.Constant = f.distribution == "constant"
	if !f.trace.Given() {
		if !cmd.Flags().Changed("job-duration") {
			f.arrivals.JobDuration = 10 * time.Second
		}
		if !cmd.Flags().Changed("concurrency") {
			f.arrivals.Concurrency = 6
		}
		example := simulate.ExampleTrace()
		example.Notes = []string{"this load is a generated example; give your own with --trace or --prometheus"}
		return simulate.ArrivalLoad(example, f.arrivals)
	}
	t, err := f.trace.Load(cmd.Context(), cmd.InOrStdin())
	switch {
	case err != nil:
		return nil, err
	case f.isArrivals:
		return simulate.ArrivalLoad(t, f.arrivals)
	}
	return simulate.MetricLoad(t, f.arrivals.Scale)
}

// describe states what a simulation assumes.
func (f *simulationFlags) describe(load *simulate.Load) string {
	length, startup := simulate.Seconds(load.Length), f.options.Startup
	if !load.HasJobs() {
		return fmt.Sprintf("Simulated %v of metric values. They are replayed as recorded: the replicas do not feed back into them. Pods start in %v.", length, startup)
	}
	return fmt.Sprintf("Simulated %s over %v. A job takes %v on average (%s). Pods run %s at once, and start in %v.",
		count(len(load.Jobs), "job"), length, f.arrivals.JobDuration, f.distribution, count(load.Concurrency, "job"), startup)
}
