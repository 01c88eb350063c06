// Package migrate edits KEDA objects to use Dashpot, and reverts those edits.
package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
)

// DefaultScalerAddress is the scaler's Service in the documented installation.
const DefaultScalerAddress = "dashpot-scaler.dashpot:9090"

// Options select the migration. The zero value adds a companion trigger.
type Options struct {
	// Replace converts the triggers that Dashpot can read itself.
	Replace bool
	// Shadow makes Dashpot report its decisions without applying them.
	Shadow bool
	// Revert removes Dashpot from the object.
	Revert bool
	// ScalerAddress is for new triggers. Default: DefaultScalerAddress.
	ScalerAddress string
	// ScalerAuthentication is the [KIND/]NAME of the authentication for mTLS to the scaler.
	ScalerAuthentication string
	// Namespace applies to objects that have none.
	Namespace string
	// ServiceNamespace qualifies short host names. Default: the object's namespace.
	ServiceNamespace string
	// KEDA and Kubernetes are the cluster's versions, or nil if unknown.
	KEDA, Kubernetes *version.Version
	// Authentications are checked for credential providers that Dashpot does not support.
	Authentications []*manifest.Object
}

// Result describes the migration of one object.
type Result struct {
	Changed bool
	// Notes say what the user should know or do.
	Notes []string
}

type migration struct {
	Options
	object *manifest.Object
	// spec is the state before the current step.
	spec  *manifest.ScaledObjectSpec
	notes []string
}

// Object migrates a ScaledObject or ScaledJob. If it cannot, the object is unchanged and the
// error gives the reason.
func Object(o *manifest.Object, options Options) (Result, error) {
	m := &migration{Options: options, object: o}
	kept := m.connectionNotes()
	changed, err := o.Edit(m.run)
	if err != nil {
		return Result{}, err
	}
	if !changed {
		return Result{Notes: kept}, nil
	}
	if !m.Revert && m.KEDA != nil && m.KEDA.LessThan(version.MajorMinor(2, 17)) {
		m.notef("KEDA before 2.17 rounds Dashpot's metric values up to integers")
	}
	return Result{Changed: true, Notes: append(kept, m.notes...)}, nil
}

func (m *migration) run() (err error) {
	if m.spec, err = m.object.ScaledObject(); err != nil {
		return err
	}
	switch {
	case m.object.Kind != manifest.KindScaledObject && m.object.Kind != manifest.KindScaledJob:
		return fmt.Errorf("kind %q must be ScaledObject or ScaledJob", m.object.Kind)
	case m.object.APIVersion != "keda.sh/v1alpha1":
		return fmt.Errorf("apiVersion is %q, but Dashpot needs keda.sh/v1alpha1 (KEDA 2)", m.object.APIVersion)
	case len(m.spec.Triggers) == 0:
		return errors.New("it has no triggers; if it is a patch, migrate its base")
	case m.Revert:
		return m.revert()
	case m.Replace:
		return m.replace()
	}
	return m.addCompanion()
}

func (m *migration) notef(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(m.notes, note) {
		m.notes = append(m.notes, note)
	}
}

func keyPath(trigger int, key string) []string { return manifest.TriggerPath(trigger, "metadata", key) }

func (m *migration) setKey(trigger int, key, value string) {
	m.object.Set(manifest.String(value), keyPath(trigger, key)...)
}

// connect points a trigger at the scaler.
func (m *migration) connect(trigger int, triggerType, source string) {
	m.object.Set(manifest.String(triggerType), manifest.TriggerPath(trigger, "type")...)
	m.setKey(trigger, "scalerAddress", cmp.Or(m.ScalerAddress, DefaultScalerAddress))
	m.setKey(trigger, "source", source)
	set := func(field, value string) {
		m.object.Set(manifest.String(value), manifest.TriggerPath(trigger, "authenticationRef", field)...)
	}
	existing := m.object.Text(manifest.TriggerPath(trigger, "authenticationRef", "name")...)
	switch kind, name, hasKind := strings.Cut(m.ScalerAuthentication, "/"); {
	case m.ScalerAuthentication == "":
	case existing != "":
		m.notef("a trigger has only one authenticationRef; add caCert, tlsClientCert and tlsClientKey to %s", existing)
	case hasKind:
		set("kind", kind)
		set("name", name)
	default:
		set("name", m.ScalerAuthentication)
	}
}

// connectionNotes lists where existing Dashpot triggers differ from the requested connection.
func (m *migration) connectionNotes() (notes []string) {
	if m.Revert || m.ScalerAddress == "" && m.ScalerAuthentication == "" {
		return nil
	}
	spec, err := m.object.ScaledObject()
	if err != nil {
		return nil // run reports it
	}
	for i, t := range spec.Triggers {
		if !offline.IsDashpot(t) {
			continue
		}
		if address := t.Metadata["scalerAddress"]; m.ScalerAddress != "" && address != m.ScalerAddress {
			notes = append(notes, fmt.Sprintf("--scaler-address applies only to new triggers; change scalerAddress of triggers[%d] from %q to %q", i, address, m.ScalerAddress))
		}
		const onlyNew = "--scaler-authentication applies only to new triggers; "
		switch ref := t.AuthenticationRef; {
		case m.ScalerAuthentication == "":
		case ref == nil:
			notes = append(notes, fmt.Sprintf(onlyNew+"add an authenticationRef for %s to triggers[%d]", m.ScalerAuthentication, i))
		case strings.TrimPrefix(cmp.Or(ref.Kind, "TriggerAuthentication")+"/"+ref.Name, "TriggerAuthentication/") != m.ScalerAuthentication:
			notes = append(notes, fmt.Sprintf(onlyNew+"change authenticationRef of triggers[%d], or add caCert, tlsClientCert and tlsClientKey to %s", i, ref.Name))
		}
	}
	return notes
}

func (m *migration) setShadow(trigger int) {
	if m.Shadow {
		m.setKey(trigger, "shadow", "true")
	} else if trigger < len(m.spec.Triggers) && isShadow(m.spec.Triggers[trigger]) {
		m.object.Delete(keyPath(trigger, "shadow")...)
		m.notef("leaves shadow mode")
	}
}

func isShadow(t manifest.Trigger) bool {
	shadow, _ := strconv.ParseBool(t.Metadata["shadow"])
	return shadow
}

func isStabilized(t manifest.Trigger) bool {
	return offline.IsDashpot(t) && t.Metadata["behavior"] != "" && !isShadow(t)
}

// prune deletes a field, and the parents that this leaves empty.
func prune(o *manifest.Object, path ...string) {
	if o.Get(path...) == nil {
		return
	}
	o.Delete(path...)
	if parent := path[:len(path)-1]; len(o.Get(parent...).Content) == 0 {
		prune(o, parent...)
	}
}
