package hosted

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite parameters.txt from KEDA's schema")

// notHosted matches the types that Dashpot reads itself, that need the Kubernetes API, or
// that call another external scaler.
var notHosted = regexp.MustCompile(`^(redis.*|prometheus|metrics-api|cron|cpu|memory|kubernetes-.*|external.*)$`)

// undeclared returns the parameters that a scaler reads but KEDA's schema omits.
func undeclared(triggerType string) map[string]string {
	switch {
	case strings.HasPrefix(triggerType, "aws-"), strings.HasSuffix(triggerType, "kafka"):
		return map[string]string{
			"awsAccessKeyID": "a", "awsAccessKeyId": "a", "awsSecretAccessKey": "a", "awsSessionToken": "a", "awsRoleArn": "a", "identityOwner": "m",
		}
	case strings.HasPrefix(triggerType, "gcp-"):
		return map[string]string{"GoogleApplicationCredentials": "a", "credentials": "e"}
	case triggerType == "openstack-metric":
		return map[string]string{"appCredentialSecret": "a", "authURL": "a", "password": "a", "userID": "a"}
	case triggerType == "pulsar":
		return map[string]string{"tls": "m"}
	}
	return nil
}

func TestParametersMatchKEDA(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/kedacore/keda/v2").Output()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(dir)), "schema", "generated", "scalers-schema.json"))
	if err != nil {
		t.Fatal(err)
	}
	var schema struct {
		Scalers []struct {
			Type       string           `json:"type"`
			Parameters []map[string]any `json:"parameters"`
		} `json:"scalers"`
	}
	if err := json.Unmarshal(text, &schema); err != nil {
		t.Fatal(err)
	}
	var want strings.Builder
	for _, scaler := range schema.Scalers {
		if notHosted.MatchString(scaler.Type) {
			continue
		}
		places := map[string]string{}
		for _, place := range [][2]string{{"m", "metadata"}, {"a", "triggerAuthentication"}, {"e", "env"}} {
			for _, p := range scaler.Parameters {
				if name := p["name"].(string); p[place[1]+"VariableReadable"] != nil && !strings.Contains(places[name], place[0]) {
					places[name] += place[0]
				}
			}
		}
		maps.Copy(places, undeclared(scaler.Type))
		want.WriteString(scaler.Type)
		for _, name := range slices.Sorted(maps.Keys(places)) {
			if !strings.Contains(name, "FromEnv") { // every key already has this form
				want.WriteString(" " + name + ":" + places[name])
			}
		}
		want.WriteString("\n")
	}
	if *update {
		if err := os.WriteFile("parameters.txt", []byte(want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if parameterList != want.String() {
		t.Error("parameters.txt differs from KEDA's schema; run go generate in this package")
	}
}
