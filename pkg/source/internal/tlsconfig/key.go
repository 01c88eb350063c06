package tlsconfig

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"

	"github.com/youmark/pkcs8"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// maxIterations bounds the CPU time of decrypting a key. OpenSSL uses 2,048 by default.
const maxIterations = 1_000_000

// PrivateKey reads KeyKey and decrypts it with KeyPasswordKey, if that is set.
func PrivateKey(m *metadata.Map) string {
	key, password := m.Text(KeyKey), m.Text(KeyPasswordKey)
	block, _ := pem.Decode([]byte(key))
	if password == "" || block == nil {
		return key
	}
	plain, ok := decrypt(block.Bytes, password)
	if !ok {
		m.Problem(KeyPasswordKey, "the password is wrong, or key does not use PBKDF2 with at most 1,000,000 iterations")
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: plain}))
}

func decrypt(der []byte, password string) (plain []byte, ok bool) {
	defer func() { _ = recover() }() // pkcs8 panics on a malformed IV or ciphertext
	if !affordable(der) {
		return nil, false
	}
	key, err := pkcs8.ParsePKCS8PrivateKey(der, []byte(password))
	if err != nil {
		return nil, false
	}
	plain, err = x509.MarshalPKCS8PrivateKey(key)
	return plain, err == nil
}

// affordable checks the cost of the key derivation (RFC 8018), which the key itself specifies.
func affordable(der []byte) bool {
	type derivation struct {
		ID     asn1.ObjectIdentifier
		Params struct {
			Salt       []byte
			Iterations int
		}
	}
	var key struct {
		Scheme struct {
			ID     asn1.ObjectIdentifier
			Params struct{ KDF derivation }
		}
	}
	const pbkdf2 = "1.2.840.113549.1.5.12"
	_, err := asn1.Unmarshal(der, &key)
	kdf := key.Scheme.Params.KDF
	return err == nil && kdf.ID.String() == pbkdf2 && kdf.Params.Iterations <= maxIterations
}
