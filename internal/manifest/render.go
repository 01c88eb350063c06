package manifest

import (
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

func (d *document) changed() bool { return !equal(d.original, d.edited) }

func (d *document) render() (out string, err error) {
	if !d.changed() {
		return d.text, nil
	}
	text, hasMark := strings.CutPrefix(strings.ReplaceAll(d.text, "\r\n", "\n"), byteOrderMark)
	if d.isJSON() {
		out, err = renderJSON(d.edited, text)
	} else {
		out, err = d.renderYAML(text)
	}
	if strings.Contains(d.text, "\r\n") {
		out = strings.ReplaceAll(out, "\n", "\r\n")
	}
	if hasMark {
		out = byteOrderMark + out
	}
	return out, err
}

// renderYAML rewrites only the edited fields, because an encoder drops blank lines and
// changes indentation. If the result does not parse to the edited tree, as after an edit
// inside an anchor, it encodes the whole document.
func (d *document) renderYAML(text string) (string, error) {
	s := splicer{
		lines: strings.Split(text, "\n"),
		style: &yaml.EncoderOptions{SeqIndent: yaml.SequenceIndentStyle(yaml.DeriveSeqIndentStyle(text))},
	}
	if lines, ok := s.block(d.written.Content[0], d.original, d.edited, 0, len(s.lines)); ok {
		spliced := strings.Join(lines, "\n")
		for _, candidate := range []string{spliced, spliced + "\n"} { // a final block scalar needs its newline
			if check := (document{text: candidate}); check.parse() == nil && equal(check.original, d.edited) {
				return candidate, nil
			}
		}
	}
	root := *d.written
	root.Content = []*yaml.Node{d.edited}
	out, err := yaml.MarshalWithOptions(unfolded(&root), s.style)
	if isSeparator(text) {
		return "---\n" + string(out), err
	}
	return string(out), err
}

// unfolded writes > scalars as |, because the encoder adds line breaks to indented > text.
func unfolded(n *yaml.Node) *yaml.Node {
	n = shallowCopy(n)
	if n.Style == yaml.FoldedStyle {
		n.Style = yaml.LiteralStyle
	}
	for i, child := range n.Content {
		n.Content[i] = unfolded(child)
	}
	return n
}

type splicer struct {
	lines []string
	style *yaml.EncoderOptions
}

// entry is a field or list item in the text: lines start to end, with its key or dash at
// column indent.
type entry struct {
	start, end, indent int
	name               string
	value              *yaml.Node
}

// entries locates the children of a block mapping or list within lines from to to.
func (s splicer) entries(n *yaml.Node, from, to int) []entry {
	width := 1
	if n.Kind == yaml.MappingNode {
		width = 2
	}
	entries := make([]entry, len(n.Content)/width)
	for i := range slices.Backward(entries) {
		first := n.Content[i*width]
		e := entry{first.Line - 1, to, first.Column - 1, first.Value, n.Content[(i+1)*width-1]}
		if e.start < from || e.start >= to || e.indent > len(s.lines[e.start]) {
			return nil
		}
		if n.Kind == yaml.SequenceNode {
			for e.start > from && !strings.HasPrefix(strings.TrimSpace(s.lines[e.start]), "-") {
				e.start--
			}
			e.indent = max(0, strings.Index(s.lines[e.start], "-"))
		}
		for e.end > e.start+1 && isFiller(s.lines[e.end-1], e.indent) {
			e.end--
		}
		entries[i], to = e, e.start
	}
	return entries
}

// isFiller reports whether a line after an entry is not part of it. Indented comments are.
func isFiller(line string, indent int) bool {
	text := strings.TrimSpace(line)
	return text == "" || line == "..." || text[0] == '#' && strings.Index(line, "#") <= indent
}

// block returns the new text for lines from to to, which hold the node written.
func (s splicer) block(written, original, edited *yaml.Node, from, to int) ([]string, bool) {
	if written.Kind != edited.Kind || written.Style&yaml.FlowStyle != 0 || len(edited.Content) == 0 {
		return nil, false
	}
	entries := s.entries(written, from, to)
	if len(entries) == 0 {
		return nil, false
	}
	rewrite := s.fields
	if written.Kind == yaml.SequenceNode {
		rewrite = s.items
	}
	texts, added := rewrite(entries, original, edited)
	if texts[0] == nil && strings.Contains(s.prefix(entries[0]), "-") { // the item's dash would be lost
		return nil, false
	}
	var out []string
	for i, e := range entries {
		out = append(append(out, s.lines[from:e.start]...), texts[i]...)
		from = e.end
	}
	indent := strings.Repeat(" ", entries[0].indent)
	return slices.Concat(out, s.encode(edited.Kind, indent, added...), s.lines[from:to]), true
}

// fields returns the new lines of each entry, and the keys and values to append.
func (s splicer) fields(entries []entry, original, edited *yaml.Node) (texts [][]string, added []*yaml.Node) {
	texts = make([][]string, len(entries))
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.name == "<<" }); i >= 0 {
		texts[i] = s.lines[entries[i].start:entries[i].end]
	}
	for field := range slices.Chunk(edited.Content, 2) {
		key := field[0]
		i := slices.IndexFunc(entries, func(e entry) bool {
			return e.name == key.Value || e.start == key.Line-1 && childIndex(edited, e.name) < 0
		})
		switch j := childIndex(original, key.Value); {
		case i >= 0 && j >= 0:
			texts[i] = s.entry(entries[i], original.Content[j], yaml.MappingNode, field...)
		case i >= 0: // renamed
			texts[i] = s.encode(yaml.MappingNode, s.prefix(entries[i]), field...)
		case j < 0 || !equal(original.Content[j], field[1]):
			added = append(added, field...)
		}
	}
	return texts, added
}

// items is fields for a list.
func (s splicer) items(entries []entry, original, edited *yaml.Node) (texts [][]string, added []*yaml.Node) {
	texts, added = make([][]string, len(entries)), edited.Content
	for i, e := range entries {
		removed := len(added) == 0 || len(added) < len(entries)-i && added[0].Line != original.Content[i].Line
		if !removed {
			texts[i], added = s.entry(e, original.Content[i], yaml.SequenceNode, added[0]), added[1:]
		}
	}
	return texts, added
}

func (s splicer) entry(e entry, original *yaml.Node, parent yaml.Kind, nodes ...*yaml.Node) []string {
	edited := nodes[len(nodes)-1]
	if equal(original, edited) {
		return s.lines[e.start:e.end]
	}
	if lines, ok := s.block(e.value, original, edited, e.start, e.end); ok {
		return lines
	}
	return s.encode(parent, s.prefix(e), nodes...)
}

// prefix is an entry's indentation, which includes the dash for the first field of an item.
func (s splicer) prefix(e entry) string { return s.lines[e.start][:e.indent] }

func (s splicer) encode(parent yaml.Kind, prefix string, nodes ...*yaml.Node) []string {
	if len(nodes) == 0 {
		return nil
	}
	n := unfolded(&yaml.Node{Kind: parent, Content: nodes})
	for _, child := range n.Content {
		child.HeadComment, child.FootComment = "", "" // their lines stay in the text
	}
	text, err := yaml.MarshalWithOptions(n, s.style)
	if err != nil {
		return nil // fails the check in renderYAML, which then reports the error
	}
	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	for i, line := range lines {
		lines[i], prefix = prefix+line, strings.Repeat(" ", len(prefix))
	}
	return lines
}
