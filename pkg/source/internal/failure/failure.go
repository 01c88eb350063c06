// Package failure builds the error messages of sources. A message stays the same while its
// fault persists, because each change is a status write. It never quotes a server that a
// trigger chose: Dashpot's pod may reach servers that the trigger's author cannot.
package failure

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"unicode"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type messageError struct {
	message string
	cause   error
}

func (e messageError) Error() string { return e.message }
func (e messageError) Unwrap() error { return e.cause }

// New returns an error that wraps cause but shows only the message.
func New(message string, cause error) error { return messageError{message, cause} }

// ErrTimeout stands for every timeout, because it is chance which deadline fires first.
var ErrTimeout = New("timed out waiting for a response; check the server and the network, or raise timeout (HTTP triggers) or --source-timeout", context.DeadlineExceeded)

// NoResponse is the error of a read whose context has ended.
func NoResponse(cause error) error {
	if IsTimeout(cause) {
		return ErrTimeout
	}
	return fmt.Errorf("no response: %w", cause)
}

// IsTimeout reports whether a deadline caused err.
func IsTimeout(err error) bool {
	var network net.Error
	return errors.Is(err, context.DeadlineExceeded) || (errors.As(err, &network) && network.Timeout())
}

// KnownPhrases returns the known phrases that occur in a server's message. They identify the
// cause without quoting free text.
func KnownPhrases(known []string, message string) []string {
	var found []string
	for _, text := range known {
		if strings.Contains(message, text) {
			found = append(found, text)
		}
	}
	return found
}

var (
	// endpoints are those of a connection, as in "read tcp 10.0.0.1:54321->10.0.0.2:80: ".
	endpoints = regexp.MustCompile(`\b((?:dial|read|write|close|set) (?:tcp|udp)[46]?) \S+: `)
	// resolver is who was asked for an address, as in "lookup redis on 10.0.0.10:53: ".
	resolver = regexp.MustCompile(`\b(lookup \S+) on \S+: `)
	// volatile matches timestamps, durations and request IDs.
	volatile = regexp.MustCompile(
		`\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?` +
			`|\b(?:\d+[hm])*\d+(?:\.\d+s|(?:\.\d+)?(?:ns|us|µs|ms))\b` +
			`|\b\d{10,}(?:\.\d+)?\b` +
			`|\b[0-9a-fA-F][0-9a-fA-F-]{15,}\b`)
)

// Stable quotes an error of the Kubernetes API without the parts that vary between attempts.
func Stable(err error) error {
	if IsTimeout(err) && !errors.Is(err, scaling.ErrUnobserved) {
		return ErrTimeout
	}
	message := endpoints.ReplaceAllString(err.Error(), "$1: ")
	message = resolver.ReplaceAllString(message, "$1: ")
	return New(Truncate(volatile.ReplaceAllString(message, "…")), err)
}

// maxMessage keeps what is quoted in an error from filling a status.
const maxMessage = 1024

// Truncate returns text as one line of about 1 KiB at most.
func Truncate(text string) string {
	if len(text) > maxMessage {
		text = text[:maxMessage] + "…"
	}
	return OneLine(strings.ToValidUTF8(text, "?"))
}

// OneLine replaces control characters with spaces.
func OneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}
