//go:build e2e

package e2e

import (
	"crypto/tls"
	"encoding/base64"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/internal/process/certtest"
	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// tlsName is the host in [cluster.Scalers.Target], for which KEDA wants the certificate.
const tlsName = "dashpot.test"

// tlsPair is a pair with a certificate on both ports, whose gRPC port asks for the client's.
type tlsPair struct {
	*pair

	secret  *certtest.Volume
	updates int
}

// newTLSPair starts a pair with the files of a Secret.
func newTLSPair(t *testing.T, server certtest.Pair, clients []byte) *tlsPair {
	t.Helper()
	p := &tlsPair{pair: &pair{state: redistest.Start(t)}, secret: certtest.NewVolume(t)}
	p.secret.Update(t, secretFiles(server, clients))
	var err error
	p.Scalers, err = env.cluster.StartScalers(t.Context(), env.scaler, 2, func(_ int, grpcAddr, httpAddr string) []string {
		return []string{
			"--grpc-address=" + grpcAddr, "--http-address=" + httpAddr, "--redis-url=" + p.state.URL(), scenario.RedisTimeout,
			"--kubeconfig=" + env.cluster.Kubeconfig(), "--observe=on", "--http-tls",
			"--tls-cert=" + p.secret.Path("tls.crt"), "--tls-key=" + p.secret.Path("tls.key"), "--tls-client-ca=" + p.secret.Path("ca.crt"),
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Stop)
	return p
}

func secretFiles(pair certtest.Pair, authorities []byte) map[string][]byte {
	return map[string][]byte{"tls.crt": pair.Cert, "tls.key": pair.Key, "ca.crt": authorities}
}

// update changes the Secret of the servers, and returns when both have taken it up.
func (p *tlsPair) update(t *testing.T, server certtest.Pair, clients []byte) {
	t.Helper()
	p.secret.Update(t, secretFiles(server, clients))
	p.updates++
	for i := range 2 {
		taken := 0
		for deadline := time.Now().Add(kedaLimit); taken < p.updates; time.Sleep(200 * time.Millisecond) {
			log, err := env.cluster.Logs(p.LogName(i))
			if err != nil || time.Now().After(deadline) {
				t.Fatalf("replica %d has taken up %d of %d changes, error %v", i, taken, p.updates, err)
			}
			taken = strings.Count(log, "certificates reloaded")
		}
	}
}

// endedStreams is how many push streams have ended at either replica.
func (p *tlsPair) endedStreams(t *testing.T, config *tls.Config) (ended int) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
	for i := range 2 {
		response, err := client.Get("https://" + p.HTTPAddr(i) + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("%s %v: %s", response.Status, err, body)
		}
		for line := range strings.Lines(string(body)) {
			if strings.HasPrefix(line, "dashpot_rpc_duration_seconds_count") && strings.Contains(line, "StreamIsActive") {
				n, err := strconv.Atoi(strings.Fields(line)[1])
				if err != nil {
					t.Fatal(err)
				}
				ended += n
			}
		}
	}
	return ended
}

// mutualObject is a ScaledObject, and the certificates with which KEDA asks about it.
const mutualObject = `
apiVersion: v1
kind: Secret
metadata: {name: dashpot-client}
data: {ca.crt: {{.CA}}, tls.crt: {{.Cert}}, tls.key: {{.Key}}}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: {{.Polling}}
  triggers:
  - type: {{.Kind}}
    authenticationRef: {name: dashpot-client}
    metadata:
      {{- range $key, $value := .Metadata}}
      {{$key}}: {{printf "%q" $value}}
      {{- end}}
`

// applyMutual applies a ScaledObject with a trigger of a kind, with what KEDA trusts and,
// unless it is empty, shows.
func (w *workload) applyMutual(kind string, authorities []byte, shown certtest.Pair, polling int) {
	w.T.Helper()
	authentication, err := os.ReadFile("../../examples/mutual-tls/authentication.yaml")
	if err != nil {
		w.T.Fatal(err)
	}
	lines := slices.DeleteFunc(strings.SplitAfter(string(authentication), "\n"), func(line string) bool {
		return len(shown.Cert) == 0 && strings.Contains(line, "parameter: tlsClient")
	})
	encode := base64.StdEncoding.EncodeToString
	err = env.cluster.ApplyTemplate(w.T.Context(), w.Namespace, strings.Join(lines, "")+"---"+mutualObject, map[string]any{
		"CA": encode(authorities), "Cert": encode(shown.Cert), "Key": encode(shown.Key),
		"Kind": kind, "Polling": polling, "Metadata": w.dashpot("jobs", nil).metadata,
	})
	if err != nil {
		w.T.Fatal(err)
	}
}

// tenMinutes is a pollingInterval that no scenario waits for.
const tenMinutes = 600

// testMutualTLS: who shows the right certificate is pushed a wake-up and scales; who shows
// none, or another's, or trusts another, is refused, and KEDA says so.
func testMutualTLS(t *testing.T) {
	ours, theirs := certtest.NewAuthority(t, "ours"), certtest.NewAuthority(t, "theirs")
	p := newTLSPair(t, ours.Issue(t, "scaler", tlsName), ours.PEM)
	mine, stolen := ours.Issue(t, "keda"), theirs.Issue(t, "keda")

	right := newWorkload(t, p.pair, 0)
	right.applyMutual("external-push", ours.PEM, mine, tenMinutes)
	kedaSide{t, right.Namespace}.external(scenario.Worker)
	r := right.Record()
	right.awaitFirstPoll()
	right.Queue("jobs", 20)
	right.Await(4, kedaLimit)
	right.Expect(r, 0, 1, 4)

	for _, test := range []struct {
		name        string
		authorities []byte
		shown       certtest.Pair
		says        string
	}{
		{"no certificate", ours.PEM, certtest.Pair{}, "tls: certificate required"},
		{"another's certificate", ours.PEM, stolen, "tls: certificate required"}, // Go sends none that does not fit
		{"another authority", theirs.PEM, mine, "certificate signed by unknown authority"},
	} {
		w := newWorkload(t, p.pair, 0)
		w.Queue("jobs", 20)
		r := w.Record()
		w.applyMutual("external-push", test.authorities, test.shown, 1)
		w.awaitRefusal(test.name, test.says)
		w.Steady(r, 5*time.Second, 0)
	}
}

// awaitRefusal waits until KEDA calls the object not ready, and says why. KEDA 2.21 does so
// in its log: the Event that it makes of a new object's failure is one that Kubernetes 1.37
// refuses.
func (w *workload) awaitRefusal(name, why string) {
	w.T.Helper()
	keda := kedaSide{w.T, w.Namespace}
	ready, said := metav1.ConditionStatus(""), false
	for deadline := time.Now().Add(kedaLimit); ready != metav1.ConditionFalse || !said; time.Sleep(2 * time.Second) {
		if time.Now().After(deadline) {
			w.T.Fatalf("%s: the condition Ready is %q; that %q was said: %v", name, ready, why, said)
		}
		ready = keda.condition(scenario.Worker, "Ready")
		log, err := env.cluster.Logs("keda-operator")
		if err != nil {
			w.T.Fatal(err)
		}
		for line := range strings.Lines(log) {
			said = said || strings.Contains(line, w.Namespace) && strings.Contains(line, why)
		}
	}
}
