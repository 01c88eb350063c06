package httpsource

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// What hangs behind a proxy takes the connections of its own server, and
// of no other.
func TestProxiesShareNoLimit(t *testing.T) {
	slow, fast := sourcetest.Serve(t, sourcetest.Respond(200, "")), sourcetest.Serve(t, sourcetest.Respond(200, ""))
	hanging, release := make(chan struct{}, driver.DefaultMaxConnections), make(chan struct{})
	proxy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if "http://"+r.Host == slow {
			hanging <- struct{}{}
			<-release
		}
	}))
	t.Cleanup(proxy.Close)
	t.Cleanup(func() { close(release) })
	at, err := url.Parse(proxy.URL)
	if err != nil {
		t.Fatal(err)
	}
	client := http.Client{Transport: newTransport(nil, sourcetest.Config(), func(*http.Request) (*url.URL, error) { return at, nil })}
	get := func(client http.Client, target string) error {
		response, err := client.Get(target)
		if err == nil {
			_ = response.Body.Close()
		}
		return err
	}
	for range driver.DefaultMaxConnections {
		go func() { _ = get(client, slow) }()
		<-hanging
	}
	patient := client
	patient.Timeout = time.Minute // those that hang have none, and outlast it
	if err := get(patient, fast); err != nil {
		t.Errorf("while %d requests hang at another server: %v", driver.DefaultMaxConnections, err)
	}
}

func TestRulesApplyToTheTargetAndNotTheProxy(t *testing.T) {
	var proxied atomic.Int32
	proxy, _ := url.Parse(sourcetest.Serve(t, func(http.ResponseWriter, *http.Request) { proxied.Add(1) }))
	rules, _ := egress.Parse([]string{"localhost"}, nil)
	client := http.Client{Transport: newTransport(nil, driver.Config{Addresses: rules}, http.ProxyURL(proxy))}
	defer client.CloseIdleConnections()
	server := sourcetest.Serve(t, sourcetest.Respond(200, ""))
	for address, denied := range map[string]bool{server: true, strings.Replace(server, "127.0.0.1", "localhost", 1): false} {
		response, err := client.Get(address)
		if err == nil {
			_ = response.Body.Close()
		}
		if errors.As(err, new(egress.DeniedError)) != denied || (proxied.Swap(0) == 0) != denied {
			t.Errorf("%s: got %v, want denied %v", address, err, denied)
		}
	}
}
