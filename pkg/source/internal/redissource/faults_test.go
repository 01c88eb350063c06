package redissource

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

func TestHangingServerDoesNotBlockOthers(t *testing.T) {
	t.Parallel()
	hanging, healthy, table := redistest.Start(t), redistest.Start(t), tableWithTimeout(t, time.Hour)
	slow := list(t, table, hanging.Addr(), "jobs")
	hanging.Suspend()
	ctx, cancel := context.WithCancel(t.Context())
	blocked := make(chan error)
	go func() { blocked <- table.Read(ctx, []scaling.Query{slow})[0].Err }()
	short, stop := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer stop()
	if got := table.Read(short, []scaling.Query{slow})[0]; got.Err == nil {
		t.Errorf("got %v from a suspended server", got)
	}
	sourcetest.WantValue(t, table, list(t, table, healthy.Addr(), "jobs"), 0)
	cancel()
	if err := <-blocked; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", err)
	}
	hanging.Resume()
	sourcetest.WaitFor(t, table, slow, 0)
}

func TestOpenBreakerSkipsTheServer(t *testing.T) {
	t.Parallel()
	q := list(t, newTable(t), sourcetest.ClosedPort(t), "jobs").(query)
	synctest.Test(t, func(t *testing.T) {
		conn := redis.NewClient(&redis.Options{MaxRetries: -1, DialerRetries: 1, Dialer: func(context.Context, string, string) (net.Conn, error) {
			return nil, io.ErrClosedPipe
		}})
		defer conn.Close()
		trips, b := &countTrips{}, newBreaker()
		conn.AddHook(trips)
		for _, want := range []int{breakAfter, breakAfter + 1} { // one probe after the pause
			for range 10 {
				if err := fetchGuarded(t.Context(), b, conn, []query{q})[0].err; !errors.Is(err, io.ErrClosedPipe) {
					t.Errorf("got %v, want the last failure", err)
				}
			}
			if len(trips.batches) != want {
				t.Errorf("%d attempts, want %d", len(trips.batches), want)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestRestartedServer(t *testing.T) {
	t.Parallel()
	server, table := redistest.Start(t), newTable(t)
	q := list(t, table, server.Addr(), "jobs")
	sourcetest.WantValue(t, table, q, 0)
	server.Kill()
	if got := sourcetest.Read(t, table, q); got.Err == nil {
		t.Error("a dead server has no length")
	}
	server.Restart()
	do(t, admin(t, server.Addr()), "RPUSH jobs a b")
	sourcetest.WaitFor(t, table, q, 2)
}

func TestClusterAndSentinel(t *testing.T) {
	t.Parallel()
	t.Run("cluster", func(t *testing.T) {
		t.Parallel()
		nodes, table := redistest.StartCluster(t), newTable(t)
		queries := make([]scaling.Query, 0, 6)
		for _, name := range []string{"a", "b", "c", "d", "e"} { // on all three nodes
			queries = append(queries, sourcetest.Query(t, table, "redis-cluster", values{"addresses": nodes.Nodes[0].Addr(), "listName": name}))
		}
		queries = append(queries, sourcetest.Query(t, table, "redis-cluster-streams", values{
			"addresses": nodes.Nodes[0].Addr(), "stream": "s", "consumerGroup": "g", "lagCount": "1",
		}))
		client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodes.Addrs()})
		defer client.Close()
		for range 2 {
			for i, got := range table.Read(t.Context(), queries) {
				if got.Err != nil || got.Value != 0 {
					t.Errorf("%s: got %v, %v", queries[i], got.Value, got.Err)
				}
			}
		}
		for _, name := range []string{"a", "b", "c"} {
			do(t, client, "RPUSH "+name+" x y")
		}
		for i, got := range table.Read(t.Context(), queries[:3]) {
			if got.Err != nil || got.Value != 2 {
				t.Errorf("%s: got %v, %v", queries[i], got.Value, got.Err)
			}
		}
	})
	t.Run("no cluster", func(t *testing.T) {
		t.Parallel()
		server, table := redistest.Start(t), newTable(t)
		var queries []scaling.Query
		for i := range 50 {
			queries = append(queries, sourcetest.Query(t, table, "redis-cluster", values{"addresses": server.Addr(), "listName": strconv.Itoa(i)}))
		}
		for i, got := range table.Read(t.Context(), queries) {
			if got.Err == nil || !strings.Contains(got.Err.Error(), "cluster support disabled") {
				t.Errorf("%s: got %v, want the server's own words", queries[i], got)
			}
		}
		asked := admin(t, server.Addr()).Info(t.Context(), "commandstats").Val()
		if !strings.Contains(strings.ReplaceAll(asked, "|slots", ""), "cmdstat_cluster:calls=1,") {
			t.Errorf("want one question for 50 lists, got\n%s", asked)
		}
	})
	t.Run("cluster, one node hangs", func(t *testing.T) {
		t.Parallel()
		nodes, table := redistest.StartCluster(t, redistest.WithArgs("--cluster-require-full-coverage", "no")), tableWithTimeout(t, time.Second)
		of := func(name string) scaling.Query {
			return sourcetest.Query(t, table, "redis-cluster", values{"addresses": nodes.Nodes[0].Addr(), "listName": name})
		}
		b, c, a := of("b"), of("c"), of("a") // slots 3300, 7365 and 15495: one on each node, in this order
		sourcetest.WaitFor(t, table, b, 0)
		nodes.Nodes[2].Suspend()
		defer nodes.Nodes[2].Resume()
		for served, attempt := 0, 0; served <= breakAfter; attempt++ { // until a's breaker has opened
			got := table.Read(t.Context(), []scaling.Query{a, b, c})
			if got[0].Err == nil || attempt == 30 {
				t.Fatalf("got %v, want an error for a only", got)
			}
			if got[1].Err == nil && got[2].Err == nil {
				served++
			}
		}
	})
	t.Run("sentinel", func(t *testing.T) {
		t.Parallel()
		group, table := redistest.StartSentinel(t), newTable(t)
		do(t, admin(t, group.Primary.Addr()), "RPUSH jobs a b c")
		do(t, admin(t, group.Primary.Addr()), "XADD s * f v")
		common := values{"address": group.Sentinel.Addr(), "sentinelMaster": group.Name, "listName": "jobs"}
		sourcetest.WantValue(t, table, sourcetest.Query(t, table, "redis-sentinel", common), 3)
		delete(common, "listName")
		common["stream"] = "s"
		sourcetest.WantValue(t, table, sourcetest.Query(t, table, "redis-sentinel-streams", common), 1)
	})
}

// secured starts a Redis with two jobs and a TLS port, whose address it returns. The plain
// port is for the test's own housekeeping.
func secured(t *testing.T, args ...string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	_ = listener.Close()
	server := redistest.Start(t, redistest.WithArgs(append(args, "--tls-port", port)...))
	do(t, admin(t, server.Addr()), "RPUSH jobs a b")
	return address
}

func TestTLS(t *testing.T) {
	t.Parallel()
	cert, key := certificate(t)
	address, table := secured(t, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-auth-clients", "no"), newTable(t)
	with := func(changes values) scaling.Query {
		changes["address"], changes["listName"] = address, "jobs"
		return sourcetest.Query(t, table, "redis", changes)
	}
	sourcetest.WantValue(t, table, with(values{"source.enableTLS": "true", "source.unsafeSsl": "true"}), 2)
	other, _ := certificate(t)
	anothers, err := os.ReadFile(other)
	if err != nil {
		t.Fatal(err)
	}
	sourcetest.WantValue(t, table, with(values{"source.enableTLS": "true", "source.unsafeSsl": "true", "caFromEnv": string(anothers)}), 2)
	unknown := x509.UnknownAuthorityError{}
	if got := sourcetest.Read(t, table, with(values{"source.enableTLS": "true"})); !errors.As(got.Err, &unknown) {
		t.Errorf("got %v, want an error about the certificate", got)
	}
	if got := sourcetest.Read(t, table, with(values{})); got.Err == nil {
		t.Error("a TLS port answered without TLS")
	}
}

// A Redis with TLS wants to see a certificate unless it is told not to, and its own is of an
// authority that no system knows.
func TestMutualTLS(t *testing.T) {
	t.Parallel()
	cert, key := certificate(t)
	address, table := secured(t, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", cert), newTable(t)
	certificate, err := os.ReadFile(cert)
	secret, keyErr := os.ReadFile(key)
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	metadata := values{"address": address, "listName": "jobs", "source.enableTLS": "true", "caFromEnv": string(certificate)}
	if got := sourcetest.Read(t, table, sourcetest.Query(t, table, "redis", metadata)); got.Err == nil {
		t.Error("it answered without seeing a certificate")
	}
	metadata["certFromEnv"], metadata["keyFromEnv"] = string(certificate), string(secret)
	sourcetest.WantValue(t, table, sourcetest.Query(t, table, "redis", metadata), 2)
	for about, change := range map[string]values{ // nothing that is said of certificates is dropped without a word
		"ca":                 {"caFromEnv": "none"},
		"cert":               {"certFromEnv": "-"},
		"source.enableTLS":   {"source.enableTLS": "false"},
		"source.unsafeSsl:":  {"source.unsafeSsl": "true"},
		"unsafeSsl: applies": {"unsafeSsl": "true"},
	} {
		odd := maps.Clone(metadata)
		maps.Copy(odd, change)
		_, _, m := sourcetest.Parse(table, "redis", odd)
		if reply := fmt.Sprint(m.Err(), m.Warnings()); !strings.Contains(reply, about) {
			t.Errorf("%v: %s; want a word about %s", change, reply, about)
		}
	}
}

// certificate writes a self-signed certificate and its key to files.
func certificate(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "redis"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	write := func(name, kind string, bytes []byte) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: bytes}), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	return write("cert.pem", "CERTIFICATE", cert), write("key.pem", "PRIVATE KEY", encoded)
}
