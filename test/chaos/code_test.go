package main

import (
	"os"
	"testing"
	"testing/fstest"
)

// TestCodeOf: results count until something changes that the programs are compiled from, wherever
// the checkout is.
func TestCodeOf(t *testing.T) {
	files := map[string]string{
		"go.mod":                "module example\n",
		"cmd/scaler/main.go":    "package main\nimport _ \"example/pkg/used\"\n",
		"cmd/adapter/main.go":   "package main\n",
		"pkg/used/used.go":      "package used\n",
		"pkg/used/used_test.go": "package used\n",
		"pkg/other/other.go":    "package other\n",
	}
	after := func(changed string) string {
		checkout, tree := t.TempDir(), fstest.MapFS{}
		for path, text := range files {
			if path == changed {
				text += "const changed = true\n"
			}
			tree[path] = &fstest.MapFile{Data: []byte(text)}
		}
		if err := os.CopyFS(checkout, tree); err != nil {
			t.Fatal(err)
		}
		code, err := codeOf(t.Context(), checkout)
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	before := after("")
	for path, want := range map[string]bool{"cmd/adapter/main.go": true, "pkg/used/used.go": true, "pkg/used/used_test.go": false, "pkg/other/other.go": false} {
		if other := after(path) != before; other != want {
			t.Errorf("%s changed: other code %v, want %v", path, other, want)
		}
	}
}
