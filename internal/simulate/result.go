package simulate

import (
	"strconv"
	"time"
)

// Seconds is a duration that JSON shows as a number of seconds.
type Seconds time.Duration

// MarshalJSON implements json.Marshaler.
func (s Seconds) MarshalJSON() ([]byte, error) {
	return strconv.AppendFloat(nil, time.Duration(s).Round(time.Millisecond).Seconds(), 'f', -1, 64), nil
}

// String rounds to what is worth comparing, as in 0.4s, 12s, 3m20s and 5h12m.
func (s Seconds) String() string {
	switch d := time.Duration(s); {
	case d < 100*time.Second:
		return strconv.FormatFloat(d.Round(100*time.Millisecond).Seconds(), 'f', -1, 64) + "s"
	case d < time.Hour:
		return d.Round(time.Second).String()
	default:
		text := d.Round(time.Minute).String()
		return text[:len(text)-len("0s")]
	}
}

// Result is the outcome of a run.
type Result struct {
	Summary
	// Changes start with the initial replicas.
	Changes []Change `json:"changes"`
	// Backlog is the number of waiting jobs, sampled at each HPA sync.
	Backlog []Sample `json:"-"`
}

// Change is the workload's spec.replicas from a time on.
type Change struct {
	At       Seconds `json:"atSeconds"`
	Replicas int32   `json:"replicas"`
}

// Sample is a number of jobs at a time.
type Sample struct {
	At   time.Duration
	Jobs int
}

// Summary is what a run has cost, and how well it has served the load.
type Summary struct {
	// ReplicaHours include pods that are starting, or finishing their jobs after removal.
	ReplicaHours     float64 `json:"replicaHours"`
	ScaleEvents      int     `json:"scaleEvents"`
	DirectionChanges int     `json:"directionChanges"`
	ColdStarts       int     `json:"coldStarts"`
	AtZero           Seconds `json:"atZeroSeconds"`
	// UnderProvisioned is the time in which jobs waited, or in which a metric value per ready
	// pod was above its target by more than the HPA's default tolerance.
	UnderProvisioned Seconds `json:"underProvisionedSeconds"`
	// Jobs is nil unless the load is arrivals.
	Jobs *Jobs `json:"jobs,omitempty"`
}

// Jobs describes how long jobs waited for a worker.
type Jobs struct {
	WaitP50       Seconds `json:"waitP50Seconds"`
	WaitP95       Seconds `json:"waitP95Seconds"`
	WaitP99       Seconds `json:"waitP99Seconds"`
	MaxBacklog    int     `json:"maxBacklog"`
	OnRemovedPods int     `json:"onRemovedPods"`
	// Unserved jobs were still waiting at the end. Their wait until then counts.
	Unserved int `json:"unserved"`
}
