package cluster

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"k8s.io/client-go/rest"
)

func TestServiceEndpointsAreReadyAndDistinct(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices" || r.FormValue("labelSelector") != "kubernetes.io/service-name=api" {
			t.Errorf("unexpected request %s", r.URL)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"items":[
			{"ports":[{"port":8080}],"endpoints":[{"addresses":["192.0.2.1"]},{"addresses":["192.0.2.2"],"conditions":{"ready":false}}]},
			{"ports":[{"port":80}],"endpoints":[{"addresses":["192.0.2.1"]},{"addresses":["2001:db8::1"]}]}]}`)
	}))
	defer server.Close()
	clients, err := Connect(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	got, err := clients.ServiceEndpoints(t.Context(), "shop", "api", "8080")
	if want := []string{"192.0.2.1:8080", "[2001:db8::1]"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
