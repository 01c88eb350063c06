package client

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"

	"github.com/dashpot-project/dashpot/internal/explain"
)

// apiServer lists pods and forwards ports. It speaks only SPDY, so clients must fall back from
// WebSocket, which test/e2e covers.
type apiServer struct {
	config *rest.Config

	mu   sync.Mutex
	pods []corev1.Pod
	// targets maps POD:PORT to an address.
	targets map[string]string
	// forbidden are URL paths.
	forbidden []string
}

func startAPIServer(t *testing.T) *apiServer {
	t.Helper()
	a, mux := &apiServer{targets: map[string]string{}}, http.NewServeMux()
	mux.HandleFunc("GET /api/v1/pods", a.list)
	mux.HandleFunc("GET /api/v1/namespaces/{namespace}/pods", a.list)
	mux.HandleFunc("POST /api/v1/namespaces/{namespace}/pods/{name}/portforward", a.forward)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.mu.Lock()
		forbidden := slices.Contains(a.forbidden, r.URL.Path)
		a.mu.Unlock()
		if forbidden {
			http.Error(w, "forbidden", http.StatusForbidden)
			return
		}
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	a.config = &rest.Config{Host: server.URL, QPS: -1}
	return a
}

func (a *apiServer) edit(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

// add creates a ready pod like the chart's. Its HTTP port leads to the server, if there is one.
func (a *apiServer) add(namespace, name string, server *httptest.Server, edits ...func(*corev1.Pod)) {
	component, _, _ := strings.Cut(name, "-")
	p := corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{
			nameLabel: "dashpot", releaseLabel: "dashpot", componentLabel: component,
		}},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: component, Ports: []corev1.ContainerPort{{Name: "grpc", ContainerPort: 9090}, {Name: "http", ContainerPort: 8080}},
		}}},
		Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}
	for _, edit := range edits {
		edit(&p)
	}
	a.edit(func() {
		a.pods = append(a.pods, p)
		if server != nil {
			a.targets[fmt.Sprint(name, ":", p.Spec.Containers[0].Ports[1].ContainerPort)] = server.Listener.Addr().String()
		}
	})
}

func (a *apiServer) list(w http.ResponseWriter, r *http.Request) {
	list := corev1.PodList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PodList"}}
	a.edit(func() {
		for _, p := range a.pods {
			if namespace := r.PathValue("namespace"); namespace == "" || namespace == p.Namespace {
				list.Items = append(list.Items, p)
			}
		}
	})
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(list)
}

func (a *apiServer) forward(w http.ResponseWriter, r *http.Request) {
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return
	}
	streams := make(chan httpstream.Stream, 2)
	tunnel := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(s httpstream.Stream, replied <-chan struct{}) error {
		go func() { <-replied; streams <- s }()
		return nil
	})
	defer tunnel.Close()
	errorStream, data := <-streams, <-streams
	if data.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
		errorStream, data = data, errorStream
	}
	var target string
	a.edit(func() { target = a.targets[r.PathValue("name")+":"+data.Headers().Get(corev1.PortHeader)] })
	if conn, err := net.Dial("tcp", target); err != nil {
		fmt.Fprint(errorStream, "nothing listens in the pod")
	} else {
		go func() { io.Copy(conn, data); conn.Close() }()
		io.Copy(data, conn)
	}
	errorStream.Close()
	data.Close()
	<-tunnel.CloseChan()
}

// names connects and returns the names of all workloads with the notice, or the error.
func (a *apiServer) names(t *testing.T, want Installation) string {
	t.Helper()
	c, err := ForCluster(t.Context(), a.config, want)
	if err != nil {
		return err.Error()
	}
	defer c.Close()
	return names(c.List(t.Context(), explain.Filter{}))
}

