package decision

import (
	"testing"
	"time"
)

// Another pod observed 8 replicas at revision 50, 10 s ago.
func TestNewerObservationWins(t *testing.T) {
	for name, test := range map[string]struct {
		revision uint64
		since    time.Duration
		mode     Mode
		openLoop bool
		blind    bool
		want     int32
		noted    Sight
	}{
		"an older look":                       {49, 10 * time.Second, Stabilised, false, false, 8, Sight{50, 0}},
		"an older look, in pass-through":      {49, 10 * time.Second, PassThrough, false, false, 8, Sight{50, 0}},
		"an older look, at the limit":         {49, observationTTL, Stabilised, false, false, 8, Sight{50, 0}},
		"an older look, and nobody else's":    {49, observationTTL + 1, Stabilised, false, false, 3, Sight{49, observationTTL + 1}},
		"the same":                            {50, 10 * time.Second, Stabilised, false, false, 3, Sight{50, 10 * time.Second}},
		"a later one":                         {51, 10 * time.Second, Stabilised, false, false, 3, Sight{51, 10 * time.Second}},
		"one of which nobody knows when":      {0, 10 * time.Second, Stabilised, false, false, 3, Sight{0, 10 * time.Second}},
		"a sight of unknown age":              {49, 10 * time.Second, Stabilised, false, true, 3, Sight{49, 10 * time.Second}},
		"a shadow counts by itself":           {49, 10 * time.Second, Shadow, false, false, 8, Sight{}},
		"and so does what sees nothing (yet)": {49, 10 * time.Second, Stabilised, true, false, 8, Sight{}},
	} {
		t.Run(name, func(t *testing.T) {
			in := watched(t, 1, signal{"", func(int) int32 { return 20 }})
			policy := *in.Policy
			if test.mode == PassThrough {
				policy.Behavior, policy.Cooldown = nil, 0
			}
			policy.Shadow = test.mode == Shadow
			in.Policy = &policy
			in.Record.Replicas, in.Record.Served, in.Record.Sight = 8, 8, Sight{50, in.Record.Clock}
			in.Observation.Spec, in.Observation.Status, in.Observation.Revision, in.Observation.OpenLoop = 3, 3, test.revision, test.openLoop
			in.Elapsed, in.Blind, in.Outcomes = test.since, test.blind, []Outcome{{Value: 20}}
			result := Step(in)
			if d := result.Decision; d.Mode != test.mode || d.Current != test.want || d.Status != test.want {
				t.Errorf("%s from %d and %d; want %s from %d", d.Mode, d.Current, d.Status, test.mode, test.want)
			}
			want := test.noted
			if !simulated(in) {
				want.At += in.Record.Clock
			}
			if got := result.Record.Sight; got != want {
				t.Errorf("noted %+v, want %+v", got, want)
			}
		})
	}
}

func simulated(in Input) bool { return in.Observation.OpenLoop || in.Policy.Shadow }

func TestStepRenewsStoredObservation(t *testing.T) {
	seen := func(by float64) change {
		return func(in *Input) {
			in.Observation.Revision, in.Record.Sight = 1, Sight{1, second(10_002 - by)}
		}
	}
	numberless := func(in *Input) { in.Observation.Revision, in.Record.Sight.Revision = 0, 0 }
	testSteps(t, []stepRow{
		{"just less than 30 s ago", seen(30 - 1e-9), "", ""},
		{"30 s ago", seen(30), "", "stored"},
		{"30 s ago, and nobody numbers it", both(seen(30), numberless), "", ""},
		{"30 s ago, by who is further", both(seen(30), func(in *Input) { in.Record.Sight.Revision = 2 }), "", ""},
		{"a shadow's", both(seen(30), shadow), "Mode shadow", ""},
	})
}

func TestObservationTTLCoversTwoIntervals(t *testing.T) {
	for _, c := range []struct {
		ago  time.Duration
		want bool
	}{{10 * time.Minute, true}, {10*time.Minute + 1, false}} {
		p, r := quietUnion(), Record{Replicas: 9, Sight: Sight{7, time.Hour}}
		p.Interval = 5 * time.Minute
		obs := Observation{Spec: 4, Revision: 6}
		if got := obs.CatchUp(&r, p, time.Hour+c.ago, false); got != c.want || (obs.Spec == 9) != c.want {
			t.Errorf("%v ago: %v, %d replicas", c.ago, got, obs.Spec)
		}
	}
}

func TestCatchUpAppliesExceptInShadowMode(t *testing.T) {
	for name, c := range map[string]struct {
		change change
		want   int32
	}{
		"stabilised":   {func(*Input) {}, 4},
		"pass-through": {passed, 4},
		"shadow":       {shadow, 2},
	} {
		in := ordinary()
		c.change(&in)
		in.Record.Sight = Sight{Revision: 7, At: in.Record.Clock}
		in.Observation.Revision, in.Observation.Spec = 6, 2
		if in.Observation.CatchUp(&in.Record, in.Policy, in.Record.Clock+in.Elapsed, false); in.Observation.Spec != c.want {
			t.Errorf("%s: sees %d, want %d", name, in.Observation.Spec, c.want)
		}
	}
}
