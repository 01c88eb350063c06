package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const worker = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  maxReplicaCount: 20
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          policies: [{type: Pods, value: 2, periodSeconds: 60}]
  triggers:
  - type: redis
    metadata:
      address: redis.example:6379
      listName: jobs
`

const companion = `  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: scaledobject
`

func execute(t *testing.T, stdin, line string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs strings.Builder
	code = Run(t.Context(), strings.Fields(line), strings.NewReader(stdin), &out, &errs)
	return out.String(), errs.String(), code
}

func TestCommandLines(t *testing.T) {
	celery := strings.NewReplacer("  - type: redis\n    metadata:\n", strings.Replace(companion, "scaledobject", "celery", 1), "listName", "queueName").Replace(worker)
	job := strings.Replace(worker, "ScaledObject", "ScaledJob", 1)
	for _, test := range []struct {
		line, stdin, stdout, stderr string
		code                        int
	}{
		{"dashpot migrate -f -", worker, worker + companion, "1 changed", 0},
		{"dashpot migrate -f - --revert --diff", worker + companion, "-      source: scaledobject", "1 changed", 0},
		{"dashpot migrate -f -", job, job, "stdin:1: ScaledJob worker: skipped", 0},
		{"dashpot migrate -f - --scaler-authentication tls", worker, companion + "    authenticationRef:\n      name: tls\n", "", 0},
		{"dashpot migrate -f - --scaler-address dns://resolver.test/scaler.test:9090", worker, "scalerAddress: dns://resolver.test/", "", 0},
		{"dashpot migrate -f - --scaler-address other:1", worker + companion, companion, "change scalerAddress of triggers[1]", 0},
		{"dashpot migrate -f - --scaler-authentication tls", worker + companion, companion, "add an authenticationRef for tls", 0},
		{"dashpot migrate -f - --scaler-authentication tls", worker + companion + "    authenticationRef: {name: old}\n", "", "change authenticationRef", 0},
		{"dashpot migrate -f - --mode replace", strings.Replace(worker, "type: redis", "type: bullmq", 1), "", "type: external-push, with source: bullmq", 0},
		{"dashpot migrate -f - --mode replace", celery, celery, "1 already up to date", 0},
		{"dashpot migrate", "", "", "give either -f", 1},
		{"dashpot migrate -f - --in-place", worker, "", "needs files", 1},
		{"dashpot migrate -f - --mode x", worker, "", "companion or replace", 1},
		{"dashpot migrate -f - --scaler-address http://x", worker, "", "host:port", 1},
		{"dashpot lint -f -", worker, "0 errors, 1 warning", "", 0},
		{"dashpot lint -f -", worker + "  x: {{ .Values.x }}", "stdin:19: error: this is an unrendered template [syntax]", "", 1},
		{"dashpot lint -f missing.yaml", "", "", "missing.yaml", 1},
		{"kubectl-dashpot lint --help", "", "kubectl dashpot lint -f manifests/", "", 0},
		{"kubectl_complete-dashpot migrate --mode r", "", "replace", "", 0},
	} {
		stdout, stderr, code := execute(t, test.stdin, test.line)
		if code != test.code || !strings.Contains(stdout, test.stdout) || !strings.Contains(stderr, test.stderr) {
			t.Errorf("%s: exit code %d\n%s\n%s", test.line, code, stdout, stderr)
		}
	}
}

func TestLintJSON(t *testing.T) {
	stdout, _, _ := execute(t, worker+"  cooldownPeriod: 1\n", "dashpot lint -f - -o json")
	var report struct {
		Findings []map[string]any `json:"findings"`
	}
	if err := json.Unmarshal([]byte(stdout), &report); err != nil || len(report.Findings) != 1 {
		t.Fatal(err, stdout)
	}
	if f := report.Findings[0]; f["file"] != "stdin" || f["line"] != 19.0 || f["rule"] != "short-cooldown" || f["fix"] == nil {
		t.Error(f)
	}
}

func TestInPlaceWritesOnlyIfEveryFileParses(t *testing.T) {
	t.Chdir(t.TempDir())
	os.WriteFile("a.yaml", []byte(worker), 0o600)
	for _, step := range [][2]string{{"a: [", worker}, {"a: []", worker + companion}} {
		os.WriteFile("b.yaml", []byte(step[0]), 0o600)
		_, stderr, _ := execute(t, "", "dashpot migrate -f . --in-place")
		if got, _ := os.ReadFile("a.yaml"); string(got) != step[1] {
			t.Errorf("next to %q: %s\n%s", step[0], stderr, got)
		}
	}
	if stdout, _, _ := execute(t, "", "dashpot migrate -f ."); stdout != "---\n"+worker+companion+"---\na: []\n" {
		t.Errorf("two files are printed as:\n%s", stdout)
	}
}

func TestMigrateByNameOmitsServerFields(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /apis/keda.sh/v1alpha1/namespaces/shop/scaledobjects/worker", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "worker", "uid": "1"},
			"spec": {"triggers": [{"type": "kafka"}]}, "status": {"hpaName": "x"}}`)
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	stdout, stderr, _ := execute(t, "", "dashpot migrate so/worker -n shop --server "+server.URL)
	if !strings.HasSuffix(stdout, companion) || strings.Contains(stdout, "uid") {
		t.Error(stdout, stderr)
	}
}

func Benchmark10000Objects(b *testing.B) {
	var input strings.Builder
	for i := range 10_000 {
		input.WriteString("---\n" + strings.ReplaceAll(worker, "worker", fmt.Sprint("worker-", i)))
	}
	for _, command := range []string{"lint", "migrate", "migrate --diff", "migrate --mode replace"} {
		b.Run(command, func(b *testing.B) {
			for b.Loop() {
				if code := Run(b.Context(), strings.Fields("dashpot "+command+" -f -"), strings.NewReader(input.String()), io.Discard, io.Discard); code != 0 {
					b.Fatalf("exit code %d", code)
				}
			}
		})
	}
}
