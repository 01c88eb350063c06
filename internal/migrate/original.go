package migrate

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

// originalAnnotation holds what revert cannot derive, such as a removed metricName.
const originalAnnotation = "dashpot.dev/revert"

var annotationPath = []string{"metadata", "annotations", originalAnnotation}

// correction changes a field of a reverted object. It applies only if the field still has the
// value From, so a later edit wins. An empty value stands for a missing field.
type correction struct {
	Path string          `json:"path"`
	From json.RawMessage `json:"from,omitempty"`
	To   json.RawMessage `json:"to,omitempty"`
}

// recordOriginal annotates migrated, so that it reverts to the same object as before does.
func recordOriginal(before, migrated *manifest.Object) error {
	prune(migrated, annotationPath...)
	reverted := migrated.Copy()
	for _, o := range []*manifest.Object{before, reverted} {
		if _, err := Object(o, Options{Revert: true}); err != nil {
			return fmt.Errorf("the change could not be reverted: %w", err)
		}
	}
	corrections := compare(reverted, before, []string{"spec"})
	if len(corrections) == 0 {
		return nil
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // From is compared with manifest.JSON
	if err := encoder.Encode(corrections); err != nil {
		return err
	}
	migrated.Set(manifest.String(strings.TrimSpace(text.String())), annotationPath...)
	return nil
}

func compare(from, to *manifest.Object, path []string) []correction {
	a, b := from.Get(path...), to.Get(path...)
	if a == b {
		return nil
	}
	if a == nil || b == nil || a.Kind != b.Kind || a.Kind == yaml.ScalarNode || a.Kind == yaml.SequenceNode && len(a.Content) != len(b.Content) {
		if bytes.Equal(jsonOf(a), jsonOf(b)) {
			return nil
		}
		return []correction{{strings.Join(path, "/"), jsonOf(a), jsonOf(b)}}
	}
	var names []string
	for i, child := range slices.Concat(a.Content, b.Content) {
		if a.Kind == yaml.SequenceNode {
			names = append(names, strconv.Itoa(i/2))
		} else if i%2 == 0 {
			names = append(names, child.Value)
		}
	}
	slices.Sort(names)
	var corrections []correction
	for _, name := range slices.Compact(names) {
		corrections = append(corrections, compare(from, to, append(path, name))...)
	}
	return corrections
}

func jsonOf(n *yaml.Node) []byte {
	if n == nil {
		return nil
	}
	return manifest.JSON(n)
}

func restoreOriginal(o *manifest.Object) error {
	text := o.Text(annotationPath...)
	if text == "" {
		return nil
	}
	var corrections []correction
	if err := json.Unmarshal([]byte(text), &corrections); err != nil {
		return fmt.Errorf("annotation %s is invalid: %w; remove it", originalAnnotation, err)
	}
	for _, c := range corrections {
		path := strings.Split(c.Path, "/")
		switch {
		case path[0] != "spec" || o.Get(path[:len(path)-1]...) == nil || !bytes.Equal(jsonOf(o.Get(path...)), c.From):
		case c.To == nil:
			o.Delete(path...)
		default:
			value, err := manifest.Value(string(c.To))
			if err != nil {
				return fmt.Errorf("annotation %s: %w", originalAnnotation, err)
			}
			if value.Tag == yaml.NodeTagString {
				value = manifest.String(value.Value)
			}
			o.Set(value, path...)
		}
	}
	prune(o, annotationPath...)
	return nil
}
