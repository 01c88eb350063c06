package manifest

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

var (
	jsonEscapes = regexp.MustCompile(`(?:\\u[[:xdigit:]]{4}|\\.)+`)
	jsonIndent  = regexp.MustCompile(`\n([ \t]+)\S`)
)

// jsonAsYAML rewrites what the YAML parser rejects in valid JSON: \/, surrogate pairs and tabs.
func jsonAsYAML(text string) string {
	return jsonEscapes.ReplaceAllStringFunc(strings.ReplaceAll(text, "\t", " "), func(escapes string) string {
		var s string
		if json.Unmarshal([]byte(`"`+escapes+`"`), &s) != nil {
			return escapes
		}
		quoted := strconv.QuoteToASCII(s)
		return quoted[1 : len(quoted)-1]
	})
}

// JSON returns a node of an Object as compact JSON, with fields in their written order.
func JSON(n *yaml.Node) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	writeJSON(&out, encoder, n)
	return out.Bytes()
}

func writeJSON(out *bytes.Buffer, encoder *json.Encoder, n *yaml.Node) {
	scalar := func(value any) {
		if encoder.Encode(value) != nil { // NaN or infinity
			out.WriteString(strconv.Quote(n.Value) + "\n")
		}
		out.Truncate(out.Len() - 1)
	}
	if n.Kind == yaml.ScalarNode {
		scalar(scalarValue(n))
		return
	}
	brackets, width := "[]", 1
	if n.Kind == yaml.MappingNode {
		brackets, width = "{}", 2
	}
	out.WriteByte(brackets[0])
	for i := 0; i < len(n.Content); i += width {
		if i > 0 {
			out.WriteByte(',')
		}
		if n.Kind == yaml.MappingNode {
			scalar(n.Content[i].Value)
			out.WriteByte(':')
		}
		writeJSON(out, encoder, n.Content[i+width-1])
	}
	out.WriteByte(brackets[1])
}

func scalarValue(n *yaml.Node) any {
	if value, ok := legacyBool(n.Value); ok && n.Style == 0 {
		return value
	}
	var value any
	if tag := n.ShortTag(); tag == yaml.NodeTagString || tag == "!!timestamp" || n.Decode(&value) != nil {
		return n.Value
	}
	return value
}

// renderJSON indents a node like the text that it replaces.
func renderJSON(n *yaml.Node, like string) (string, error) {
	data, end := JSON(n), like[len(strings.TrimRight(like, "\n")):]
	indent := jsonIndent.FindStringSubmatch(like)
	if indent == nil {
		return string(data) + end, nil
	}
	var out bytes.Buffer
	err := json.Indent(&out, data, "", indent[1])
	return out.String() + end, err
}
