// Command docgen updates the reference tables and pictures of the manual. Run it in the
// repository root:
//
//	go run ./tools/docgen
//
// It replaces the text between <!-- generated: DIRECTIVE --> and <!-- end -->. The
// directives are:
//
//	keys TYPE [EXCEPT]     metadata keys of a source, without those of the source EXCEPT
//	common-keys            metadata keys of every trigger
//	flags                  flags shared by the scaler and the adapter
//	metrics                Prometheus metrics
//	crd FIELD              fields of a StabilizedMetric's spec or status
//	picture NAME S=V ...   simulation of the preceding YAML example, where the metric
//	                       value is V from second S on; the last S ends the picture
package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/source"
)

var generatedBlock = regexp.MustCompile(`(?ms)^<!-- generated: ([^\n]*) -->\n(.*?)^<!-- end -->`) //nolint:gocritic // with (?m), ^ starts a line

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "docgen:", err)
		os.Exit(1)
	}
}

func run() error {
	files, err := generate(os.DirFS("."))
	if err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			return err
		}
	}
	return nil
}

type generator struct {
	root    fs.FS
	sources *source.Table
	files   map[string]string
}

// generate returns the up-to-date content of every page and picture, by path.
func generate(root fs.FS) (map[string]string, error) {
	g := generator{root: root, sources: source.New(source.Options{}), files: map[string]string{}}
	defer g.sources.Close()
	pages := []string{"README.md"}
	err := fs.WalkDir(root, "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" {
			pages = append(pages, name)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list the pages (run docgen in the repository root): %w", err)
	}
	for _, page := range pages {
		if err := g.updatePage(page); err != nil {
			return nil, fmt.Errorf("%s: %w", page, err)
		}
	}
	return g.files, nil
}

func (g generator) updatePage(page string) error {
	content, err := fs.ReadFile(g.root, page)
	if err != nil {
		return err
	}
	text := string(content)
	blocks := generatedBlock.FindAllStringSubmatchIndex(text, -1)
	// Without this check, a missing end marker would delete the prose up to the next one.
	if len(blocks) != strings.Count(text, "<!-- generated:") {
		return errors.New("a generated block has no <!-- end --> line")
	}
	var out strings.Builder
	copied := 0
	for _, at := range blocks {
		directive := text[at[2]:at[3]]
		block, err := g.render(directive, page, text[:at[0]])
		if err != nil {
			return fmt.Errorf("%q: %w", directive, err)
		}
		out.WriteString(text[copied:at[4]] + block)
		copied = at[5]
	}
	g.files[page] = out.String() + text[copied:]
	return nil
}

func (g generator) render(directive, page, preceding string) (string, error) {
	kind, args, _ := strings.Cut(directive, " ")
	switch kind {
	case "keys":
		return g.sourceKeyTable(args)
	case "common-keys":
		return keyTable(policy.Keys()), nil
	case "flags":
		return flagTable(), nil
	case "metrics":
		return metricTable()
	case "crd":
		return g.crdTable(args)
	case "picture":
		return g.picture(args, page, preceding)
	}
	return "", errors.New("unknown directive; go doc ./tools/docgen lists them")
}
