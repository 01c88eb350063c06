package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
)

// simulationFiles writes manifests, and a trace with 60 jobs in each of six minutes.
func simulationFiles(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	load := "time,jobs\n"
	for minute := range 6 {
		load += fmt.Sprintf("2026-01-05 10:0%d:00,60\n", minute)
	}
	for name, content := range map[string]string{
		"load.csv": load, "keda.yaml": "# mine\n" + worker, "new.yaml": worker + companion, "\x1b[2J.yaml": worker,
		"solr.yaml": strings.Replace(worker, "type: redis", "type: solr", 1),
		"tiny.yaml": strings.Replace(worker, "maxReplicaCount: 20", "maxReplicaCount: 1", 1),
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSimulateAndTune(t *testing.T) {
	simulationFiles(t)
	const jobs = " --trace load.csv --arrivals --job-duration 10s --concurrency 4"
	for _, test := range []struct {
		line, stdout, stderr string
		code                 int
	}{
		{"simulate --scale 0.01", "job-queue: bullmq counts waiting and running jobs", "", 0},
		{"simulate -f keda.yaml -f new.yaml --trace load.csv", "Replica-hours 1.20 1.20", "", 0},
		{"simulate -f keda.yaml --trace load.csv", "do not feed back", "", 0},
		{"simulate -f \x1b[2J.yaml --trace load.csv", `\x1b[2J: redis reads the column "jobs"`, "", 0},
		{"simulate -f solr.yaml --trace load.csv", "", "solr.yaml:1: ScaledObject worker: triggers[0]: cannot find the target", 1},
		{"simulate -f solr.yaml --trace load.csv --target 30", "Replica-hours 0.20", "", 0},
		{"simulate -f solr.yaml --target 3 --counts running" + jobs, "solr counts running jobs (assumed", "", 0},
		{"simulate -f keda.yaml --trace load.csv --arrivals", "", "needs --job-duration", 1},
		{"simulate -f keda.yaml --trace load.csv --concurrency 2", "", "add --arrivals", 1},
		{"simulate -f keda.yaml --trace load.csv --scale NaN", "", "use a number above 0", 1},
		{"simulate -f keda.yaml --trace load.csv --scale 1e300", "", "lower --scale", 1},
		{"simulate -f keda.yaml --trace load.csv --target 3", "--target does not apply to the redis trigger", "", 0},
		{"simulate -f keda.yaml --trace load.csv --startup -1s", "", "--startup is -1s", 1},
		{"simulate -f - --trace -", "", "only one of", 1},
		{"simulate --trace load.csv", "", "with -f", 1},
		{"simulate --chart x.png", "", "end in .svg or .html", 1},
		{"tune -f keda.yaml --max-wait 30s" + jobs, "# mine apiVersion: keda.sh/v1alpha1", "Results on the remaining 3m0s", 0},
		{"tune -f tiny.yaml --max-wait 1s" + jobs, "", "1s is out of reach", 1},
		{"tune -f keda.yaml --max-wait 1s --trace load.csv", "", "add --arrivals", 1},
		{"tune -f keda.yaml -f new.yaml --max-wait 1s", "", "one at a time", 1},
		{"tune -f keda.yaml", "", "--max-wait", 1},
	} {
		stdout, stderr, code := execute(t, "", "dashpot "+test.line)
		contains := func(text, want string) bool { return strings.Contains(strings.Join(strings.Fields(text), " "), want) }
		if code != test.code || !contains(stdout, test.stdout) || !contains(stderr, test.stderr) || code != 0 && stdout != "" || strings.Contains(stdout+stderr, "\x1b") {
			t.Errorf("%s: exit code %d\n%s\n%s", test.line, code, stdout, stderr)
		}
	}
}

func TestSimulateWritesCharts(t *testing.T) {
	simulationFiles(t)
	for file, want := range map[string]string{"a.svg": "Waiting jobs", "a.html": "Replica-hours"} {
		_, stderr, _ := execute(t, "", "dashpot simulate -f keda.yaml --trace load.csv --arrivals --job-duration 1s --chart "+file)
		if content, err := os.ReadFile(file); err != nil || !strings.Contains(string(content), want) {
			t.Errorf("%s lacks %q: %v\n%s", file, want, err, stderr)
		}
	}
}

func TestTunedManifestSimulatesAsReported(t *testing.T) {
	simulationFiles(t)
	const jobs = " -o json --trace load.csv --arrivals --job-duration 10s --concurrency 4"
	type summary struct {
		ReplicaHours float64 `json:"replicaHours"`
	}
	var tuned struct {
		Manifest   string `json:"manifest"`
		Candidates []struct {
			Best       bool    `json:"best"`
			Tuning     summary `json:"tuning"`
			Validation summary `json:"validation"`
		} `json:"candidates"`
	}
	var simulated struct {
		Workloads []summary `json:"workloads"`
	}
	stdout, stderr, _ := execute(t, "", "dashpot tune -f new.yaml --max-wait 30s"+jobs)
	if err := json.Unmarshal([]byte(stdout), &tuned); err != nil || tuned.Manifest == worker+companion {
		t.Fatal(err, stdout, stderr)
	}
	stdout, stderr, _ = execute(t, tuned.Manifest, "dashpot simulate -f -"+jobs)
	if err := json.Unmarshal([]byte(stdout), &simulated); err != nil {
		t.Fatal(err, stderr)
	}
	var reported float64
	for _, c := range tuned.Candidates {
		if c.Best {
			reported = c.Tuning.ReplicaHours + c.Validation.ReplicaHours
		}
	}
	if got := simulated.Workloads[0].ReplicaHours; fmt.Sprintf("%.6f", got) != fmt.Sprintf("%.6f", reported) {
		t.Errorf("tune reports %v replica-hours, and its manifest takes %v", reported, got)
	}
}
