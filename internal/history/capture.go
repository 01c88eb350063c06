package history

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Limits of the stored text. GET /v1/policies has all of it.
const (
	maxName     = 200
	maxMessage  = 700
	maxWarnings = 4
)

// capture converts a decision. The cluster's part is left to Record.observe.
func capture(d *decision.Decision) Record {
	explained := decision.Explain(*d)
	r := Record{Details: detailsOf(d, &explained), Entry: Entry{
		At: d.At, Policy: shortHash([]byte(d.Key.Record)), Flags: flagsOf(d),
		Current: d.Running, Basis: d.Basis.Running, Desired: d.Recommended, Decided: d.Replicas,
		Stabilized: d.Stabilized, Limited: d.Limited, Decider: d.Decider, Ready: Unknown, OtherReplicas: Unknown,
	}}
	for i, t := range explained.Triggers {
		r.Triggers = append(r.Triggers, Trigger{shorten(t.Query, maxName), t.Target, d.Basis.Policy.Triggers[i].Counts})
		r.Notes = append(r.Notes, shorten(t.Note, maxName))
		r.Readings = append(r.Readings, Reading{})
		if t.Known && t.Error == "" {
			r.Readings[i] = Reading{t.Value, true, t.Active}
		}
	}
	if d.Basis.Policy == nil {
		r.Decider = -1
	}
	if explained.Cooldown != nil && !r.Active() {
		r.CooldownEnd = explained.Cooldown.Until
	}
	r.normalize(d)
	return r
}

// normalize marks the numbers that the decision did not compute, which are 0 there.
func (r *Record) normalize(d *decision.Decision) {
	if d.Companion == decision.CompanionStabilizing && d.Awake && d.Limited.Replicas > d.Replicas {
		r.Decided, r.Stabilized, r.Limited = min(d.Recommended, d.Bounds.Max), noCheck, noCheck // scale-up is the HPA's
	}
	if r.Stabilized.Reason == "" {
		r.Stabilized = noCheck
	}
	if r.Limited.Reason == "" {
		r.Limited = noCheck
	}
	if r.Decider < 0 && !d.Fallback {
		r.Desired = Unknown
	}
	if d.OpenLoop {
		r.Current = d.Current
	}
	if d.Err != nil {
		r.Decided = Unknown
		if d.Bounds.Max == 0 || d.OpenLoop { // the workload was not observed
			r.Current = Unknown
		}
	}
}

// Active reports whether any of the entry's triggers is above its activation threshold.
func (r *Record) Active() bool {
	return slices.ContainsFunc(r.Readings, func(r Reading) bool { return r.Active })
}

func flagsOf(d *decision.Decision) (flags Flags) {
	failure := cmp.Or(d.Err, d.Held)
	for flag, set := range map[Flags]bool{
		Awake: d.Awake, CanScaleToZero: d.CanSleep, CooldownOver: d.Over, Swallowed: d.Swallowed, Fallback: d.Fallback,
		KEDAActivates: d.Companion == decision.CompanionIdle,
		Failed:        failure != nil || d.Companion.NotApplicable(),
		SourceFailed:  errors.Is(failure, decision.ErrNotRead),
		HPADisabled:   d.Stranded != "" || len(d.HPA.Owners.Names) > 0,
		StoreDown:     d.Degraded, APIServerDown: d.Stale,
	} {
		if set {
			flags |= flag
		}
	}
	return flags
}

func detailsOf(d *decision.Decision, explained *decision.Explanation) *Details {
	details := &Details{
		ScaleTarget: d.Key.Target, Mode: d.Mode, Companion: d.Companion != 0, ValueType: d.Basis.ValueType,
		Min: d.Bounds.Min, Max: d.Bounds.Max, Tolerance: [2]float64{d.Basis.Tolerance.Down, d.Basis.Tolerance.Up},
		KEDACooldown: seconds(d.KEDACooldown),
	}
	if p := d.Basis.Policy; p != nil {
		details.Metric, details.Behavior = p.Metric, summarize(p.Behavior)
		if p.Behavior != nil {
			details.Cooldown = seconds(max(p.Cooldown, p.Behavior.ScaleDown.Window))
		}
	} else if details.Companion {
		details.Metric = decision.CompanionMetric
	}
	var warnings []string
	for _, c := range explained.Conditions {
		switch {
		case c.Type == "ScalingActive" && !c.Status, c.Type == "SharedTarget", c.Type == "ScaledToZero" && d.Stranded != "":
			details.Error = cmp.Or(details.Error, shorten(c.Message, maxMessage))
		case slices.Contains([]string{"HPANotTransparent", "CannotWake", "Overruled", "Degraded", "OpenLoop"}, c.Type):
			warnings = append(warnings, c.Message)
		}
	}
	for _, t := range explained.Triggers { // one may fail while the others scale up
		if t.Error != "" && details.Error == "" {
			warnings = append(warnings, t.Error)
		}
	}
	warnings = append(warnings, explained.Warnings...)
	for _, w := range warnings[:min(len(warnings), maxWarnings)] {
		details.Warnings = append(details.Warnings, shorten(w, maxMessage))
	}
	return details
}

