package keystate

import (
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestOutageLeavesStateUnverifiedUntilStored(t *testing.T) {
	withEntry(t, func(e *Entry) {
		r := evaluatedAt(time.Second)
		e.Stepped(&r, &View{At: time.Now()}, time.Now())
		if st := load(e, found(r, 0), time.Now()); st.Pending.Has(Unverified) || st.Offline {
			t.Errorf("what it has stored: unsure %v, degraded %v", st.Pending.Has(Unverified), st.Offline)
		}
		if st := offline(e); !st.Pending.Has(Unverified) || !st.Offline {
			t.Errorf("while the store is away: unsure %v, degraded %v", st.Pending.Has(Unverified), st.Offline)
		}
		if st := load(e, found(r, 0), time.Now()); !st.Pending.Has(Unverified) || st.Offline {
			t.Errorf("when it is back: unsure %v, degraded %v", st.Pending.Has(Unverified), st.Offline)
		}
		e.Stepped(&r, &View{At: time.Now()}, time.Now())
		if st := load(e, found(r, 0), time.Now()); st.Pending.Has(Unverified) {
			t.Error("still unsure when it has stored again")
		}
	})
}

func TestLatestTakesUnverifiedFromLoadedView(t *testing.T) {
	for _, unsure := range []Recovery{0, Unverified} {
		withEntry(t, func(e *Entry) {
			e.Stepped(new(evaluatedAt(time.Second)), &View{At: time.Now()}, time.Now())
			if got := e.Latest(&View{Now: time.Now(), At: time.Now(), Pending: unsure}, time.Now()).Pending; got != unsure {
				t.Errorf("unsure %v, want %v", got, unsure)
			}
		})
	}
}

func TestMergeUsesLaterClock(t *testing.T) {
	for name, c := range map[string]struct{ mine, theirs, want time.Duration }{
		"mine":   {20 * time.Second, 10 * time.Second, 20 * time.Second},
		"theirs": {10 * time.Second, 20 * time.Second, 20 * time.Second},
		"alike":  {10 * time.Second, 10 * time.Second, 10 * time.Second},
	} {
		withEntry(t, func(e *Entry) {
			mine := evaluatedAt(c.mine)
			mine.EverActive, mine.LastActive = true, c.mine-time.Second
			e.Stepped(&mine, &View{At: time.Now(), Offline: true}, time.Now())
			st := load(e, found(evaluatedAt(c.theirs), 0), time.Now())
			if st.Record.Clock != c.want || st.Record.LastActive != c.want-time.Second {
				t.Errorf("%s: the clock shows %v, last active at %v; want %v, and a second before", name, st.Record.Clock, st.Record.LastActive, c.want)
			}
		})
	}
}

func TestMergeOfUnknownAgeKeepsActivityUnchanged(t *testing.T) {
	for _, test := range []struct {
		running    int32
		was, wants bool
	}{{0, true, false}, {1, true, true}, {1, false, false}} {
		st := View{Pending: AgeUnknown, Record: decision.Record{Seeded: true, Clock: time.Hour, LastActive: time.Hour, EverActive: test.was}}
		st.merge(&snapshot{record: decision.Record{Seeded: true, Clock: time.Hour, EvaluatedAt: time.Hour, Replicas: test.running}})
		if st.Record.EverActive != test.wants {
			t.Errorf("%d run, active before %v: ever active %v", test.running, test.was, st.Record.EverActive)
		}
	}
}
