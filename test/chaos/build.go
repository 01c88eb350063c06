package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// programs are the paths of the binaries under test.
type programs struct {
	scaler, adapter string
	// newScaler and newAdapter write the next record version, and read the current one.
	newScaler, newAdapter string
	// wrongClock is a scaler whose wall clock is offset by clockSetting.
	wrongClock string
}

// The variants of the binaries that some faults need.
const (
	nextLayout = "next"
	faultClock = "clock"
)

// build compiles the binaries and the requested variants into dir.
func build(ctx context.Context, dir string, variants map[string]bool) (p programs, err error) {
	compile := func(program, variant string) string {
		if err != nil || variant != "" && !variants[variant] {
			return ""
		}
		path, replace := filepath.Join(dir, program+variant), ""
		if variant != "" {
			if replace, err = overlay(dir, variant); err != nil {
				return ""
			}
		}
		cmd := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-overlay", replace, "-o", path, "./cmd/"+program)
		if out, failure := cmd.CombinedOutput(); failure != nil {
			err = fmt.Errorf("build %s: %w\n%s", path, failure, out)
		}
		return path
	}
	p.scaler, p.adapter = compile("scaler", ""), compile("adapter", "")
	p.newScaler, p.newAdapter = compile("scaler", nextLayout), compile("adapter", nextLayout)
	p.wrongClock = compile("scaler", faultClock)
	return p, err
}

var (
	recordVersion = regexp.MustCompile(`\bRecordVersion = \d+`)
	clockCall     = regexp.MustCompile(`\btime\.(Now|Since|Until)\b`)
	packageClause = regexp.MustCompile(`(?m)^package \w+`)
)

// overlay writes the edited source files of a variant, and returns the argument for go build -overlay.
func overlay(dir, variant string) (string, error) {
	replace := map[string]string{}
	write := func(path, text string) error {
		replace[path] = filepath.Join(dir, variant+"-"+strings.ReplaceAll(path, "/", "-"))
		return os.WriteFile(replace[path], []byte(text), 0o600)
	}
	edit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		content, err := os.ReadFile(path)
		switch text := string(content); {
		case variant == nextLayout && recordVersion.MatchString(text):
			return write(path, recordVersion.ReplaceAllString(text, "$0 + 1"))
		case variant == faultClock && clockCall.MatchString(text) && strings.Contains(text, `"time"`+"\n"):
			return errors.Join(
				write(path, clockCall.ReplaceAllString(text, "skewed$1")+"var _ time.Time\n"),
				write(filepath.Join(filepath.Dir(path), "skewed.go"), packageClause.FindString(text)+skewedClock))
		}
		return err
	}
	if err := errors.Join(filepath.WalkDir("cmd", edit), filepath.WalkDir("internal", edit), filepath.WalkDir("pkg", edit)); err != nil {
		return "", err
	}
	if len(replace) == 0 {
		return "", fmt.Errorf("variant %q changes no source file; update its pattern in test/chaos/build.go", variant)
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	path := filepath.Join(dir, variant+".json")
	return path, errors.Join(err, os.WriteFile(path, list, 0o600))
}

// skewedClock replaces the clock in Dashpot's own packages; editing package time would recompile
// every dependency. Time.Add would also move the monotonic reading, which a wrong wall clock does not.
const skewedClock = `
import ("os"; "time"; "unsafe")

var skewedBy, _ = time.ParseDuration(os.Getenv("CHAOS_CLOCK"))

func skewedNow() time.Time {
	now := time.Now()
	t := now.Add(skewedBy)
	(*[2]int64)(unsafe.Pointer(&t))[1] -= int64(skewedBy)
	if t.Sub(now) != 0 || t.Round(0).Sub(now) != skewedBy {
		panic("the layout of time.Time changed; update test/chaos/build.go")
	}
	return t
}

func skewedSince(t time.Time) time.Duration { return skewedNow().Sub(t) }
func skewedUntil(t time.Time) time.Duration { return t.Sub(skewedNow()) }
`

// clockSetting is the environment variable that offsets the wall clock of programs.wrongClock.
func clockSetting(by time.Duration) string { return "CHAOS_CLOCK=" + by.String() }
