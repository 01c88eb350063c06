package keystate

import (
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestReorderedRepliesAreNotLoss(t *testing.T) {
	withEntry(t, func(e *Entry) {
		answer := func(evaluated time.Duration) *Reply {
			return &Reply{Now: time.Now(), Record: &decision.Record{Time: time.Now(), Seeded: true, Clock: evaluated, EvaluatedAt: evaluated}}
		}
		first := answer(time.Second)
		load(e, first, time.Now())
		time.Sleep(time.Millisecond)
		askedEarly := time.Now()
		time.Sleep(time.Millisecond)
		load(e, answer(2*time.Second), time.Now())
		time.Sleep(time.Millisecond)
		if st := load(e, first, askedEarly); st.Pending.Has(WritesLost) || st.Dirty || !st.Reliable() {
			t.Errorf("an answer that was late counts as a loss: %+v", st)
		}
		if st := load(e, first, time.Now()); !st.Pending.Has(WritesLost) || !st.Dirty || st.Reliable() {
			t.Errorf("a record that went back in time is no loss: %+v", st)
		}
	})
}

func TestLateReplyKeepsAgeAfterSwap(t *testing.T) {
	withEntry(t, func(e *Entry) {
		old := decision.Record{Time: time.Now(), Seeded: true, Clock: time.Second, EvaluatedAt: time.Second}
		st := load(e, &Reply{Now: time.Now(), Record: &old}, time.Now())
		time.Sleep(2 * time.Second)
		asked, answered := time.Now(), Reply{Now: time.Now(), Record: &old}
		next := old
		next.Time, next.Clock, next.EvaluatedAt = time.Now(), 3*time.Second, 3*time.Second
		st.Advance(time.Now())
		e.Stepped(&next, &st, time.Now())
		time.Sleep(time.Millisecond)
		if got := load(e, &answered, asked); got.Elapsed != 2*time.Second {
			t.Errorf("the old record is %v old, want 2s", got.Elapsed)
		}
	})
}

func TestLateReplyKeepsAgeAfterWriteBack(t *testing.T) {
	withEntry(t, func(e *Entry) {
		old := decision.Record{Time: time.Now(), Seeded: true, Clock: time.Second, EvaluatedAt: time.Second}
		time.Sleep(2 * time.Second)
		asked, answered := time.Now(), Reply{Now: time.Now(), Record: &old}
		st := load(e, &answered, asked)
		saved := advance(old, 2*time.Second, time.Now())
		e.WrittenBack(&saved, &st, time.Now())
		if got := load(e, &answered, asked); got.Elapsed != 2*time.Second {
			t.Errorf("the old record is %v old, want 2s", got.Elapsed)
		}
	})
}

func TestSlowSwapKeepsNewerDirtyState(t *testing.T) {
	withEntry(t, func(e *Entry) {
		at := func(clock time.Duration) *decision.Record {
			return &decision.Record{Time: time.Now(), Seeded: true, Clock: clock, EvaluatedAt: clock}
		}
		slow := load(e, &Reply{Now: time.Now(), Record: at(time.Second)}, time.Now())
		alone := offline(e)
		e.Stepped(at(2*time.Second), &alone, time.Now())
		e.Stepped(at(3*time.Second), &slow, time.Now())
		if e.sync != Dirty || e.local.record.EvaluatedAt != 2*time.Second || e.stored.evaluatedAt != 3*time.Second {
			t.Errorf("unsaved %v, of %v, in the store of %v; want true, 2s, 3s", e.sync == Dirty, e.local.record.EvaluatedAt, e.stored.evaluatedAt)
		}
	})
}

// Other pods may have unsaved state too.
func TestLongDirtyStateCountsAsLostWrites(t *testing.T) {
	for _, alone := range []time.Duration{0, 10*time.Second - 1, 10 * time.Second, time.Minute} {
		withEntry(t, func(e *Entry) {
			record := decision.Record{Time: time.Now(), Seeded: true, Clock: time.Second, EvaluatedAt: time.Second}
			st := load(e, &Reply{Now: time.Now(), Record: &record}, time.Now())
			e.Stepped(&record, &st, time.Now())
			time.Sleep(time.Hour)
			for range 2 {
				st = offline(e)
				e.Stepped(&record, &st, time.Now())
				time.Sleep(alone / 2)
			}
			time.Sleep(alone % 2)
			for _, again := range []string{"", ", asked again"} {
				if got := load(e, &Reply{Now: time.Now(), Record: &record}, time.Now()); got.Pending.Has(WritesLost) != (alone >= 10*time.Second) {
					t.Errorf("alone for %v%s: lost %v", alone, again, got.Pending.Has(WritesLost))
				}
			}
		})
	}
}

func TestAgeStaysUnknownUntilNextStep(t *testing.T) {
	for name, then := range map[string]func(e *Entry, st *View) *Reply{
		"another has made a new one": func(*Entry, *View) *Reply {
			return &Reply{Record: new(evaluatedAt(time.Hour + time.Second)), Now: epoch.Add(time.Hour + time.Second)}
		},
		"an older answer was late": func(e *Entry, st *View) *Reply {
			next := evaluatedAt(time.Hour + time.Second)
			e.Stepped(&next, st, time.Now())
			*st = load(e, &Reply{Record: new(evaluatedAt(time.Second)), Now: epoch.Add(time.Hour)}, time.Now())
			return &Reply{Record: &next, Now: epoch.Add(time.Hour + time.Second)}
		},
		"a step has allowed for it": func(e *Entry, st *View) *Reply {
			next := evaluatedAt(time.Hour + time.Second)
			e.Stepped(&next, st, time.Now())
			return &Reply{Record: &next, Now: epoch.Add(time.Hour + time.Second)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withEntry(t, func(e *Entry) {
				var st View
				old := Reply{Record: new(evaluatedAt(time.Second)), Now: epoch.Add(time.Hour)}
				for range 3 {
					st = load(e, &old, time.Now())
					if !st.Pending.Has(AgeUnknown) {
						t.Fatal("a record of an hour ago is taken for a new one")
					}
					time.Sleep(time.Second)
				}
				st = load(e, then(e, &st), time.Now())
				if st.Pending.Has(AgeUnknown) {
					t.Error("a new record is taken for one of unknown age")
				}
			})
		})
	}
}
