package decision

import "github.com/dashpot-project/dashpot/pkg/activation"

// Activity is a source's own report of whether its trigger is active. The zero value means
// that there is no report.
type Activity uint8

// The values of Activity. They are stored in records.
const (
	ReportedInactive Activity = 1
	ReportedActive   Activity = 2
)

// ActivityOf returns the report of a source that knows its activity.
func ActivityOf(active bool) Activity {
	if active {
		return ReportedActive
	}
	return ReportedInactive
}

// Active returns the reported activity or, without one, whether the value exceeds the
// activation threshold.
func (t Trigger) Active(value float64, reported Activity) bool {
	return reported == ReportedActive || reported == 0 && activation.IsActive(value, t.Activation)
}
