package simulate

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
)

func TestThresholdsOfTriggers(t *testing.T) {
	for trigger, want := range map[string]input{
		`redis-sentinel, metadata: {listLength: "7", activationListLength: "2"}`:          {target: 7000, activation: 2, counts: Waiting},
		`redis-cluster-streams, metadata: {consumerGroup: g}`:                             {target: 5000, counts: Running},
		`redis-streams, metadata: {consumerGroup: g, lagCount: "9"}`:                      {target: 9000, counts: Waiting},
		`rabbitmq, metadata: {host: "amqp://r"}`:                                          {target: 20_000, counts: Waiting},
		`rabbitmq, metadata: {protocol: http, mode: QueueLength, value: "2.5"}`:           {target: 2500, counts: WaitingAndRunning},
		`rabbitmq, metadata: {protocol: http, excludeUnacknowledged: "true"}`:             {target: 20_000, counts: Waiting},
		`rabbitmq, metadata: {hostFromEnv: HOST, queueLength: "3"}`:                       {target: 3000},
		`aws-sqs-queue, metadata: {scaleOnInFlight: "false", activationQueueLength: "1"}`: {target: 5000, activation: 1, counts: Waiting},
	} {
		got := parse(t, scaledObject("", "{type: "+trigger+"}")).inputs[0]
		if got.target != want.target || got.activation != want.activation || got.counts != want.counts {
			t.Errorf("%s: got %+v", trigger, got)
		}
	}
}

// Dashpot's sources list their keys, and those of the scaler host come from KEDA's schema.
func TestScalersHaveTheseKeys(t *testing.T) {
	for kind, s := range scalers {
		keys := map[string]metadata.Key{"": {}}
		for _, k := range offline.Keys(kind) {
			for _, name := range append([]string{k.Name}, k.Aliases...) {
				keys[name] = k
			}
		}
		for _, name := range []string{s.target, s.activation} {
			if _, ok := keys[name]; !ok && kind != formulaType {
				t.Errorf("%s has no key %s", kind, name)
			}
		}
	}
}

func TestEveryExampleRuns(t *testing.T) {
	files := must(manifest.Read([]string{"../../examples"}, nil))
	load := hourOf(series("a", 0, 0, 60, 5000), series("b", 0, 0))
	for _, w := range must(Find(t.Context(), manifest.Objects(files), Assumptions{})) {
		result, err := w.Run(t.Context(), load, Options{})
		if err != nil || result.ScaleEvents == 0 && len(w.traced()) > 0 {
			t.Errorf("%s: %v, %+v", w.Name, err, result)
		}
		if dir := filepath.Dir(w.Objects[0].File); w.keda == nil && filepath.Dir(w.Objects[1].File) != dir {
			t.Errorf("%s uses the StabilizedMetric of %s", w.Name, w.Objects[1].File)
		}
	}
}

func TestInvalidManifests(t *testing.T) {
	for want, text := range map[string]string{
		"with --target":           scaledObject("", `{type: solr, metadata: {}}`),
		`lagThreshold is "many"`:  scaledObject("", `{type: kafka, metadata: {lagThreshold: many}}`),
		"target 0 is out of":      scaledObject("", `{type: kafka, metadata: {lagThreshold: "0"}}`),
		"no trigger or External":  scaledObject("minReplicaCount: 1", `{type: cpu, metricType: Utilization, metadata: {value: "50"}}`),
		"pollingInterval must be": scaledObject("pollingInterval: 0", list),
		"use 1 to 100000":         scaledObject("maxReplicaCount: 2000000000", list),
		"w.yaml:4: behavior":      scaledObject(strings.Replace(twoPods, "value: 2", "value: 0", 1), list),
		"five-field":              scaledObject("", `{type: cron, metadata: {start: TZ=UTC, end: TZ=UTC}}`),
		"add its file with -f":    example(t, "prometheus/shared.yaml"),
		"needs its HPA":           example(t, "native-redis/metric.yaml"),
	} {
		if _, err := Parse(t.Context(), "w.yaml", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestSettingIsWrittenWhereItApplies(t *testing.T) {
	s := Setting{Target: 7, Window: 45 * time.Second, Cooldown: 77 * time.Second, Policy: algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 3, Period: time.Minute}}
	load := hourOf(series("jobs", 0, 70, 100, 0))
	for text, want := range map[string]string{
		example(t, "redis-list/keda.yaml"):                              "10@0 7@135 0@180",
		example(t, "redis-list/stabilised.yaml"):                        "10@0 7@135 4@195 1@255 0@300",
		example(t, "native-redis/hpa.yaml", "native-redis/metric.yaml"): "10@0 7@135 4@195 1@255 0@270",
		example(t, "native-redis/hpa.yaml"):                             "10@0 7@135 4@195 1@255 0@315",
	} {
		file := must(manifest.Parse("w.yaml", []byte(text)))
		w := must(Find(t.Context(), file.Objects, Assumptions{}))[0]
		if got := history(must(must(w.With(s)).Run(t.Context(), load, Options{Aligned: true}))); got != want || file.Changed() {
			t.Errorf("got %s, want %s; file changed: %v\n%s", got, want, file.Changed(), text)
		}
		if err := w.Apply(s); err != nil {
			t.Fatal(err)
		}
		edited := string(must(file.Bytes()))
		if got := history(must(parse(t, edited).Run(t.Context(), load, Options{Aligned: true}))); got != want || strings.Count(edited, "#") != strings.Count(text, "#") {
			t.Errorf("got %s, want %s, and the same comments:\n%s", got, want, edited)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(scaledObject(twoPods, list, companion))
	f.Add(example(f, "native-business-hours/hpa.yaml", "native-business-hours/metric.yaml"))
	f.Add(example(f, "redis-list/stabilised.yaml"))
	load := hourOf(series("a", 0, 0, 60, 50, 120, gap, 180, 0))
	f.Fuzz(func(t *testing.T, text string) {
		w, err := Parse(t.Context(), "w.yaml", text)
		if err != nil {
			return
		}
		if r, err := w.Run(t.Context(), load, Options{}); err == nil && !(r.ReplicaHours >= 0 && r.ReplicaHours <= float64(w.bounds.Max)+1e-3) {
			t.Errorf("%v replica-hours in one hour", r.ReplicaHours)
		}
	})
}
