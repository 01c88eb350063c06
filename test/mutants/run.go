package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"path/filepath"
	"regexp"

	"golang.org/x/sync/errgroup"
)

type result struct {
	mutant
	// killedBy names the test that failed. It is empty for a survivor.
	killedBy string
}

// mutate runs the package's own tests on each selected mutant, then other packages' tests on the survivors.
func mutate(ctx context.Context, dir string, selected *regexp.Regexp, workers int) ([]result, error) {
	pkg, err := weavePackage(dir)
	if err != nil {
		return nil, err
	}
	work, err := os.MkdirTemp("", "mutants-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(work) }()
	overlay, err := writeOverlay(work, pkg.Files)
	if err != nil {
		return nil, err
	}
	var results []result
	for _, m := range pkg.Mutants {
		if selected.MatchString(m.String()) && filepath.Base(m.File) != "explain.go" { // wording decides nothing
			results = append(results, result{mutant: m})
		}
	}
	for _, tests := range append([]string{dir}, alsoTestedBy[dir]...) {
		if err := testSurvivors(ctx, tests, overlay, results, workers); err != nil {
			return nil, err
		}
	}
	return results, ctx.Err()
}

// testSurvivors runs the tests in dir on the mutants that no test has killed yet.
func testSurvivors(ctx context.Context, dir, overlay string, results []result, workers int) error {
	var survivors []*result
	for i := range results {
		if results[i].killedBy == "" {
			survivors = append(survivors, &results[i])
		}
	}
	if files, err := filepath.Glob(filepath.Join(dir, "*_test.go")); len(files) == 0 || len(survivors) == 0 {
		return err
	}
	log.Printf("running the tests of %s on %d mutants", dir, len(survivors))
	p, err := buildTests(ctx, dir, overlay)
	if err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(workers)
	for _, r := range survivors {
		group.Go(func() (err error) {
			r.killedBy, err = p.catch(ctx, r.mutant)
			return err
		})
	}
	return group.Wait()
}

// writeOverlay writes the files of the woven package and the overlay that puts them in
// the place of those in the checkout.
func writeOverlay(work string, files map[string]string) (string, error) {
	replace := map[string]string{}
	for path, content := range files {
		replace[path] = filepath.Join(work, filepath.Base(path))
		if err := os.WriteFile(replace[path], []byte(content), 0o600); err != nil {
			return "", err
		}
	}
	content, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(work, "overlay.json")
	return path, os.WriteFile(path, content, 0o600)
}
