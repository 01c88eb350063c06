package httpsource

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// transport connects directly or through the environment's proxy. The egress rules apply to
// the target only, because the operator chose the proxy.
type transport struct {
	proxy           func(*http.Request) (*url.URL, error)
	dialer          egress.Dialer
	direct, proxied *http.Transport
}

// newTransport uses HTTP/1.1, so a slow request never delays another on the same connection.
func newTransport(secure *tls.Config, config driver.Config, proxy func(*http.Request) (*url.URL, error)) transport {
	// A dial outlives its request, and serves triggers with different timeouts.
	dialer := config.Dialer()
	dialer.Timeout = max(dialer.Timeout, 10*time.Second)
	direct := &http.Transport{
		TLSClientConfig: secure,
		DialContext:     dialer.DialContext, TLSHandshakeTimeout: dialer.Timeout,
		MaxConnsPerHost: config.MaxConnections, MaxIdleConnsPerHost: config.MaxConnections,
		IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: maxHeaders,
	}
	proxied := direct.Clone()
	proxied.DialContext = (&net.Dialer{Timeout: dialer.Timeout}).DialContext
	proxied.Proxy = func(request *http.Request) (*url.URL, error) {
		to, err := proxy(request)
		if to == nil || err != nil {
			return nil, err
		}
		// Connections are counted by the proxy's URL: with a name of its own for each server
		// behind it, one that hangs takes no other's.
		own := *to
		own.Fragment = request.URL.Host
		return &own, nil
	}
	return transport{proxy, dialer, direct, proxied}
}

// RoundTrip implements http.RoundTripper. It sees each redirect too.
func (r transport) RoundTrip(request *http.Request) (*http.Response, error) {
	proxy, err := r.proxy(request)
	switch {
	case err != nil:
		return nil, err
	case proxy == nil:
		return r.direct.RoundTrip(request)
	}
	if err := r.dialer.CheckBehindProxy(request.Context(), request.URL.Hostname()); err != nil {
		return nil, err
	}
	return r.proxied.RoundTrip(request)
}

// CloseIdleConnections is what http.Client calls by its own method of that name.
func (r transport) CloseIdleConnections() {
	r.direct.CloseIdleConnections()
	r.proxied.CloseIdleConnections()
}
