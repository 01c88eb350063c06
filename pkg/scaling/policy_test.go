package scaling

import (
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestRecordTTLCoversWindowAndCooldown(t *testing.T) {
	for cooldown, want := range map[time.Duration]time.Duration{time.Minute: 2 * time.Hour, 24 * time.Hour: 25 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(1), request("a")
			req.Policy.Cooldown = cooldown
			r.Evaluate(t.Context(), req)
			if r.store.ttl != want {
				t.Errorf("cooldown %v: kept for %v, want %v", cooldown, r.store.ttl, want)
			}
		})
	}
}

func TestPeerLimitGrowsWithInterval(t *testing.T) {
	for interval, want := range map[time.Duration]time.Duration{5 * time.Second: 45 * time.Second, 300 * time.Second: 345 * time.Second} {
		if got := peerLimit(&Policy{Interval: interval}); got != want {
			t.Errorf("interval %v: %v, want %v", interval, got, want)
		}
	}
}

func TestSharedPolicyTakesReferrersName(t *testing.T) {
	own := request("a").Policy
	shared := own.SharedAs(&Policy{Metric: "other", Target: 7000})
	if shared.Metric != "other" || shared.Target != 7000 || shared.Behavior != own.Behavior || own.Metric != "m" {
		t.Errorf("%+v is shared as %+v", own, shared)
	}
}

func TestCountTriggerTraceRoundsAndExpires(t *testing.T) {
	const now = time.Hour
	p := request("a").Policy
	p.Triggers[0].Counts = true
	for _, test := range []struct {
		name        string
		reading     Reading
		recommended int32
		fault       string
	}{
		{"a part of a replica is one", Reading{Known: true, At: now, Value: 2.1}, 3, ""},
		{"more than there can be", Reading{Known: true, At: now, Value: 1e12}, math.MaxInt32, ""},
		{"as old as it may be", Reading{Known: true, At: now - GapLimit, Value: 2}, 2, ""},
		{"older", Reading{Known: true, At: now - GapLimit - 1, Value: 2}, 0, "jobs at a: the last value is older than 45s"},
		{"never read", Reading{}, 0, "waiting for the first value of jobs at a"},
	} {
		test.reading.Query = "jobs at a"
		got := Basis{Policy: p, Readings: []Reading{test.reading}, Clock: now}.Triggers()[0]
		if got.Recommended != test.recommended || got.Error != test.fault || got.Known != test.reading.Known || got.WithinTolerance {
			t.Errorf("%s: %+v", test.name, got)
		}
	}
}
