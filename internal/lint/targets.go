package lint

import (
	"cmp"
	"slices"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

type target struct{ namespace, kind, name string }

func (a *autoscaler) target(field string) target {
	return target{a.Namespace, cmp.Or(a.Text("spec", field, "kind"), "Deployment"), a.Text("spec", field, "name")}
}

// checkTargets finds workloads with more than one autoscaler. Objects with the same HPA name
// count as one: copies for several environments, or a ScaledObject and its own HPA.
func checkTargets(all []*autoscaler) {
	owners := map[target]*autoscaler{}
	for _, a := range all {
		t := a.target("scaleTargetRef")
		switch owner := owners[t]; {
		case a.hpaName == "" || t.name == "":
		case owner == nil:
			owners[t] = a
		case owner.hpaName != a.hpaName:
			a.reportf(sharedTarget, a.Line("spec", "scaleTargetRef"), "merge their metrics into one autoscaler, and delete the other",
				"%s %s is also scaled by %s (%s:%d)", t.kind, t.name, owner, owner.File, owner.Line())
		}
	}
	for _, a := range all {
		if owner := owners[a.target("targetRef")]; a.Kind == manifest.KindVPA && owner != nil {
			a.checkVPA(owner)
		}
	}
}

type containerPolicy struct {
	ContainerName       string   `json:"containerName"`
	Mode                string   `json:"mode"`
	ControlledResources []string `json:"controlledResources"`
}

func (a *autoscaler) checkVPA(owner *autoscaler) {
	var policies []containerPolicy
	if a.Text("spec", "updatePolicy", "updateMode") == "Off" || a.Decode(&policies, "spec", "resourcePolicy", "containerPolicies") != nil {
		return
	}
	// Policies that only exclude sidecars leave the main container on the default.
	if !slices.ContainsFunc(policies, func(p containerPolicy) bool { return p.ContainerName == "*" || p.Mode != "Off" }) {
		policies = append(policies, containerPolicy{})
	}
	for _, resource := range owner.resources {
		if slices.ContainsFunc(policies, func(p containerPolicy) bool {
			return p.Mode != "Off" && (p.ControlledResources == nil || slices.Contains(p.ControlledResources, resource))
		}) {
			a.reportf(vpaConflict, a.Line("spec", "targetRef"), "leave "+resource+` out of controlledResources, or set updateMode: "Off"`,
				"it changes the %s requests that %s (%s:%d) scales on", resource, owner, owner.File, owner.Line())
		}
	}
}
