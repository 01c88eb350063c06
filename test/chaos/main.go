// Command chaos injects faults into running Dashpot processes and checks every response.
// Run it from the repository root. It exits with status 1 unless every cell passes.
//
//	go run ./test/chaos                              # every cell, with seed 1
//	go run ./test/chaos -quick                       # the four cells that CI runs
//	go run ./test/chaos -faults FLUSHALL -seeds 2,3
//
// A cell is one fault, one Redis topology and one seed, and takes about 100 seconds. It runs two
// scalers and an adapter against a real API server. A client stands in for KEDA and the HPA, and
// the metric follows a script. The seed varies the script and chooses when the fault starts:
// 1 in a short dip, 2 at zero replicas, 3 in the cooldown, 4 in a rate-limited scale-down.
//
// The reference is the pure step, run without faults over the same metric values and replica
// counts. A response may be two seconds ahead of or behind it: one for the read interval and one
// for scheduling delays. These are violations:
//
//   - desired replicas below both the reference and the current replicas
//   - inactive, for a running workload that the reference keeps active
//   - active, for a workload at zero that the reference keeps inactive
//   - a process that does not respond again after the fault
//   - scalers that disagree for more than one read interval after the fault
//
// Holding more replicas than the reference is allowed. Delayed scale-ups are only reported.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9/logging"
)

// quickFaults need no failover and no extra build, so a busy machine can always set them up.
const quickFaults = `^(FLUSHALL|Redis suspended for 30 s|all pods killed and restarted|source hung)$`

func main() {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	logging.Disable() // connection errors are expected
	err := command(ctx)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(1)
	}
}

func command(ctx context.Context) error {
	faultPattern := flag.String("faults", "", "run only the faults that match this `regexp`")
	setupPattern := flag.String("setups", "", "run only the Redis topologies that match this `regexp`: "+strings.Join(setups, ", "))
	seeds := flag.String("seeds", "1", "comma-separated `seeds`; the fault starts in a dip (1), at zero (2), in the cooldown (3) or in a scale-down (4)")
	quick := flag.Bool("quick", false, "run four cells suited to a busy machine; scalers may disagree for up to one stabilization window")
	list := flag.Bool("list", false, "list the selected cells and exit")
	parallel := flag.Int("parallel", 6, "number of cells to run at once")
	keep := flag.String("keep", "", "keep the process logs in this `directory`")
	flag.Parse()

	r := runner{parallel: max(1, *parallel), maxDisagreement: interval, out: log.New(os.Stdout, "", log.Ltime)}
	if *quick {
		*faultPattern, *setupPattern, r.maxDisagreement = quickFaults, single, 15*time.Second
	}
	cells, err := plan(*faultPattern, *setupPattern, *seeds)
	if err != nil {
		return err
	}
	if *list {
		for _, c := range cells {
			fmt.Println(c)
		}
		return nil
	}
	dir := *keep
	if dir == "" {
		if dir, err = os.MkdirTemp("", "dashpot-chaos-"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(dir) }()
	}
	s, err := newStage(ctx, dir, cells)
	if err != nil {
		return err
	}
	defer s.Stop()
	r.run = func(ctx context.Context, c cell) (result, error) { return c.run(ctx, s, faultNamed(c.Fault)) }
	return r.runAll(ctx, cells)
}

// plan lists the selected cells.
func plan(faultPattern, setupPattern, seeds string) ([]cell, error) {
	byFault, err := regexp.Compile(faultPattern)
	if err != nil {
		return nil, fmt.Errorf("-faults: %w", err)
	}
	bySetup, err := regexp.Compile(setupPattern)
	if err != nil {
		return nil, fmt.Errorf("-setups: %w", err)
	}
	var cells []cell
	for word := range strings.SplitSeq(seeds, ",") {
		seed, err := strconv.ParseUint(word, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("-seeds is %q; use comma-separated numbers, such as 1,2", seeds)
		}
		for _, f := range faults() {
			for _, setup := range f.setups {
				if byFault.MatchString(f.name) && bySetup.MatchString(setup) {
					cells = append(cells, cell{f.name, setup, seed})
				}
			}
		}
	}
	if len(cells) == 0 {
		return nil, fmt.Errorf("no cell matches -faults %q and -setups %q; -list shows all cells", faultPattern, setupPattern)
	}
	return cells, nil
}

func faultNamed(name string) fault {
	list := faults()
	return list[slices.IndexFunc(list, func(f fault) bool { return f.name == name })]
}
