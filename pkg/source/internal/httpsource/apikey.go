package httpsource

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

// authAPIKey is the authMode that only metrics-api has.
const authAPIKey = "apiKey"

const (
	inHeader = "header"
	inQuery  = "query"
)

var (
	apiAuthModesKey = metadata.Key{
		Name: "authModes", Auth: metadata.AuthBeforeEnv, Aliases: []string{"authMode"},
		Format:  "one or more of apiKey, basic, bearer, tls, separated by commas, but not bearer and basic together",
		Meaning: "Authentication methods. Credentials for other methods are not sent.",
	}
	apiKeyKey = metadata.Key{
		Name: "apiKey", Auth: metadata.AuthBeforeEnv, Secret: true,
		Meaning: "Key for authModes apiKey.",
	}
	methodKey = metadata.Key{
		Name: "method", Auth: metadata.AuthBeforeEnv, Choices: []string{inHeader, inQuery}, Default: inHeader,
		Meaning: "Send the API key as a header or as a query parameter.",
	}
	keyParamNameKey = metadata.Key{
		Name: "keyParamName", Auth: metadata.AuthBeforeEnv, Format: "the name of a header or parameter",
		Meaning: "Name of the API key's header (default X-API-KEY) or query parameter (default api_key).",
	}
)

var apiKeyMode = authMode{authAPIKey, []metadata.Key{apiKeyKey, methodKey, keyParamNameKey}}

// APIKeys are the connection keys of the metrics-api trigger.
func APIKeys() []metadata.Key {
	return []metadata.Key{
		apiAuthModesKey, apiKeyKey, methodKey, keyParamNameKey, bearerTokenKey, httpUsernameKey, httpPasswordKey,
		tlsconfig.CAKey, tlsconfig.CertKey, tlsconfig.KeyKey, tlsconfig.InsecureKey,
	}
}

// ParseAPIServer reads APIKeys. It adds the API key to the address if method is query. An API
// key can be combined with any other mode.
func ParseAPIServer(m *metadata.Map, address *url.URL) unique.Handle[Server] {
	header := http.Header{}
	authenticateByURL(address, header)
	modes := parseAuthModes(m, apiAuthModesKey, apiKeyMode, bearerMode, basicMode, tlsMode)
	if slices.Contains(modes, authAPIKey) {
		parseAPIKey(m, header, address)
	}
	authenticate(m, modes, header)
	s := Server{Base: address.Scheme + "://" + address.Host, Headers: lines(header), tls: parseTLS(m, modes, address.Scheme)}
	s.ID = s.Base + "#" + driver.Fingerprint(s.Headers, s.tls.Fingerprint(), address.RawQuery)
	return unique.Make(s)
}

func parseAPIKey(m *metadata.Map, header http.Header, address *url.URL) {
	value, name := required(m, apiKeyKey, authAPIKey), m.Text(keyParamNameKey)
	if m.Text(methodKey) == inQuery {
		parameters := address.Query()
		parameters.Set(cmp.Or(name, "api_key"), value)
		address.RawQuery = parameters.Encode()
		return
	}
	name = cmp.Or(name, "X-API-KEY")
	if !validHeader(name, "") {
		m.Problem(keyParamNameKey, "")
	}
	if !validHeader("Any", value) {
		k := apiKeyKey
		k.Format = "a string without line breaks"
		m.Problem(k, "")
	}
	header.Set(name, value)
}
