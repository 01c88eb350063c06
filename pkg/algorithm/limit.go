package algorithm

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// The reasons of ScalingLimited.
const (
	DesiredWithinRange Reason = "DesiredWithinRange"
	TooFewReplicas     Reason = "TooFewReplicas"
	TooManyReplicas    Reason = "TooManyReplicas"
	ScaleUpLimit       Reason = "ScaleUpLimit"
	ScaleDownLimit     Reason = "ScaleDownLimit"
)

// PolicyType is the unit of a rate policy's value.
type PolicyType string

// The policy types of autoscaling/v2.
const (
	PodsPolicy    PolicyType = "Pods"
	PercentPolicy PolicyType = "Percent"
)

// MaxPeriod is the longest periodSeconds that Kubernetes accepts.
const MaxPeriod = 30 * time.Minute

// RatePolicy allows a change of Value pods or percent per Period.
type RatePolicy struct {
	Type   PolicyType    `json:"type"`
	Value  int32         `json:"value"`
	Period time.Duration `json:"period"`
}

// SelectPolicy chooses among the limits of several policies.
type SelectPolicy string

// The selectPolicy values of autoscaling/v2. Max allows the largest change.
const (
	SelectMax      SelectPolicy = "Max"
	SelectMin      SelectPolicy = "Min"
	SelectDisabled SelectPolicy = "Disabled"
)

// Rules say how one direction may scale.
type Rules struct {
	Window    time.Duration `json:"window"`
	Select    SelectPolicy  `json:"selectPolicy"`
	Policies  []RatePolicy  `json:"policies"`
	Tolerance float64       `json:"tolerance"`
}

// Behavior is spec.behavior of autoscaling/v2 with every default filled in. A direction
// without policies never scales: start from DefaultBehavior, or call WithDefaults.
type Behavior struct {
	ScaleUp   Rules `json:"scaleUp"`
	ScaleDown Rules `json:"scaleDown"`
}

// DefaultBehavior is what the API server makes of an empty behavior: up without a
// window by 4 pods or 100 % per 15 s, down by 100 % per 15 s after 5 minutes.
func DefaultBehavior() Behavior {
	return Behavior{
		ScaleUp: Rules{
			Select:    SelectMax,
			Policies:  []RatePolicy{{PodsPolicy, 4, 15 * time.Second}, {PercentPolicy, 100, 15 * time.Second}},
			Tolerance: DefaultTolerance,
		},
		ScaleDown: Rules{
			Window:    5 * time.Minute,
			Select:    SelectMax,
			Policies:  []RatePolicy{{PercentPolicy, 100, 15 * time.Second}},
			Tolerance: DefaultTolerance,
		},
	}
}

// WithDefaults fills in what is not set from DefaultBehavior: a whole direction, or its
// Select and Policies. In a direction that is set, a Window or Tolerance of 0 stays 0.
func (b Behavior) WithDefaults() Behavior {
	defaults := DefaultBehavior()
	return Behavior{b.ScaleUp.or(defaults.ScaleUp), b.ScaleDown.or(defaults.ScaleDown)}
}

func (r Rules) or(defaults Rules) Rules {
	if len(r.Policies) == 0 {
		if r.Select == "" && r.Window == 0 && r.Tolerance == 0 {
			return defaults
		}
		r.Policies = defaults.Policies
	}
	r.Select = cmp.Or(r.Select, defaults.Select)
	return r
}

// Tolerance gives the behavior's tolerances as one value.
func (b Behavior) Tolerance() Tolerance {
	return Tolerance{Down: b.ScaleDown.Tolerance, Up: b.ScaleUp.Tolerance}
}

// LongestPeriod is the longest policy period of either direction: no event older
// than that can matter.
func (b Behavior) LongestPeriod() time.Duration {
	return max(b.ScaleUp.longestPeriod(), b.ScaleDown.longestPeriod())
}

func (r Rules) longestPeriod() time.Duration {
	var longest time.Duration
	for _, p := range r.Policies {
		longest = max(longest, p.Period)
	}
	return longest
}

