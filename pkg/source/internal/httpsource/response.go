package httpsource

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/bits"
	"net/http"
	"strings"
)

// Response is an HTTP response. Errors may give its type and size, but never its text.
type Response struct {
	Status int
	Body   []byte
	// redirected is set if a redirect dropped the credentials.
	redirected bool
}

// OK reports whether the status is 2xx.
func (a Response) OK() bool { return a.Status >= 200 && a.Status <= 299 }

// StatusError describes an unsuccessful status. The reason may be nil.
func (a Response) StatusError(reason error) error {
	status := strings.TrimSpace(fmt.Sprintf("%d %s", a.Status, http.StatusText(a.Status)))
	switch {
	case reason != nil:
		return fmt.Errorf("%s: %w", status, reason)
	case a.redirected:
		status += " after a redirect to another host or to HTTP, which drops credentials; use the final URL"
	case a.Status == http.StatusUnauthorized, a.Status == http.StatusForbidden:
		status += "; check authModes and the credentials in the metadata or TriggerAuthentication"
	case a.Status == http.StatusNotFound:
		status += "; check the URL's path"
	case a.Status == http.StatusTooManyRequests:
		status += "; raise the trigger's interval or the server's rate limit"
	case a.Status/100 == 3 && a.Status != http.StatusNotModified:
		status += "; more than 10 redirects, or one without a location"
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
