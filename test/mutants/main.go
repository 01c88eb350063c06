// Command mutants runs mutation tests: it changes one operator, constant or statement at a time
// and checks that a test fails. Run it from the repository root:
//
//	go run ./test/mutants                                # the decision and state packages
//	go run ./test/mutants -only limit.go pkg/algorithm
//
// It prints the surviving mutants and a score per package, and exits with status 1 if a score is
// below -min-score. Some mutants do not change behavior, so 100% is out of reach.
//
// The checkout is not modified. All mutants of a package are compiled into one test binary, and
// an environment variable selects the active one. A crash or a timeout counts as a failed test.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
)

// alsoTestedBy lists the default packages, each with the other packages whose tests cover it.
var alsoTestedBy = map[string][]string{
	"pkg/activation":                {"pkg/decision", "pkg/scaling"},
	"pkg/algorithm":                 {"pkg/decision", "test/conformance"},
	"pkg/decision":                  {"pkg/scaling"},
	"pkg/scaling":                   nil,
	"pkg/scaling/internal/fetch":    {"pkg/scaling"},
	"pkg/scaling/internal/keystate": {"pkg/scaling"},
	"pkg/scaling/internal/registry": {"pkg/scaling"},
	"pkg/store/memstore":            nil,
	"pkg/store/redisstore":          nil,
	"pkg/watch":                     nil,
}

func main() {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt)
	err := command(ctx)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func command(ctx context.Context) error {
	only := flag.String("only", "", "run only the mutants whose file, function or change matches this `regexp`")
	workers := flag.Int("workers", runtime.NumCPU(), "number of mutants to run at once")
	minScore := flag.Float64("min-score", 90, "fail if the tests kill less than this `percentage` of a package's mutants")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "Usage: go run ./test/mutants [flags] [package directories]")
		flag.PrintDefaults()
	}
	flag.Parse()
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	packages := flag.Args()
	if len(packages) == 0 {
		packages = slices.Sorted(maps.Keys(alsoTestedBy))
	}
	var outcomes []error
	for _, pkg := range packages {
		results, err := mutate(ctx, filepath.Clean(pkg), pattern, max(1, *workers))
		if err != nil {
			return fmt.Errorf("%s: %w", pkg, err)
		}
		if len(results) > 0 {
			outcomes = append(outcomes, report(os.Stdout, pkg, results, *minScore))
		}
	}
	if len(outcomes) == 0 {
		return fmt.Errorf("no mutant matches -only %q", *only)
	}
	return errors.Join(outcomes...)
}

// report prints the survivors and the score, and returns an error if the score is too low.
func report(out io.Writer, pkg string, results []result, minScore float64) error {
	killed := len(results)
	for _, r := range results {
		if r.killedBy == "" {
			killed--
			fmt.Fprintf(out, "survived: %s\n\t%s\n", r.mutant, r.Source)
		}
	}
	score := 100 * float64(killed) / float64(len(results))
	fmt.Fprintf(out, "%s: %d of %d mutants killed (%.1f%%)\n", pkg, killed, len(results), score)
	if score < minScore {
		return fmt.Errorf("%s: score %.1f%% is below %g%%; add tests for the survivors", pkg, score, minScore)
	}
	return nil
}
