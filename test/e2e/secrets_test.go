//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// testPlantedSecrets: a policy whose login is wrong is held at 4 replicas and fails at
// none, of which Dashpot and KEDA tell in Events. None of them has it, nor has a
// log or a metric of Dashpot's.
func testPlantedSecrets(t *testing.T) {
	const secret = "planted-and-wrong"
	awake, asleep := newWorkload(t, env.pair, 4), newWorkload(t, env.pair, 0)
	for _, w := range []*workload{awake, asleep} {
		w.apply(stabilised(w.dashpot("jobs", map[string]string{"username": secret, "password": secret, "behavior": "{}"})))
	}
	const reason = "WRONGPASS"
	shown := map[string]string{"Events at 4 replicas": awake.told("Held"), "Events at none": asleep.told("KEDAScalerFailed")}
	for where, text := range shown {
		if !strings.Contains(text, reason) {
			t.Errorf("%s do not say %q:\n%s", where, reason, text)
		}
	}
	for i := range 2 {
		log, err := env.cluster.Logs(env.pair.LogName(i))
		if err != nil {
			t.Fatal(err)
		}
		metrics, err := scenario.Get(t.Context(), fmt.Sprintf("http://%s/metrics", env.pair.HTTPAddr(i)))
		if err != nil {
			t.Fatal(err)
		}
		shown[fmt.Sprint("log ", i)], shown[fmt.Sprint("metrics ", i)] = log, metrics
	}
	for where, text := range shown {
		if strings.Contains(text, secret) {
			t.Errorf("%s: the password is told:\n%s", where, text)
		}
	}
}

// testPasswordChanges: the password that a trigger takes from its workload's environment
// changes while 4 replicas run. KEDA looks it up again, and the count follows the queue.
func testPasswordChanges(t *testing.T) {
	w := newWorkload(t, env.pair, 4)
	w.Queue("jobs", 20)
	admin := redis.NewClient(&redis.Options{Addr: w.Redis.Addr()})
	defer admin.Close()
	set := func(password string) {
		t.Helper()
		if err := admin.ACLSetUser(t.Context(), "reader", "reset", "on", ">"+password, "~*", "+@all").Err(); err != nil {
			t.Fatal(err)
		}
		if err := admin.ClientKillByFilter(t.Context(), "USER", "reader").Err(); err != nil { // who is in stays in
			t.Fatal(err)
		}
		manifest := "{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {password: " + password + "}}"
		if err := env.cluster.Apply(t.Context(), w.Namespace, manifest); err != nil {
			t.Fatal(err)
		}
	}
	set("former")
	const environment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: worker}, spec: {template: {spec: {containers: [
		{name: worker, env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]}]}}}}`
	if err := env.cluster.Apply(t.Context(), w.Namespace, environment); err != nil {
		t.Fatal(err)
	}
	w.apply(stabilised(w.dashpot("jobs", map[string]string{"username": "reader", "passwordFromEnv": "PASSWORD", "behavior": jumpUp})))
	w.Queue("jobs", 30)
	w.Await(6, time.Minute)
	set("latter")
	w.Queue("jobs", 50)
	w.Await(10, 2*time.Minute)
}

// told waits for an Event of a reason on the ScaledObject, and returns all there are.
func (w *workload) told(reason string) string {
	w.T.Helper()
	var all string
	for deadline := time.Now().Add(kedaLimit); time.Now().Before(deadline); time.Sleep(2 * time.Second) {
		events, err := env.cluster.Events(w.T.Context(), w.Namespace, "ScaledObject", scenario.Worker)
		if err != nil {
			w.T.Fatal(err)
		}
		all = ""
		for _, e := range events {
			all += e.Reason + ": " + e.Message + "\n"
		}
		if strings.Contains(all, reason+": ") {
			return all
		}
	}
	w.T.Errorf("no Event %s; seen:\n%s", reason, all)
	return all
}
