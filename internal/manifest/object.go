package manifest

import (
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Object is one Kubernetes object, with YAML aliases expanded. Its methods take a path of
// field names and list indexes, such as "spec", "triggers", "0".
type Object struct {
	File                              string
	APIVersion, Kind, Namespace, Name string

	node     *yaml.Node
	document *document
}

// String returns the kind and name, as in "ScaledObject shop/worker".
func (o *Object) String() string { return o.Kind + " " + path.Join(o.Namespace, o.Name) }

// Get returns the node at a path, or nil. Nodes are shared, so change them only with Set.
func (o *Object) Get(path ...string) *yaml.Node {
	n := o.node
	for _, name := range path {
		i := childIndex(n, name)
		if i < 0 {
			return nil
		}
		n = n.Content[i]
	}
	return n
}

// Text returns the scalar at a path, or "".
func (o *Object) Text(path ...string) string {
	if n := o.Get(path...); n != nil && n.Tag != yaml.NodeTagNull {
		return n.Value
	}
	return ""
}

// Line returns the file's line for a path, or for its closest parent that exists.
func (o *Object) Line(path ...string) int { return o.document.offset + Line(o.node, path...) }

// Line is Object.Line for a node that Value returned.
func Line(n *yaml.Node, path ...string) int {
	line := n.Line
	for _, name := range path {
		i := childIndex(n, name)
		if i < 0 {
			break
		}
		line = n.Content[i].Line
		if n.Kind == yaml.MappingNode {
			line = n.Content[i-1].Line
		}
		n = n.Content[i]
	}
	return line
}

// Set writes a value, and creates missing parent mappings. An index past the end of a list,
// or "-", appends.
func (o *Object) Set(value *yaml.Node, path ...string) { *o.node = *with(o.node, value, path) }

// Delete removes a field or list item, if it exists.
func (o *Object) Delete(path ...string) {
	if o.Get(path...) != nil {
		o.Set(nil, path...)
	}
}

// Rename changes the last name of a path. The field keeps its position and comments.
func (o *Object) Rename(name string, path ...string) {
	if o.Get(path...) == nil {
		return
	}
	last := len(path) - 1
	parent := shallowCopy(o.Get(path[:last]...))
	i := childIndex(parent, path[last]) - 1
	parent.Content[i] = shallowCopy(parent.Content[i])
	parent.Content[i].Value = name
	o.Set(parent, path[:last]...)
}

// Edit calls edit and reports whether it changed the object. An error undoes its changes.
func (o *Object) Edit(edit func() error) (changed bool, err error) {
	before := *o.node
	if err := edit(); err != nil || equal(&before, o.node) {
		*o.node = before
		return false, err
	}
	return true, nil
}

// with copies the nodes along a path, so that an edit cannot leak through an alias.
func with(n, value *yaml.Node, path []string) *yaml.Node {
	if len(path) == 0 {
		if n != nil && n.Kind == yaml.ScalarNode && value.Kind == yaml.ScalarNode {
			value = shallowCopy(value)
			value.LineComment = n.LineComment
		}
		return value
	}
	if n == nil || n.Kind == yaml.ScalarNode {
		n = &yaml.Node{Kind: yaml.MappingNode}
	}
	n = shallowCopy(n)
	switch i, list := childIndex(n, path[0]), n.Kind == yaml.SequenceNode; {
	case i < 0 && list:
		n.Content = append(n.Content, with(nil, value, path[1:]))
	case i < 0:
		n.Content = append(n.Content, String(path[0]), with(nil, value, path[1:]))
	case value != nil || len(path) > 1:
		n.Content[i] = with(n.Content[i], value, path[1:])
	case list:
		n.Content = slices.Delete(n.Content, i, i+1)
	default:
		n.Content = slices.Delete(n.Content, i-1, i+1)
	}
	return n
}

// String returns a node for Set that Kubernetes reads as a string.
func String(value string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagString, Value: value}
	if _, ok := legacyBool(value); ok {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// Int returns an integer node for Set.
func Int(value int) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagInt, Value: strconv.Itoa(value)}
}

// legacyBool reads the booleans of YAML 1.1, the version that kubectl uses.
func legacyBool(text string) (value, ok bool) {
	switch text {
	case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON":
		return true, true
	case "n", "N", "no", "No", "NO", "off", "Off", "OFF":
		return false, true
	}
	return false, false
}

// FieldName formats a path as spec.triggers[0].type.
func FieldName(path []string) string {
	var name strings.Builder
	for _, part := range path {
		if _, err := strconv.Atoi(part); err == nil {
			name.WriteString("[" + part + "]")
		} else {
			name.WriteString("." + part)
		}
	}
	return strings.TrimPrefix(name.String(), ".")
}

// Copy returns an object whose edits do not affect the file.
func (o *Object) Copy() *Object {
	c := *o
	c.node = shallowCopy(o.node)
	return &c
}

// Value parses YAML or JSON text into a node for Set.
func Value(text string) (*yaml.Node, error) {
	d := document{file: "value", text: text}
	if err := d.parse(); err != nil {
		return nil, err
	}
	if d.original == nil {
		return nil, errors.New("the value is empty")
	}
	return d.original, nil
}
