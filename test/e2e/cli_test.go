//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/internal/cli"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// viewerRole gives the user "viewer" the permissions in docs/reference/cli.md, or only the first.
const viewerRole = `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: viewer}
rules:
- {apiGroups: [""], resources: [pods], verbs: [list]}
{{if .}}- {apiGroups: [""], resources: [pods/portforward], verbs: [create]}{{end}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: viewer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: viewer}
subjects: [{kind: User, name: viewer}]
`

// testCommandLine reaches the scalers through the API server's port-forward. Only this scenario
// may create pods for them, because the commands search the whole cluster.
func testCommandLine(t *testing.T) {
	const namespace = "dashpot"
	if err := env.cluster.CreatePods(t.Context(), namespace, "scaler", env.pair.Replicas); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = env.cluster.Client.CoreV1().Pods(namespace).DeleteCollection(context.WithoutCancel(t.Context()), metav1.DeleteOptions{}, metav1.ListOptions{})
	})
	w := newWorkload(t, env.pair, 8)
	w.Queue("jobs", 37)
	w.apply(stabilised(w.dashpot("jobs", map[string]string{"behavior": jumpUp})))
	const row = `worker +37 +5 +8 +8 +Steady`
	w.awaitOutput("get", row)
	w.awaitOutput("get -A", w.Namespace+" +"+row)
	w.awaitOutput("explain so/worker", `(?s)8 replicas.*`+w.Namespace+`/worker.*> formula`)

	// An administrator gets a WebSocket. The viewer below may not, and falls back to SPDY.
	metrics, err := env.cluster.Client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
	if err != nil || !strings.Contains(string(metrics), `apiserver_stream_tunnel_requests_total{code="101"}`) {
		t.Errorf("the API server counted no port-forward over WebSocket (error: %v)", err)
	}

	w.awaitOutput("get --as viewer", `(?s)^error: .*cannot list resource "pods".*--dashpot-namespace`)
	for _, step := range []struct {
		mayForward bool
		want       string
	}{{false, "^error: you need create on pods/portforward in namespace dashpot"}, {true, row}} {
		if err := env.cluster.ApplyTemplate(t.Context(), namespace, viewerRole, step.mayForward); err != nil {
			t.Fatal(err)
		}
		w.awaitOutput("get --as viewer", step.want)
	}

	address := w.startUI()
	scenario.Eventually(t, func() error {
		page, err := scenario.Get(t.Context(), address)
		if err != nil || !strings.Contains(page, "8 replicas") {
			return errors.Join(err, fmt.Errorf("the page has no explanation:\n%s", page))
		}
		return nil
	})
}

func (w *workload) commandLine(line string) []string {
	return append(strings.Fields("dashpot "+line), "--kubeconfig", env.cluster.Kubeconfig(), "-n", w.Namespace)
}

// awaitOutput repeats a command until its output matches a regular expression.
func (w *workload) awaitOutput(line, pattern string) {
	w.T.Helper()
	scenario.Eventually(w.T, func() error {
		var output strings.Builder
		cli.Run(w.T.Context(), w.commandLine(line), nil, &output, &output)
		if !regexp.MustCompile(pattern).MatchString(output.String()) {
			return fmt.Errorf("dashpot %s printed no %q:\n%s", line, pattern, &output)
		}
		w.T.Logf("dashpot %s\n%s", line, &output)
		return nil
	})
}

// startUI serves the workload's page until the test ends, and returns its address.
func (w *workload) startUI() string {
	w.T.Helper()
	stdout, writer := io.Pipe()
	go func() {
		var stderr strings.Builder
		cli.Run(w.T.Context(), w.commandLine("ui worker --no-open"), nil, writer, &stderr)
		writer.CloseWithError(errors.New(stderr.String()))
	}()
	address, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		w.T.Fatal(err)
	}
	return strings.TrimSpace(address)
}
