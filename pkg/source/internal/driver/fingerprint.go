package driver

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// salt prevents guessing a password from a fingerprint in a log.
var salt = []byte(rand.Text())

// Fingerprint distinguishes credentials within this process without revealing them.
func Fingerprint(secrets ...string) string { return digest(salt, secrets)[:16] }

// Mark is a short unsalted hash. It is the same in every process, so it can be part of a state
// key. A guessed input can be verified against it: do not use it for passwords.
func Mark(values ...string) string { return digest(nil, values)[:8] }

func digest(key []byte, values []string) string {
	mac := hmac.New(sha256.New, key)
	_, _ = fmt.Fprintf(mac, "%q", values)
	return hex.EncodeToString(mac.Sum(nil))
}
