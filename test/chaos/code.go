package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// madeOf has go list print what a package is made of: the paths of its files if it is ours, else
// the version of its module.
const madeOf = `{{with .Module}}{{if .Main}}{{range $.GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{else}}{{.}}{{end}}{{end}}`

// codeOf is a fingerprint of what the scaler and the adapter of a checkout are compiled from. A
// commit would not do: the one that adds the results is another, and a change that is being tried
// has none.
func codeOf(ctx context.Context, checkout string) (string, error) {
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-f", madeOf, "./cmd/scaler", "./cmd/adapter")
	list.Dir, list.Stderr = checkout, os.Stderr
	out, err := list.Output()
	if err != nil {
		return "", fmt.Errorf("list the programs' sources: %w", err)
	}
	hash := sha256.New()
	for line := range strings.SplitSeq(string(out), "\n") {
		content := []byte(line)
		if filepath.IsAbs(line) {
			if content, err = os.ReadFile(line); err != nil {
				return "", fmt.Errorf("read the programs' sources: %w", err)
			}
		}
		hash.Write(content)
	}
	return hex.EncodeToString(hash.Sum(nil)[:6]), nil
}
