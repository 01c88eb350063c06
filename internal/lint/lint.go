// Package lint finds mistakes in autoscaling manifests, without a cluster.
package lint

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"

	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

// The severities. An error means that an object is rejected or cannot scale.
const (
	Error   = "error"
	Warning = "warning"
)

// Rule identifies a check.
type Rule struct {
	Name     string `json:"rule"`
	Severity string `json:"severity"`
}

var (
	syntax          = Rule{"syntax", Error}
	invalidValue    = Rule{"invalid-value", Error}
	unknownField    = Rule{"unknown-field", Error}
	invalidTrigger  = Rule{"invalid-trigger", Error}
	cannotActivate  = Rule{"cannot-activate", Error}
	sharedTarget    = Rule{"shared-target", Error}
	incomplete      = Rule{"incomplete", Warning}
	unknownKey      = Rule{"unknown-key", Warning}
	triggerSetting  = Rule{"trigger-setting", Warning}
	shortHost       = Rule{"short-host", Warning}
	shortCooldown   = Rule{"short-cooldown", Warning}
	withinTolerance = Rule{"step-within-tolerance", Warning}
	notTransparent  = Rule{"hpa-not-transparent", Warning}
	vpaConflict     = Rule{"vpa-conflict", Warning}
)

// Finding is one mistake and its fix.
type Finding struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Rule
	Object  string `json:"object,omitempty"`
	Message string `json:"message"`
	Fix     string `json:"fix"`
}

// Syntax returns the finding for a file that could not be parsed.
func Syntax(e *manifest.Error) Finding { return Finding{e.File, e.Line, syntax, "", e.Message, e.Fix} }

// Check returns the findings in input order, and the number of autoscalers checked.
func Check(ctx context.Context, objects []*manifest.Object) (findings []Finding, checked int) {
	var all []*autoscaler
	metrics := metricIndex{}
	for _, o := range objects {
		kind := o.IntendedKind()
		if kind == "" {
			continue
		}
		a := &autoscaler{Object: o, metrics: metrics}
		all = append(all, a)
		if kind != o.Kind {
			a.reportf(invalidValue, a.Line("kind"), "change it to "+kind, "unknown kind %q", o.Kind)
		}
		if o.Kind == manifest.KindStabilizedMetric { // first, because the other kinds refer to it
			a.checkMetric()
		}
	}
	workqueue.ParallelizeUntil(ctx, runtime.GOMAXPROCS(0), len(all), func(i int) {
		switch a := all[i]; a.Kind {
		case manifest.KindScaledObject:
			a.checkScaledObject()
		case manifest.KindScaledJob:
			a.checkScaledJob()
		case manifest.KindHPA:
			a.checkHPA()
		}
	})
	checkTargets(all)
	for _, a := range all {
		slices.SortStableFunc(a.findings, func(x, y Finding) int { return cmp.Compare(x.Line, y.Line) })
		findings = append(findings, slices.Compact(a.findings)...)
	}
	return findings, len(all)
}

// autoscaler is an object under check.
type autoscaler struct {
	*manifest.Object
	metrics  metricIndex
	findings []Finding
	// hpaName is the HPA that the object is or creates. resources are the resources that this
	// HPA compares with the pods' requests.
	hpaName   string
	resources []string
}

func (a *autoscaler) reportf(rule Rule, line int, fix, format string, args ...any) {
	a.findings = append(a.findings, Finding{a.File, line, rule, a.String(), fmt.Sprintf(format, args...), fix})
}

// decode checks the field names and types at a path, and reports whether the value is usable.
func (a *autoscaler) decode(into any, path ...string) bool {
	invalid, unknown := a.Check(into, path...)
	for _, e := range invalid {
		a.reportf(invalidValue, e.Line, e.Fix, "%s", e.Message)
	}
	for _, e := range unknown {
		a.reportf(unknownField, e.Line, e.Fix, "%s", e.Message)
	}
	return a.Decode(into, path...) == nil
}

// complete reports whether the spec has its required fields. A Kustomize patch need not.
func (a *autoscaler) complete(fields ...string) bool {
	for _, field := range fields {
		if a.Get("spec", field) == nil {
			a.reportf(incomplete, a.Line("spec"), "add it; if this is a patch, lint the output of kustomize build", "spec.%s is missing", field)
			return false
		}
	}
	return true
}
