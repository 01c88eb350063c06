package main

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scalerhost"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
)

// These names are in tables that are not generated.
func TestEveryNameIsDocumented(t *testing.T) {
	sources := source.New(source.Options{})
	defer sources.Close()
	var fields, flags []string
	for field := range reflect.TypeFor[scaling.Explanation]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields = append(fields, name)
	}
	for _, name := range captures(`Var\(&[\w.]+, "([a-z-]+)"`, read(t, "cmd/scaler/options.go")+read(t, "cmd/adapter/options.go")) {
		flags = append(flags, "--"+name)
	}
	for page, names := range map[string][]string{
		"docs/reference/triggers/README.md": sources.Types(),
		"docs/reference/http-api.md":        fields,
		"docs/reference/flags.md":           flags,
		"docs/operations/monitoring.md":     captures(`(?m)- alert: (\w+)$`, read(t, "charts/dashpot/templates/monitoring/rules.yaml")),
	} {
		if len(names) == 0 {
			t.Errorf("found no names to look for in %s", page)
		}
		for _, name := range names {
			if !strings.Contains(read(t, page), code(name)) {
				t.Errorf("%s does not document %s", page, name)
			}
		}
	}
}

func TestMetricsNamedInPagesExist(t *testing.T) {
	const metricName = `\b(dashpot_[a-z_]*[a-z])\b`
	table, err := metricTable()
	if err != nil {
		t.Fatal(err)
	}
	known := captures(metricName, table)
	for _, page := range filesIn(t, ".", ".md") {
		for _, name := range captures(metricName, read(t, page)) {
			if !slices.Contains(known, name) {
				t.Errorf("%s: unknown metric %s", page, name)
			}
		}
	}
}

// installation stands for a cluster with KEDA as a delegate. Parsing reads from neither.
type installation struct {
	source.Pods
	source.Delegates
}

func (installation) Names() []string { return []string{"keda"} }

func TestExamplesParseWithoutWarnings(t *testing.T) {
	sources := source.New(source.Options{Pods: installation{}, Delegates: installation{}, ScalerHost: scalerhost.New("127.0.0.1:0", t.TempDir())})
	defer sources.Close()
	parser := policy.Parser{Sources: sources}
	inPages, inExamples := 0, 0
	for _, page := range filesIn(t, ".", ".md") {
		text := read(t, page)
		for _, block := range append(captures(yamlBlock.String(), text), captures(`(?ms)<<EOF\n(.*?)^EOF`, text)...) {
			inPages += checkTriggers(t, parser, page, strings.ReplaceAll(block, "$REDIS", "redis.shop:6379"))
		}
	}
	for _, file := range filesIn(t, "examples", ".yaml") {
		inExamples += checkTriggers(t, parser, file, read(t, file))
	}
	if inPages == 0 || inExamples == 0 {
		t.Errorf("checked %d triggers in pages and %d in examples", inPages, inExamples)
	}
}

// checkTriggers parses the Dashpot triggers of whole objects, or of excerpts of a spec.
func checkTriggers(t *testing.T, parser policy.Parser, file, text string) (checked int) {
	t.Helper()
	for document := range strings.SplitSeq(text, "\n---\n") {
		var object struct {
			spec
			Kind string `json:"kind"`
			Spec spec   `json:"spec"`
		}
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Errorf("%s: %v\n%s", file, err, document)
		}
		for _, trigger := range slices.Concat(object.Triggers, object.Spec.Triggers) {
			var p *scaling.Policy
			switch {
			case trigger.Type == "external" || trigger.Type == "external-push":
				p = parser.Parse(trigger.Metadata)
			case object.Kind == "ScaledObject" || object.Kind == "ScaledJob":
				continue // a built-in KEDA trigger
			default:
				trigger.Metadata["type"] = trigger.Type
				p = parser.ParseMetric("example", nil, []map[string]string{trigger.Metadata}, []map[string]string{nil})
			}
			if checked++; p.Invalid != nil || len(p.Warnings) > 0 {
				t.Errorf("%s: error %v, warnings %q\n%s", file, p.Invalid, p.Warnings, document)
			}
		}
	}
	return checked
}
