package compat

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
	"github.com/dashpot-project/dashpot/pkg/store/storetest"
)

var worker = scaling.Ref{Kind: scaling.KindScaledObject, Namespace: "shop", Name: "worker"}

func openStore(t *testing.T, instance string) (*redisstore.Store, *redis.Client) {
	server := redistest.Start(t)
	store, err := redisstore.Open(server.URL(), redisstore.Options{Instance: instance, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	client := redis.NewClient(&redis.Options{Addr: server.Addr(), ReadTimeout: time.Minute})
	t.Cleanup(func() { store.Close(); client.Close() })
	return store, client
}

func TestTriggersKeepTheirRedisKeys(t *testing.T) {
	store, client := openStore(t, "prod")
	sources := source.New(source.Options{Pods: struct{ source.Pods }{}, Delegates: oneDelegate{}})
	defer sources.Close()
	parser := policy.Parser{Sources: sources}

	var got []string
	for _, line := range readLines(t, "triggers.txt") {
		metadata := map[string]string{"behavior": "{}"}
		if err := yaml.Unmarshal([]byte(line), &metadata); err != nil {
			t.Fatal(err)
		}
		request := scaling.Request{Ref: worker}
		if metadata["type"] == "" {
			request.Policy = parser.Parse(metadata)
		} else {
			delete(metadata, "behavior")
			request.Ref.Kind = scaling.KindStabilizedMetric
			request.Policy = parser.ParseMetric(worker.Name, map[string]string{"behavior": "{}"}, []map[string]string{metadata}, []map[string]string{nil})
		}
		if err := request.Policy.Invalid; err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		client.FlushAll(t.Context())
		evaluator := scaling.NewEvaluator(scaling.Options{Source: constantSource{}, Patience: time.Minute, ReadTimeout: time.Minute, Store: store, Observer: oneDeployment{}})
		decision := evaluator.Evaluate(t.Context(), request)
		keys := client.Keys(t.Context(), "dashpot:{*}").Val()
		loaded, err := store.Load(t.Context(), decision.Key)
		if err != nil || loaded.Record == nil {
			t.Fatalf("%s: no record was stored: %v, %v", line, err, decision.Err)
		}
		got = append(got, fmt.Sprintf("%s\tquery=%s\treading=%s\tmetric=%s",
			strings.Join(keys, " "), request.Policy.Triggers[0].Query, loaded.Record.Readings[0].Query, request.Policy.Metric))
	}
	want := released(t, "keys.txt", got)
	if len(got) != len(want) {
		t.Fatalf("triggers.txt has %d lines, keys.txt has %d", len(got), len(want))
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("triggers.txt:%d:\n got %s\nwant %s", i+1, got[i], want[i])
		}
	}
}

// The first record has every field set, the second none. A field that no longer loads is missing
// from the bytes written back. A new field must be left out while it is empty.
func TestReleasedRecordsLoadAndAreWrittenBackUnchanged(t *testing.T) {
	const redisKey = "dashpot:{a%2F%7B%25%7D/ScaledObject/shop/worker/b/%7B%25%7D/c%2F%7B%25%7D}"
	key := scaling.Key{Ref: worker, Target: "b/{%}", Record: "c/{%}"}
	store, client := openStore(t, "a/{%}")
	full, _ := scaling.MarshalRecord(storetest.FullRecord())
	empty, _ := scaling.MarshalRecord(scaling.Record{})
	for _, want := range released(t, "records.jsonl", []string{string(full), string(empty)}) {
		client.HSet(t.Context(), redisKey, "record", want, "version", "released")
		loaded, err := store.Load(t.Context(), key)
		if err != nil || loaded.Record == nil || loaded.Version != "released" {
			t.Fatalf("Load = %+v, %v; want %s", loaded, err, want)
		}
		if ok, err := store.Swap(t.Context(), key, loaded.Version, *loaded.Record, time.Hour); !ok || err != nil {
			t.Fatalf("Swap = %t, %v", ok, err)
		}
		if got := client.HGetAll(t.Context(), redisKey).Val(); got["record"] != want || got["version"] == "released" {
			t.Errorf("Redis holds\n%v\nwant a new version of\n%s", got, want)
		}
	}
}

type constantSource struct{}

func (constantSource) Read(context.Context, []scaling.Query) []scaling.Outcome {
	return []scaling.Outcome{{Value: 3}}
}

type oneDelegate struct{ source.Delegates }

func (oneDelegate) Names() []string { return []string{"keda"} }

type oneDeployment struct{}

func (oneDeployment) Observe(context.Context, scaling.Ref, string) (scaling.Observation, error) {
	return scaling.Observation{Target: "apps/Deployment/worker", Spec: 1, Status: 1, Bounds: algorithm.Bounds{Min: 1, Max: 10}}, nil
}
