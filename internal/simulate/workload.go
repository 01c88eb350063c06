// Package simulate replays load through autoscaling manifests, without a cluster. It runs
// Dashpot's decision step and the HPA's algorithm, between models of KEDA and of a job queue.
package simulate

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/internal/lint"
	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// maxReplicas bounds the memory for simulated pods.
const maxReplicas = 100_000

// Assumptions supply what a manifest does not say about a trigger.
type Assumptions struct {
	// Target is the value per replica.
	Target float64
	// Counts is what the metric measures of a job queue. The default is Waiting.
	Counts Counts
}

// Workload is one ScaledObject or HPA. It is immutable, and safe for concurrent runs.
type Workload struct {
	Name string
	// Objects are the ScaledObject or HPA, followed by the StabilizedMetrics that it uses.
	Objects []*manifest.Object
	// Notes name the parts of the objects that are not simulated.
	Notes []string

	assumptions Assumptions
	keda        *keda // nil for a plain HPA
	bounds      algorithm.Bounds
	toZero      bool
	behavior    *autoscalingv2.HorizontalPodAutoscalerBehavior
	inputs      []input
	metrics     []metric
	// scaleDowns and cooldowns are where a Setting goes.
	scaleDowns, cooldowns []field
}

// keda has the settings of KEDA's scale loop.
type keda struct {
	poll, cooldown time.Duration
	// idle is the replica count of an inactive workload.
	idle int32
}

// metric is one external metric of the HPA.
type metric struct {
	target algorithm.Milli
	// valueType is metricType Value, cached is useCachedMetrics, and push is external-push.
	valueType, cached, push bool
	// policy is nil unless Dashpot serves the metric.
	policy *decision.Policy
	// inputs are indexes into Workload.inputs, one per trigger of the policy.
	inputs []int
}

func (m *metric) isCompanion() bool { return m.policy != nil && m.policy.Companion }

// Parse returns the only workload of a manifest.
func Parse(ctx context.Context, name, text string) (*Workload, error) {
	file, err := manifest.Parse(name, []byte(text))
	if err != nil {
		return nil, err
	}
	found, err := Find(ctx, file.Objects, Assumptions{})
	if err != nil {
		return nil, err
	}
	if len(found) > 1 {
		return nil, fmt.Errorf("%s has %d ScaledObjects and HPAs; keep one", name, len(found))
	}
	return found[0], nil
}

// Find returns a workload for each ScaledObject and HPA. There is at least one.
func Find(ctx context.Context, objects []*manifest.Object, a Assumptions) ([]*Workload, error) {
	var found []*Workload
	for _, o := range objects {
		ownedByKEDA := o.Text("metadata", "ownerReferences", "0", "kind") == manifest.KindScaledObject
		if o.Kind != manifest.KindScaledObject && o.Kind != manifest.KindHPA || ownedByKEDA {
			continue
		}
		w, err := build(o, objects, a)
		// The linter's errors have a line and a fix, so they take precedence.
		findings, _ := lint.Check(ctx, w.Objects)
		if i := slices.IndexFunc(findings, func(f lint.Finding) bool { return f.Severity == lint.Error }); i >= 0 {
			f := findings[i]
			return nil, &manifest.Error{File: f.File, Line: f.Line, Message: f.Message, Fix: f.Fix}
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %s: %w", o.File, o.Line(), o, err)
		}
		found = append(found, w)
	}
	if len(found) == 0 {
		return nil, errors.New("found no ScaledObject or HorizontalPodAutoscaler; a StabilizedMetric needs its HPA, and ScaledJobs are not simulated")
	}
	nameUniquely(found)
	return found, nil
}

// build returns a workload even with an error, for the objects that it has found.
func build(o *manifest.Object, others []*manifest.Object, a Assumptions) (*Workload, error) {
	b := builder{Workload: &Workload{Objects: []*manifest.Object{o}, assumptions: a}, others: others}
	read := b.readHPA
	if o.Kind == manifest.KindScaledObject {
		read = b.readScaledObject
	}
	err := read(o)
	switch {
	case err != nil:
	case len(b.inputs) == 0:
		err = errors.New("it has no trigger or External metric to simulate; CPU and memory depend on the pods, so a trace cannot supply them")
	case b.bounds.Max > maxReplicas || b.bounds.Max < b.bounds.Min:
		err = fmt.Errorf("its maximum is %d replicas; use %d to %d", b.bounds.Max, b.bounds.Min, maxReplicas)
	}
	return b.Workload, err
}

// nameUniquely uses the shortest kind of name that tells the workloads apart.
func nameUniquely(workloads []*Workload) {
	for _, name := range []func(*manifest.Object) string{
		func(o *manifest.Object) string {
			return strings.TrimSuffix(filepath.Base(o.File), filepath.Ext(o.File))
		},
		func(o *manifest.Object) string { return o.File },
		func(o *manifest.Object) string { return o.Name },
		func(o *manifest.Object) string { return fmt.Sprintf("%s:%d", o.File, o.Line()) },
	} {
		seen := map[string]bool{}
		for _, w := range workloads {
			w.Name = name(w.Objects[0])
			seen[w.Name] = true
		}
		if len(seen) == len(workloads) {
			return
		}
	}
}
