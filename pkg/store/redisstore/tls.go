package redisstore

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"time"
)

// TLSOptions configure the connections of a rediss URL. The files are PEM and are read for
// each new connection, so they can be rotated.
type TLSOptions struct {
	// CAFile replaces the system's CAs.
	CAFile string
	// CertFile and KeyFile are a client certificate for mTLS.
	CertFile, KeyFile string
	// ServerName is the name that every server's certificate must have. By default it is the
	// server's host. A node discovered by IP address may also use a host of the URL.
	ServerName string
}

func (o TLSOptions) validate(enabled bool) error {
	switch {
	case !enabled && o != TLSOptions{}:
		return errors.New("a --redis-tls-* option is set, but the Redis URL does not use TLS; start it with rediss")
	case (o.CertFile == "") != (o.KeyFile == ""):
		return errors.New("set both --redis-tls-cert and --redis-tls-key, or neither")
	}
	return o.load(new(tls.Config))
}

func (o TLSOptions) load(config *tls.Config) error {
	if o.CAFile != "" {
		pem, err := os.ReadFile(o.CAFile)
		if err != nil {
			return fmt.Errorf("read --redis-tls-ca: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return fmt.Errorf("--redis-tls-ca %s contains no PEM certificate", o.CAFile)
		}
	}
	if o.CertFile != "" {
		pair, err := tls.LoadX509KeyPair(o.CertFile, o.KeyFile)
		if err != nil {
			return fmt.Errorf("read --redis-tls-cert and --redis-tls-key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return nil
}

type tlsDialer struct {
	base    *tls.Config
	options TLSOptions
	seeds   []string // the addresses in the URL
	timeout time.Duration
}

func (d tlsDialer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	config := d.base.Clone()
	if err := d.options.load(config); err != nil {
		return nil, err
	}
	names := d.serverNames(addr)
	config.ServerName = names[0]
	if len(names) > 1 && !config.InsecureSkipVerify {
		config.InsecureSkipVerify = true // crypto/tls checks one name only; verify replaces its check
		config.VerifyConnection = func(state tls.ConnectionState) error {
			return verify(state.PeerCertificates, config.RootCAs, names)
		}
	}
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: d.timeout}, Config: config}
	conn, err := dialer.DialContext(ctx, network, addr)
	if secure, ok := conn.(*tls.Conn); ok {
		return &checkedConn{Conn: secure}, nil
	}
	return conn, err
}

// serverNames lists the names that a server may present. Managed Clusters and Sentinel
// announce IP addresses, while the certificate names only the endpoint.
func (d tlsDialer) serverNames(addr string) []string {
	host, _, _ := net.SplitHostPort(addr) // dialing reports a malformed address
	if d.options.ServerName != "" || net.ParseIP(host) == nil || slices.Contains(d.seeds, addr) {
		return []string{cmp.Or(d.options.ServerName, host)}
	}
	var names []string
	for _, seed := range d.seeds {
		name, _, _ := net.SplitHostPort(seed)
		names = append(names, name)
	}
	return append(names, host)
}

// verify checks a server's certificate chain, which crypto/tls guarantees is not empty.
func verify(chain []*x509.Certificate, roots *x509.CertPool, names []string) error {
	match := slices.IndexFunc(names, func(name string) bool { return chain[0].VerifyHostname(name) == nil })
	options := x509.VerifyOptions{DNSName: names[max(match, 0)], Roots: roots, Intermediates: x509.NewCertPool()}
	for _, certificate := range chain[1:] {
		options.Intermediates.AddCert(certificate)
	}
	_, err := chain[0].Verify(options)
	return err
}
