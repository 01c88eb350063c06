package keystate

import (
	"reflect"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestLossWhileOfflineIsDetectedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		stored time.Duration // 0 if this process has never stored or seen a record
		shows  *decision.Record
		lost   bool
	}{
		"emptied":                    {2 * time.Second, nil, true},
		"an older record":            {2 * time.Second, new(evaluatedAt(time.Second)), true},
		"the record that was stored": {2 * time.Second, new(evaluatedAt(2 * time.Second)), false},
		"another's newer one":        {2 * time.Second, new(evaluatedAt(9 * time.Second)), false},
		"nothing was ever stored":    {0, nil, false},
		"another's first":            {0, new(evaluatedAt(time.Second)), false},
	} {
		t.Run(name, func(t *testing.T) {
			withEntry(t, func(e *Entry) {
				if c.stored > 0 {
					e.Stepped(new(evaluatedAt(c.stored)), &View{At: time.Now()}, time.Now())
				}
				time.Sleep(time.Second)
				e.Stepped(new(evaluatedAt(c.stored+time.Second)), &View{At: time.Now(), Offline: true}, time.Now())
				for _, want := range []bool{c.lost, false} {
					time.Sleep(time.Second)
					st := load(e, &Reply{Record: c.shows, Now: time.Now()}, time.Now())
					if st.Pending.Has(WritesLost) != want || !st.Dirty {
						t.Errorf("lost %v, unsaved %v; want %v and true", st.Pending.Has(WritesLost), st.Dirty, want)
					}
					st.Offline = true // the swap fails
					e.Stepped(&st.Record, &st, time.Now())
				}
			})
		})
	}
}

func TestSecondLossIsDetected(t *testing.T) {
	withEntry(t, func(e *Entry) {
		e.Stepped(new(evaluatedAt(time.Minute)), &View{At: time.Now()}, time.Now())
		for i, shows := range []*decision.Record{nil, new(evaluatedAt(0)), nil} {
			time.Sleep(time.Second)
			st := load(e, &Reply{Record: shows, Now: time.Now()}, time.Now())
			if want := shows == nil; st.Pending.Has(WritesLost) != want {
				t.Errorf("look %d: lost %v, want %v", i+1, st.Pending.Has(WritesLost), want)
			}
			st.Offline = true
			e.Stepped(&st.Record, &st, time.Now())
		}
	})
}

func TestReusedViewIsOverwritten(t *testing.T) {
	withEntry(t, func(e *Entry) {
		now := time.Now()
		if st, want := local(e), (View{Now: now, At: now}); !reflect.DeepEqual(st, want) {
			t.Errorf("of an unknown key: %+v; want %+v", st, want)
		}
		if st, want := load(e, &Reply{Now: now}, now), (View{Now: now, At: now, Pending: Unverified}); !reflect.DeepEqual(st, want) {
			t.Errorf("of one that the store does not have: %+v; want %+v", st, want)
		}
	})
}

func TestReplyOlderThanLastLoadIsNotLoss(t *testing.T) {
	withEntry(t, func(e *Entry) {
		r := evaluatedAt(time.Second)
		e.Stepped(&r, &View{At: time.Now()}, time.Now())
		time.Sleep(time.Second)
		asked := time.Now()
		time.Sleep(time.Second)
		load(e, found(r, 0), time.Now())
		if st := load(e, &Reply{Now: time.Now()}, asked); st.Pending.Has(WritesLost) {
			t.Error("it is taken for lost, but was there a moment ago")
		}
	})
}

// It is a loss, unless the reply is late or the local record was never stored.
func TestMissingKeyUsesLocalRecord(t *testing.T) {
	for name, c := range map[string]struct {
		degraded, late bool
		lost, unsaved  bool
	}{
		"emptied":                       {false, false, true, true},
		"answered before it was stored": {false, true, false, false},
		"never stored":                  {true, false, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			withEntry(t, func(e *Entry) {
				asked := time.Now()
				time.Sleep(time.Second)
				e.Stepped(new(evaluatedAt(time.Second)), &View{At: time.Now(), Offline: c.degraded}, time.Now())
				time.Sleep(3 * time.Second)
				if !c.late {
					asked = time.Now()
				}
				st := load(e, &Reply{Now: time.Now()}, asked)
				if st.Record.EvaluatedAt != time.Second || st.Elapsed != 3*time.Second || st.Pending.Has(WritesLost) != c.lost || st.Dirty != c.unsaved {
					t.Errorf("%+v after 3 s, lost %v, unsaved %v; want %v, %v", st.Record, st.Pending.Has(WritesLost), st.Dirty, c.lost, c.unsaved)
				}
			})
		})
	}
}

// An old scale-up would look recent, and rate limits would start from the count before it. An
// old scale-down only causes a delay.
func TestScaleUpEventsOfUnknownAgeAreDropped(t *testing.T) {
	for name, c := range map[string]struct {
		age     time.Duration
		highest int32
		events  int
	}{"known": {time.Minute, 20, 2}, "too old for who has just started": {time.Minute + 1, 6, 1}} {
		withEntry(t, func(e *Entry) {
			r := decision.Record{Replicas: 6, Highest: 20, Events: []algorithm.Event{{Change: 1}, {Change: -1}}, Time: time.Now()}
			st := load(e, &Reply{Record: &r, Now: r.Time.Add(c.age)}, time.Now())
			if got := st.Record; got.Highest != c.highest || len(got.Events) != c.events || got.Events[c.events-1].Change != -1 {
				t.Errorf("%s: highest %d, events %v; want %d, %d", name, got.Highest, got.Events, c.highest, c.events)
			}
			if len(r.Events) != 2 || r.Events[0].Change != 1 {
				t.Errorf("%s: the store's own record has become %v", name, r.Events)
			}
		})
	}
}

// Minute 5 was written back over minute 2, and then minute 6 was evaluated.
func TestLacksDetectsSkippedEvaluations(t *testing.T) {
	r := decision.Record{EvaluatedAt: 6 * time.Minute, Skipped: decision.Skipped{After: 2 * time.Minute, Before: 5 * time.Minute}}
	for minute, want := range []bool{0: false, 1: false, 2: false, 3: true, 4: true, 5: false, 6: false, 7: true} {
		if got := lacks(&r, time.Duration(minute)*time.Minute); got != want {
			t.Errorf("minute %d: %v, want %v", minute, got, want)
		}
	}
}
