package failure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// What no test can bring about at will.
func TestClassify(t *testing.T) {
	lookup := &net.OpError{Op: "dial", Net: "tcp", Err: &net.DNSError{Err: "no such host", Name: "redis.shop", Server: "10.0.0.10:53", IsNotFound: true}}
	nested := &net.DNSError{Err: "read udp 10.0.0.1:50321->10.0.0.10:53: read: connection refused", Name: "redis", Server: "10.0.0.10:53"}
	foreign := &net.DNSError{Err: "no such host", Name: "planted", IsNotFound: true}
	broken := &net.OpError{Op: "write", Net: "tcp", Err: os.NewSyscallError("write", syscall.EPIPE)}
	unknown := errors.New("planted")
	verify := func(err error) error { return &tls.CertificateVerificationError{Err: err} }
	tests := []struct {
		name string
		err  error
		want string
	}{
		{"no address", lookup, "dial tcp: lookup redis.shop: no such host; check the host name and cluster DNS"},
		{"short host name", nested, "lookup redis: read udp: read: connection refused; short names resolve in Dashpot's namespace, so use redis.<namespace>.svc.cluster.local"},
		{"no address of a name that a sentinel has told", foreign, "lookup of a host that the server announced: no such host; check the host name and cluster DNS"},
		{"a connection", broken, "write tcp: write: broken pipe; the server closed the connection, check whether it requires TLS"},
		{"a connection, of whatever", &net.OpError{Op: "read", Net: "tcp", Err: unknown}, "read tcp"},
		{"joined", fmt.Errorf("all: %w", errors.Join(broken, lookup, broken, unknown)), "dial tcp: lookup redis.shop: no such host; write tcp: write: broken pipe; check the host name and cluster DNS"},
		{"joined otherwise", fmt.Errorf("all: %w", errors.Join(lookup, broken)), "dial tcp: lookup redis.shop: no such host; write tcp: write: broken pipe; check the host name and cluster DNS"},
		{"late", fmt.Errorf("dial: %w", context.DeadlineExceeded), ErrTimeout.Error()},
		{"anything else", unknown, "unknown"},
		{"an alert", &net.OpError{Op: "remote error", Err: tls.AlertError(40)}, "remote error: tls: handshake failure"},
		{"another version", errors.New("tls: server selected unsupported protocol version 301"), "tls: handshake failed; check that the port serves TLS 1.2 or later"},
		{"a certificate of others", verify(x509.HostnameError{Certificate: &x509.Certificate{DNSNames: []string{"planted"}}, Host: "redis"}), "tls: failed to verify certificate: x509: certificate is not valid for this host name; use a name that the certificate lists"},
		{"a certificate by others", verify(x509.UnknownAuthorityError{Cert: &x509.Certificate{Subject: pkix.Name{CommonName: "planted"}}}), "tls: failed to verify certificate: x509: certificate signed by unknown authority; set ca to the server's CA certificate"},
		{"a certificate that does not fit", verify(x509.CertificateInvalidError{Reason: x509.CANotAuthorizedForThisName, Detail: "planted"}), "tls: failed to verify certificate: x509: a root or intermediate certificate is not authorized to sign for this name: "},
		{"a certificate, of whatever", verify(unknown), "tls: failed to verify certificate: inspect the server's certificate chain"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := Classifier{Address: "redis.shop:6379", Unknown: "unknown"}.Wrap(tt.err)
			if got.Error() != tt.want {
				t.Errorf("got\n%s\nwant\n%s", got, tt.want)
			}
			if tt.name != "late" && !errors.Is(got, tt.err) {
				t.Error("the cause is lost")
			}
		})
	}
}

// Errors of the cluster's own servers are quoted, but for what moves.
func TestStableRemovesVolatileParts(t *testing.T) {
	tests := []struct {
		name string
		err  error
		want string
	}{
		{"ports", errors.New(`list: Get "https://10.96.0.1:443/apis": read tcp 10.0.0.1:54321->10.96.0.1:443: read: reset`), `list: Get "https://10.96.0.1:443/apis": read tcp: read: reset`},
		{"a resolver", errors.New("dial tcp: lookup api on 10.0.0.10:53: no such host"), "dial tcp: lookup api: no such host"},
		{"a measured time", errors.New("gave up after 1m9.003s at step 7s"), "gave up after … at step 7s"},
		{"milliseconds", errors.New("took 12ms"), "took …"},
		{"a clock", errors.New("at 2030-01-02T03:04:05Z"), "at …"},
		{"ids", errors.New("trace 4bf92f3577b34da6a3ce929d0e0e4736, request 0e1f9a2c-0000-4000-8000-000000000001, char 12"), "trace …, request …, char 12"},
		{"late", fmt.Errorf("client rate limiter: %w", context.DeadlineExceeded), ErrTimeout.Error()},
		{"not seen, and late", fmt.Errorf("pods of shop: %w: %w", scaling.ErrUnobserved, context.DeadlineExceeded), "pods of shop: not observed: context deadline exceeded"},
		{"long", errors.New(strings.Repeat("x ", 1000)), strings.Repeat("x ", 512) + "…"},
		{"lines", errors.New("a\nb"), "a b"},
	}
	for _, tt := range tests {
		got := Stable(tt.err)
		if got.Error() != tt.want {
			t.Errorf("%s: got\n%s\nwant\n%s", tt.name, got, tt.want)
		}
		if tt.name != "late" && !errors.Is(got, tt.err) {
			t.Errorf("%s: the cause is lost", tt.name)
		}
	}
}
