// Package compat checks that the Go API, flags, Redis keys and stored records of the last
// release still work. The files in testdata describe that release. Regenerate them only when
// making a release, with: go test ./test/compat -update
package compat

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "record this checkout as the last release")

// released returns the lines of a golden file. With -update it first writes current to it.
func released(t *testing.T, name string, current []string) []string {
	t.Helper()
	if *update {
		if err := os.WriteFile(filepath.Join("testdata", name), []byte(strings.Join(current, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return readLines(t, name)
}

func readLines(t *testing.T, name string) []string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(data)), "\n")
}

// goCommand runs go in the repository root. It passes on the build flags of this test, so that
// nothing is compiled a second time.
func goCommand(t *testing.T, verb string, args ...string) string {
	t.Helper()
	line := []string{verb}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-race" || s.Key == "-trimpath" {
				line = append(line, s.Key+"="+s.Value)
			}
		}
	}
	// go test reuses a cached result unless a file that the test itself looked at has changed.
	for _, dir := range []string{"cmd", "internal", "pkg"} {
		filepath.Walk("../../"+dir, func(_ string, _ os.FileInfo, err error) error { return err })
	}
	cmd := exec.Command("go", append(line, args...)...)
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func TestReleasedFlagsExist(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"scaler", "adapter"} {
		var flags []string
		help := goCommand(t, "run", "./cmd/"+program, "--help")
		for _, match := range regexp.MustCompile(`(?m)^ {1,8}(?:-\w, )?(--[\w-]+)`).FindAllStringSubmatch(help, -1) {
			flags = append(flags, match[1])
		}
		for name := range strings.SplitSeq(released(t, program+"-flags.txt", []string{strings.Join(flags, " ")})[0], " ") {
			if !slices.Contains(flags, name) {
				t.Errorf("%s --help no longer lists %q", program, name)
			}
		}
	}
}
