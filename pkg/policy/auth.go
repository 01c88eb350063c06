package policy

import (
	"strings"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// alternatives maps an authentication parameter to another metadata key that sets the same.
var alternatives = map[string]string{"tls": "source.enableTLS", "host": "address", "port": "address", "address": "host"}

// AuthParameters returns the TriggerAuthentication parameters that a trigger's source
// accepts. A parameter maps to false if the metadata has a value of its own for it.
func (p Parser) AuthParameters(values map[string]string) (needed map[string]bool) {
	m := metadata.New(values)
	types := []string{strings.TrimSpace(values[sourceKey.Name])}
	if types[0] == "" && m.Has(sourceKey) { // sourceFromEnv can name any type
		types = p.Sources.Types()
	}
	needed = map[string]bool{}
	for _, t := range types {
		for _, k := range p.Sources.Keys(t) {
			other, ok := alternatives[k.Name]
			given := m.Has(k) || ok && m.Has(metadata.Key{Name: other})
			for _, name := range metadata.AuthParameters([]metadata.Key{k}) {
				needed[name] = !given
			}
		}
	}
	return needed
}
