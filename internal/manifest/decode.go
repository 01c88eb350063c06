package manifest

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	kjson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// Decode stores the object, or its part at a path, in a value with JSON tags. It ignores
// unknown fields and a missing path. A value of the wrong type is an *Error.
func (o *Object) Decode(into any, path ...string) error {
	n := o.Get(path...)
	if n == nil {
		return nil
	}
	err := kjson.Unmarshal(JSON(n), into)
	if err == nil {
		return nil
	}
	if invalid, _ := o.Check(into, path...); len(invalid) > 0 {
		return invalid[0]
	}
	return &Error{o.File, o.Line(path...), err.Error(), "correct the value"}
}

// Check lists the values that Decode would reject, and the fields that it would ignore.
func (o *Object) Check(into any, path ...string) (invalid, unknown []*Error) {
	c := checker{object: o}
	c.check(o.Get(path...), reflect.TypeOf(into), slices.Clone(path))
	return c.invalid, c.unknown
}

type checker struct {
	object           *Object
	invalid, unknown []*Error
}

func (c *checker) errorAt(path []string, problem, fix string) *Error {
	return &Error{c.object.File, c.object.Line(path...), FieldName(path) + ": " + problem, fix}
}

func (c *checker) check(n *yaml.Node, t reflect.Type, path []string) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	_, custom := reflect.New(t).Interface().(json.Unmarshaler)
	switch {
	case n == nil:
	case !custom && n.Kind == yaml.SequenceNode && t.Kind() == reflect.Slice:
		for i, item := range n.Content {
			c.check(item, t.Elem(), append(path, strconv.Itoa(i)))
		}
	case !custom && n.Kind == yaml.MappingNode && t.Kind() == reflect.Map:
		for field := range slices.Chunk(n.Content, 2) {
			c.check(field[1], t.Elem(), append(path, field[0].Value))
		}
	case !custom && n.Kind == yaml.MappingNode && t.Kind() == reflect.Struct:
		c.checkStruct(n, jsonFields(t), path)
	case json.Unmarshal(JSON(n), reflect.New(t).Interface()) != nil:
		c.invalid = append(c.invalid, c.errorAt(path, "wrong type", typeFix(n, t, custom)))
	}
}

func (c *checker) checkStruct(n *yaml.Node, fields map[string]reflect.Type, path []string) {
	for field := range slices.Chunk(n.Content, 2) {
		name := field[0].Value
		if t, ok := fields[name]; ok {
			c.check(field[1], t, append(path, name))
			continue
		}
		known := slices.Sorted(maps.Keys(fields))
		fix := "move or remove it; the fields here are " + strings.Join(known, ", ")
		if near := metadata.Nearest(name, known); near != "" {
			fix = "rename it to " + near
		}
		c.unknown = append(c.unknown, c.errorAt(append(path, name), "unknown field", fix))
	}
}

func typeFix(n *yaml.Node, t reflect.Type, custom bool) string {
	switch kind := t.Kind(); {
	case custom:
		return "write a valid " + strings.ToLower(t.Name())
	case kind == reflect.String && n.Kind == yaml.ScalarNode:
		return fmt.Sprintf("quote the value: %q", n.Value)
	case kind == reflect.String:
		return "write a string; for nested YAML, put | after the colon"
	case kind == reflect.Bool:
		return "write true or false, without quotes"
	case kind == reflect.Slice:
		return "write a list, with - before each item"
	case kind == reflect.Map || kind == reflect.Struct:
		return "write a mapping"
	}
	return "write an integer, without quotes or a unit"
}

var fieldCache sync.Map

func jsonFields(t reflect.Type) map[string]reflect.Type {
	cached, _ := fieldCache.Load(t)
	if fields, ok := cached.(map[string]reflect.Type); ok {
		return fields
	}
	fields := map[string]reflect.Type{}
	for f := range t.Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields[name] = f.Type
		} else if f.Anonymous {
			maps.Copy(fields, jsonFields(f.Type))
		}
	}
	fieldCache.Store(t, fields)
	return fields
}
