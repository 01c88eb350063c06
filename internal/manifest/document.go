package manifest

import (
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

const byteOrderMark = "\ufeff"

var (
	errorLine  = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)
	tabIndent  = regexp.MustCompile(`(?m)^ *\t`)
	template   = regexp.MustCompile(`(?m)^[^#\n]*\{\{`)
	helmAction = regexp.MustCompile(`(?m)^[^#\n]*\{\{.*(\.Values\b|\.Release\.|\.Chart\.|include ")`)
)

// document is one YAML document with its leading separator, or one JSON value.
type document struct {
	file string
	text string
	// offset is the number of lines before text. Nodes count lines from the start of text.
	offset int
	// written is the tree as written, original has its aliases expanded, and edited has the
	// edits too. They share unchanged nodes.
	written, original, edited *yaml.Node
	objects                   []*Object
}

// split cuts a file into documents, without losing a byte.
func split(text string) []string {
	if values := splitJSON(text); values != nil {
		return values
	}
	var parts []string
	start, end, directive := 0, 0, false
	for line := range strings.Lines(text) {
		if isSeparator(line) {
			if end > start && !directive {
				parts, start = append(parts, text[start:end]), end
			}
			directive = false
		}
		directive = directive || strings.HasPrefix(line, "%YAML")
		end += len(line)
	}
	return append(parts, text[start:])
}

func isSeparator(line string) bool {
	rest, ok := strings.CutPrefix(line, "---")
	return ok && (rest == "" || strings.ContainsAny(rest[:1], " \t\r\n"))
}

// splitJSON cuts a stream of JSON objects, as jq prints it. It returns nil for other text.
func splitJSON(text string) []string {
	var parts []string
	for text != "" {
		decoder := json.NewDecoder(strings.NewReader(text))
		if decoder.Decode(&struct{}{}) != nil {
			return nil
		}
		rest := strings.TrimLeft(text[decoder.InputOffset():], " \t\r\n")
		parts, text = append(parts, text[:len(text)-len(rest)]), rest
	}
	return parts
}

func (d *document) isJSON() bool {
	return json.Valid([]byte(strings.TrimPrefix(d.text, byteOrderMark)))
}

func (d *document) parse() (err error) {
	text := strings.ReplaceAll(d.text, "\r\n", "\n")
	if d.isJSON() {
		text = jsonAsYAML(text)
	}
	var root yaml.Node
	decoder := yaml.NewDecoder(strings.NewReader(text))
	if err = decoder.Decode(&root); err == nil {
		// The parser reports text after the root node only when asked for the next document.
		err = decoder.Decode(&yaml.Node{})
	}
	if !errors.Is(err, io.EOF) {
		return d.syntaxError(err)
	}
	if len(root.Content) == 0 {
		return nil
	}
	d.written = &root
	if d.original, err = d.expand(root.Content[0]); err != nil {
		return err
	}
	d.edited = d.collect(d.original)
	// Other kinds, such as a ConfigMap, may hold templates as data.
	if slices.ContainsFunc(d.objects, (*Object).IsAutoscaler) && strings.Contains(text, "{{") {
		return d.templateError(helmAction)
	}
	return nil
}

// collect finds the objects in a node, and returns a copy that reflects their edits.
func (d *document) collect(n *yaml.Node) *yaml.Node {
	n = shallowCopy(n)
	o := &Object{File: d.file, node: n, document: d}
	o.APIVersion, o.Kind = o.Text("apiVersion"), o.Text("kind")
	o.Namespace, o.Name = o.Text("metadata", "namespace"), o.Text("metadata", "name")
	switch items := childIndex(n, "items"); {
	case n.Kind == yaml.SequenceNode:
		for i, item := range n.Content {
			n.Content[i] = d.collect(item)
		}
	case items >= 0 && strings.HasSuffix(o.Kind, "List"):
		n.Content[items] = d.collect(n.Content[items])
	case o.Kind != "":
		d.objects = append(d.objects, o)
	}
	return n
}

func (d *document) errorAt(line int, message, fix string) *Error {
	return &Error{d.file, d.offset + line, message, fix}
}

func (d *document) templateError(pattern *regexp.Regexp) error {
	at := pattern.FindStringIndex(d.text)
	if at == nil {
		return nil
	}
	return d.unrendered(1 + strings.Count(d.text[:at[0]], "\n"))
}

func (d *document) unrendered(line int) error {
	return d.errorAt(line, "this is an unrendered template", "pipe the output of helm template to -f -")
}

func (d *document) syntaxError(err error) error {
	if err == nil {
		return d.errorAt(1, "the file has mixed line endings", "save it with LF or CRLF")
	}
	for i, line := range strings.Split(d.text, "\n") {
		if !utf8.ValidString(line) || strings.Contains(line, "\x00") {
			return d.errorAt(i+1, "the text is not UTF-8", "save the file as UTF-8")
		}
	}
	if unrendered := d.templateError(template); unrendered != nil {
		return unrendered
	}
	line, message := 1, err.Error()
	if match := errorLine.FindStringSubmatch(message); match != nil {
		message = message[len(match[0]):]
		if n, err := strconv.Atoi(match[1]); err == nil {
			line = n
		}
	}
	fix := "check the indentation, quotes and brackets from this line on"
	switch {
	case strings.Contains(d.text, "\u00a0"):
		fix = "replace the non-breaking spaces with plain spaces"
	case tabIndent.MatchString(d.text):
		fix = "indent with spaces instead of tabs"
	}
	return d.errorAt(line, "invalid YAML: "+message, fix)
}
