package decision

import (
	"fmt"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Explanation tells a user why a workload did or did not scale.
type Explanation struct {
	Policy Key       `json:"policy"`
	Mode   Mode      `json:"mode"`
	At     time.Time `json:"at"`
	// RecordTime is when the record that the decision was made from was stored.
	RecordTime time.Time `json:"recordTime,omitzero"`
	// Why is the decision's reason in one sentence.
	Why   string `json:"why"`
	Error string `json:"error,omitempty"`
	// Replicas and Awake are the decision. Active and Value are the response.
	Replicas int32   `json:"replicas"`
	Awake    bool    `json:"awake"`
	Active   bool    `json:"active"`
	Value    float64 `json:"value"`

	Current     int32            `json:"current"`
	Status      int32            `json:"status"`
	Bounds      algorithm.Bounds `json:"bounds"`
	Triggers    []TriggerTrace   `json:"triggers,omitempty"`
	Recommended int32            `json:"recommended"`
	Stabilized  *Checked         `json:"stabilized,omitempty"`
	Limited     *Checked         `json:"limited,omitempty"`
	Cooldown    *Cooldown        `json:"cooldown,omitempty"`
	Conditions  []Condition      `json:"conditions"`
	Warnings    []string         `json:"warnings,omitempty"`
}

// Cooldown says how long a workload keeps running without an active trigger. Dashpot's and
// KEDA's cooldowns add up, because KEDA's starts when Dashpot reports inactive.
type Cooldown struct {
	LastActive time.Time `json:"lastActive,omitzero"`
	Until      time.Time `json:"until,omitzero"`
	Over       bool      `json:"over"`
	// KEDASeconds is KEDA's cooldownPeriod, EarliestZero the sum of both.
	KEDASeconds  int       `json:"kedaCooldownPeriod"`
	EarliestZero time.Time `json:"earliestZero,omitzero"`
}

// TransparentBehavior is the HPA behavior that passes a decided count on untouched,
// as a ScaledObject's advanced.horizontalPodAutoscalerConfig.behavior or an HPA's
// spec.behavior.
const TransparentBehavior = `behavior:
  scaleUp:
    tolerance: "0"
    stabilizationWindowSeconds: 0
    selectPolicy: Max
    policies: [{type: Pods, value: 100000, periodSeconds: 1}]
  scaleDown:
    tolerance: "0"
    stabilizationWindowSeconds: 0
    selectPolicy: Max
    policies: [{type: Pods, value: 100000, periodSeconds: 1}]
`

// Explain describes a decision.
func Explain(d Decision) Explanation {
	e := Explanation{
		Policy: d.Key, Mode: d.Mode, At: d.At, RecordTime: d.From, Why: d.Why(),
		Replicas: d.Replicas, Awake: d.Awake, Active: d.Active, Value: d.Value.Float(),
		Current: d.Current, Status: d.Status, Bounds: d.Bounds,
		Triggers: d.Basis.Triggers(), Recommended: d.Recommended,
		Conditions: conditions(d), Warnings: warnings(d),
	}
	if d.Err != nil {
		e.Error = d.Err.Error()
	}
	if d.Stabilized.Reason != "" {
		e.Stabilized = &d.Stabilized
	}
	if d.Limited.Reason != "" {
		e.Limited = &d.Limited
	}
	if d.CanSleep && d.Mode != PassThrough && d.canActivate() {
		e.Cooldown = cooldown(d)
	}
	return e
}

func cooldown(d Decision) *Cooldown {
	c := &Cooldown{Over: d.Over, KEDASeconds: int(d.KEDACooldown / time.Second)}
	if d.EverActive {
		c.LastActive, c.Until = d.LastActive, d.CooldownUntil
	}
	if !c.Until.IsZero() { // a held decision has no end time
		c.EarliestZero = c.Until.Add(d.KEDACooldown)
	}
	return c
}

// Why returns the reason in one sentence. It omits times, so it is stable between requests.
func (d Decision) Why() string {
	switch companion := d.whyCompanion(); {
	case d.Err != nil:
		return "cannot serve the metric: " + oneLine(d.Err)
	case companion != "":
		return companion
	case d.Held != nil:
		return fmt.Sprintf("held at %d: %s", d.running(), oneLine(d.Held))
	case d.Stranded != "":
		return d.stranded()
	case d.Mode == PassThrough:
		return d.whyPassThrough()
	case d.passive():
		return d.whyStabilised() + passiveSuffix
	case !d.Awake && (d.Current == 0 || !d.canActivate()):
		return "inactive: no trigger is above its activation threshold"
	case !d.Awake && d.Native:
		return "cooldown has ended: scaling to zero"
	case !d.Awake:
		return fmt.Sprintf("cooldown has ended: KEDA may scale from %d to zero", d.Current)
	}
	return d.whyStabilised()
}

func (d Decision) whyPassThrough() string {
	if !d.Active && !d.Awake && !d.passive() {
		return "inactive: no trigger is above its activation threshold"
	}
	text := d.demand() + "; the HPA's own behavior applies"
	if d.passive() {
		text += passiveSuffix
	}
	return text
}

const passiveSuffix = "; other triggers decide whether the workload is active"

// passive reports whether the workload runs and only other triggers decide its activity.
func (d Decision) passive() bool { return !d.Awake && d.Running > 0 && !d.canActivate() }

// canActivate reports whether the policy's triggers can activate the workload.
func (d Decision) canActivate() bool { return d.Basis.Policy == nil || d.Basis.Policy.canActivate() }

func (d Decision) whyStabilised() string {
	parts := []string{d.demand()}
	if d.Over {
		parts[0] = fmt.Sprintf("cooldown has ended: scaling down to %d", d.Stabilized.Replicas)
	}
	for _, step := range []Checked{d.Stabilized, d.Limited} {
		if text, ok := reasonTexts[step.Reason]; ok {
			parts = append(parts, fmt.Sprintf("%s %d (%s)", text, step.Replicas, step.Reason))
		}
	}
	if d.Replicas != d.Limited.Replicas {
		parts = append(parts, fmt.Sprintf("at least %d while active", d.Replicas))
	}
	if d.Degraded {
		parts = append(parts, "scale-down is paused because the state store is unavailable")
	}
	if d.Stale {
		parts = append(parts, "scale-down is paused because the API server is unavailable")
	}
	return strings.Join(parts, "; ")
}

var reasonTexts = map[algorithm.Reason]string{
	algorithm.ScaleDownStabilized: "the scale-down window holds",
	algorithm.ScaleUpStabilized:   "the scale-up window holds",
	algorithm.ScaleDownLimit:      "the scale-down policy allows",
	algorithm.ScaleUpLimit:        "the scale-up policy allows",
	algorithm.TooFewReplicas:      "the minimum is",
	algorithm.TooManyReplicas:     "the maximum is",
}

// demand says how many replicas the deciding trigger needs, and whether the tolerance
// changed that.
func (d Decision) demand() string {
	text := d.decider() + " needs "
	if b := d.Basis; !d.Fallback && d.Decider >= 0 && b.Policy != nil {
		b.Tolerance = algorithm.Tolerance{}
		if exact, _ := b.recommended(d.Decider, b.Readings[d.Decider].Value); exact != d.Recommended {
			return fmt.Sprintf("%s%s; the tolerance holds %d", text, replicas(exact), d.Recommended)
		}
	}
	return text + replicas(d.Recommended)
}

// running returns the observed replica count, or the assumed one in open loop.
func (d Decision) running() int32 {
	if d.OpenLoop {
		return d.Current
	}
	return d.Running
}

// decider names the trigger with the highest recommendation.
func (d Decision) decider() string {
	switch {
	case d.Fallback:
		return "fallback"
	case d.Decider < 0 && d.Companion != 0:
		return "the inactive ScaledObject"
	case d.Decider < 0:
		return "no trigger"
	}
	return d.Basis.Readings[d.Decider].Query
}

// oneLine joins the parts of a joined error.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

func replicas(n int32) string {
	if n == 1 {
		return "1 replica"
	}
	return fmt.Sprintf("%d replicas", n)
}
