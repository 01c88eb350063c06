package failure

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
)

// Classifier describes the errors of connections to one server.
type Classifier struct {
	// Address is the server's address as configured. Other host names are not shown.
	Address string
	// Unknown is the message for errors that are not recognized.
	Unknown string
	// Protocol, if set, describes the errors of a client library. It returns "" for others.
	Protocol func(error) string
}

// Wrap returns err with a message that is safe to show to the trigger's author.
func (c Classifier) Wrap(err error) error {
	if IsTimeout(err) {
		return ErrTimeout
	}
	return New(cmp.Or(c.describe(err), c.Unknown)+c.advice(err), err)
}

func (c Classifier) describe(err error) string {
	var (
		joined  interface{ Unwrap() []error }
		denied  egress.DeniedError
		network *net.OpError
		lookup  *net.DNSError
		call    *os.SyscallError
	)
	switch {
	case errors.As(err, &joined):
		return c.describeAll(joined.Unwrap())
	case errors.As(err, &denied):
		return denied.Error()
	case c.Protocol != nil && c.Protocol(err) != "":
		return c.Protocol(err)
	case errors.As(err, &network): // without the endpoints, which change with each attempt
		cause := c.describe(network.Err)
		if strings.HasSuffix(network.Op, "error") { // a TLS alert, whose text is Go's
			cause = network.Err.Error()
		}
		return strings.TrimSuffix(strings.TrimSpace(network.Op+" "+network.Net)+": "+cause, ": ")
	case errors.As(err, &lookup):
		name := lookup.Name
		if !strings.Contains(c.Address, name) {
			name = "of a host that the server announced"
		}
		return "lookup " + name + ": " + endpoints.ReplaceAllString(lookup.Err, "$1: ")
	case errors.As(err, &call):
		return call.Error()
	}
	for _, known := range []error{io.EOF, io.ErrUnexpectedEOF, http.ErrSchemeMismatch, context.Canceled} {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	return describeTLS(err)
}

// describeAll sorts the messages, because concurrent attempts fail in any order.
func (c Classifier) describeAll(joined []error) string {
	var messages []string
	for _, err := range joined {
		if message := c.describe(err); message != "" {
			messages = append(messages, message)
		}
	}
	slices.Sort(messages)
	return strings.Join(slices.Compact(messages), "; ")
}

// describeTLS replaces Go's messages, which contain certificate names and the current time.
func describeTLS(err error) string {
	var (
		invalid x509.CertificateInvalidError
		name    x509.HostnameError
		unknown x509.UnknownAuthorityError
		refused *tls.CertificateVerificationError
	)
	const verify = "tls: failed to verify certificate: "
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return fmt.Sprintf(verify+"x509: certificate is valid from %s to %s only",
			invalid.Cert.NotBefore.UTC().Format(time.RFC3339), invalid.Cert.NotAfter.UTC().Format(time.RFC3339))
	case errors.As(err, &invalid):
		return verify + x509.CertificateInvalidError{Reason: invalid.Reason}.Error()
	case errors.As(err, &name):
		return verify + "x509: certificate is not valid for this host name"
	case errors.As(err, &unknown):
		return verify + x509.UnknownAuthorityError{}.Error()
	case errors.As(err, &refused):
		return verify + "inspect the server's certificate chain"
	case strings.HasPrefix(err.Error(), "tls: "), strings.HasPrefix(err.Error(), "remote error: tls: "):
		return "tls: handshake failed; check that the port serves TLS 1.2 or later"
	}
	return ""
}

// advice returns the likely fix for common network and TLS errors.
func (c Classifier) advice(err error) string {
	lookup, isLookup := errors.AsType[*net.DNSError](err)
	switch {
	case isLookup && !strings.Contains(lookup.Name, ".") && strings.Contains(c.Address, lookup.Name):
		return "; short names resolve in Dashpot's namespace, so use " + lookup.Name + ".<namespace>.svc.cluster.local"
	case isLookup:
		return "; check the host name and cluster DNS"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "; check the port and that the Service has ready endpoints"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "; check the address and NetworkPolicies"
	case IsDisconnect(err):
		return "; the server closed the connection, check whether it requires TLS"
	case errors.Is(err, http.ErrSchemeMismatch):
		return "; use http:// or the server's TLS port"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "; set ca to the server's CA certificate"
	case errors.As(err, new(x509.HostnameError)):
		return "; use a name that the certificate lists"
	}
	return ""
}

// IsDisconnect reports whether the server closed the connection.
func IsDisconnect(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
