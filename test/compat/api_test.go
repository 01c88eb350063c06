package compat

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

const pkgPrefix = "github.com/dashpot-project/dashpot/pkg/"

// Each line of api.txt is an identifier followed by tab-separated features: its kind, fields
// and methods. Features may be added, but not removed or changed.
func TestReleasedAPIExists(t *testing.T) {
	t.Parallel()
	objects := exportedObjects(t)
	var current []string
	if *update {
		names := slices.Sorted(maps.Keys(objects))
		p := newPrinter(objects, names)
		for _, name := range names {
			current = append(current, name+"\t"+strings.Join(p.features(objects[name]), "\t"))
		}
	}
	want := map[string][]string{}
	for _, line := range released(t, "api.txt", current) {
		fields := strings.Split(line, "\t")
		want[fields[0]] = fields[1:]
	}
	names := slices.Sorted(maps.Keys(want))
	p := newPrinter(objects, names)
	for _, name := range names {
		if objects[name] == nil {
			t.Errorf("%s was removed; keep an alias or a wrapper", name)
			continue
		}
		got := p.features(objects[name])
		for _, feature := range want[name] {
			if !slices.Contains(got, feature) {
				t.Errorf("%s lost %q; it now has %q", name, feature, got)
			}
		}
	}
}

// exportedObjects reads the public packages from the compiler's export data.
func exportedObjects(t *testing.T) map[string]types.Object {
	files := map[string]string{}
	for line := range strings.Lines(goCommand(t, "list", "-export", "-f", "{{.ImportPath}} {{.Export}}", "./pkg/...")) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		if strings.HasPrefix(path, pkgPrefix) && !strings.Contains(path, "/internal") && file != "" {
			files[path] = file
		}
	}
	loader := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })
	objects := map[string]types.Object{}
	for path := range files {
		pkg, err := loader.Import(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				objects[strings.TrimPrefix(path, pkgPrefix)+"."+name] = pkg.Scope().Lookup(name)
			}
		}
	}
	return objects
}

// printer maps each type to its released name, so a type that moved behind an alias prints as before.
type printer map[*types.TypeName]string

func newPrinter(objects map[string]types.Object, names []string) printer {
	p := printer{}
	for _, name := range names {
		if object, ok := objects[name].(*types.TypeName); ok {
			if named, ok := types.Unalias(object.Type()).(*types.Named); ok {
				p[named.Obj()] = name
			}
		}
	}
	return p
}

func (p printer) features(object types.Object) []string {
	switch o := object.(type) {
	case *types.Const:
		return []string{"const " + p.text(o.Type()) + " = " + o.Val().ExactString()}
	case *types.Var:
		return []string{"var " + p.text(o.Type())}
	case *types.Func:
		return []string{p.text(o.Type())}
	}
	t := types.Unalias(object.Type())
	features := []string{"type " + p.text(t.Underlying())}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			if field.Exported() {
				features = append(features, field.Name()+" "+p.text(field.Type()))
			}
		}
	}
	onValue := types.NewMethodSet(t)
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		// Methods promoted from other modules are theirs to keep.
		if m := method.Obj(); m.Exported() && m.Pkg() != nil && strings.HasPrefix(m.Pkg().Path(), strings.TrimSuffix(pkgPrefix, "pkg/")) {
			name := m.Name()
			if onValue.Lookup(nil, name) == nil {
				name = "*" + name
			}
			features = append(features, name+strings.TrimPrefix(p.text(m.Type()), "func"))
		}
	}
	return features
}

// text prints a type without aliases and parameter names.
func (p printer) text(t types.Type) string {
	var parts []string
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		name, ok := p[t.Obj()]
		if !ok {
			name, _, _ = strings.Cut(t.String(), "[")
		}
		for arg := range t.TypeArgs().Types() {
			name += "[" + p.text(arg) + "]"
		}
		return name
	case *types.Pointer:
		return "*" + p.text(t.Elem())
	case *types.Slice:
		return "[]" + p.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), p.text(t.Elem()))
	case *types.Map:
		return "map[" + p.text(t.Key()) + "]" + p.text(t.Elem())
	case *types.Chan:
		return [...]string{"chan ", "chan<- ", "<-chan "}[t.Dir()] + p.text(t.Elem())
	case *types.Struct:
		return "struct"
	case *types.Tuple:
		for v := range t.Variables() {
			parts = append(parts, p.text(v.Type()))
		}
		return strings.Join(parts, ", ")
	case *types.Signature:
		params := p.text(t.Params())
		if t.Variadic() {
			params += "..."
		}
		return strings.TrimSuffix("func("+params+") ("+p.text(t.Results())+")", " ()")
	case *types.Interface: // a single feature, because a new method breaks existing implementations
		for m := range t.Methods() {
			parts = append(parts, m.Name()+strings.TrimPrefix(p.text(m.Type()), "func"))
		}
		return "interface{" + strings.Join(parts, "; ") + "}"
	default:
		return t.String()
	}
}
