package manifest

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"
)

const contextLines = 3

// Diff writes the edits as a unified diff. It compares object by object and formats the hunks
// itself, because udiff needs quadratic time for a file with many edits.
func Diff(w io.Writer, files []*File) error {
	out := bufio.NewWriter(w)
	for _, f := range files {
		if !f.Changed() {
			continue
		}
		lines := make([][]string, len(f.documents))
		err := f.eachDocument(func(i int, d *document) (err error) {
			lines[i], err = d.diff()
			return err
		})
		if err != nil {
			return fmt.Errorf("compare %s: %w", f.Name, err)
		}
		fmt.Fprintf(out, "--- %s\n+++ %[1]s\n", f.Name)
		writeHunks(out, slices.Concat(lines...))
	}
	return out.Flush()
}

// diff returns all lines of the document, each marked with a space, - or +.
func (d *document) diff() (lines []string, err error) {
	var edited document
	if edited.text, err = d.render(); err != nil {
		return nil, err
	}
	before, after := []string{d.text}, []string{edited.text}
	if len(d.objects) > 1 && edited.parse() == nil {
		if a, b := d.cutAtObjects(), edited.cutAtObjects(); len(a) == len(b) {
			before, after = a, b
		}
	}
	add := func(mark, text string) {
		for line := range strings.Lines(text) {
			lines = append(lines, mark+line)
		}
	}
	for i, text := range before {
		done := 0
		for _, e := range udiff.Lines(text, after[i]) {
			add(" ", text[done:e.Start])
			add("-", text[e.Start:e.End])
			add("+", e.New)
			done = e.End
		}
		add(" ", text[done:])
	}
	return lines, nil
}

func (d *document) cutAtObjects() []string {
	var parts []string
	lines, done := strings.SplitAfter(d.text, "\n"), 0
	for _, o := range d.objects {
		start := min(max(done, o.node.Line-1), len(lines))
		parts, done = append(parts, strings.Join(lines[done:start], "")), start
	}
	return append(parts, strings.Join(lines[done:], ""))
}

func writeHunks(w io.Writer, lines []string) {
	shown := func(i int) bool {
		near := lines[max(0, i-contextLines):min(len(lines), i+contextLines+1)]
		return i < len(lines) && slices.ContainsFunc(near, func(line string) bool { return line[0] != ' ' })
	}
	for i, from, to := 0, 1, 1; i < len(lines); i, from, to = i+1, from+1, to+1 {
		if !shown(i) {
			continue
		}
		start, marks := i, map[byte]int{}
		for ; shown(i); i++ {
			marks[lines[i][0]]++
		}
		before, after := marks[' ']+marks['-'], marks[' ']+marks['+']
		fmt.Fprintf(w, "@@ -%d,%d +%d,%d @@\n", from, before, to, after)
		for _, line := range lines[start:i] {
			fmt.Fprint(w, line)
			if !strings.HasSuffix(line, "\n") {
				fmt.Fprint(w, "\n\\ No newline at end of file\n")
			}
		}
		from, to = from+before, to+after
	}
}
