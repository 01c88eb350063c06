// Package offline runs the servers' trigger parser on manifests. It omits the problems that
// depend on a cluster: values from Secrets or the environment, and the servers' own flags.
package offline

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
)

// The table only parses, so it has no connections to close.
var table = sync.OnceValue(func() *source.Table { return source.New(source.Options{}) })

func parser() policy.Parser { return policy.Parser{Sources: table()} }

// Keys describes the metadata of a source. It returns nil if Dashpot has no such source.
func Keys(sourceName string) []metadata.Key { return parser().Sources.Keys(sourceName) }

// IsDashpot tells Dashpot's triggers from those of other external scalers.
func IsDashpot(t manifest.Trigger) bool {
	return t.IsExternal() && (Keys(t.Source()) != nil || strings.Contains(t.Metadata["scalerAddress"], "dashpot"))
}

// InBoth reports whether a source is also a built-in trigger type of KEDA.
func InBoth(name string) bool {
	return Keys(name) != nil && (strings.HasPrefix(name, "redis") ||
		slices.Contains([]string{"prometheus", "metrics-api", "cron", "cpu", "memory"}, name))
}

// Sources lists the sources that Dashpot reads without the scaler host.
func Sources() []string { return table().Types() }

// OnlyInDashpot reports whether a source has no trigger type in KEDA.
func OnlyInDashpot(name string) bool { return !InBoth(name) && slices.Contains(Sources(), name) }

// SourceAdvice says how an object of the given kind uses a source.
func SourceAdvice(kind, name string) string {
	triggerType := "external-push"
	if kind == manifest.KindScaledJob {
		triggerType = "external"
	}
	return fmt.Sprintf("use type: %s, with source: %s and scalerAddress in its metadata", triggerType, name)
}

// IsScalerAddress reports whether an address is host:port or a gRPC DNS target.
func IsScalerAddress(address string) bool {
	_, port, err := net.SplitHostPort(address)
	return strings.HasPrefix(address, "dns:") || err == nil && port != "" && !strings.Contains(port, "/")
}

// BuiltInProblems parses one of KEDA's own triggers as the source of the same name.
func BuiltInProblems(t manifest.Trigger) []string {
	values := map[string]string{"source": t.Type}
	for _, k := range Keys(t.Type) {
		for _, name := range append([]string{k.Name}, k.Aliases...) {
			for _, key := range []string{name, name + "FromEnv"} {
				if value, ok := t.Metadata[strings.TrimPrefix(key, "source.")]; ok {
					values[key] = value
				}
			}
		}
	}
	t.Type, t.Metadata = "external", values
	_, found := Trigger(t)
	for i := range found {
		found[i] = strings.TrimPrefix(found[i], "source.")
	}
	return found
}

// Trigger parses a Dashpot trigger, and lists the problems that make it invalid.
func Trigger(t manifest.Trigger) (*scaling.Policy, []string) {
	unknown := unknowable(t.Source(), t.Metadata, func(k metadata.Key) bool {
		return t.AuthenticationRef != nil && k.Auth != metadata.NoAuth
	})
	for key := range t.Metadata {
		if name, ok := strings.CutSuffix(key, "FromEnv"); ok {
			unknown = append(unknown, key, name)
		}
	}
	p := parser().Parse(t.Metadata)
	return p, slices.DeleteFunc(problems(p), func(problem string) bool { return isAbout(problem, unknown) })
}

// Cooldown returns a Dashpot trigger's cooldownPeriod, or the default.
func Cooldown(t manifest.Trigger) time.Duration {
	return parseKey("cooldownPeriod", t.Metadata["cooldownPeriod"]).Cooldown
}

// validBehaviors saves time: many objects share a behavior, and it is slow to parse.
var validBehaviors sync.Map

// CheckBehavior validates the value of a behavior key.
func CheckBehavior(text string) error {
	if _, ok := validBehaviors.Load(text); ok {
		return nil
	}
	if found := problems(parseKey("behavior", text)); len(found) > 0 {
		return errors.New(strings.Join(found, "; "))
	}
	validBehaviors.Store(text, true)
	return nil
}

// parseKey parses one common key, with the only source that requires no others.
func parseKey(key, value string) *scaling.Policy {
	return parser().Parse(map[string]string{"source": scaling.CompanionSource, key: value})
}

// Metric is Trigger for a StabilizedMetric.
func Metric(name string, spec *v1alpha1.Spec) (*scaling.Policy, []string) {
	triggers := make([]map[string]string, len(spec.Triggers))
	for i := range spec.Triggers {
		triggers[i] = spec.Triggers[i].Values()
	}
	p := parser().ParseMetric(name, spec.Own(), triggers, make([]map[string]string, len(triggers)))
	found := problems(p)
	for i, t := range spec.Triggers {
		unknown := unknowable(t.Type, t.Metadata, func(k metadata.Key) bool { return t.SecretRef != nil && k.Secret })
		found = slices.DeleteFunc(found, func(problem string) bool {
			problem, ok := strings.CutPrefix(problem, fmt.Sprintf("triggers[%d].", i))
			return ok && isAbout(problem, unknown)
		})
	}
	return p, found
}

// unknowable lists the keys that a Secret may supply. It includes the source's name, under
// which a source reports that the server is not configured for it.
func unknowable(sourceName string, values map[string]string, fromSecret func(metadata.Key) bool) []string {
	names := []string{sourceName}
	for _, k := range Keys(sourceName) {
		if fromSecret(k) && values[k.Name] == "" {
			names = append(names, k.Name)
		}
	}
	return names
}

func problems(p *scaling.Policy) []string {
	var joined interface{ Unwrap() []error }
	if !errors.As(p.Invalid, &joined) {
		return nil
	}
	var found []string
	for _, cause := range joined.Unwrap() { // ErrBadPolicy, and the list of problems
		if errors.As(cause, &joined) {
			for _, problem := range joined.Unwrap() {
				found = append(found, problem.Error())
			}
		}
	}
	return found
}

// Subject returns the words that a parser message starts with, which name its keys.
func Subject(message string) []string {
	if end := strings.IndexAny(message, `:"`); end >= 0 {
		message = message[:end]
	}
	return strings.FieldsFunc(message, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

func isAbout(problem string, keys []string) bool {
	return strings.Contains(problem, "no Kubernetes connection") || !strings.Contains(problem, "unknown key") &&
		slices.ContainsFunc(Subject(problem), func(word string) bool { return slices.Contains(keys, word) })
}

// QualifyHosts appends a namespace to the short Service names in a metadata value.
func QualifyHosts(key, value, namespace string) string {
	isShort := func(host string) bool { return host != "" && host != "localhost" && !strings.ContainsAny(host, ".:$") }
	switch key {
	case "serverAddress", "url", "oauthTokenURI":
		if u, err := url.Parse(value); err == nil && isShort(u.Hostname()) {
			before := "//"
			if u.User != nil {
				before = "@"
			}
			return strings.Replace(value, before+u.Hostname(), before+u.Hostname()+"."+namespace, 1)
		}
	case "address", "addresses", "host", "hosts":
		parts := strings.Split(value, ",")
		for i, part := range parts {
			host := strings.TrimSpace(part)
			if name, _, err := net.SplitHostPort(host); err == nil {
				host = name
			}
			if isShort(host) {
				parts[i] = strings.Replace(part, host, host+"."+namespace, 1)
			}
		}
		return strings.Join(parts, ",")
	}
	return value
}
