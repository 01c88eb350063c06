package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var repository = os.DirFS("../..")

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// filesIn lists the project's own files below dir that have one of the extensions.
func filesIn(t *testing.T, dir string, extensions ...string) (files []string) {
	t.Helper()
	err := fs.WalkDir(repository, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == "bin" || name == ".git"):
			return fs.SkipDir
		case entry.Type().IsRegular() && name != "THIRD_PARTY_LICENSES.md" && slices.Contains(extensions, path.Ext(name)):
			files = append(files, name)
		}
		return nil
	})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d %v files in %s: %v", len(files), extensions, dir, err)
	}
	return files
}

// captures returns the first group of every match.
func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestGeneratedContentIsCurrent(t *testing.T) {
	files, err := generate(repository)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		if read(t, name) != want {
			t.Errorf("%s is out of date: run go run ./tools/docgen", name)
		}
	}
	for _, name := range filesIn(t, "docs", ".svg", ".go") {
		if files[name] == "" {
			t.Errorf("%s is neither a page nor a generated picture: remove it", name)
		}
	}
}

func generatePage(text string) (string, error) {
	files, err := generate(fstest.MapFS{"README.md": {Data: []byte(text)}, "docs": {Mode: fs.ModeDir}})
	return files["README.md"], err
}

func TestOnlyTheBlockIsReplaced(t *testing.T) {
	const before, after = "a\n<!-- generated: flags -->\n", "<!-- end -->\nb\n"
	if got, err := generatePage(before + "stale\n" + after); err != nil || got != before+flagTable()+after {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestInvalidDirectivesFail(t *testing.T) {
	for directive, want := range map[string]string{
		"flag":                "unknown directive",
		"keys rediss":         "no keys",
		"picture a":           "invalid sample",
		"picture a 60=1 30=2": "invalid sample",
		"picture a 60=1":      "must follow a YAML example",
		"flags -->\nprose\n<!-- generated: flags": "no <!-- end -->",
	} {
		_, err := generatePage("<!-- generated: " + directive + " -->\n<!-- end -->\n")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", directive, err, want)
		}
	}
}

func FuzzParseLoad(f *testing.F) {
	f.Add("60=240 120=0")
	f.Add("0=1")
	f.Fuzz(func(t *testing.T, samples string) {
		if load, err := parseLoad(samples); err == nil && load.Length <= 0 {
			t.Errorf("%q gives %v", samples, load)
		}
	})
}
