package tlsconfig

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"testing"

	"github.com/youmark/pkcs8"
)

func FuzzDecryptRejectsWrongPassword(f *testing.F) {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	der, _ := pkcs8.MarshalPrivateKey(key, []byte("right"), nil)
	if _, ok := decrypt(der, "right"); !ok {
		f.Fatal("the right password was rejected")
	}
	f.Add(der)
	f.Add(der[:40])
	f.Fuzz(func(t *testing.T, der []byte) {
		if _, ok := decrypt(der, "wrong"); ok {
			t.Error("decrypted with the wrong password")
		}
	})
}
