package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Every operator, with all its mutants.
func TestWeaveEveryOperator(t *testing.T) {
	for _, tt := range []struct {
		source string
		want   []string
	}{
		{
			"func f(a, b int) bool { return a < b }",
			[]string{"f: comparison: a < b -> a <= b", "f: comparison: a < b -> a >= b"},
		},
		{
			"func f(a, b int) bool { return a == b }",
			[]string{"f: comparison: a == b -> a != b", "f: comparison: a == b -> a <= b", "f: comparison: a == b -> a >= b"},
		},
		{
			"func f(a *int) bool { return a == nil }",
			[]string{"f: comparison: a == nil -> a != nil"},
		},
		{
			"func f(a, b bool) bool { return a && !b }",
			[]string{"f: logic: a && !b -> a || !b", "f: negation: a -> !a", "f: negation: b -> !b"},
		},
		{
			"func f(a int32) int32 { return a * 7 }",
			[]string{"f: arithmetic: a * 7 -> a / 7", "f: constant: 7 -> 8", "f: constant: 7 -> 6", "f: constant: 7 -> 0"},
		},
		{
			"func f(a, b int) int { return a / b }",
			[]string{"f: arithmetic: a / b -> a * b", "f: arithmetic: a / b -> a / b, rounded up"},
		},
		{
			"func f(a, b float64) float64 { return -(a / b) }",
			[]string{"f: arithmetic: -(a / b) -> (a / b)", "f: arithmetic: a / b -> a * b"},
		},
		{
			"func f() float64 { return 0.1 }",
			[]string{"f: constant: 0.1 -> 0", "f: constant: 0.1 -> 0.1*2"},
		},
		{ // 0 is one of the neighbours of 1
			"func f() (int, bool) { return 1, true }",
			[]string{"f: constant: 1 -> 2", "f: constant: 1 -> 0", "f: constant: true -> false"},
		},
		{
			"type colour string\nconst red, green colour = `r`, `g`\nfunc f() colour { return red }",
			[]string{"red: constant: `r` -> \"?\"", "red: constant: `g` -> \"?\"", "f: constant: red -> green"},
		},
		{
			"func f(a float64) int { return int(a) + int(math.Floor(a)) }",
			[]string{
				"f: arithmetic: int(a) + int(math.Floor(a)) -> int(a) - int(math.Floor(a))",
				"f: rounding: int(a) -> int(math.Ceil(a))", "f: rounding: int(a) -> int(math.Round(a))",
				"f: rounding: math.Floor(a) -> math.Ceil(a)", "f: rounding: math.Floor(a) -> math.Trunc(a)",
				"f: rounding: math.Floor(a) -> math.Round(a)",
			},
		},
		{
			"func f(a, b int) int { return max(a, b) }",
			[]string{"f: extreme: max(a, b) -> min(a, b)", "f: extreme: max(a, b) -> a", "f: extreme: max(a, b) -> b"},
		},
		{
			"func (p *point) f(a int) { p.x += a; p.x = a }\ntype point struct{ x int }",
			[]string{
				"point.f: statement: p.x += a -> nothing", "point.f: arithmetic: p.x += a -> p.x -= a",
				"point.f: statement: p.x = a -> nothing",
			},
		},
		{
			"func f(all []bool) { for _, a := range all { if a { continue }; panic(a) } }",
			[]string{
				"f: statement: if a {...} -> nothing", "f: negation: a -> !a", "f: statement: continue -> nothing",
				"f: statement: panic(a) -> nothing", "f: negation: a -> !a #2",
			},
		},
		{ // no length is below 0
			"func f(a string) bool { return len(a) == 0 }",
			[]string{"f: comparison: len(a) == 0 -> len(a) != 0", "f: constant: 0 -> 1", "f: constant: 0 -> -1"},
		},
		{ // nobody may read the 1
			"func f(err error) (int, error) { if err != nil { return 1, err }; return 1, nil }",
			[]string{
				"f: statement: if err != nil {...} -> nothing", "f: comparison: err != nil -> err == nil",
				"f: constant: 1 -> 2", "f: constant: 1 -> 0",
			},
		},
		{ // what a case of a select waits for stays; what it does does not
			"func f(a chan bool, b *int) { select { case <-a: *b = 1; default: } }",
			[]string{"f: statement: *b = 1 -> nothing", "f: constant: 1 -> 2", "f: constant: 1 -> 0"},
		},
		{ // the length of an array is changed where it is used only
			"const most = 3\nfunc f(a [most]int) int { return most }",
			[]string{"f: constant: most -> most+1", "f: constant: most -> most-1", "f: constant: most -> 0"},
		},
		{ // and so is a number that is used as several types
			"const most = 3\nfunc f(a float64) float64 { return a - most }",
			[]string{"f: arithmetic: a - most -> a + most", "f: constant: most -> most+1", "f: constant: most -> most-1", "f: constant: most -> 0"},
		},
		{ // a capacity, a key and a type are no constants that anything depends on
			"func f() []int { _ = [3]int{2: 5}; return make([]int, 4, 9) }",
			[]string{
				"f: statement: _ = [3]int{2: 5} -> nothing", "f: constant: 5 -> 6", "f: constant: 5 -> 4", "f: constant: 5 -> 0",
				"f: constant: 4 -> 5", "f: constant: 4 -> 3", "f: constant: 4 -> 0",
			},
		},
	} {
		pkg := weaveSource(t, "package p\n\nimport \"math\"\n\nvar _ = math.Ceil\n\n"+tt.source+"\n")
		var got []string
		for _, m := range pkg.Mutants {
			got = append(got, m.Identity())
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s\ngot:\n%s\nwant:\n%s", tt.source, strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
		}
	}
}

func weaveSource(t *testing.T, source string) woven {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	pkg, err := weavePackage(dir)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

func TestSurvivorsAreFoundAndScored(t *testing.T) {
	results, err := mutate(t.Context(), "testdata/tiny", regexp.MustCompile(`Most|Clip|Pages|Positive|-> steps--|n-- -> nothing`), 2)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if report(&out, "tiny", results, 10) != nil || report(&out, "tiny", results, 90) == nil || !strings.Contains(out.String(), "-> n >= Most") {
		t.Errorf("want the survivors, and a failure at 90%% but not at 10%%:\n%s", &out)
	}
	caught := map[string]string{}
	for _, r := range results {
		caught[r.Identity()] = r.killedBy
	}
	for identity, want := range map[string]string{
		"Most: constant: 10 -> 11":                                         "TestClip",
		"Clip: comparison: n > Most -> n <= Most":                          "TestClip",
		"Clip: comparison: n > Most -> n >= Most":                          "",
		"Clip: statement: if n > Most {...} -> nothing":                    "TestClip",
		"Pages: rounding: math.Ceil(lines / 10) -> math.Floor(lines / 10)": "",
		"Pages: constant: 10 -> 11":                                        "",
		"Pages: constant: 10 -> 9":                                         "TestPages",
		"Countdown: statement: n-- -> nothing":                             "timeout",
		"Countdown: arithmetic: steps++ -> steps--":                        "TestCountdown",
		"Positive: logic: n != nil && *n > 0 -> n != nil || *n > 0":        "",
	} {
		if got, ok := caught[identity]; !ok || got != want {
			t.Errorf("%s: caught by %q (tried: %v), not by %q", identity, got, ok, want)
		}
	}
}
