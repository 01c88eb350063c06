package metricsapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"go.yaml.in/yaml/v3"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
)

// The formats of an answer.
const (
	formatJSON       = "json"
	formatXML        = "xml"
	formatYAML       = "yaml"
	formatPrometheus = "prometheus"
)

var (
	// errFormat: the answer is not of the format that it should be.
	errFormat = errors.New("another format")
	errAbsent = fmt.Errorf("%w: valueLocation matches nothing", scaling.ErrNoData)
)

// find is what an answer has at a location: a number or text, nil, or what is neither.
func find(format string, a httpsource.Response, location string) (any, error) {
	read := map[string]func([]byte, string) (any, error){
		formatJSON: findJSON, formatXML: findXML, formatYAML: findYAML, formatPrometheus: findSeries,
	}
	found, err := read[format](a.Body, location)
	if errors.Is(err, errFormat) {
		titles := map[string]string{
			formatJSON: "JSON", formatXML: "XML", formatYAML: "YAML", formatPrometheus: "Prometheus text",
		}
		return nil, fmt.Errorf("not %s (check url and format): received %s", titles[format], a.Summary())
	}
	return found, err
}

// findJSON follows a GJSON path. It rejects a truncated document, whose numbers may be cut
// short.
func findJSON(body []byte, location string) (any, error) {
	lines := strings.HasPrefix(location, "..")
	if !isJSON(body, lines) {
		if body = plainJSON(body); !isJSON(body, lines) {
			return nil, errFormat
		}
	}
	result := gjson.GetBytes(body, location)
	if !result.Exists() {
		return nil, errAbsent
	}
	switch { // nobody looks into them, and GJSON would read the rest of the text at each level
	case result.IsObject():
		return map[string]any{}, nil
	case result.IsArray():
		return []any{}, nil
	}
	return result.Value(), nil
}

// extraJSON is a text, or what Python's writer has for numbers that JSON does not have.
var extraJSON = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|-?Infinity|NaN`)

// plainJSON is an answer without what some writers add to JSON, and GJSON skips: a byte
// order mark, and NaN and infinities, which become null.
func plainJSON(body []byte) []byte {
	body = bytes.TrimPrefix(body, []byte("\xef\xbb\xbf"))
	if !bytes.Contains(body, []byte("NaN")) && !bytes.Contains(body, []byte("Infinity")) {
		return body
	}
	return extraJSON.ReplaceAllFunc(body, func(found []byte) []byte {
		if found[0] == '"' {
			return found
		}
		return []byte("null")
	})
}

// isJSON accepts one JSON value, a complete object followed by anything, or JSON Lines.
func isJSON(body []byte, lines bool) bool {
	if !lines {
		return json.Valid(body) || json.NewDecoder(bytes.NewReader(body)).Decode(&struct{}{}) == nil
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	for {
		var value json.RawMessage
		if err := decoder.Decode(&value); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}

// findYAML follows keys and list indexes. Like KEDA, it stops at the first scalar. It decodes
// only that node, because decoding a mapping takes quadratic time.
func findYAML(body []byte, location string) (any, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(body, &document); err != nil {
		return nil, errFormat
	}
	if len(document.Content) == 0 {
		return nil, errAbsent
	}
	node := document.Content[0]
	for step := range strings.SplitSeq(location, ".") {
		if node = child(node, step, map[*yaml.Node]bool{}); node == nil {
			return nil, errAbsent
		}
		if node = cmp.Or(node.Alias, node); node.Kind == yaml.ScalarNode {
			var value any
			if err := node.Decode(&value); err != nil {
				return nil, errFormat
			}
			return value, nil
		}
	}
	if node.Kind == yaml.SequenceNode {
		return []any{}, nil
	}
	return map[string]any{}, nil
}

// child returns a list item or mapping value, or nil. Merge keys can form cycles, hence visited.
func child(node *yaml.Node, step string, visited map[*yaml.Node]bool) *yaml.Node {
	if i, ok := index(step, len(node.Content)); ok && node.Kind == yaml.SequenceNode {
		return node.Content[i]
	}
	if node.Kind != yaml.MappingNode || visited[node] {
		return nil
	}
	visited[node] = true
	var merged []*yaml.Node
	for pair := range slices.Chunk(node.Content, 2) {
		switch key, value := pair[0], pair[1]; {
		case key.Value == step:
			return value
		case key.Tag == "!!merge" && value.Kind == yaml.SequenceNode:
			merged = value.Content
		case key.Tag == "!!merge":
			merged = pair[1:]
		}
	}
	for _, base := range merged {
		if found := child(cmp.Or(base.Alias, base), step, visited); found != nil {
			return found
		}
	}
	return nil
}

// index reads the number of one of so many items, from 0.
func index(text string, count int) (int, bool) {
	i, err := strconv.Atoi(text)
	return i, err == nil && i >= 0 && i < count && strconv.Itoa(i) == text
}

// numberIn is what was found as a number. A text may be a quantity, as in KEDA. It parts
// from KEDA where that makes 0 of NaN and infinities.
func numberIn(found any) scaling.Outcome {
	var value float64
	switch found := found.(type) {
	case firstOfSeveral:
		outcome := numberIn(found.value)
		outcome.Note = "several series match valueLocation; using the first, as KEDA does"
		return outcome
	case nil:
		return scaling.Outcome{Err: fmt.Errorf("%w: null", scaling.ErrNoData)}
	case int:
		value = float64(found)
	case int64:
		value = float64(found)
	case uint64:
		value = float64(found)
	case float64:
		value = found
	case string:
		quantity, err := driver.ParseQuantity(found)
		if err != nil {
			return scaling.Outcome{Err: fmt.Errorf("valueLocation points to %s, not to a number or quantity", kindOf(found))}
		}
		value = quantity.AsApproximateFloat64()
	default:
		return scaling.Outcome{Err: fmt.Errorf("valueLocation points to %s, not to a number", kindOf(found))}
	}
	if math.IsNaN(value) || math.IsInf(value, 0) {
		return scaling.Outcome{Err: fmt.Errorf("%w: %v", scaling.ErrNoData, value)}
	}
	return driver.NonNegative(value)
}

// kindOf names a value's type without quoting it.
func kindOf(found any) string {
	switch found := found.(type) {
	case string:
		if found == "" {
			return "an empty string"
		}
		return "a string of " + httpsource.RoundedSize(len(found))
	case bool:
		return "a boolean"
	case []any:
		return "a list"
	case map[string]any, map[any]any:
		return "a mapping"
	}
	return "a date" // of YAML
}
