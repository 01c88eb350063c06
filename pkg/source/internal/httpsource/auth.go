package httpsource

import (
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

// The authModes that are served, in the order in which one goes before another.
const (
	authBearer = "bearer"
	authBasic  = "basic"
	authCustom = "custom"
	authTLS    = "tls"
)

var (
	authModesKey = metadata.Key{
		Name: "authModes", Auth: metadata.AuthBeforeEnv, Aliases: []string{"authMode"},
		Format:  "one or more of bearer, basic, oauth, custom, tls, separated by commas, with at most one of the first three",
		Meaning: "Authentication methods. Credentials for other methods are not sent.",
	}
	bearerTokenKey = metadata.Key{
		Name: "bearerToken", Auth: metadata.AuthBeforeEnv, Aliases: []string{"token"}, Format: "a token without line breaks", Secret: true,
		Meaning: "Token for authModes bearer.",
	}
	httpUsernameKey     = metadata.Key{Name: "username", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "Username for authModes basic."}
	httpPasswordKey     = metadata.Key{Name: "password", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "Password for authModes basic."}
	customAuthHeaderKey = metadata.Key{Name: "customAuthHeader", Auth: metadata.AuthBeforeEnv, Secret: true, Format: "the name of a header", Meaning: "Header name for authModes custom."}
	customAuthValueKey  = metadata.Key{
		Name: "customAuthValue", Auth: metadata.AuthBeforeEnv, Format: "a string without line breaks", Secret: true,
		Meaning: "Header value for authModes custom.",
	}
)

// authMode is a way to authenticate and the keys that belong to it.
type authMode struct {
	name string
	keys []metadata.Key
}

var (
	bearerMode = authMode{authBearer, []metadata.Key{bearerTokenKey}}
	basicMode  = authMode{authBasic, []metadata.Key{httpUsernameKey, httpPasswordKey}}
	customMode = authMode{authCustom, []metadata.Key{customAuthHeaderKey, customAuthValueKey}}
	tlsMode    = authMode{authTLS, []metadata.Key{tlsconfig.CertKey, tlsconfig.KeyKey}}
)

// parseAuthModes reads the modes and warns about credentials that none of them uses.
func parseAuthModes(m *metadata.Map, k metadata.Key, legal ...authMode) []string {
	modes := driver.SplitList(m.Text(k))
	names := func(mode string) bool { return slices.Contains(modes, mode) }
	isLegal := func(mode string) bool {
		return slices.ContainsFunc(legal, func(l authMode) bool { return l.name == mode })
	}
	if slices.ContainsFunc(modes, func(mode string) bool { return !isLegal(mode) }) ||
		(names(authBearer) && names(authBasic)) || (names(authOAuth) && (names(authBearer) || names(authBasic))) {
		m.Problem(k, "")
		return nil
	}
	if names(authCustom) && (names(authBearer) || names(authBasic)) {
		m.Warn("authModes: custom is ignored when combined with bearer or basic, as in KEDA")
	}
	for _, mode := range legal {
		if !names(mode.name) {
			driver.WarnUnused(m, "authModes does not include "+mode.name, mode.keys...)
		}
	}
	return modes
}

// authenticateByURL adds the credentials in a URL, unless a custom header has some.
func authenticateByURL(u *url.URL, header http.Header) {
	if u.User != nil && header.Get("Authorization") == "" {
		password, _ := u.User.Password()
		header.Set("Authorization", basic(u.User.Username(), password))
	}
}

// authenticate adds what the modes ask for. As in KEDA it replaces a custom header of the
// same name, and of several modes one is used.
func authenticate(m *metadata.Map, modes []string, header http.Header) {
	switch {
	case slices.Contains(modes, authBearer):
		token := required(m, bearerTokenKey, authBearer)
		if !validHeader("Authorization", token) {
			m.Problem(bearerTokenKey, "")
		}
		header.Set("Authorization", "Bearer "+token)
	case slices.Contains(modes, authBasic):
		header.Set("Authorization", basic(required(m, httpUsernameKey, authBasic), m.Text(httpPasswordKey)))
	case slices.Contains(modes, authCustom):
		name, value := required(m, customAuthHeaderKey, authCustom), required(m, customAuthValueKey, authCustom)
		if name != "" && !validHeader(name, "") {
			m.Problem(customAuthHeaderKey, "")
		}
		if !validHeader("Any", value) {
			m.Problem(customAuthValueKey, "")
		}
		header.Set(name, value)
	}
}

// required reads a key that an authentication mode cannot do without.
func required(m *metadata.Map, k metadata.Key, mode string) string {
	if !m.Has(k) {
		m.Problem(k, "authModes includes "+mode)
	}
	return m.Text(k)
}

func basic(username, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(username+":"+password))
}
