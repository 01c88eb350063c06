package migrate

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func fixture(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// run returns the migrated text, and a report of the notes and the diff.
func run(t *testing.T, text string, options Options) (migrated, report string) {
	t.Helper()
	f, err := manifest.Parse("objects.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	options.Authentications = f.Objects
	var out strings.Builder
	for _, o := range f.Objects {
		if !o.IsAutoscaler() {
			continue
		}
		result, err := Object(o, options)
		if err != nil {
			fmt.Fprintf(&out, "%s: skipped: %v\n", o.Name, err)
		}
		for _, note := range result.Notes {
			fmt.Fprintf(&out, "%s: %s\n", o.Name, note)
		}
	}
	if err := manifest.Diff(&out, []*manifest.File{f}); err != nil {
		t.Fatal(err)
	}
	data, _ := f.Bytes()
	return string(data), out.String()
}

// sameObjects compares with kubectl's YAML parser.
func sameObjects(t *testing.T, got, want string) {
	t.Helper()
	var objects [2][]any
	for i, text := range []string{got, want} {
		for document := range strings.SplitSeq(text, "---\n") {
			var object any
			if err := yaml.UnmarshalStrict([]byte(document), &object); err != nil {
				t.Fatal(err)
			}
			objects[i] = append(objects[i], object)
		}
	}
	if !reflect.DeepEqual(objects[0], objects[1]) {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestModes(t *testing.T) {
	original := fixture(t, "testdata/objects.yaml")
	for name, options := range map[string]Options{"companion": {}, "replace": {Replace: true}} {
		t.Run(name, func(t *testing.T) {
			migrated, report := run(t, original, options)
			golden := "testdata/" + name + ".diff"
			if *update {
				os.WriteFile(golden, []byte(report), 0o644)
			}
			if report != fixture(t, golden) {
				t.Errorf("differs from %s:\n%s", golden, report)
			}
			shadowOptions := Options{Replace: options.Replace, Shadow: true}
			shadow, _ := run(t, original, shadowOptions)
			if !strings.Contains(shadow, `shadow: "true"`) || strings.Contains(shadow, "100000") {
				t.Errorf("shadow mode must keep the HPA's behavior:\n%s", shadow)
			}
			promoted, _ := run(t, shadow, options)
			sameObjects(t, promoted, migrated)
			for text, options := range map[string]Options{migrated: options, shadow: shadowOptions} {
				if again, report := run(t, text, options); again != text {
					t.Errorf("a second run changed it:\n%s", report)
				}
				reverted, _ := run(t, text, Options{Revert: true})
				sameObjects(t, reverted, original)
			}
		})
	}
}

func TestRevertKeepsLaterEdits(t *testing.T) {
	original := fixture(t, "testdata/objects.yaml")
	migrated, _ := run(t, original, Options{Replace: true})
	edit := strings.NewReplacer("address: redis.shop", "address: cache.shop", "address: redis:", "address: cache.shop:", "value: 2,", "value: 3,")
	reverted, _ := run(t, edit.Replace(migrated), Options{Revert: true})
	sameObjects(t, reverted, edit.Replace(original))
}

func TestRevertOfAManualMigration(t *testing.T) {
	reverted, _ := run(t, fixture(t, "../../examples/redis-list/shadow.yaml"), Options{Revert: true})
	sameObjects(t, reverted, fixture(t, "../../examples/redis-list/keda.yaml"))
}

func TestToleranceNeedsBothVersions(t *testing.T) {
	for versions, want := range map[[2]string]bool{{"2.18", "v1.35.1-eks"}: true, {"2.17", "1.35"}: false, {"2.21", "1.34"}: false} {
		options := Options{Replace: true, KEDA: version.MustParseGeneric(versions[0]), Kubernetes: version.MustParseGeneric(versions[1])}
		if got, _ := run(t, fixture(t, "testdata/objects.yaml"), options); strings.Contains(got, "tolerance") != want {
			t.Errorf("%v: want tolerance %v in:\n%s", versions, want, got)
		}
	}
}

func TestReplaceSaysThatTheWindowDelaysZero(t *testing.T) {
	const object = `{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: worker}, spec: {scaleTargetRef: {name: worker},
  cooldownPeriod: 60, pollingInterval: 10, triggers: [{type: redis, metadata: {address: "redis.shop:6379", listName: jobs}}]}}`
	if _, report := run(t, object, Options{Replace: true}); !strings.Contains(report, "about 320 s instead of 60 s") {
		t.Error(report)
	}
}

func TestValueAndFormulaGetNoBehavior(t *testing.T) {
	plain := fixture(t, "../../examples/redis-list/keda.yaml")
	formula := plain + "  advanced: {scalingModifiers: {formula: a}}\n"
	for _, text := range []string{formula, plain + "    metricType: Value\n"} {
		if got, report := run(t, text, Options{Replace: true}); strings.Contains(got, "behavior:") || !strings.Contains(report, "pass-through") {
			t.Error(report)
		}
	}
	if got, report := run(t, formula, Options{}); got != formula || !strings.Contains(report, "skipped") {
		t.Error(report)
	}
}