func TestFindInstallation(t *testing.T) {
	api := startAPIServer(t)
	expect(t, api.names(t, Installation{}), "no Dashpot pods found in the cluster")
	api.add("other", "adapter-foreign", nil, func(p *corev1.Pod) { p.Labels[nameLabel] = "other" })
	api.add("dashpot", "scaler-a", serve(t, row("a")))
	expect(t, api.names(t, Installation{}), "[a]")
	api.add("ops", "scaler-b", serve(t, row("b")), func(p *corev1.Pod) {
		p.Labels[nameLabel], p.Spec.Containers[0].Args = "overridden", []string{"--max-policies=1"}
	})
	api.add("ops", "scaler-c", serve(t, row("c")), func(p *corev1.Pod) { p.Labels[releaseLabel] = "canary" })
	expect(t, api.names(t, Installation{}), "found 3 Dashpot installations", "--dashpot-namespace=ops --dashpot-release=canary")
	expect(t, api.names(t, Installation{Namespace: "ops"}), "found 2")
	expect(t, api.names(t, Installation{"ops", "dashpot"}), "[b]")
	expect(t, api.names(t, Installation{Release: "canary"}), "[c]")
	expect(t, api.names(t, Installation{"ops", "typo"}), "no Dashpot pods found in namespace ops for release typo")
}

func TestPermissions(t *testing.T) {
	api := startAPIServer(t)
	api.add("dashpot", "scaler-a", serve(t, row("a")))
	for _, step := range [][2]string{
		{"/api/v1/pods", "[a]"},
		{"/api/v1/namespaces/dashpot/pods/scaler-a/portforward", "you need create on pods/portforward in namespace dashpot"},
		{"/api/v1/namespaces/dashpot/pods", "You need list on pods"},
	} {
		api.edit(func() { api.forbidden = append(api.forbidden, step[0]) })
		expect(t, api.names(t, Installation{}), step[1])
	}
}

func TestBothComponentsWithTLSAndOtherPort(t *testing.T) {
	api := startAPIServer(t)
	api.add("dashpot", "scaler-a", serve(t, row("keda")))
	secure := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Host != "localhost" {
			t.Errorf("--decisions=local would reject the host %q", r.Host)
		}
		workloads(row("hpa")).ServeHTTP(w, r)
	}))
	defer secure.Close()
	api.add("dashpot", "adapter-a", secure, func(p *corev1.Pod) {
		p.Spec.Containers[0].Args, p.Spec.Containers[0].Ports[1].ContainerPort = []string{"--http-tls"}, 18080
	})
	expect(t, api.names(t, Installation{}), "[hpa keda]")
}

func TestOnlyReadyPodsAreUsed(t *testing.T) {
	api := startAPIServer(t)
	api.add("dashpot", "adapter-starting", serve(t, row("x")), func(p *corev1.Pod) { p.Status.Conditions = nil })
	api.add("dashpot", "adapter-terminating", serve(t, row("x")), func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.Now()) })
	expect(t, api.names(t, Installation{}), "no Dashpot adapter pod is ready; see kubectl get pods -n dashpot")
	api.add("dashpot", "scaler-a", serve(t, row("a")))
	expect(t, api.names(t, Installation{}), "[a] Workloads may be missing: no Dashpot adapter pod is ready")
}

func TestReconnects(t *testing.T) {
	api, first, second := startAPIServer(t), serve(t, row("first")), serve(t, row("second"))
	api.add("dashpot", "scaler-a", first)
	api.add("dashpot", "scaler-b", second)
	c, err := ForCluster(t.Context(), api.config, Installation{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	list := func() string { return names(c.List(t.Context(), explain.Filter{})) }
	expect(t, list(), "[first]")
	api.edit(func() { delete(api.targets, "scaler-a:8080") }) // it crashed, but is still ready
	first.Close()
	expect(t, list(), "[second]")
	api.edit(func() { api.pods, api.targets = nil, map[string]string{} })
	second.Close()
	expect(t, list(), "no Dashpot scaler pod is ready")
	api.add("dashpot", "scaler-c", nil)
	expect(t, list(), "connect to pod dashpot/scaler-c")
	api.add("dashpot", "scaler-d", serve(t, row("new")))
	expect(t, list(), "[new]")
}

// The web page gives up before the request times out, and its next request needs another pod.
func TestLeavesAPodThatHangs(t *testing.T) {
	hanging := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-t.Context().Done() }))
	t.Cleanup(hanging.Close)
	api := startAPIServer(t)
	api.add("dashpot", "scaler-a", hanging)
	api.add("dashpot", "scaler-b", serve(t, row("b")))
	c, err := ForCluster(t.Context(), api.config, Installation{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	expect(t, names(c.List(short, explain.Filter{})), "pod dashpot/scaler-a: context deadline exceeded")
	expect(t, names(c.List(t.Context(), explain.Filter{})), "[b]")
}
