package activation

import (
	"testing"
	"time"
)

func TestStates(t *testing.T) {
	const now = time.Hour
	policy := Policy{CanSleep: true, Quiet: time.Minute}
	recent := Triggers{EverActive: true, LastActive: now - time.Minute + 1}
	idle := Triggers{EverActive: true, LastActive: now - time.Minute}
	atFloor := Workload{Current: 1, Decided: 1, Floor: 1}
	for name, c := range map[string]struct {
		triggers Triggers
		workload Workload
		want     State
		running  bool
	}{
		"activity at zero":          {Triggers{Active: true}, Workload{WasInactive: true, StoreDown: true}, Active, true},
		"metrics gap":               {Triggers{Missing: true}, atFloor, Held, true},
		"within the cooldown":       {recent, atFloor, CoolingDown, true},
		"cooldown extended at zero": {recent, Workload{WasInactive: true}, Inactive, false},
		"above the floor":           {idle, Workload{Current: 2, Decided: 1, Floor: 1}, ScalingDown, true},
		"stalled above the floor":   {idle, Workload{Current: 2, Floor: 1, Stalled: true}, Blocked, false},
		"at the floor":              {idle, atFloor, Inactive, false},
		"store down at the floor":   {idle, Workload{Current: 1, Floor: 1, StoreDown: true}, Held, true},
		"store down at zero":        {recent, Workload{StoreDown: true}, Inactive, false},
		"API server down":           {idle, Workload{MayRunUnseen: true}, Held, true},
		"cpu only":                  {Triggers{Passive: true}, atFloor, Passive, false},
		"cpu only at zero":          {Triggers{Passive: true}, Workload{WasInactive: true}, Passive, false},
		"cpu only, store down":      {Triggers{Passive: true}, Workload{Current: 1, StoreDown: true}, Held, true},
		"cpu only, API server down": {Triggers{Passive: true}, Workload{MayRunUnseen: true}, Passive, false},
	} {
		if got := policy.Settle(policy.State(c.triggers, now), c.workload); got != c.want || got.KeepsRunning() != c.running {
			t.Errorf("%s: state %d, running %v; want %d, %v", name, got, got.KeepsRunning(), c.want, c.running)
		}
		var never Policy
		if got := never.Settle(never.State(c.triggers, now), c.workload); got != AlwaysOn {
			t.Errorf("%s, without scale to zero: state %d", name, got)
		}
	}
}
