package manifest

import (
	"slices"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

func shallowCopy(n *yaml.Node) *yaml.Node {
	c := *n
	c.Content = slices.Clone(n.Content)
	return &c
}

// childIndex returns the position in Content of a field's value or a list item, or -1.
func childIndex(n *yaml.Node, name string) int {
	if n.Kind == yaml.SequenceNode {
		if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(n.Content) {
			return i
		}
		return -1
	}
	for i := 0; i < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return i + 1
		}
	}
	return -1
}

// equal compares values, and ignores comments, styles and the order of fields.
func equal(a, b *yaml.Node) bool {
	switch {
	case a == b:
		return true
	case a == nil || b == nil || a.Kind != b.Kind || len(a.Content) != len(b.Content):
		return false
	case a.Kind == yaml.ScalarNode:
		return a.ShortTag() == b.ShortTag() && (a.Value == b.Value || a.ShortTag() == yaml.NodeTagNull)
	case a.Kind == yaml.SequenceNode:
		return slices.EqualFunc(a.Content, b.Content, equal)
	}
	for i := 0; i < len(a.Content); i += 2 {
		if j := childIndex(b, a.Content[i].Value); j < 0 || !equal(a.Content[i+1], b.Content[j]) {
			return false
		}
	}
	return true
}

// expand resolves aliases and merge keys. Unlike kyaml's DeAnchor, it leaves its input
// unchanged and rejects cycles.
func (d *document) expand(n *yaml.Node) (*yaml.Node, error) {
	e := expander{document: d, budget: 20*len(d.text) + 1000}
	return e.node(n, 0)
}

const maxDepth = 500

type expander struct {
	*document
	budget int
}

func (e *expander) node(n *yaml.Node, depth int) (*yaml.Node, error) {
	if e.budget--; e.budget < 0 || depth > maxDepth {
		return nil, e.errorAt(n.Line, "the YAML is circular or nested too deeply", "replace the aliases with their values")
	}
	if n.Kind == yaml.AliasNode {
		return e.node(n.Alias, depth+1)
	}
	out := n
	if n.Anchor != "" {
		out = shallowCopy(n)
		out.Anchor = ""
	}
	for i, child := range n.Content {
		expanded, err := e.node(child, depth+1)
		if err != nil {
			return nil, err
		}
		if expanded != child {
			if out == n {
				out = shallowCopy(n)
			}
			out.Content[i] = expanded
		}
	}
	if n.Kind == yaml.MappingNode {
		return e.mapping(out)
	}
	return out, nil
}

func (e *expander) mapping(n *yaml.Node) (*yaml.Node, error) {
	plain, seen := true, map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		switch {
		case key.Kind == yaml.MappingNode: // {{ x }} is a mapping with a mapping as its key
			return nil, e.unrendered(key.Line)
		case seen[key.Value] && key.Value == "kind":
			return nil, e.errorAt(key.Line, "kind is set twice", "separate objects with a --- line")
		}
		plain = plain && !seen[key.Value] && key.Tag != yaml.MergeTag
		seen[key.Value] = true
	}
	if plain {
		return n, nil
	}
	out := *n
	out.Content = nil
	merge(&out, n)
	return &out, nil
}

// merge copies fields as kubectl reads them: a later one wins, even if it comes from <<.
func merge(into, from *yaml.Node) {
	if from.Kind == yaml.SequenceNode {
		for _, item := range slices.Backward(from.Content) {
			merge(into, item)
		}
		return
	}
	for field := range slices.Chunk(from.Content, 2) {
		switch i := childIndex(into, field[0].Value); {
		case field[0].Tag == yaml.MergeTag:
			merge(into, field[1])
		case i >= 0:
			into.Content[i] = field[1]
		default:
			into.Content = append(into.Content, field...)
		}
	}
}
