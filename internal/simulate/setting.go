package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// field is a place in a manifest. text is true if it holds its value as a string.
type field struct {
	object *manifest.Object
	path   []string
	text   bool
}

// Setting is the part of a workload that can be tuned.
type Setting struct {
	// Target is the value per replica of the trigger that reads the load.
	Target float64
	// Window and Policy are those of scaleDown. The zero Policy means no rate limit.
	Window time.Duration
	Policy algorithm.RatePolicy
	// Cooldown is left as it is if it is 0.
	Cooldown time.Duration
}

// Range describes the settings that make sense for a workload.
type Range struct {
	// IntegerTarget is true if the trigger rejects fractions.
	IntegerTarget bool
	// TargetAssumed is true if the manifest's key for the target is unknown.
	TargetAssumed bool
	// MinCooldown is 0 if the workload has no cooldown.
	MinCooldown time.Duration
	Counts      Counts
}

// Range returns an error unless exactly one trigger reads the load.
func (w *Workload) Range() (Range, error) {
	traced := w.traced()
	if len(traced) != 1 {
		return Range{}, fmt.Errorf("%s: tuning needs one trigger that reads the load, besides cron and the companion; it has %d", w.Name, len(traced))
	}
	in := traced[0]
	r := Range{IntegerTarget: in.integer, TargetAssumed: in.field.object == nil}
	r.Counts, _ = w.measure(in)
	if !w.toZero || len(w.cooldowns) == 0 {
		return r, nil
	}
	r.MinCooldown = time.Minute
	if in.jobQueue { // a dead worker's jobs need a live one to recover them
		r.MinCooldown = 2 * time.Minute
	}
	if w.keda != nil { // one poll must not decide
		r.MinCooldown = max(r.MinCooldown, 2*w.keda.poll)
	}
	return r, nil
}

// With returns a workload with a setting. It is built from edited copies of the objects, so it
// behaves as the manifest that Apply writes.
func (w *Workload) With(s Setting) (*Workload, error) {
	copies := make([]*manifest.Object, len(w.Objects))
	for i, o := range w.Objects {
		copies[i] = o.Copy()
	}
	if err := w.write(s, copies); err != nil {
		return nil, err
	}
	changed, err := build(copies[0], copies, Assumptions{Target: s.Target, Counts: w.assumptions.Counts})
	changed.Name = w.Name
	return changed, err
}

// Apply writes a setting to the objects, and so to their files. The workload stays as it was.
func (w *Workload) Apply(s Setting) error { return w.write(s, w.Objects) }

func (w *Workload) write(s Setting, objects []*manifest.Object) error {
	if _, err := w.Range(); err != nil {
		return err
	}
	setNumber := func(f field, n float64) {
		node := manifest.Int(int(n))
		if f.text {
			node = manifest.String(strconv.FormatFloat(n, 'f', -1, 64))
			node.Style = yaml.DoubleQuotedStyle
		}
		objects[slices.Index(w.Objects, f.object)].Set(node, f.path...)
	}
	if f := w.traced()[0].field; f.object != nil {
		setNumber(f, s.Target)
	}
	for _, f := range w.cooldowns {
		if s.Cooldown > 0 {
			setNumber(f, s.Cooldown.Seconds())
		}
	}
	for _, f := range w.scaleDowns {
		if err := setScaleDown(objects[slices.Index(w.Objects, f.object)], f, s); err != nil {
			return fmt.Errorf("edit %s: %w", manifest.FieldName(f.path), err)
		}
	}
	return nil
}

// setScaleDown edits a behavior. One that is text is expanded for the edit.
func setScaleDown(o *manifest.Object, f field, s Setting) error {
	if f.text {
		behavior, err := manifest.Value(cmp.Or(o.Text(f.path...), "{}"))
		if err != nil {
			return err
		}
		if len(behavior.Content) == 0 {
			behavior.Style = 0 // {} would put everything on one line
		}
		o.Set(behavior, f.path...)
	}
	path := func(name string) []string { return slices.Concat(f.path, []string{"scaleDown", name}) }
	o.Set(manifest.Int(int(s.Window.Seconds())), path("stabilizationWindowSeconds")...)
	o.Delete(path("selectPolicy")...)
	if p := s.Policy; p.Value == 0 {
		o.Delete(path("policies")...)
	} else {
		policies, err := manifest.Value(fmt.Sprintf("[{type: %s, value: %d, periodSeconds: %.0f}]", p.Type, p.Value, p.Period.Seconds()))
		if err != nil {
			return err
		}
		o.Set(policies, path("policies")...)
	}
	if !f.text {
		return nil
	}
	text, err := yaml.Marshal(o.Get(f.path...))
	o.Set(manifest.String(string(text)), f.path...)
	return err
}
