package keystate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestRecordAgeIsBounded(t *testing.T) {
	now := epoch
	for name, c := range map[string]struct {
		known         watermark
		evaluated     time.Duration
		shows         time.Duration // how much later the store's clock is than the record
		elapsed       time.Duration
		blind, adrift bool
	}{
		"never seen":                    {watermark{}, 0, time.Second, time.Second, false, false},
		"never seen, this moment":       {watermark{}, 0, 0, 0, false, false},
		"never seen, a minute":          {watermark{}, 0, time.Minute, time.Minute, false, false},
		"never seen, longer":            {watermark{}, 0, time.Minute + 1, 0, true, false},
		"never seen, in the future":     {watermark{}, 0, -1, 0, true, false},
		"seen":                          {watermark{anchor: anchor{at: now.Add(-2 * time.Second), age: time.Second}}, 0, 2 * time.Second, 2 * time.Second, false, false},
		"seen, too much":                {watermark{anchor: anchor{at: now.Add(-2 * time.Second), age: time.Second}}, 0, 3*time.Second + 1, 3 * time.Second, false, false},
		"seen, an hour, all of it":      {watermark{anchor: anchor{at: now.Add(-time.Hour)}}, 0, time.Hour, time.Hour, false, false},
		"seen, this moment":             {watermark{anchor: anchor{at: now.Add(-2 * time.Second)}}, 0, 0, 0, false, false},
		"seen, in the future":           {watermark{anchor: anchor{at: now.Add(-2 * time.Second)}}, 0, -1, 0, false, true},
		"an older one than was seen":    {watermark{anchor: anchor{at: now.Add(-2 * time.Second)}, evaluatedAt: 8}, 7, 50 * time.Second, 50 * time.Second, false, false},
		"the very one that was seen":    {watermark{anchor: anchor{at: now.Add(-2 * time.Second)}, evaluatedAt: 7}, 7, 50 * time.Second, 2 * time.Second, false, false},
		"an older one, nobody knows":    {watermark{anchor: anchor{at: now.Add(-2 * time.Hour)}, evaluatedAt: 8}, 7, time.Hour, 0, true, false},
		"a newer one than the last one": {watermark{anchor: anchor{at: now.Add(-2 * time.Second)}, evaluatedAt: 7}, 8, time.Hour, 2 * time.Second, false, false},
	} {
		e, v := Entry{stored: c.known}, View{At: now, Now: now.Add(c.shows), Record: decision.Record{Time: now, EvaluatedAt: c.evaluated}}
		e.date(&v)
		if elapsed, blind, adrift := v.Elapsed, v.Pending.Has(AgeUnknown), v.ClockBehind; elapsed != c.elapsed || blind != c.blind || adrift != c.adrift {
			t.Errorf("%s: %v, blind %v, adrift %v; want %v, %v, %v", name, elapsed, blind, adrift, c.elapsed, c.blind, c.adrift)
		}
	}
}

func TestLastLoadBoundsAge(t *testing.T) {
	withEntry(t, func(e *Entry) {
		r := evaluatedAt(time.Second)
		load(e, found(r, 0), time.Now())
		time.Sleep(5 * time.Second)
		if st := load(e, found(r, 50*time.Second), time.Now()); st.Elapsed != 5*time.Second {
			t.Errorf("%v old after 5 s, at a clock 50 s ahead", st.Elapsed)
		}
		if st := load(e, found(r, -time.Hour), time.Now()); st.Elapsed != 0 || !st.ClockBehind {
			t.Errorf("%v old, adrift %v, at a clock that went back", st.Elapsed, st.ClockBehind)
		}
		time.Sleep(3 * time.Second)
		if st := load(e, found(r, time.Hour), time.Now()); st.Elapsed != 3*time.Second {
			t.Errorf("%v old, 3 s after it was taken for new", st.Elapsed)
		}
	})
}

func TestLateReplyDoesNotBoundAge(t *testing.T) {
	withEntry(t, func(e *Entry) {
		old := evaluatedAt(time.Second)
		asked := time.Now()
		time.Sleep(2 * time.Second)
		next := evaluatedAt(3 * time.Second)
		e.Stepped(&next, &View{At: time.Now()}, time.Now())
		time.Sleep(3 * time.Second)
		if st := load(e, found(old, 0), asked); st.Pending.Has(WritesLost) {
			t.Error("a late answer is a loss")
		}
		if st := load(e, found(next, time.Hour), time.Now()); st.Elapsed != 3*time.Second {
			t.Errorf("%v old after 3 s", st.Elapsed)
		}
	})
}

func TestDirtyStateIsMergedUntilStored(t *testing.T) {
	for name, degraded := range map[string]bool{"after an outage": true, "after a failover": false} {
		t.Run(name, func(t *testing.T) {
			withEntry(t, func(e *Entry) {
				old := evaluatedAt(time.Second)
				time.Sleep(9 * time.Second)
				mine := evaluatedAt(10 * time.Second)
				mine.History = mine.History.Add(10*time.Second, 20)
				e.Stepped(&mine, &View{At: time.Now(), Offline: degraded}, time.Now())
				for range 3 {
					time.Sleep(time.Second)
					l := found(old, 0)
					st := load(e, l, time.Now())
					if len(st.Record.History.Highs) != 1 || !st.Dirty || st.Elapsed != 0 || !st.Record.Time.Equal(l.Now) {
						t.Errorf("%+v, elapsed %v, unsaved %v; want the 20, as of now, to be stored", st.Record, st.Elapsed, st.Dirty)
					}
				}
			})
		})
	}
}

func TestLatestBoundsAgeByBothClocks(t *testing.T) {
	for name, c := range map[string]struct {
		shows    time.Duration // how much later the store's clock is than the record
		degraded bool
		want     time.Duration
	}{
		"the store says less":     {2 * time.Second, false, 2 * time.Second},
		"nothing":                 {0, false, 0},
		"more":                    {time.Hour, false, 5 * time.Second},
		"its clock went back":     {-1, false, 5 * time.Second},
		"there is no store":       {2 * time.Second, true, 5 * time.Second},
		"no store, a clock ahead": {-time.Hour, true, 5 * time.Second},
	} {
		withEntry(t, func(e *Entry) {
			r := evaluatedAt(time.Second)
			e.Stepped(&r, &View{At: time.Now()}, time.Now())
			time.Sleep(5 * time.Second)
			st := e.Latest(&View{Now: r.Time.Add(c.shows), At: time.Now(), Offline: c.degraded}, time.Now())
			if st.Elapsed != c.want || st.Offline != c.degraded {
				t.Errorf("%s: %v old, degraded %v; want %v", name, st.Elapsed, st.Offline, c.want)
			}
		})
	}
}

func TestAdvanceAgesView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := View{Elapsed: time.Second, Now: epoch, At: time.Now()}
		time.Sleep(2 * time.Second)
		if st.Advance(time.Now()); st.Elapsed != 3*time.Second || !st.Now.Equal(epoch.Add(2*time.Second)) || !st.At.Equal(time.Now()) {
			t.Errorf("got %+v, want 3s of age, 2s later", st)
		}
	})
}
