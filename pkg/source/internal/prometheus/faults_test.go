package prometheus

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// promAt is a query of a server.
func promAt(t *testing.T, table *driver.Registry, address, promQL string, changes values) scaling.Query {
	t.Helper()
	m := promql(changes)
	m["serverAddress"], m["query"] = address, promQL
	return sourcetest.Query(t, table, "prometheus", m)
}

// Statuses that are no success, and answers that are none.
func TestRefusals(t *testing.T) {
	tests := []struct {
		name, err string
		response  http.HandlerFunc
	}{
		{"422 with a reason", "422 Unprocessable Entity: execution: multiple matches for labels", sourcetest.Respond(422, `{"status":"error","errorType":"execution","error":"multiple matches for labels: {planted}"}`)},
		{"500", "500 Internal Server Error", sourcetest.Respond(500, "oops")},
		{"502 of a proxy", "502 Bad Gateway", sourcetest.Respond(502, "<html>bad gateway</html>")},
		{"401", "401 Unauthorized; check authModes and the credentials in the metadata or TriggerAuthentication", sourcetest.Respond(401, "Unauthorized\n")},
		{"204", "not a Prometheus response: nothing", sourcetest.Respond(204, "")},
		{"HTML", "not a Prometheus response: up to 32 bytes of text/html", sourcetest.Respond(200, "<html>log in</html>")},
		{"huge", "the response exceeds 1 MiB; aggregate the query to one series", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte(vector(`"7"`) + strings.Repeat(" ", 1<<20)))
		}},
		{"broken off", "the response is incomplete: unexpected EOF", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "1000")
			_, _ = w.Write([]byte(vector(`"7"`)))
		}},
		{"redirects without end", "302 Found; more than 10 redirects, or one without a location", func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, r.URL.String(), http.StatusFound)
		}},
		{"304", "304 Not Modified", sourcetest.Respond(304, "")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			table, address := newTable(t), sourcetest.Serve(t, tt.response)
			q := promAt(t, table, strings.Replace(address, "//", "//me:hunter2@", 1), "sum(jobs)", nil)
			want := "prometheus sum(jobs) at " + address + ": " + tt.err
			if got := sourcetest.Read(t, table, q); got.Err == nil || got.Err.Error() != want {
				t.Errorf("got %v, %v, want error\n%s", got.Value, got.Err, want)
			}
		})
	}
}

// Headers go with the request, and with a redirect at the same host.
func TestRequestsAsSent(t *testing.T) {
	table := newTable(t)
	address := sourcetest.Serve(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/new/") {
			http.Redirect(w, r, "/new"+r.URL.RequestURI(), http.StatusPermanentRedirect)
			return
		}
		user, password, _ := r.BasicAuth()
		got := fmt.Sprintf("%s %s %s %s:%s %s", r.Method, r.URL.Path, r.FormValue("query"), user, password, r.Header.Get("X-Scope-OrgID"))
		if want := "GET /new/old/api/v1/query a + b me:hunter2 acme"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		_, _ = w.Write([]byte(vector(`"7"`)))
	})
	sourcetest.WantValue(t, table, promAt(t, table, address+"/old", "a + b", values{
		"authModes": "basic", "username": "me", "password": "hunter2", "customHeaders": "X-Scope-OrgID=acme",
	}), 7)
}

// slowServer answers the query "slow" only when it is released, and others at once.
type slowServer struct {
	release                   chan struct{}
	requests, inFlight, worst atomic.Int32
}

func (s *slowServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	now := s.inFlight.Add(1)
	defer s.inFlight.Add(-1)
	for worst := s.worst.Load(); now > worst && !s.worst.CompareAndSwap(worst, now); worst = s.worst.Load() {
	}
	if strings.HasPrefix(r.FormValue("query"), "slow") {
		select {
		case <-s.release:
		case <-r.Context().Done():
		}
	}
	_, _ = w.Write([]byte(vector(`"7"`)))
}

