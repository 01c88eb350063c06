package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/spf13/pflag"
	"google.golang.org/grpc/codes"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/internal/process"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/memstore"
)

const crdFile = "charts/dashpot/crds/dashpot.dev_stabilizedmetrics.yaml"

func header(columns ...string) string {
	return row(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

func row(cells ...string) string {
	escape := strings.NewReplacer("|", `\|`, "\n", " ", "*", `\*`, "<", "&lt;")
	line := "|"
	for _, cell := range cells {
		line += " " + escape.Replace(cell) + " |"
	}
	return line + "\n"
}

func code(words ...string) string {
	if text := strings.Join(words, "`, `"); text != "" {
		return "`" + text + "`"
	}
	return ""
}

func (g generator) sourceKeyTable(args string) (string, error) {
	name, except, _ := strings.Cut(args, " ")
	keys := slices.DeleteFunc(slices.Clone(g.sources.Keys(name)), func(key metadata.Key) bool {
		return slices.ContainsFunc(g.sources.Keys(except), func(other metadata.Key) bool { return other.Name == key.Name })
	})
	if len(keys) == 0 {
		return "", fmt.Errorf("no keys; the sources are %v", g.sources.Types())
	}
	return keyTable(keys), nil
}

func keyTable(keys []metadata.Key) string {
	return header("Key", "Default", "Values", "Description") + keyRows("", keys)
}

func keyRows(prefix string, keys []metadata.Key) (rows string) {
	for _, key := range keys {
		name, value := prefix+key.Name, code(key.Default)
		if key.Required {
			value = "required"
		}
		rows += row(code(append([]string{name}, key.Aliases...)...), value, key.Legal(), key.Meaning)
		if key.Kind == metadata.List {
			name += "[]"
		}
		rows += keyRows(name+".", key.Fields)
	}
	return rows
}

func flagTable() string {
	table := header("Flag", "Default", "Description")
	process.NewFlags("", "gRPC or the metrics API", &process.Options{}, io.Discard).VisitAll(func(f *pflag.Flag) {
		table += row(code("--"+f.Name), code(strings.Trim(f.DefValue, "[]")), f.Usage)
	})
	return table
}

// scrape uses every metric once, because a scrape omits metrics without samples.
func scrape() (io.Reader, error) {
	ctx := context.Background()
	sources := source.New(source.Options{})
	defer sources.Close()
	m := process.NewMetrics()
	m.ShowServing(func() bool { return true })
	m.RPC("GetMetrics", codes.OK, 0)
	m.Served("", http.StatusOK, 0)
	m.Decided(&scaling.Decision{Mode: scaling.Stabilised})
	m.Source(sources).Read(ctx, nil)
	if _, err := m.Store(memstore.New()).Load(ctx, scaling.Key{}); err != nil {
		return nil, err
	}
	m.ShowPolicies(func() []scaling.Decision {
		return []scaling.Decision{{Basis: scaling.Basis{Readings: make([]scaling.Reading, 1)}}}
	})
	response := httptest.NewRecorder()
	m.Handler().ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, "/metrics", http.NoBody))
	return response.Body, nil
}

func metricTable() (string, error) {
	page, err := scrape()
	if err != nil {
		return "", err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(page)
	if err != nil {
		return "", err
	}
	table := header("Metric", "Type", "Labels", "Description")
	for _, name := range slices.Sorted(maps.Keys(families)) {
		if !strings.HasPrefix(name, "dashpot_") {
			continue
		}
		family := families[name]
		var labels []string
		for _, label := range family.GetMetric()[0].GetLabel() {
			labels = append(labels, label.GetName())
		}
		table += row(code(name), strings.ToLower(family.GetType().String()), code(labels...), family.GetHelp())
	}
	return table, nil
}

type schema struct {
	Type        string            `json:"type"`
	Description string            `json:"description"`
	Required    []string          `json:"required"`
	Properties  map[string]schema `json:"properties"`
	Items       *schema           `json:"items"`
}

func (g generator) crdTable(field string) (string, error) {
	content, err := fs.ReadFile(g.root, crdFile)
	if err != nil {
		return "", err
	}
	var crd struct {
		Spec struct {
			Versions []struct {
				Schema map[string]schema `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(content, &crd); err != nil {
		return "", err
	}
	for _, version := range crd.Spec.Versions {
		if s, ok := version.Schema["openAPIV3Schema"].Properties[field]; ok {
			return header("Field", "Type", "Description") + s.rows(""), nil
		}
	}
	return "", errors.New("the CRD has no such field")
}

func (s schema) rows(prefix string) (rows string) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		if slices.Contains(s.Required, name) {
			field.Type += ", required"
		}
		rows += row(code(prefix+name), field.Type, field.Description)
		switch {
		case name == "behavior" || name == "conditions": // other pages list their fields
		case field.Items != nil:
			rows += field.Items.rows(prefix + name + "[].")
		default:
			rows += field.rows(prefix + name + ".")
		}
	}
	return rows
}
