package decision

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestMarshalWritesVersionAndRejectsNaN(t *testing.T) {
	data, err := MarshalRecord(Record{})
	if err != nil || !strings.HasPrefix(string(data), `{"v":1,`) {
		t.Errorf("got %s, %v", data, err)
	}
	if data, err := MarshalRecord(Record{Readings: []Reading{{Value: math.NaN()}}}); err == nil {
		t.Errorf("a record that has no JSON is stored as %s", data)
	}
}

func TestNewerVersionIsDetectedDespiteDecodeError(t *testing.T) {
	for data, newer := range map[string]bool{
		`{"time":"long ago","v":2}`: true,
		`{"v":2,"time":"long ago"}`: true,
		`{"time":"long ago","v":1}`: false,
		`{"v":1,"time":"long ago"}`: false,
		`{"time":"long ago"}`:       false,
		`{"v":2}`:                   true,
	} {
		r, err := UnmarshalRecord([]byte(data))
		if err == nil || errors.Is(err, ErrNewerRecord) != newer || !reflect.DeepEqual(r, Record{}) {
			t.Errorf("%s: %+v, %v; want an error, newer: %v", data, r, err, newer)
		}
		if newer && !strings.Contains(err.Error(), "layout 2, this release knows 1") {
			t.Errorf("%s: %v does not say which layouts", data, err)
		}
	}
}

func TestUnionShiftsReadingTimes(t *testing.T) {
	r := Record{Time: epoch, UID: "its", Clock: 100 * time.Second, ReadAt: 10 * time.Second, Recommended: 1}
	other := Record{
		Seeded: true, Clock: 20 * time.Second, ReadAt: 15 * time.Second, GoodAt: 12 * time.Second, FailingSince: 13 * time.Second, Recommended: 7,
		Sight:    Sight{5, 14 * time.Second},
		Readings: []Reading{{Query: "list jobs", At: 12 * time.Second}},
	}
	u := r.Union(other)
	if u.ReadAt != 95*time.Second || u.GoodAt != 92*time.Second || u.FailingSince != 93*time.Second || u.Recommended != 7 || u.Readings[0].At != 92*time.Second || u.Sight.At != 94*time.Second || u.UID != r.UID || u.Time != r.Time {
		t.Errorf("got %+v", u)
	}
	if other.Readings[0].At != 12*time.Second {
		t.Error("the union wrote to the other's readings")
	}
}

func TestUnionKeepsReadingsIfOtherHasNone(t *testing.T) {
	r := Record{Clock: time.Minute, ReadAt: time.Second, Readings: []Reading{{Query: "list jobs"}}}
	if u := r.Union(Record{Seeded: true, Clock: time.Minute, ReadAt: 30 * time.Second}); len(u.Readings) != 1 || u.ReadAt != time.Second {
		t.Errorf("got %+v", u)
	}
}

// Otherwise an isolated pod's failures would make the fallback due at once.
func TestUnionPrefersReadMadeAfterFailuresBegan(t *testing.T) {
	failed := Record{
		Seeded: true, Clock: time.Minute, ReadAt: 55 * time.Second, GoodAt: 20 * time.Second, FailingSince: 30 * time.Second,
		Readings: []Reading{{Known: true, Error: "timed out"}},
	}
	half := failed
	half.Readings = []Reading{{Known: true}, {Known: true, Error: "timed out"}}
	for name, c := range map[string]struct {
		failed Record
		readAt time.Duration
		want   bool
	}{
		"before it failed": {failed, 20*time.Second + time.Millisecond, true},
		"since it fails":   {failed, 50 * time.Second, false},
		"before half of it was read, and the other half failed": {half, 50 * time.Second, true},
	} {
		read := Record{Seeded: true, Clock: time.Minute, ReadAt: c.readAt, GoodAt: c.readAt, Readings: []Reading{{Known: true}}}
		for _, u := range []Record{read.Union(c.failed), c.failed.Union(read)} {
			if u.Failing() != c.want {
				t.Errorf("%s: got %+v", name, u)
			}
		}
	}
}

func TestUnionDoesNotRestoreDroppedReadings(t *testing.T) {
	dropped := Record{Seeded: true, Clock: time.Minute, ReadAt: 50 * time.Second}
	read := Record{Seeded: true, Clock: time.Minute, ReadAt: 40 * time.Second, Readings: []Reading{{Known: true}}}
	if u := dropped.Union(read); len(u.Readings) > 0 {
		t.Errorf("got %+v", u)
	}
}

