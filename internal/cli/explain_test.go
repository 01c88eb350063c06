package cli

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/dashpot-project/dashpot/internal/explain"
)

func holding() explain.Report {
	at := time.Date(2026, 12, 25, 0, 1, 0, 0, time.UTC)
	return explain.Report{
		Summary: explain.Summary{
			ID: explain.ID{Kind: "ScaledObject", Namespace: "shop", Name: "worker"}, At: at, Mode: "stabilised", Trigger: "redis list jobs",
			Value: new(12.34567), Target: new(5.0), Current: new(int32(8)), Desired: new(int32(3)), Decided: new(int32(8)),
			State: explain.Holding, Reason: "scale-down window",
		},
		Headline: "Holding 8 replicas until 00:03:20: the 300 s scale-down window still contains a recommendation of 8.",
		Steps: []explain.Step{
			{Name: "formula", Text: "12.346 / 5 needs 3 replicas."},
			{Name: "window", Text: "The highest recommendation of the last 300 s is 8, from 23:58:20 yesterday.", Decisive: true},
		},
		Next: &explain.Next{Text: "Scales to 3 after 00:03:20."},
		Findings: []explain.Finding{
			{Cause: explain.CauseHPAWindow, Text: "The HPA has its own window.", Fix: "Set:\nscaleDown:\n  stabilizationWindowSeconds: 0\n"},
			{Cause: explain.CausePause, Text: "It is paused.", Fix: "kubectl annotate scaledobject worker -n shop autoscaling.keda.sh/paused-replicas-"},
			{Cause: explain.CauseOtherTrigger, Text: "Another trigger is higher.", Fix: "Check it: kubectl describe hpa"},
		},
		Warnings: []string{"interval is ignored"},
		Changes:  []explain.Change{{At: at.Add(-time.Hour), Text: "Scaled from 1 to 8."}},
	}
}

// workloadAPI serves /v1/workloads for the reports, without a kubeconfig.
func workloadAPI(t *testing.T, reports ...explain.Report) http.Handler {
	t.Helper()
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	mux := http.NewServeMux()
	mux.HandleFunc("GET /v1/workloads", func(w http.ResponseWriter, r *http.Request) {
		var list explain.List
		for _, report := range reports {
			if strings.HasPrefix(report.Namespace, r.FormValue("namespace")) && strings.Contains(report.Name, r.FormValue("search")) {
				list.Workloads, list.Total = append(list.Workloads, report.Summary), list.Total+1
			}
		}
		json.NewEncoder(w).Encode(list)
	})
	mux.HandleFunc("GET /v1/workloads/{namespace}/{name}", func(w http.ResponseWriter, r *http.Request) {
		for _, report := range reports {
			if report.Namespace == r.PathValue("namespace") && report.Name == r.PathValue("name") {
				report.Notice += r.FormValue("kind") + r.FormValue("at")
				json.NewEncoder(w).Encode(report)
				return
			}
		}
		http.Error(w, `{"error": "no decision found \u001b[2J"}`, http.StatusNotFound)
	})
	return mux
}

func serveReports(t *testing.T, reports ...explain.Report) (url string) {
	t.Helper()
	server := httptest.NewServer(workloadAPI(t, reports...))
	t.Cleanup(server.Close)
	return server.URL
}

func TestWorkloadCommandLines(t *testing.T) {
	failing := explain.Report{Summary: explain.Summary{
		ID: explain.ID{Kind: "StabilizedMetric", Namespace: "shop", Name: "worker-2"}, Target: new(0.0004), State: explain.Failing, Reason: "source error",
	}}
	server := "--server " + serveReports(t, failing, holding())
	for _, test := range []struct {
		line, stdout, stderr string
		code                 int
	}{
		{"get $ -n shop worker", "NAME     VALUE    TARGET   CURRENT   DESIRED   STATE     REASON\nworker   12.346   5        8         3         Holding   scale-down window\n", "", 0},
		{"get $ -A", "shop        stabilizedmetric/worker-2   <unknown>   0.0004   <unknown>   <unknown>   Failing", "", 0},
		{"get $ -A so/worker -o wide", "<unknown>      redis list jobs\n", "", 0},
		{"get $ -A smetric/worker", "", "no decision found for smetric/worker in any namespace", 1},
		{"get $", "", "No workloads found in namespace default", 0},
		{"get $ -o json", `"workloads": []`, "", 0},
		{"get $ -A worker-2 -o json", `"value": null`, "", 0},
		{"get $ a b", "", "give one workload", 1},
		{"get $ -n ../x", "", "not a valid namespace", 1},
		{"get $ --dashpot-namespace x", "", "none of the others can be", 1},
		{"get --server localhost:8080", "", "--server must be the URL", 1},
		{"get", "", "no cluster is configured", 1},
		{"explain $ -n shop ScaledObjects.keda.sh/worker --at 2020-01-01T03:00:00+02:00", "Holding 8", "warning: ScaledObject2020-01-01T01:00:00Z", 0},
		{"explain $ -n shop worker -o json", `"decisive": true`, "", 0},
		{"explain $ worker", "", `no decision found \x1b[2J` + "\nList the workloads", 1},
		{"explain $", "", "give the name", 1},
		{"explain $ shop/worker", "", "-n for the namespace", 1},
		{"explain $ so/..", "", "not a valid name", 1},
		{"explain $ worker --at noon", "", "such as 03:12", 1},
		{"explain $ worker --at 2h --watch", "", "none of the others can be", 1},
		{"__complete explain $ -n shop wo", "worker\nworker-2\n:4", "", 0},
		{"__complete get $ -n shop smetric/", "smetric/worker-2\n:4", "", 0},
	} {
		stdout, stderr, code := execute(t, "", "dashpot "+strings.Replace(test.line, "$", server, 1))
		if code != test.code || !strings.Contains(stdout, test.stdout) || !strings.Contains(stderr, test.stderr) {
			t.Errorf("%s: exit code %d\n%s\n%s", test.line, code, stdout, stderr)
		}
	}
}

