package decision

import "testing"

func TestReportedTargetAndActivityReplaceTheTriggers(t *testing.T) {
	for _, active := range []bool{true, false} {
		in := watched(t, 1, signals()[0])
		both(passed, unknown, asleep)(&in)
		if active {
			above(100)(&in)
		}
		in.Outcomes = []Outcome{{Value: 37, Target: 5000, Activity: ActivityOf(active)}}
		d := Step(in).Decision
		if trace := d.Basis.Triggers()[0]; d.Recommended != 8 || d.Value != 7400 || d.Active != active || trace.Target != 5 || trace.Active != active {
			t.Errorf("reported %v: got %+v", active, Explain(d))
		}
	}
}

func TestCachedCompanionStepDoesNotAllocate(t *testing.T) {
	for _, mode := range []change{both(), passed, shadow} {
		in := watched(t, 3, signal{at: func(int) int32 { return 10_000 }})
		mode(&in)
		in.Policy.Companion, in.Observation.Siblings.Activity = true, ReportedActive
		if n := testing.AllocsPerRun(10, func() { Step(in) }); n != 0 {
			t.Errorf("%s: %v allocations", in.Policy.Mode(), n)
		}
	}
}
