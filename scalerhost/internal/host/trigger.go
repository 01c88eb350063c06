package host

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
)

// Trigger configures one scaler.
type Trigger struct {
	Namespace, Type string
	// PodIdentity is a provider of KEDA's podIdentity, or empty.
	PodIdentity string
	// Metadata, Auth and Env are the three places where a KEDA scaler looks for a parameter.
	Metadata, Auth, Env map[string]string
}

// parseTrigger ignores unknown keys, such as the scalerAddress that KEDA sends.
func parseTrigger(ref *pb.ScaledObjectRef) Trigger {
	values := ref.GetScalerMetadata()
	section := func(prefix string) map[string]string {
		found := map[string]string{}
		for key, value := range values {
			if name, ok := strings.CutPrefix(key, prefix); ok {
				found[name] = value
			}
		}
		return found
	}
	return Trigger{
		Namespace: cmp.Or(ref.GetNamespace(), "default"), Type: values["type"], PodIdentity: values["podIdentity"],
		Metadata: section("metadata."), Auth: section("auth."), Env: section("env."),
	}
}

// key changes with any setting, so an edit or a rotated credential gets a new scaler.
func (t Trigger) key() string { return fmt.Sprintf("%q", t) }

// ambientSetting names the setting that makes KEDA use this pod's identity, if any.
func (t Trigger) ambientSetting() string {
	switch owner := t.Metadata["identityOwner"]; {
	case t.PodIdentity != "" && t.PodIdentity != "none":
		return "podIdentity"
	case owner != "" && owner != "pod":
		return "identityOwner"
	case t.Auth["awsRoleArn"] != "": // assumed with the pod's credentials, even if keys are given
		return "awsRoleArn"
	case t.Auth["ccacheName"] != "": // a Kerberos ticket on the pod's file system
		return "ccacheName"
	case t.Metadata["credentialsFromEnvFile"] != "":
		return "credentialsFromEnvFile"
	}
	return ""
}

// rules decide which triggers may run.
type rules struct {
	types           []string
	ambientIdentity bool
}

func (r rules) check(t Trigger) error {
	if !slices.Contains(r.types, t.Type) {
		return fmt.Errorf("type %q is not allowed; add it to the chart value scalerHost.types (--types)", t.Type)
	}
	if setting := t.ambientSetting(); setting != "" && !r.ambientIdentity {
		return fmt.Errorf("%s would use the scaler host's own identity; remove it and supply credentials, or set the chart value scalerHost.ambientIdentity (--ambient-identity)", setting)
	}
	return nil
}
