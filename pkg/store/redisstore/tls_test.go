package redisstore

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/internal/redistest/child"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// selfSigned writes a certificate and its key to one file, for use as CA, server or client.
func selfSigned(t *testing.T, name string, ips ...net.IP) string {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, IPAddresses: ips,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := x509.MarshalPKCS8PrivateKey(private)
	file := filepath.Join(t.TempDir(), "tls.pem")
	data := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// startTLS runs a server that also has an mTLS port.
func startTLS(t *testing.T, file string, args ...string) (server *redistest.Server, port string) {
	t.Helper()
	free, err := child.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	port = strconv.Itoa(free)
	return redistest.Start(t, redistest.WithArgs(args...),
		redistest.WithArgs("--tls-port", port, "--tls-cert-file", file, "--tls-key-file", file, "--tls-ca-cert-file", file)), port
}

func TestTLSOptions(t *testing.T) {
	file := selfSigned(t, "redis.test")
	_, port := startTLS(t, file)
	url := "rediss://127.0.0.1:" + port
	for want, options := range map[string]TLSOptions{
		"":                        {file, file, file, "redis.test"},
		"--redis-tls-server-name": {file, file, file, ""},
		"--redis-tls-ca":          {"", file, file, "redis.test"},
		"--redis-tls-cert":        {file, "", "", "redis.test"},
	} {
		wantError(t, openWith(t, url, Options{TLS: options}).Ready(t.Context()), want)
	}
	for want, options := range map[string]TLSOptions{
		"no such file": {CAFile: file + ".missing"}, "no PEM certificate": {CAFile: os.DevNull}, "set both": {CertFile: file},
	} {
		_, err := Open(url, Options{Instance: "test", TLS: options})
		wantError(t, err, want)
	}
	_, err := Open("redis://127.0.0.1:"+port, Options{Instance: "test", TLS: TLSOptions{CAFile: file}})
	wantError(t, err, "does not use TLS")
}

func TestTLSFilesAreReloaded(t *testing.T) {
	current, mounted := selfSigned(t, "localhost"), selfSigned(t, "localhost")
	_, port := startTLS(t, current)
	store := openWith(t, "rediss://localhost:"+port, Options{TLS: TLSOptions{mounted, mounted, mounted, ""}})
	wantError(t, store.Ready(t.Context()), "unknown CA")
	if err := os.Rename(current, mounted); err != nil {
		t.Fatal(err)
	}
	wantError(t, store.Ready(t.Context()), "")
}

func TestTLSClusterThatAnnouncesIPs(t *testing.T) {
	t.Parallel()
	file := selfSigned(t, "localhost")
	server, port := startTLS(t, file, "--cluster-enabled", "yes", "--tls-cluster", "yes", "--cluster-announce-ip", "127.0.0.1")
	if err := open(t, server.URL(), patient).client.ClusterAddSlotsRange(t.Context(), 0, 16383).Err(); err != nil {
		t.Fatal(err)
	}
	store := openWith(t, "rediss-cluster://localhost:"+port, Options{TLS: TLSOptions{file, file, file, ""}})
	eventually(t, "the cluster serves its slots", func() error { // Ready does not wait for that
		_, err := store.Load(t.Context(), jobs)
		return err
	})
	mustIncrement(t, store, 1)
	if node := nodeOf(t, store, store.redisKey(jobs)); node != "127.0.0.1:"+port {
		t.Errorf("connected to %s; want the announced IP", node)
	}
}

func TestDiscoveredNodeIsVerified(t *testing.T) {
	byName, byIP, other := selfSigned(t, "localhost"), selfSigned(t, "node.test", net.IPv4(127, 0, 0, 1)), selfSigned(t, "other.test")
	for _, test := range []struct{ certificate, ca, want string }{
		{byName, byName, ""}, {byIP, byIP, ""}, {other, other, "valid for other.test"}, {byName, other, "unknown authority"},
	} {
		_, port := startTLS(t, test.certificate, "--tls-auth-clients", "no")
		store := openWith(t, "rediss-cluster://localhost:"+port, Options{TLS: TLSOptions{CAFile: test.ca}})
		conn, err := store.client.(*redis.ClusterClient).Options().Dialer(t.Context(), "tcp", "127.0.0.1:"+port)
		wantError(t, err, test.want)
		if err == nil {
			conn.Close()
		}
	}
}

func TestIdleTLSConnectionsClosedByServer(t *testing.T) {
	t.Parallel()
	file := selfSigned(t, "localhost")
	server, port := startTLS(t, file)
	store := openWith(t, "rediss://localhost:"+port, Options{TLS: TLSOptions{file, file, file, ""}})
	var pool []*redis.Conn
	for range breakerLimit + 1 {
		conn := store.client.(*redis.Client).Conn()
		wantError(t, conn.Ping(t.Context()).Err(), "")
		pool = append(pool, conn)
	}
	for _, conn := range pool {
		conn.Close()
	}
	load(t, store)
	if stats := store.client.PoolStats(); int(stats.IdleConns) != len(pool) {
		t.Fatalf("healthy connections were not kept: %+v", stats)
	}
	admin(t, server, "CONFIG SET timeout 1")
	eventually(t, "the idle timeout", func() error { return hasInfo(t, server, "connected_clients:1") })
	admin(t, server, "CONFIG SET timeout 0")
	_, err := store.Swap(t.Context(), jobs, "", scaling.Record{Served: 1}, time.Hour)
	wantError(t, err, "")
	mustIncrement(t, store, 2)
}
