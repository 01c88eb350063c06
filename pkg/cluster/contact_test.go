package cluster

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

const (
	plainWatch  = "?watch=true"
	listAndMore = "?watch=true&sendInitialEvents=true"
)

// apiServer answers each request with what the test says.
type apiServer struct {
	status int
	body   io.ReadCloser
	during func()
}

func (s *apiServer) RoundTrip(*http.Request) (*http.Response, error) {
	s.during()
	if s.status == 0 {
		return nil, errors.New("connection refused")
	}
	return &http.Response{StatusCode: s.status, Body: s.body}, nil
}

// answered returns the body of the answer.
func answered(c contact, from *apiServer, url string) (io.ReadCloser, error) {
	response, err := c.through(from).RoundTrip(httptest.NewRequest(http.MethodGet, url, nil))
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// TestContact: a kind is shown from a watch that is through with its list to the end of it.
func TestContact(t *testing.T) {
	for _, test := range []struct {
		name, path, query string
		status            int
		// body is what the server has sent when the caller has read it all.
		body string
		lost bool
	}{
		{"never asked", "", "", 0, "", false},
		{"no answer", "/apis/apps/v1/deployments", plainWatch, 0, "", true},
		{"refused", "/apis/apps/v1/deployments", plainWatch, http.StatusForbidden, "", true},
		{"listed, and a watch follows", "/apis/apps/v1/deployments", "?limit=500", http.StatusOK, "{}", true},
		{"watched", "/k8s/clusters/c-1/apis/apps/v1/deployments", plainWatch, http.StatusOK, "", false},
		{"the list has begun", "/apis/apps/v1/deployments", listAndMore, http.StatusOK, `{"name": "worker"}`, true},
		{"the list is through", "/apis/apps/v1/deployments", listAndMore, http.StatusOK, `{"name": "worker"}{"k8s.io/initial-events-end": "true"}`, false},
		{"one object is refused", "/apis/apps/v1/namespaces/shop/deployments/worker", "", http.StatusForbidden, "", false},
	} {
		c := newContact()
		body, sent := io.Pipe()
		server := &apiServer{test.status, body, func() {
			if asked := test.path != "" && test.name != "one object is refused"; c.isLost("Deployment", "shop") != asked {
				t.Errorf("%s: before the answer lost is %v, want %v", test.name, !asked, asked)
			}
		}}
		var got io.Reader
		if test.path != "" {
			got, _ = answered(c, server, test.path+test.query)
		}
		if test.body != "" {
			go func() { _, _ = sent.Write([]byte(test.body)) }()
			for range test.body { // byte by byte
				_, _ = got.Read(make([]byte, 1))
			}
		}
		if lost := c.isLost("Deployment", "shop"); lost != test.lost {
			t.Errorf("%s: lost %v, want %v", test.name, lost, test.lost)
		}
		if c.isLost("StatefulSet", "shop") || c.isLost(kindHPA, "shop") || c.isLost("Rollout", "shop") {
			t.Errorf("%s: another kind is lost too", test.name)
		}
	}
	if contact(nil).isLost("Deployment", "shop") {
		t.Error("without clients from Connect something is lost")
	}
}

// TestContactEnds: a watch that breaks off or is closed shows nothing, and says nothing of the next one.
func TestContactEnds(t *testing.T) {
	c := newContact()
	watch := func() (io.ReadCloser, *io.PipeWriter) {
		body, sent := io.Pipe()
		got, err := answered(c, &apiServer{http.StatusOK, body, func() {}}, "/apis/apps/v1/deployments"+plainWatch)
		if err != nil || c.isLost("Deployment", "shop") {
			t.Fatalf("watched: lost, error %v", err)
		}
		return got, sent
	}
	first, sent := watch()
	_ = sent.CloseWithError(io.ErrUnexpectedEOF)
	if _, err := first.Read(make([]byte, 1)); err == nil || !c.isLost("Deployment", "shop") {
		t.Errorf("a watch that broke off still shows, error %v", err)
	}
	second, _ := watch()
	if _ = first.Close(); c.isLost("Deployment", "shop") {
		t.Error("the end of the watch before is that of this one")
	}
	if _ = second.Close(); !c.isLost("Deployment", "shop") {
		t.Error("a watch that was closed still shows")
	}
}

// TestConnectHasContact: the clients' own requests are noted.
func TestConnectHasContact(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	clients, err := Connect(&rest.Config{Host: server.URL + "/k8s/clusters/c-1"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := clients.Kubernetes.AppsV1().Deployments("").Watch(t.Context(), metav1.ListOptions{}); err == nil || !clients.contact.isLost("Deployment", "shop") {
		t.Errorf("not found: lost %v, error %v", clients.contact.isLost("Deployment", "shop"), err)
	}
}

func TestLostWatchAffectsOnlyItsNamespace(t *testing.T) {
	c := newContact()
	_, _ = answered(c, &apiServer{http.StatusForbidden, http.NoBody, func() {}}, "/apis/apps/v1/namespaces/shop/deployments"+plainWatch)
	_, _ = answered(c, &apiServer{http.StatusOK, http.NoBody, func() {}}, "/apis/apps/v1/namespaces/bank/deployments"+plainWatch)
	if shop, bank := c.isLost("Deployment", "shop"), c.isLost("Deployment", "bank"); !shop || bank {
		t.Errorf("lost: shop %t, bank %t; want only shop", shop, bank)
	}
}
