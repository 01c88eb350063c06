package scalerhost

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"google.golang.org/grpc/credentials"
)

// reloading follows a rotated CA too, for which tls.Config has no client-side callback.
type reloading struct {
	credentials.TransportCredentials
	dir string
}

// ClientHandshake uses the current files.
func (r reloading) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	current, err := loadCredentials(r.dir)
	if err != nil {
		return nil, nil, err
	}
	return current.ClientHandshake(ctx, authority, conn)
}

// Clone returns r, which is immutable.
func (r reloading) Clone() credentials.TransportCredentials { return r }

func loadCredentials(dir string) (credentials.TransportCredentials, error) {
	pair, pairErr := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
	ca, caErr := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err := errors.Join(pairErr, caErr); err != nil {
		return nil, fmt.Errorf("load --scaler-host-tls-dir: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		return nil, errors.New("load --scaler-host-tls-dir: ca.crt contains no PEM certificate")
	}
	return credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, RootCAs: roots}), nil
}