// It delays no other, of the same server or in the same read, and is
// sent once whoever asks.
func TestHangingQuery(t *testing.T) {
	table, server := newTable(t), &slowServer{release: make(chan struct{})}
	address := sourcetest.Serve(t, server.ServeHTTP)
	slow, quick := promAt(t, table, address, "slow", nil), promAt(t, table, address, "quick", nil)
	if slow.Server() == quick.Server() {
		t.Error("a query must not share another's fate")
	}
	first := make(chan []scaling.Outcome)
	go func() { first <- table.Read(t.Context(), []scaling.Query{slow, slow}) }()
	for server.requests.Load() == 0 {
		time.Sleep(time.Millisecond)
	}
	sourcetest.WantValue(t, table, quick, 7)

	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	joined := table.Read(ctx, []scaling.Query{slow})
	if !errors.Is(joined[0].Err, context.DeadlineExceeded) || joined[0].Err.Error() != slow.String()+": "+failure.ErrTimeout.Error() {
		t.Errorf("got %v, want an error that names the query", joined[0])
	}
	close(server.release)
	for _, got := range <-first {
		if got.Err != nil || got.Value != 7 {
			t.Errorf("got %v from a request that another one left", got)
		}
	}
	if n := server.requests.Load(); n != 2 {
		t.Errorf("%d requests, want one of the slow query and one of the other", n)
	}
}

// Of many queries a server gets MaxConnections at a time.
func TestInFlight(t *testing.T) {
	table, server := newTable(t), &slowServer{release: make(chan struct{})}
	address := sourcetest.Serve(t, server.ServeHTTP)
	var reads sync.WaitGroup
	for i := range 3 * driver.DefaultMaxConnections {
		q := promAt(t, table, address, fmt.Sprintf("slow%d", i), nil)
		reads.Go(func() { sourcetest.WantValue(t, table, q, 7) })
	}
	for server.inFlight.Load() < driver.DefaultMaxConnections {
		time.Sleep(time.Millisecond)
	}
	close(server.release)
	reads.Wait()
	if got := server.worst.Load(); got != driver.DefaultMaxConnections {
		t.Errorf("%d requests at a time, want %d", got, driver.DefaultMaxConnections)
	}
}

