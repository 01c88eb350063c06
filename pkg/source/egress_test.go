package source

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// reaching is a table whose triggers may lead to the networks.
func reaching(t *testing.T, networks ...string) *Table {
	t.Helper()
	rules, err := egress.Parse(networks, nil)
	if err != nil {
		t.Fatal(err)
	}
	table := New(Options{Addresses: rules, Timeout: time.Minute})
	t.Cleanup(table.Close)
	return table
}

// triggersAt are triggers of each type that connects to anything, at one address.
func triggersAt(address string) map[string]values {
	redis := values{"address": address, "listName": "jobs", "stream": "jobs", "queueName": "jobs", "sentinelMaster": "main"}
	all := map[string]values{
		"prometheus":  {"serverAddress": "http://" + address, "query": "jobs", "threshold": "5"},
		"metrics-api": {"url": "http://" + address, "valueLocation": "jobs", "targetValue": "5"},
	}
	for _, name := range []string{"redis", "redis-cluster", "redis-sentinel", "redis-streams", "redis-cluster-streams", "redis-sentinel-streams", "bullmq"} {
		all[name] = redis
	}
	return all
}

// wantDenied reads a trigger, and wants the rule named.
func wantDenied(t *testing.T, table *Table, name string, metadata values, rule string) {
	t.Helper()
	got := sourcetest.ReadTrigger(t, table, name, metadata)
	if got.Err == nil || !strings.Contains(got.Err.Error(), rule+" are denied to triggers") {
		t.Errorf("%s at %v: got %v, want it denied for %s", name, metadata, got, rule)
	}
}

// TestDeniedAddresses: no type of trigger gets to where nothing may lead, however it is
// written, and whether or not anybody listens there.
func TestDeniedAddresses(t *testing.T) {
	var asked int
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked++ }))
	t.Cleanup(server.Close)
	_, port, err := net.SplitHostPort(server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	const loopback = "127.0.0.0/8 (loopback)"
	table := reaching(t)
	for host, rule := range map[string]string{
		"127.0.0.1": loopback, "::ffff:127.0.0.1": loopback, "localhost": "(loopback)",
	} {
		for name, metadata := range triggersAt(net.JoinHostPort(host, port)) {
			wantDenied(t, table, name, metadata, rule)
		}
	}
	if asked > 0 {
		t.Errorf("a server that is denied was asked %d times", asked)
	}
}

// TestSocketsAreNoAddress: go-redis takes an address that begins with a slash for a socket in
// the file system.
func TestSocketsAreNoAddress(t *testing.T) {
	path := t.TempDir() + "/redis.sock:1"
	socket, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	for name, metadata := range triggersAt(path) {
		if _, _, m := sourcetest.Parse(newTable(t), name, metadata); m.Err() == nil || !strings.Contains(m.Err().Error(), "must be") {
			t.Errorf("%s: got error %v, want one about the address", name, m.Err())
		}
	}
}

// TestServersThatLeadElsewhere: a server that is allowed names one that is not, as a sentinel
// its primary, or as a node of a cluster another.
func TestServersThatLeadElsewhere(t *testing.T) {
	const rule = "127.0.0.0/8 (loopback)"
	host, port, _ := net.SplitHostPort(sourcetest.Listen(t, func(net.Conn) { t.Error("the denied server got a request") }))
	liar, table := byName(lyingRedis(t, host, port)), reaching(t, "localhost")
	for _, name := range []string{"redis-sentinel", "redis-cluster", "redis-sentinel-streams", "redis-cluster-streams"} {
		wantDenied(t, table, name, triggersAt(liar)[name], rule)
	}
}

// lyingRedis says as a sentinel that the primary is elsewhere, and as a node of a cluster
// that all slots are.
func lyingRedis(t *testing.T, host, port string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	serve := func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		for buffer := make([]byte, 4096); ; {
			n, err := conn.Read(buffer)
			if err != nil {
				return
			}
			said := strings.ToLower(string(buffer[:n]))
			switch {
			case strings.Contains(said, "get-master-addr-by-name"):
				_, _ = fmt.Fprintf(conn, "*2\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(host), host, len(port), port)
			case strings.Contains(said, "slots"):
				_, _ = fmt.Fprintf(conn, "*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n$%d\r\n%s\r\n:%s\r\n$1\r\na\r\n", len(host), host, port)
			default:
				_, _ = fmt.Fprint(conn, "-ERR unknown command\r\n")
			}
		}
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(conn)
		}
	}()
	return listener.Addr().String()
}

func TestRedirectToDeniedServerFails(t *testing.T) {
	denied := sourcetest.Serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the denied server got a request") })
	allowed := byName(sourcetest.Serve(t, http.RedirectHandler(denied, http.StatusFound).ServeHTTP))
	if got := sourcetest.ReadTrigger(t, reaching(t, "localhost"), "metrics-api", values{"url": allowed, "valueLocation": "jobs"}); got.Err == nil {
		t.Errorf("got %v", got)
	}
}

func byName(address string) string { return strings.Replace(address, "127.0.0.1", "localhost", 1) }