func TestServerCertificateIsVerified(t *testing.T) {
	server := httptest.NewTLSServer(workloadAPI(t, holding()))
	defer server.Close()
	t.Chdir(t.TempDir())
	os.WriteFile("ca.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600)
	for flags, want := range map[string]int{"": 1, "--certificate-authority ca.crt": 0, "--insecure-skip-tls-verify": 0} {
		if _, stderr, code := execute(t, "", "dashpot get -A --server "+server.URL+" "+flags); code != want {
			t.Errorf("with %q: exit code %d: %s", flags, code, stderr)
		}
	}
}

func TestReportLayout(t *testing.T) {
	const want = `Holding 8 replicas until 00:03:20: the 300 s scale-down window still contains a
recommendation of 8.

Decision for ScaledObject shop/worker at 2026-12-25 00:01:00 UTC
  formula    12.346 / 5 needs 3 replicas.
> window     The highest recommendation of the last 300 s is 8, from 23:58:20
             yesterday.

Next:
  Scales to 3 after 00:03:20.

Findings:
  - The HPA has its own window.
    Fix: Set:
         scaleDown:
           stabilizationWindowSeconds: 0
  - It is paused.
    Fix: kubectl annotate scaledobject worker -n shop autoscaling.keda.sh/paused-replicas-
  - Another trigger is higher.
    Fix: Check it:
         kubectl describe hpa

Warnings:
  - interval is ignored

Recent changes:
  Dec 24 23:01:00  Scaled from 1 to 8.
`
	var got strings.Builder
	if printReport(&got, holding(), time.UTC); got.String() != want {
		t.Errorf("got:\n%s", &got)
	}
}

func TestControlCharactersAreEscaped(t *testing.T) {
	const name = "größe\x1b[2J\u009b\x7f\u202e\U000e0001\r\t\nINJECTED"
	r := holding()
	r.Trigger, r.Reason, r.Headline, r.Notice, r.Next.Text, r.Warnings[0], r.Changes[0].Text = name, name, name, name, name, name, name
	r.Steps[0], r.Findings[0] = explain.Step{Name: name, Text: name}, explain.Finding{Text: name, Fix: name + name}
	flags := " worker -n shop --server " + serveReports(t, r)
	for _, line := range []string{"get -o wide", "get -o json", "explain", "explain -o json"} {
		stdout, stderr, _ := execute(t, "", "dashpot "+line+flags)
		raw := strings.ContainsFunc(stdout+stderr, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) })
		if raw || !strings.Contains(stdout, "größe") || strings.Contains(stdout+stderr, "\nINJECTED") {
			t.Errorf("%s: %q %q", line, stdout, stderr)
		}
	}
	stdout, _, _ := execute(t, "", "dashpot explain -o json"+flags)
	var decoded explain.Report
	if err := json.Unmarshal([]byte(stdout), &decoded); err != nil || decoded.Headline != name {
		t.Errorf("the JSON has the headline %q: %v", decoded.Headline, err)
	}
}

// scriptedReader returns one headline per call, or an error for an empty one, and then stops.
type scriptedReader struct {
	explain.Reader
	headlines []string
	stop      func()
}

func (s *scriptedReader) Explain(ctx context.Context, _ explain.ID, _ time.Time, _ *time.Location) (explain.Report, error) {
	if len(s.headlines) == 0 {
		s.stop()
		return explain.Report{}, ctx.Err()
	}
	r := holding()
	if r.Headline, s.headlines = s.headlines[0], s.headlines[1:]; r.Headline == "" {
		return explain.Report{}, errors.New("no pod is ready")
	}
	return r, nil
}

func TestWatchPrintsChangesAndOutlastsErrors(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	reader := &scriptedReader{headlines: []string{holding().Headline, "First.", "", "", "First.", "Second."}, stop: stop}
	ticks := make(chan time.Time)
	close(ticks)
	var stdout, stderr strings.Builder
	if err := new(explainCommand).follow(ctx, reader, holding(), ticks, &stdout, &stderr); err != nil {
		t.Fatal(err)
	}
	clock, next := "\n"+holding().At.Local().Format(time.TimeOnly), "\n          Next: Scales to 3 after 00:03:20.\n"
	if stdout.String() != clock+"  First."+next+clock+"  Second."+next || stderr.String() != "warning: no pod is ready; retrying\n" {
		t.Errorf("got:\n%s\n%s", &stdout, &stderr)
	}
}
