package lint

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

// A fixture marks each line that has a finding with "# want RULE: part of the message or fix".
func TestFindings(t *testing.T) {
	files, err := manifest.Read([]string{"testdata"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		findings, _ := Check(t.Context(), file.Objects)
		data, _ := os.ReadFile(file.Name)
		for i, line := range strings.Split(string(data), "\n") {
			for _, want := range strings.Split(line, " # want ")[1:] {
				rule, text, _ := strings.Cut(want, ": ")
				at := slices.IndexFunc(findings, func(f Finding) bool {
					return f.Line == i+1 && f.Name == rule && f.Fix != "" && strings.Contains(f.Message+f.Fix, text)
				})
				if at < 0 {
					t.Errorf("%s:%d: missing %s", file.Name, i+1, want)
					continue
				}
				findings = slices.Delete(findings, at, at+1)
			}
		}
		for _, f := range findings {
			t.Errorf("unexpected %+v", f)
		}
	}
}

func TestExamplesHaveNoErrors(t *testing.T) {
	dirs, _ := filepath.Glob("../../examples/*/workload.yaml")
	if len(dirs) == 0 {
		t.Fatal("no examples found")
	}
	for _, workload := range dirs {
		files, err := manifest.Read([]string{filepath.Dir(workload)}, nil)
		if err != nil {
			t.Fatal(err)
		}
		findings, _ := Check(t.Context(), manifest.Objects(files))
		for _, f := range findings {
			if f.Severity == Error {
				t.Errorf("%+v", f)
			}
		}
	}
}