// At 20 s, 10 replicas ran and 8 to 10 had been served.
func TestUnionTakesNewerObservedCount(t *testing.T) {
	look := func(replicas, lowest, highest int32, revision uint64, at time.Duration, events ...algorithm.Event) Record {
		return Record{
			Clock: time.Minute, Seeded: true, Replicas: replicas, Served: lowest, Lowest: lowest, Highest: highest,
			EvaluatedAt: at, Sight: Sight{revision, at}, Events: events,
		}
	}
	ten, shadow := look(10, 8, 10, 5, 20*time.Second), look(3, 3, 3, 0, 30*time.Second, algorithm.Event{At: time.Second, Change: 2})
	shadow.Sight = Sight{}
	for name, c := range map[string]struct {
		other Record
		want  string
	}{
		"evaluated later":                    {look(7, 6, 9, 5, 21*time.Second), "7, served 6 of 6 to 9 until 21s, revision 5, events [{20s -3}]"},
		"evaluated later, a zero":            {look(0, 0, 9, 5, 21*time.Second), "0, served 0 of 0 to 9 until 21s, revision 5, events [{20s -9}]"},
		"evaluated earlier":                  {look(7, 6, 12, 5, 19*time.Second), "10, served 8 of 8 to 10 until 20s, revision 5, events [{19s 3}]"},
		"evaluated earlier, a zero":          {look(0, 0, 9, 5, 19*time.Second), "10, served 8 of 8 to 10 until 20s, revision 5, events []"},
		"evaluated earlier, by a newer view": {look(8, 8, 9, 6, 19*time.Second), "8, served 8 of 8 to 9 until 20s, revision 6, events [{20s -2}]"},
		"evaluated later, by an older view":  {look(8, 8, 9, 4, 21*time.Second), "10, served 8 of 8 to 10 until 21s, revision 5, events [{21s 1}]"},
		"at the same moment":                 {look(12, 1, 30, 5, 20*time.Second), "10, served 8 of 8 to 10 until 20s, revision 5, events [{20s -2}]"},
		"the same count, higher served":      {look(10, 9, 12, 5, 19*time.Second), "10, served 8 of 8 to 12 until 20s, revision 5, events []"},
		"the same count, not so high served": {look(10, 9, 9, 5, 19*time.Second), "10, served 8 of 8 to 10 until 20s, revision 5, events []"},
		"the same count, lower served":       {look(10, 7, 9, 5, 19*time.Second), "10, served 8 of 7 to 10 until 20s, revision 5, events []"},
		"down, and up again": {
			look(7, 7, 7, 6, 30*time.Second, algorithm.Event{At: 5 * time.Second, Change: 1}, algorithm.Event{At: 20 * time.Second, Change: 3}),
			"7, served 7 of 7 to 7 until 30s, revision 6, events [{5s 1} {20s -6} {20s 3}]",
		},
		"down since": {
			look(7, 7, 7, 6, 30*time.Second, algorithm.Event{At: 20 * time.Second, Change: -3}),
			"7, served 7 of 7 to 7 until 30s, revision 6, events [{20s -3}]",
		},
		"a shadow that has gone live": {shadow, "10, served 8 of 8 to 10 until 30s, revision 5, events []"},
	} {
		u := ten.Union(c.other)
		got := fmt.Sprintf("%d, served %d of %d to %d until %v, revision %d, events %v",
			u.Replicas, u.Served, u.Lowest, u.Highest, u.EvaluatedAt, u.Sight.Revision, u.Events)
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
	up := algorithm.Event{At: 25 * time.Second, Change: 3}
	if u := ten.Union(look(13, 13, 13, 6, 30*time.Second, up)); u.EverActive {
		t.Errorf("a rise that the later one has noted is taken for one that nobody knows of: %+v", u)
	}
}

func TestUnionKeepsLatestOverride(t *testing.T) {
	by := func(to int32, times int, at time.Duration) Record {
		return Record{Clock: time.Minute, Seeded: true, Overruled: Overruled{to, times, at}}
	}
	none, five, six := Record{Seeded: true}, by(5, 2, 20*time.Second), by(6, 1, 21*time.Second)
	for _, c := range [][3]Record{{none, five, five}, {five, none, five}, {five, six, six}, {six, five, six}, {none, none, none}} {
		if got, want := c[0].Union(c[1]).Overruled, c[2].Overruled; got.To != want.To || got.Times != want.Times {
			t.Errorf("%+v and %+v: %+v", c[0].Overruled, c[1].Overruled, got)
		}
	}
}

func TestUnionTakesLaterSimulatedCountOnlyIfHigher(t *testing.T) {
	served := func(replicas int32, at time.Duration) Record {
		return Record{Clock: time.Minute, Seeded: true, Served: replicas, Replicas: 10, Lowest: 8, Highest: 12, EvaluatedAt: at}
	}
	for other, want := range map[[2]int32]int32{{12, 21}: 12, {8, 21}: 10, {12, 19}: 10, {8, 19}: 10} {
		u := served(10, 20*time.Second).Union(served(other[0], time.Duration(other[1])*time.Second).Shifted(time.Hour))
		if u.Served != want || u.Observed() || len(u.Events) > 0 {
			t.Errorf("10 at 20s and %d at %ds: %d, want %d; %+v", other[0], other[1], u.Served, want, u)
		}
	}
}

func TestUnionDoesNotAppendToSharedEvents(t *testing.T) {
	room := make([]algorithm.Event, 1)
	r := Record{Events: room[:0]}
	u := r.Union(Record{Seeded: true, Events: []algorithm.Event{{At: time.Second, Change: 3}}})
	if len(u.Events) != 1 || room[0] != (algorithm.Event{}) {
		t.Errorf("events %v; wrote %v where they were not", u.Events, room)
	}
}

func TestCountReadingMatchesOneSpecOnly(t *testing.T) {
	trigger := Trigger{Counts: true, Query: scopedQuery{fakeQuery{"any", "cpu"}}}
	for spec, want := range map[int32]bool{9: false, 10: true, 11: false} {
		if got := (Reading{Query: "cpu", Spec: 10}).matches(trigger, spec); got != want {
			t.Errorf("computed from 10, serves %d: %v", spec, got)
		}
	}
}

func TestSourceOutageDoesNotActivate(t *testing.T) {
	for name, native := range map[string]bool{"KEDA": false, "a native HPA": true} {
		in := Input{
			Policy: quietUnion(), Now: epoch,
			Observation: Observation{Native: native, Target: "apps/Deployment/worker", Spec: 1, Status: 1, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true},
		}
		in.Policy.Interval, in.Policy.Cooldown = 30*time.Second, 100*time.Second
		ask := func(o Outcome) Decision { // every 10 s, and the source every 30
			in.Outcomes = nil
			if in.Now.Sub(epoch)%in.Policy.Interval == 0 {
				in.Outcomes = []Outcome{o}
			}
			r := Step(in)
			in.Now = in.Now.Add(10 * time.Second)
			in.Record, in.Elapsed = r.Record, in.Now.Sub(r.Record.Time)
			return r.Decision
		}
		ask(Outcome{Value: 5})
		for ask(Outcome{}).Active {
		}
		in.Observation.Spec, in.Observation.Status = 0, 0
		for range 60 {
			ask(Outcome{Err: errors.New("refused")})
		}
		for range 6 {
			if d := ask(Outcome{}); d.Active {
				t.Errorf("%s: woken to %d: %s", name, d.Replicas, d.Why())
			}
		}
	}
}

func TestUnionTakesLatestGapEnd(t *testing.T) {
	for name, c := range map[string]struct {
		mine, theirs time.Duration // ago
		seeded       bool
		want         time.Duration
	}{
		"mine was last":             {10 * time.Second, 20 * time.Second, true, 10 * time.Second},
		"theirs was last":           {20 * time.Second, 10 * time.Second, true, 10 * time.Second},
		"theirs is without a past":  {20 * time.Second, 10 * time.Second, false, 20 * time.Second},
		"theirs was never recorded": {20 * time.Second, 0, false, 20 * time.Second},
	} {
		mine := Record{Clock: 100 * time.Second, SeenSince: 100*time.Second - c.mine, Seeded: true}
		theirs := Record{Clock: 500 * time.Second, SeenSince: 500*time.Second - c.theirs, Seeded: c.seeded}
		if got := mine.Clock - mine.Union(theirs).SeenSince; got != c.want {
			t.Errorf("%s: in sight for %v, want %v", name, got, c.want)
		}
	}
}
