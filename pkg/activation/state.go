package activation

import "time"

// State is where a workload stands between running and zero replicas.
type State uint8

// The states. The last three are reported to KEDA as inactive.
const (
	// AlwaysOn means that the workload may not scale to zero.
	AlwaysOn State = iota
	// Active means that a trigger is above its activation threshold.
	Active
	// Held means that missing metrics or an outage may hide activity.
	Held
	// CoolingDown means that no trigger is active and the cooldown has not ended.
	CoolingDown
	// ScalingDown means that the cooldown has ended and the workload follows its
	// scale-down policy to the floor.
	ScalingDown
	// Blocked means that something else has stopped ScalingDown for too long. KEDA
	// scales to zero in one step.
	Blocked
	// Inactive means that the workload is at zero or may go there.
	Inactive
	// Passive means that the triggers (cpu, memory) cannot activate a workload, and
	// other triggers of the object decide.
	Passive
)

// KeepsRunning reports whether the state needs at least one replica.
func (s State) KeepsRunning() bool { return s < Blocked }

// Triggers summarizes the triggers of a workload.
type Triggers struct {
	// Passive is true if no trigger has an activation threshold.
	Passive bool
	// Active is true if a trigger is above its activation threshold.
	Active bool
	// Missing is true during a metrics gap, and for a scale-down window after it.
	Missing bool
	// LastActive is the time of the last activity. It is valid if EverActive is true.
	LastActive time.Duration
	EverActive bool
}

// State returns the state that follows from the triggers and the cooldown alone.
func (p Policy) State(t Triggers, now time.Duration) State {
	switch {
	case !p.CanSleep:
		return AlwaysOn
	case t.Passive:
		return Passive
	case t.Active:
		return Active
	case t.Missing:
		return Held
	case t.EverActive && !p.Over(t.LastActive, now):
		return CoolingDown
	}
	return ScalingDown
}

// Workload describes the replicas of a workload, and how reliable that description is.
type Workload struct {
	// Current and Decided are replica counts. Floor is the last count before zero.
	Current, Decided, Floor int32
	// Stalled is true if the count has not changed for longer than the scale-down takes.
	Stalled bool
	// WasInactive is true if the previous response was inactive.
	WasInactive bool
	// StoreDown is true if the shared state is unavailable, so another Dashpot pod may
	// know of later activity.
	StoreDown bool
	// MayRunUnseen is true if the API server is unavailable and the previous response
	// requested replicas.
	MayRunUnseen bool
}

// Settle returns the final state, given the result of State and the replica counts.
func (p Policy) Settle(s State, w Workload) State {
	switch {
	case s == AlwaysOn, s == Active, s == Passive && w.MayRunUnseen:
		return s
	case w.MayRunUnseen, w.StoreDown && w.Current > 0:
		return Held
	case s == Passive:
		return s
	case w.Current == 0 && (w.WasInactive || w.StoreDown):
		return Inactive // only activity scales from zero, never a remaining cooldown
	case s == ScalingDown && w.Stalled:
		return Blocked
	case p.Asleep(s == ScalingDown, w.Decided, w.Current, w.Floor):
		return Inactive
	}
	return s
}
