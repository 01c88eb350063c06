package metadata

import "strings"

// Auth holds the resolved parameters of a TriggerAuthentication or
// ClusterTriggerAuthentication. Problems never quote their values.
type Auth struct {
	// Name identifies the object in messages, such as `TriggerAuthentication "redis"`.
	Name   string
	Params map[string]string
}

// AuthOrder says whether Auth can supply a key, and with which precedence. A value written
// directly in the metadata always comes first, as in KEDA.
type AuthOrder int

// The precedence of an Auth parameter, relative to the key's FromEnv form.
const (
	NoAuth AuthOrder = iota
	AuthBeforeEnv
	AuthAfterEnv
)

// NewWithAuth returns a Map over a trigger's metadata and authentication parameters.
// Parameters that no key accepts are ignored.
func NewWithAuth(values map[string]string, auth Auth) *Map {
	m := New(values)
	m.auth = auth
	return m
}

// AuthName returns the Name of the Map's Auth, or "" if it has none.
func (m *Map) AuthName() string { return m.auth.Name }

// AuthParameter reads a parameter that only Auth may supply.
func (m *Map) AuthParameter(name string) string { return strings.TrimSpace(m.auth.Params[name]) }

// AuthParameters lists the authentication parameters that the keys accept.
func AuthParameters(keys []Key) []string {
	var names []string
	for _, k := range keys {
		if k.Auth != NoAuth {
			names = append(append(names, k.Name), k.Aliases...)
		}
	}
	return names
}
