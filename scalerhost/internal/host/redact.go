package host

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const redacted = "***"

// public are the authentication parameters that errors may show, apart from credentials
// embedded in them. All others are treated as secret.
var public = []string{
	"host", "port", "protocol", "vhostName", "dbName", "sslmode", "tls", "sasl", "saslTokenProvider",
	"authModes", "awsRegion", "account", "natsServerMonitoringEndpoint",
}

var (
	// embedded capture the credentials in a URL or a connection string.
	embedded = []*regexp.Regexp{
		regexp.MustCompile(`(?s)^(?:[\w+]+://)?([^:]*):?(.*)@`),
		regexp.MustCompile(`(?i)(?:password|pwd|secret|token|key|sig|signature)"?\s*[=:]\s*(?:'((?:\\.|[^'])*)'|"([^"]*)"|(([^\s;&]*)\S*))`),
	}
	userinfo = regexp.MustCompile(`://[^\s"]*@`)
	// fragment matches where a parser quotes a part of a malformed connection string.
	fragment = regexp.MustCompile("(invalid port|invalid URL escape|cannot parse) (?:\"[^\"]*\"|`.*`)")
)

// redact removes the trigger's credentials from a scaler's error message.
func (t Trigger) redact(message string) string {
	var forms []string
	for _, secret := range t.secrets() {
		quoted := strconv.Quote(secret)
		forms = append(forms, secret, quoted[1:len(quoted)-1], url.QueryEscape(secret), url.PathEscape(secret))
		if plain, err := url.PathUnescape(secret); err == nil {
			forms = append(forms, plain)
		}
	}
	// Longest first, because one secret can contain another.
	slices.SortFunc(forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	for _, form := range slices.Compact(forms) {
		message = mask(message, form)
	}
	message = userinfo.ReplaceAllString(message, "://"+redacted+"@")
	return fragment.ReplaceAllString(message, "$1 "+redacted)
}

func (t Trigger) secrets() []string {
	var found []string
	collect := func(values map[string]string, secret bool) {
		for name, value := range values {
			if secret && !slices.Contains(public, name) {
				found = append(found, strings.TrimSpace(value))
			}
			for _, pattern := range embedded {
				for _, match := range pattern.FindAllStringSubmatch(value, -1) {
					found = append(found, match[1:]...)
				}
			}
		}
	}
	collect(t.Metadata, false)
	collect(t.Auth, true)
	collect(t.Env, true)
	return slices.DeleteFunc(found, func(s string) bool { return s == "" })
}

var shortWord = regexp.MustCompile(`^\w{1,7}$`)

// mask replaces a short secret only as a whole word. Masking "user" inside "username" would
// reveal it.
func mask(message, secret string) string {
	if shortWord.MatchString(secret) {
		return regexp.MustCompile(`\b`+secret+`\b`).ReplaceAllString(message, redacted)
	}
	return strings.ReplaceAll(message, secret, redacted)
}
