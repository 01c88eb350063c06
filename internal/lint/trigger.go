package lint

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

var (
	suggestion    = regexp.MustCompile(`^(.*?)[,;]? \(?did you mean (\S+)\?\)?$`)
	triggerPrefix = regexp.MustCompile(`^triggers\[(\d+)\](?:\.|: )`)
)

// checkTrigger returns the trigger's policy, or nil if it is not a valid Dashpot trigger.
func (a *autoscaler) checkTrigger(i int, t manifest.Trigger) *scaling.Policy {
	path := manifest.TriggerPath(i, "metadata")
	if t.Type == "" || t.Metadata == nil {
		a.reportf(invalidTrigger, a.Line(path...), "set both", "a trigger needs type and metadata")
		return nil
	}
	if !offline.IsDashpot(t) {
		a.checkKEDAType(i, t)
		a.checkKEDAValues(i, t)
		a.checkKEDAKeys(i, t)
		a.checkResourceType(i, t)
		return nil
	}
	if address := t.Metadata["scalerAddress"]; address == "" {
		a.reportf(invalidTrigger, a.Line(path...), "set it to the scaler's Service, such as dashpot-scaler.dashpot:9090", "scalerAddress is missing")
	} else if !offline.IsScalerAddress(address) && !strings.Contains(address, "$") {
		a.reportf(triggerSetting, a.Line(manifest.TriggerPath(i, "metadata", "scalerAddress")...),
			"use the scaler's Service and port, such as dashpot-scaler.dashpot:9090", "scalerAddress %q is not host:port", address)
	}
	a.checkHosts(i, t.Metadata)
	p, problems := offline.Trigger(t)
	a.reportParser(problems, p.Warnings, path)
	switch {
	case len(problems) > 0:
		return nil
	case p.Shared != "":
		return a.metrics[metricKey{a.Namespace, p.Shared}]
	}
	return p
}

func (a *autoscaler) checkKEDAType(i int, t manifest.Trigger) {
	if offline.InBoth(t.Type) {
		return
	}
	near := metadata.Nearest(t.Type, offline.Sources())
	if near == "" {
		return
	}
	fix := "change it to " + near
	if offline.OnlyInDashpot(near) {
		fix = offline.SourceAdvice(a.Kind, near)
	}
	a.reportf(invalidTrigger, a.Line(manifest.TriggerPath(i, "type")...), fix, "KEDA has no trigger type %q", t.Type)
}

// checkKEDAValues only warns, because KEDA's parser may accept more than Dashpot's.
func (a *autoscaler) checkKEDAValues(i int, t manifest.Trigger) {
	if !offline.InBoth(t.Type) || t.IsResource() {
		return
	}
	problems := offline.BuiltInProblems(t)
	if a.Text("spec", "advanced", "scalingModifiers", "formula") != "" { // it has its own target
		problems = slices.DeleteFunc(problems, func(problem string) bool {
			return strings.HasPrefix(problem, "threshold") || strings.HasPrefix(problem, "targetValue")
		})
	}
	a.reportParser(nil, problems, manifest.TriggerPath(i, "metadata"))
}

// checkKEDAKeys looks for misspelled keys in the built-in triggers whose keys Dashpot knows.
func (a *autoscaler) checkKEDAKeys(i int, t manifest.Trigger) {
	known := []string{"metricName"}
	for _, k := range offline.Keys(t.Type) {
		known = append(append(known, strings.TrimPrefix(k.Name, "source.")), k.Aliases...)
	}
	misplaced := []string{"pollingInterval", "cooldownPeriod", "minReplicaCount", "maxReplicaCount"}
	for _, key := range slices.Sorted(maps.Keys(t.Metadata)) {
		name, line := strings.TrimSuffix(key, "FromEnv"), a.Line(manifest.TriggerPath(i, "metadata", key)...)
		switch {
		case t.IsExternal() || slices.Contains(known, name):
		case slices.Contains(misplaced, key):
			a.reportf(unknownKey, line, "move it to spec."+key, "%s: no effect in a trigger's metadata", key)
		case offline.InBoth(t.Type):
			if near := metadata.Nearest(name, known); near != "" {
				a.reportf(unknownKey, line, "change it to "+near+key[len(name):], "%s: unknown key, ignored", key)
			}
		}
	}
}

func (a *autoscaler) checkResourceType(i int, t manifest.Trigger) {
	switch line := a.Line(manifest.TriggerPath(i, "metadata", "type")...); {
	case !t.IsResource():
	case t.Metadata["type"] != "":
		a.reportf(triggerSetting, line, "replace it with metricType on the trigger", "metadata.type was removed in KEDA 2.18")
	case t.MetricType == "":
		a.reportf(invalidTrigger, line, "set it next to type, to Utilization or AverageValue", "a %s trigger needs metricType", t.Type)
	}
}

func (a *autoscaler) checkHosts(i int, values map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if offline.QualifyHosts(key, values[key], a.Namespace) != values[key] {
			a.reportf(shortHost, a.Line(manifest.TriggerPath(i, "metadata", key)...),
				"append the Service's namespace to the host, as in NAME."+cmp.Or(a.Namespace, "NAMESPACE"),
				"%s: a short host name resolves in Dashpot's namespace", key)
		}
	}
}

// reportParser turns the messages of the servers' parser into findings.
func (a *autoscaler) reportParser(problems, warnings, path []string) {
	for i, text := range slices.Concat(problems, warnings) {
		rule := triggerSetting
		if i < len(problems) {
			rule = invalidTrigger
		} else if strings.Contains(text, "unknown key") {
			rule = unknownKey
		}
		message, fix := splitFix(text)
		a.reportf(rule, a.lineOf(text, path), fix, "%s", message)
	}
}

func splitFix(text string) (message, fix string) {
	if match := suggestion.FindStringSubmatch(text); match != nil {
		return match[1], "change it to " + match[2]
	}
	if subject, legal, ok := strings.Cut(text, ": must be "); ok {
		if !strings.Contains(subject, " is missing") {
			subject += " is invalid"
		}
		return subject, "set it to " + legal
	}
	if message, fix, ok := strings.Cut(text, "; "); ok {
		return message, fix
	}
	return text, "correct or remove the key"
}

// lineOf finds the key that a parser message is about, also within a block of nested YAML.
func (a *autoscaler) lineOf(message string, path []string) int {
	if match := triggerPrefix.FindStringSubmatch(message); match != nil {
		i, _ := strconv.Atoi(match[1])
		path, message = manifest.TriggerPath(i, "metadata"), message[len(match[0]):]
	}
	key := cmp.Or(offline.Subject(message)...)
	parts := strings.FieldsFunc(key, func(r rune) bool { return strings.ContainsRune(".[]", r) })
	if exact := append(slices.Clone(path), key); len(parts) < 2 || a.Get(exact...) != nil {
		return a.Line(exact...)
	}
	line := a.Line(slices.Concat(path, parts)...)
	if block := a.Get(slices.Concat(path, parts[:1])...); block != nil && block.Style == yaml.LiteralStyle {
		if nested, err := manifest.Value(block.Value); err == nil {
			line += manifest.Line(nested, parts[1:]...)
		}
	}
	return line
}