// observe adds the cluster's view, unless it is nil.
func (r *Record) observe(w *observed.Workload) {
	if w == nil {
		return
	}
	details := *r.Details
	r.Details = &details
	r.Job, r.Policies, r.Pause, r.Polling = w.Job, w.Triggers, w.Pause, seconds(w.Polling)
	r.HPABehavior, r.Restraint, r.Ready = summarize(w.Behavior), w.Restraint, w.Ready
	r.OtherReplicas, r.Other = w.Other.Replicas, w.Other.Name
	if r.Flags &^= OtherActive | KEDANotReady; w.NotReady {
		r.Flags |= KEDANotReady
	}
	r.KEDACooldownEnd = r.kedaCooldownEnd(w)
	if !r.Flags.Has(Awake) && r.Current > 0 && w.OtherActive != "" {
		r.Flags, r.Other = r.Flags|OtherActive, w.OtherActive
	}
	if w.Job {
		r.Current, r.Decided = Unknown, Unknown
	}
	if w.Replicas != r.Current { // the count has changed since the decision
		r.Ready = Unknown
		if r.Paused() {
			r.Current = w.Replicas
		}
	}
}

// kedaCooldownEnd predicts the poll at which KEDA scales to zero. Its cooldown starts at the last
// poll before Dashpot's ends.
func (r *Record) kedaCooldownEnd(w *observed.Workload) time.Time {
	if r.Current <= 0 || w.LastActive.IsZero() || r.Polling <= 0 || r.Flags.Has(Awake) && r.CooldownEnd.IsZero() {
		return time.Time{}
	}
	last := w.LastActive
	// KEDA rounds that time down to the second, and a poll that coincides with the end comes after it.
	if left := r.CooldownEnd.Sub(last) - time.Second; r.Flags.Has(Awake) && left > 0 {
		last = last.Add(left.Truncate(w.Polling))
	}
	polls := max(1, (r.KEDACooldown+r.Polling-1)/r.Polling)
	return last.Add(time.Duration(polls*r.Polling) * time.Second)
}

// Paused reports whether an annotation stops KEDA altogether.
func (r *Record) Paused() bool {
	return r.Pause == observed.Paused || r.Pause == observed.PausedReplicas
}

func summarize(b *algorithm.Behavior) *Behavior {
	if b == nil {
		return nil
	}
	return &Behavior{summarizeRules(b.ScaleUp), summarizeRules(b.ScaleDown)}
}

func summarizeRules(r algorithm.Rules) Rules {
	var policies []string
	for _, p := range r.Policies {
		amount := fmt.Sprintf("%d pods", p.Value)
		switch {
		case p.Type == algorithm.PercentPolicy:
			amount = fmt.Sprintf("%d%%", p.Value)
		case p.Value == 1:
			amount = "1 pod"
		}
		policies = append(policies, fmt.Sprintf("%s per %d s", amount, seconds(p.Period)))
	}
	text := strings.Join(policies, " or ")
	switch {
	case r.Select == algorithm.SelectDisabled:
		text = "disabled"
	case r.Select == algorithm.SelectMin && len(policies) > 1:
		text += ", whichever is less"
	}
	return Rules{seconds(r.Window), shorten(text, maxName)}
}

// encode returns the stored form of the details, and their ID.
func (d *Details) encode() (json.RawMessage, uint16) {
	data, _ := json.Marshal(d) // strings and finite numbers
	return data, shortHash(data)
}

func shortHash(data []byte) uint16 { return uint16(crc32.ChecksumIEEE(data) >> 16) }

func seconds(d time.Duration) int { return int(d / time.Second) }

func shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "…"
}
