// Package tlsconfig holds the TLS settings for connections to a source.
package tlsconfig

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strconv"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// The TLS keys of all sources.
var (
	CAKey          = metadata.Key{Name: "ca", Auth: metadata.AuthBeforeEnv, Format: "certificates in PEM", Secret: true, Meaning: "CA certificates to trust in addition to the system's."}
	CertKey        = metadata.Key{Name: "cert", Aliases: []string{"Cert"}, Auth: metadata.AuthBeforeEnv, Format: "a PEM certificate that matches key", Secret: true, Meaning: "Client certificate for mTLS. HTTP sources also need authModes tls."}
	KeyKey         = metadata.Key{Name: "key", Auth: metadata.AuthBeforeEnv, Format: "a private key in PEM", Secret: true, Meaning: "Private key for cert."}
	KeyPasswordKey = metadata.Key{Name: "keyPassword", Auth: metadata.AuthBeforeEnv, Secret: true, Format: "the password of an encrypted PKCS #8 key", Meaning: "Password that decrypts key."}
	InsecureKey    = metadata.Key{
		Name: "source.unsafeSsl", Kind: metadata.Flag, Default: "false",
		Meaning: "Skip verification of the source's certificate.",
	}
)

// Settings are comparable TLS settings. CA, Cert and Key are PEM or empty.
type Settings struct {
	CA, Cert, Key string
	Insecure      bool
}

// Fingerprint distinguishes settings without revealing them.
func (t Settings) Fingerprint() string {
	return driver.Fingerprint(t.CA, t.Cert, t.Key, strconv.FormatBool(t.Insecure))
}

// Validate reports unusable certificates to m.
func (t Settings) Validate(m *metadata.Map) {
	if _, err := t.Config(); errors.Is(err, errCA) {
		m.Problem(CAKey, "")
	} else if err != nil || (t.Cert == "" && t.Key != "") {
		m.Problem(CertKey, "")
	}
}

var errCA = errors.New("no certificates in PEM")

// Config builds the TLS configuration.
func (t Settings) Config() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: t.Insecure} //nolint:gosec // the user's own choice
	if t.CA != "" {
		authorities, err := x509.SystemCertPool()
		if err != nil { // a system without any
			authorities = x509.NewCertPool()
		}
		if !authorities.AppendCertsFromPEM([]byte(t.CA)) {
			return nil, errCA
		}
		config.RootCAs = authorities
	}
	if t.Cert != "" {
		pair, err := tls.X509KeyPair([]byte(t.Cert), []byte(t.Key))
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// WarnMisplaced warns if unsafeSsl is probably meant for the source.
func WarnMisplaced(m *metadata.Map) {
	if !m.Has(InsecureKey) && m.Flag(metadata.Key{Name: "unsafeSsl", Kind: metadata.Flag}) {
		m.Warn("unsafeSsl: applies to the connection from KEDA to Dashpot; for the connection to the source set source.unsafeSsl")
	}
}
