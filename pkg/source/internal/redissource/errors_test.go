package redissource

import (
	"net"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// Also before, while and after the breaker opens.
func TestErrorMessagesAreStable(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	do(t, admin(t, server.Addr()), "SET text x")
	do(t, admin(t, server.Addr()), "ACL SETUSER limited on >hunter2 ~* +ping")
	hanging := redistest.Start(t)
	hanging.Suspend()
	t.Cleanup(hanging.Resume)
	reset := sourcetest.Listen(t, func(conn net.Conn) { _ = conn.(*net.TCPConn).SetLinger(0) })
	closed := sourcetest.Listen(t, func(net.Conn) {})
	gone, away := sourcetest.ClosedPort(t), sourcetest.ClosedPort(t)
	tests := []struct {
		name, triggerType string
		metadata          values
		says              string
	}{
		{"refused", "redis", values{"address": gone}, ": dial tcp: connect: connection refused"},
		{"hangs", "redis", values{"address": hanging.Addr()}, ": timed out waiting for a response"},
		{"reset", "redis", values{"address": reset}, "connection reset by peer"},
		{"closed", "redis", values{"address": closed}, "EOF"},
		{"wrong type", "redis", values{"address": server.Addr(), "listName": "text"}, "WRONGTYPE key is a string"},
		{"wrong password", "redis", values{"address": server.Addr(), "username": "limited", "password": "hunter3"}, "WRONGPASS: the username or password is wrong"},
		{"no permission", "redis", values{"address": server.Addr(), "username": "limited", "password": "hunter2"}, "NOPERM: the ACL must allow"},
		{"TLS handshake hangs", "redis", values{"address": server.Addr(), "source.enableTLS": "true"}, ": "},
		{"no sentinel", "redis-sentinel", values{"address": gone + "," + away, "sentinelMaster": "main"}, "unreachable: dial tcp: connect: connection refused"},
		{"sentinel hangs", "redis-sentinel", values{"address": hanging.Addr(), "sentinelMaster": "main"}, ": timed out waiting for a response"},
		{"no cluster", "redis-cluster", values{"address": gone + "," + away}, ": dial tcp: connect: connection refused"},
		{"a server that is no cluster", "redis-cluster", values{"address": server.Addr()}, "ERR cluster support disabled"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			table := tableWithTimeout(t, sourcetest.TimeoutFor(tt.name))
			m := values{"listName": "jobs"}
			for key, value := range tt.metadata {
				m[key] = value
			}
			sourcetest.WantStableError(t, table, sourcetest.Query(t, table, tt.triggerType, m), tt.says)
		})
	}
}

// FuzzReplied: an error of Redis' has nothing in it that is not ours.
func FuzzReplied(f *testing.F) {
	for _, reply := range []string{"", "ERR planted", "WRONGTYPE key is a planted", "planted", "MOVED planted", "ERR DB index is out of range planted"} {
		f.Add(reply)
	}
	f.Fuzz(func(t *testing.T, reply string) {
		got := describeReply(reply + " " + "planted")
		if strings.Contains(got, "planted") || len(got) > 300 || strings.ContainsAny(got, "\r\n") {
			t.Errorf("%q becomes %q", reply, got)
		}
	})
}