// Event is a change of the replica count: positive up, negative down.
type Event struct {
	At     time.Duration `json:"at"`
	Change int32         `json:"change"`
}

// Bounds are minReplicas and maxReplicas.
type Bounds struct {
	Min int32 `json:"min"`
	Max int32 `json:"max"`
}

// Limited is the count that policies and bounds allow.
type Limited struct {
	Replicas int32
	Reason   Reason
	// Until is when the policies let the count go further than Replicas if nothing else
	// happens, because earlier changes leave their periods; zero unless policies limited
	// the count and such a moment comes.
	Until time.Duration
}

// Limit cuts a stabilised count to what the rate policies and the bounds allow
// from current. Up is not subject to Min and down not to Max, as upstream.
//
// Source: horizontal.go, convertDesiredReplicasWithBehaviorRate.
func Limit(current, desired int32, bounds Bounds, b Behavior, events []Event, now time.Duration) Limited {
	switch {
	case desired > current:
		limit := max(selectLimit(current, b.ScaleUp, events, now, upward), current)
		switch {
		case bounds.Max <= limit && desired > bounds.Max:
			return Limited{bounds.Max, TooManyReplicas, 0}
		case desired > limit:
			return Limited{limit, ScaleUpLimit, nextStep(current, limit, b.ScaleUp, events, now, upward)}
		}
	case desired < current:
		limit := min(selectLimit(current, b.ScaleDown, events, now, downward), current)
		switch {
		case bounds.Min >= limit && desired < bounds.Min:
			return Limited{bounds.Min, TooFewReplicas, 0}
		case desired < limit:
			return Limited{limit, ScaleDownLimit, nextStep(current, limit, b.ScaleDown, events, now, downward)}
		}
	}
	return Limited{desired, DesiredWithinRange, 0}
}

// direction is the sign of a change of the replica count.
type direction int32

const (
	upward   direction = 1
	downward direction = -1
)

// target is the furthest count that one policy allows from start.
func (d direction) target(start int64, p RatePolicy) int32 {
	if d == upward {
		return upTarget(start, p)
	}
	return downTarget(start, p)
}

// passes reports whether a count is further this way than another.
func (d direction) passes(n, other int32) bool {
	if d == upward {
		return n > other
	}
	return n < other
}

// selectLimit is the furthest count that the policies allow now.
func selectLimit(current int32, rules Rules, events []Event, now time.Duration, d direction) int32 {
	if rules.Select == SelectDisabled {
		return current
	}
	starts := make([]int64, 0, 8) // on the stack, for as many policies as anyone has
	for _, p := range rules.Policies {
		starts = append(starts, periodStart(current, events, now, p.Period))
	}
	return limitFrom(starts, rules, d)
}

// limitFrom evaluates every policy, each from the count at the start of its period, and
// keeps the highest or the lowest result.
func limitFrom(starts []int64, rules Rules, d direction) int32 {
	highest := (d == upward) != (rules.Select == SelectMin)
	limit := int32(math.MaxInt32)
	if highest {
		limit = math.MinInt32
	}
	for i, p := range rules.Policies {
		if n := d.target(starts[i], p); highest {
			limit = max(limit, n)
		} else {
			limit = min(limit, n)
		}
	}
	return limit
}

// periodStart is the count at the start of a policy's period: current without
// what the events inside the period changed. An event exactly as old as the
// period is outside.
func periodStart(current int32, events []Event, now, period time.Duration) int64 {
	start := int64(current)
	for _, e := range events {
		if e.At > now-period {
			start -= int64(e.Change)
		}
	}
	return start
}

