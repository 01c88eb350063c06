package httpsource

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"net/http"
	"net/url"
	"strings"
)

// Response is an HTTP response. Errors may give its type and size, but never its text.
type Response struct {
	Status int
	Body   []byte
	// moved describes a redirect that was not followed.
	moved string
}

// OK reports whether the status is 2xx.
func (a Response) OK() bool { return a.Status >= 200 && a.Status <= 299 }

// StatusError describes an unsuccessful status. The reason may be nil.
func (a Response) StatusError(reason error) error {
	status := strings.TrimSpace(fmt.Sprintf("%d %s", a.Status, http.StatusText(a.Status)))
	switch {
	case a.moved != "":
		return fmt.Errorf("%s: redirected %s, which is not followed", status, a.moved)
	case reason != nil:
		return fmt.Errorf("%s: %w", status, reason)
	}
	return errors.New(status)
}

// Summary gives the body's size and type, such as "up to 4 KiB of text/html".
func (a Response) Summary() string {
	if len(bytes.TrimSpace(a.Body)) == 0 {
		return "nothing"
	}
	kind := "JSON"
	if !json.Valid(a.Body) { // the names of this list are Go's
		kind, _, _ = strings.Cut(http.DetectContentType(a.Body), ";")
	}
	return RoundedSize(len(a.Body)) + " of " + kind
}

// RoundedSize rounds a length up, so that small changes in a response do not change a message.
func RoundedSize(length int) string {
	most := 1 << bits.Len(uint(max(length, 8)-1))
	if most < 1<<10 {
		return fmt.Sprintf("up to %d bytes", most)
	}
	return fmt.Sprintf("up to %d KiB", most>>10)
}

// away says how a redirect leads to where the credentials, which go with it, must not go;
// empty if it does not.
func away(from, to *url.URL) string {
	switch {
	case !strings.EqualFold(to.Hostname(), from.Hostname()):
		return "to another host"
	case from.Scheme == "https" && to.Scheme != "https":
		return "from HTTPS to HTTP"
	}
	return ""
}
