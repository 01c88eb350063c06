package main

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```") //nolint:gocritic // with (?m), ^ starts a line
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

func prose(t *testing.T, page string) string {
	t.Helper()
	return fencedBlock.ReplaceAllString(read(t, page), "")
}

// resolves reports whether a file exists and has the anchor, as GitHub derives it from a heading.
func resolves(t *testing.T, link string) bool {
	t.Helper()
	file, anchor, _ := strings.Cut(link, "#")
	if _, err := fs.Stat(repository, file); err != nil || anchor == "" {
		return err == nil
	}
	for _, heading := range captures(`(?m)^#+ (.*)$`, prose(t, file)) {
		if anchor == strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading), ""), " ", "-") {
			return true
		}
	}
	return false
}

func TestLinksResolve(t *testing.T) {
	for _, page := range filesIn(t, ".", ".md") {
		for _, link := range captures(`\]\(([^):\s]+)\)`, prose(t, page)) {
			if strings.HasPrefix(link, "#") {
				link = path.Base(page) + link
			}
			if !resolves(t, path.Join(path.Dir(page), link)) {
				t.Errorf("%s: broken link %s", page, link)
			}
		}
	}
}

func TestDocsPathsInCodeResolve(t *testing.T) {
	for _, file := range filesIn(t, ".", ".go", ".yaml", ".yml", ".json", ".txt", ".tpl", "") {
		for _, link := range captures(`docs/([\w/-]+\.md(?:#[\w-]+)?)`, read(t, file)) {
			if !resolves(t, "docs/"+link) {
				t.Errorf("%s: docs/%s does not exist", file, link)
			}
		}
	}
}