// nextStep is when the policies let the count pass limit, the furthest of now, if nothing
// else happens: the first moment at which enough events have left their periods, 0 if none
// is. After +2 at 0 s, of 2 pods per 15 s and 2 per 60 s, that is 15 s by Max and 60 s by
// Min. Each policy goes through the events once, however many have to leave.
func nextStep(current, limit int32, rules Rules, events []Event, now time.Duration, d direction) time.Duration {
	if rules.Select == SelectDisabled {
		return 0
	}
	events = inOrder(events)
	starts, left := make([]int64, 0, 8), make([]int, 0, 8)
	for _, p := range rules.Policies {
		start, outside := int64(current), len(events)
		for outside > 0 && events[outside-1].At > now-p.Period {
			outside--
			start -= int64(events[outside].Change)
		}
		starts, left = append(starts, start), append(left, outside)
	}
	for at := now; at < math.MaxInt64; {
		next := time.Duration(math.MaxInt64)
		for i, p := range rules.Policies {
			for left[i] < len(events) && events[left[i]].At <= at-p.Period {
				starts[i] += int64(events[left[i]].Change)
				left[i]++
			}
			if left[i] < len(events) {
				next = min(next, events[left[i]].At+p.Period)
			}
		}
		if d.passes(limitFrom(starts, rules, d), limit) {
			return at
		}
		at = next
	}
	return 0
}

// inOrder are the events in order of time. All but upstream's slots are, and cost nothing.
func inOrder(events []Event) []Event {
	earlier := func(a, b Event) int { return cmp.Compare(a.At, b.At) }
	if slices.IsSortedFunc(events, earlier) {
		return events
	}
	return slices.SortedFunc(slices.Values(events), earlier)
}

// upTarget is the highest count that one policy allows. The order of the float
// operations is upstream's and visible: +10 % of 50 allows 56, not 55.
func upTarget(start int64, p RatePolicy) int32 {
	if p.Type == PodsPolicy {
		return saturate(float64(start + int64(p.Value)))
	}
	return saturate(math.Ceil(float64(start) * (1 + float64(p.Value)/100)))
}

// downTarget is the lowest count that one policy allows, truncated toward zero:
// -30 % of 90 allows 62, not 63.
func downTarget(start int64, p RatePolicy) int32 {
	if p.Type == PodsPolicy {
		return saturate(float64(start - int64(p.Value)))
	}
	return saturate(math.Trunc(float64(start) * (1 - float64(p.Value)/100)))
}

// AddEvent returns the events with a change made at now, without those that no
// policy reaches any more. A change of 0 only drops the old ones.
func AddEvent(events []Event, change Event, keep time.Duration) []Event {
	return pushEvent(append(make([]Event, 0, len(events)+1), events...), change, keep)
}

// pushEvent is AddEvent in place.
func pushEvent(events []Event, change Event, keep time.Duration) []Event {
	kept := events[:0]
	for _, e := range events {
		if e.At > change.At-keep {
			kept = append(kept, e)
		}
	}
	if change.Change != 0 {
		kept = append(kept, change)
	}
	return kept
}

// MergeEvents returns what two records of the same count's changes add up to: since any
// moment, as much was added as the one says that knows more, and as much taken away. Most
// changes are in both, by clocks that differ a little, and one that counted twice would
// hold a limit for too long. Where a list has -2 at 10 s and another -2 at 40 s and +1 at
// 50 s, that is 1 added since 50 s and 2 taken away since 40 s.
func MergeEvents(a, b []Event) []Event {
	moments := slices.Concat(a, b)
	slices.SortFunc(moments, func(x, y Event) int { return cmp.Compare(y.At, x.At) })
	var merged []Event
	for _, m := range moments {
		for _, d := range [...]direction{upward, downward} {
			moved := max(movedSince(a, m.At, d), movedSince(b, m.At, d)) - movedSince(merged, m.At, d)
			if moved > 0 {
				merged = append(merged, Event{m.At, saturate(float64(moved * int64(d)))})
			}
		}
	}
	slices.Reverse(merged)
	return merged
}

// movedSince is by how many replicas events from a moment on moved in a direction.
func movedSince(events []Event, from time.Duration, d direction) (replicas int64) {
	for _, e := range events {
		if e.At >= from {
			replicas += max(0, int64(e.Change)*int64(d))
		}
	}
	return replicas
}
