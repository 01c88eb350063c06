package hosted

import (
	_ "embed" // for parameters.txt
	"strings"
	"sync"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

//go:generate go test -run TestParametersMatchKEDA -update

// parameterList has one line per trigger type: its name, then each parameter as NAME:PLACES.
// The places where KEDA looks for it are m (metadata), a (authentication) and e (environment).
//
//go:embed parameters.txt
var parameterList string

// parameter is a setting of a KEDA scaler. The scaler validates its value.
type parameter struct {
	key metadata.Key
	// field is its name in a request to the scaler host.
	field string
}

var podIdentity = parameter{field: "podIdentity", key: metadata.Key{
	Name: "podIdentity", Choices: []string{"none", "aws", "azure-workload", "gcp"},
	Meaning: "Use the scaler host's cloud identity. Requires the chart value scalerHost.ambientIdentity.",
}}

var parametersByType = sync.OnceValue(func() map[string][]parameter {
	types := map[string][]parameter{}
	for line := range strings.Lines(parameterList) {
		fields := strings.Fields(line)
		parameters := []parameter{podIdentity}
		for _, field := range fields[1:] {
			name, places, _ := strings.Cut(field, ":")
			parameters = append(parameters, newParameter(name, places))
		}
		types[fields[0]] = parameters
	}
	return types
})

func newParameter(name, places string) parameter {
	inMetadata := strings.Contains(places, "m")
	credential := metadata.Key{Name: name, Secret: true, Auth: metadata.AuthBeforeEnv, Overridable: inMetadata}
	switch {
	case inMetadata && (name == "unsafeSsl" || name == "enableTLS"): // KEDA applies these to its connection to Dashpot
		return parameter{metadata.Key{Name: "source." + name}, "metadata." + name}
	case strings.Contains(places, "a"):
		return parameter{credential, "auth." + name}
	case inMetadata:
		return parameter{metadata.Key{Name: name}, "metadata." + name}
	}
	return parameter{credential, "env." + name}
}
