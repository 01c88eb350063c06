package redissource

import (
	"crypto/tls"
	"encoding/pem"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/youmark/pkcs8"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

func TestNeedsNoMorePermissionsThanKEDA(t *testing.T) {
	server := redistest.Start(t)
	client := admin(t, server.Addr())
	fill(t, client, 1, 15)
	do(t, client, "RPUSH jobs"+strings.Repeat(" x", 12))
	do(t, client, "XGROUP CREATE s g 0")
	do(t, client, "XREADGROUP GROUP g c COUNT 3 STREAMS s >")
	lagACL := "+xinfo"
	if !reportsLag(t, client) { // KEDA does not support such servers
		lagACL += " +xlen +xrange"
	}
	const released = "+evalsha +eval +type +llen +scard +zcard +hlen +xlen +xpending +xinfo|groups +xrange"
	for _, tt := range []struct {
		source, minimal string
		given           values
		want            float64
	}{
		{"redis", "+type +llen", values{"listName": "jobs"}, 12},
		{"redis-streams", "+xlen", values{"stream": "s"}, 15},
		{"redis-streams", "+xpending", values{"stream": "s", "consumerGroup": "g"}, 3},
		{"redis-streams", lagACL, values{"stream": "s", "consumerGroup": "g", "lagCount": "5"}, 12},
	} {
		for _, acl := range []string{tt.minimal, "+@read +ping +info", released} {
			do(t, client, "ACL SETUSER reader reset on >secret ~jobs ~s "+acl)
			table, login := newTable(t), values{"address": server.Addr(), "username": "reader", "password": "secret"}
			sourcetest.WantValue(t, table, sourcetest.QueryWithAuth(t, table, tt.source, tt.given, login), tt.want)
		}
	}
	if stats := client.Info(t.Context(), "commandstats").Val(); strings.Contains(stats, "cmdstat_eval") {
		t.Errorf("a script was sent:\n%s", stats)
	}
}

func TestLoginErrorNamesTheTriggerAuthentication(t *testing.T) {
	server, table := redistest.Start(t, redistest.WithArgs("--requirepass", "hunter2")), newTable(t)
	for _, password := range []string{"", "wrong"} {
		q := sourcetest.QueryWithAuth(t, table, "redis", values{"listName": "jobs", "enableTLS": "false"}, values{"address": server.Addr(), "password": password})
		sourcetest.WantStableError(t, table, q, `TriggerAuthentication "login"`)
	}
}

func TestTLSFromTriggerAuthenticationSurvivesDisconnects(t *testing.T) {
	cert, key := certificate(t)
	address, table := secured(t, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", cert), newTable(t)
	certPEM, _ := os.ReadFile(cert)
	pair, _ := tls.LoadX509KeyPair(cert, key)
	encrypted, _ := pkcs8.MarshalPrivateKey(pair.PrivateKey, []byte("hunter2"), nil)
	q := sourcetest.QueryWithAuth(t, table, "redis", values{"address": address, "listName": "jobs"}, values{
		"tls": "enable", "ca": string(certPEM), "Cert": string(certPEM), "keyPassword": "hunter2",
		"key": string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: encrypted})),
	})
	sourcetest.WantValue(t, table, q, 2)
	client := q.(query).server.Value().connect(time.Minute, sourcetest.Config().Dialer())
	defer client.Close()
	do(t, client, "CLIENT KILL TYPE normal")
	sourcetest.WantValue(t, table, q, 2)
}
