package httpsource

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

// Server is an HTTP server with its credentials. Keep it behind a unique.Handle so that it is
// never printed.
type Server struct {
	// Base is the URL without credentials or a trailing slash.
	Base string
	// Headers holds one "Name: value" per line, sorted, so that Server is comparable.
	Headers string
	// ID is Base with a fingerprint of the other fields.
	ID    string
	tls   tlsconfig.Settings
	oauth oauthClient
}

var (
	customHeadersKey = metadata.Key{
		Name: "customHeaders", Format: "Name=value, or several separated by commas", Secret: true,
		Meaning: "Headers to send with every request. A value may contain =, but no comma.",
	}
)

// ServerKeys are the connection keys of the prometheus trigger.
func ServerKeys() []metadata.Key {
	return []metadata.Key{
		customHeadersKey, authModesKey, bearerTokenKey, httpUsernameKey, httpPasswordKey,
		customAuthHeaderKey, customAuthValueKey, tlsconfig.CAKey, tlsconfig.CertKey, tlsconfig.KeyKey, tlsconfig.InsecureKey,
		tokenURIKey, clientIDKey, clientSecretKey, scopesKey, endpointParamsKey,
	}
}

// ParseServer reads the address and the keys of ServerKeys.
func ParseServer(m *metadata.Map, address metadata.Key) unique.Handle[Server] {
	base := ParseURL(m, address, false)
	modes := parseAuthModes(m, authModesKey, bearerMode, basicMode, customMode, oauthMode, tlsMode)
	header := parseHeaders(m)
	authenticateByURL(base, header)
	authenticate(m, modes, header)
	base.User = nil
	trust := parseTLS(m, modes, base.Scheme)
	if trust.CA != "" && trust.Insecure { // as KEDA's prometheus has it, and metrics-api has not
		m.Warn("source.unsafeSsl: ignored because ca is set")
		trust.Insecure = false
	}
	s := Server{Base: strings.TrimRight(base.String(), "/"), Headers: lines(header), tls: trust}
	if slices.Contains(modes, authOAuth) {
		s.oauth = parseOAuth(m)
	}
	s.ID = s.Base + "#" + driver.Fingerprint(s.Headers, s.tls.Fingerprint(), fmt.Sprintf("%q", s.oauth))
	return unique.Make(s)
}

// ParseURL reads an HTTP URL, with a query string only if parameters is true. It never returns
// nil.
func ParseURL(m *metadata.Map, k metadata.Key, parameters bool) *url.URL {
	text := m.Text(k)
	if text == "" { // which is reported
		return &url.URL{}
	}
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" || u.Fragment != "" || !validURLPort(u) ||
		(!parameters && (u.RawQuery != "" || u.ForceQuery)) {
		k.Secret = strings.ContainsAny(text, "@?") // nobody can say where in it a secret is
		m.Problem(k, "")
		return &url.URL{}
	}
	return u
}

func validURLPort(u *url.URL) bool {
	return driver.ValidPort(u.Port()) || (u.Port() == "" && !strings.HasSuffix(u.Host, ":"))
}

// parseHeaders reads Name=value,Name=value. Of two with one name the last counts.
func parseHeaders(m *metadata.Map) http.Header {
	header := http.Header{}
	for _, entry := range driver.SplitList(m.Text(customHeadersKey)) {
		name, value, found := strings.Cut(entry, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if !found || !validHeader(name, value) {
			m.Problem(customHeadersKey, "")
			return http.Header{}
		}
		header.Set(name, value)
	}
	return header
}

// validHeader reports whether a header can be sent at all: its name is a token, and
// nothing in its value ends it.
func validHeader(name, value string) bool {
	const legal = "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	return name != "" && strings.Trim(name, legal) == "" && !strings.ContainsFunc(value, func(r rune) bool {
		return (r < ' ' && r != '\t') || r == 0x7f
	})
}

func lines(header http.Header) string {
	var lines []string
	for name := range header {
		lines = append(lines, name+": "+header.Get(name))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// Header returns the headers to send with every request.
func (s Server) Header() http.Header {
	header := http.Header{}
	for line := range strings.SplitSeq(s.Headers, "\n") {
		if name, value, found := strings.Cut(line, ": "); found {
			header.Set(name, value)
		}
	}
	return header
}

func parseTLS(m *metadata.Map, modes []string, scheme string) tlsconfig.Settings {
	t := tlsconfig.Settings{CA: m.Text(tlsconfig.CAKey), Insecure: m.Flag(tlsconfig.InsecureKey)}
	if slices.Contains(modes, authTLS) {
		t.Cert, t.Key = required(m, tlsconfig.CertKey, authTLS), required(m, tlsconfig.KeyKey, authTLS)
	}
	if scheme == "https" {
		tlsconfig.WarnMisplaced(m)
	}
	if (t.Cert == "") != (t.Key == "") { // which is reported
		return t
	}
	t.Validate(m)
	return t
}