// A request ends by the query's timeout, the table's or the
// context.
func TestPrometheusTimeouts(t *testing.T) {
	server := &slowServer{release: make(chan struct{})}
	address := sourcetest.Serve(t, server.ServeHTTP)
	table := tableWithTimeout(t, 200*time.Millisecond)
	for timeout, table := range map[string]*driver.Registry{"50ms": tableWithTimeout(t, time.Hour), "0": table} {
		q := promAt(t, table, address, "slow", values{"timeout": timeout})
		if got := table.Read(t.Context(), []scaling.Query{q})[0]; !errors.Is(got.Err, context.DeadlineExceeded) {
			t.Errorf("timeout %s: got %v", timeout, got)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got := table.Read(ctx, []scaling.Query{promAt(t, table, address, "quick", nil)})[0]; !errors.Is(got.Err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", got)
	}
}

// A fault that stays has one text.
func TestErrorMessagesAreStable(t *testing.T) {
	var count atomic.Int64
	moves := func(format string, code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			n := count.Add(1)
			w.WriteHeader(code)
			_, _ = fmt.Fprintf(w, format, n)
		}
	}
	failing := func(reason string) http.HandlerFunc {
		return moves(`{"status":"error","errorType":"internal","error":"`+reason+`"}`, 500)
	}
	tests := []struct {
		name, says string
		response   http.HandlerFunc
	}{
		{"reason", "500 Internal Server Error: internal", failing("gave up after 1m%d.003s, trace 4bf92f35")},
		{"page", "not a Prometheus response: up to 16 bytes of text/html", moves("<p>%d.5ms</p>", 200)},
		{"sample", "not a Prometheus response (no data field): up to 64 bytes of JSON", moves(`{"value":[170000000%d.5,"1"],"at":"here"}`, 200)},
		{"series", "the query returned several series", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprint(w, result("vector", "["+strings.Repeat(`{"value":[1,"1"]},`, int(count.Add(1)))+`{}]`))
		}},
		{"no HTTP", ": invalid HTTP response, or headers over 64 KiB; check the scheme and port", sourcetest.Raw(func(conn net.Conn) { _, _ = conn.Write([]byte("hello\r\n")) })},
		{"reset", "read tcp: read: connection reset by peer", sourcetest.Raw(func(conn net.Conn) { _ = conn.(*net.TCPConn).SetLinger(0) })},
		{"closed", "EOF", sourcetest.Raw(func(net.Conn) {})},
		{"broken off", "the response is incomplete: ", sourcetest.Raw(func(conn net.Conn) {
			_, _ = conn.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"))
		})},
		{"hangs", "timed out waiting for a response", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }},
		{"hangs after its headers", "timed out waiting for a response", func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusBadGateway)
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			table := tableWithTimeout(t, sourcetest.TimeoutFor(tt.name))
			count.Store(1)
			sourcetest.WantStableError(t, table, promAt(t, table, sourcetest.Serve(t, tt.response), "up", nil), tt.says)
		})
	}
	for name, address := range map[string]string{"refused": "http://" + sourcetest.ClosedPort(t), "no TLS": "https://" + strings.TrimPrefix(sourcetest.Serve(t, sourcetest.Respond(200, "")), "http://")} {
		t.Run(name, func(t *testing.T) {
			table := newTable(t)
			sourcetest.WantStableError(t, table, promAt(t, table, address, "up", nil), map[string]string{
				"refused": ": dial tcp: connect: connection refused", "no TLS": "http: server gave HTTP response to HTTPS client",
			}[name])
		})
	}
}

// Go's own words have the time of day.
func TestExpiredCertificate(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	from := time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: from, NotAfter: from.AddDate(1, 0, 0), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(sourcetest.Respond(200, vector(`"7"`)))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}}}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	table := newTable(t)
	q := promAt(t, table, server.URL, "up", nil)
	sourcetest.WantStableError(t, table, q, ": tls: failed to verify certificate: x509: certificate is valid from 2001-02-03T04:05:06Z to 2002-02-03T04:05:06Z only")
	if invalid := (x509.CertificateInvalidError{}); !errors.As(sourcetest.Read(t, table, q).Err, &invalid) {
		t.Error("the cause is lost")
	}
}

// pemOf is a certificate as ca has it.
func pemOf(certificate *x509.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}))
}

// Names in a certificate are names of others.
func TestCertificatesAreNotReadBack(t *testing.T) {
	server := httptest.NewTLSServer(sourcetest.Respond(200, ""))
	t.Cleanup(server.Close)
	address := strings.Replace(server.URL, "127.0.0.1", "localhost", 1)
	table := newTable(t)
	o := sourcetest.Read(t, table, promAt(t, table, address, "up", values{"ca": pemOf(server.Certificate())}))
	const want = "tls: failed to verify certificate: x509: certificate is not valid for this host name"
	if o.Err == nil || !strings.Contains(o.Err.Error(), want) || strings.Contains(o.Err.Error(), "example.com") {
		t.Errorf("got %v, want %s", o.Err, want)
	}
}

func TestTriggerTimeoutOverridesTheDefault(t *testing.T) {
	table := tableWithTimeout(t, time.Nanosecond)
	q := promAt(t, table, sourcetest.Serve(t, sourcetest.Respond(200, vector(`"12"`))), "up", values{"timeout": "60000"})
	sourcetest.WantValue(t, table, q, 12)
	if got := q.(promQuery).ReadTimeout(); got != 70*time.Second {
		t.Errorf("ReadTimeout is %v, want the timeout plus the queue time", got)
	}
}
