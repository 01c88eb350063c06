package history

import (
	"encoding/hex"
	"reflect"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

var start = time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)

// storedEntry and storedHead are in layout 1, which every later release must read.
const (
	storedEntry = "fad0dabaca33d6d61c8320e30a090a0307050700ad02ad023d911c0102030580808080808080e83f83808080c00200"
	storedHead  = `{"latest":"+tDausoz1tYcgyDjCgkKAwcFBwCtAq0CPZEcAQIDBYCAgICAgIDoP4OAgIDAAgA=","details":[{"scaleTarget":"apps/Deployment/worker","metric":"jobs","mode":"stabilised","job":true,"companion":true,"valueType":true,"triggers":[{"query":"a","target":5},{"query":"b","target":0.5},{"query":"c","target":1,"counts":true}],"policies":2,"min":1,"max":20,"tolerance":[0.1,0.2],"behavior":{"up":{"window":1,"policies":"up"},"down":{"window":2,"policies":"down"}},"hpaBehavior":{"up":{},"down":{}},"cooldown":3,"kedaCooldown":4,"polling":5,"pause":"pause","other":"cpu","error":"error","warnings":["warning"]}],"notes":["","n",""],"sampled":1,"scaled":2,"interval":300,"kept":true}`
)

func fullEntry() Entry {
	return Entry{
		At: start.Add(250 * time.Millisecond), Policy: 7, DetailsID: 11094, Flags: Awake | CanScaleToZero | APIServerDown,
		Current: 8, Basis: 9, Desired: 2, Decided: 6, Ready: Unknown, OtherReplicas: 300,
		Stabilized:  decision.Checked{Replicas: 4, Reason: algorithm.ScaleDownStabilized, Until: start.Add(5 * time.Minute)},
		Limited:     decision.Checked{Replicas: 6, Reason: algorithm.ScaleDownLimit, Until: start.Add(time.Minute)},
		CooldownEnd: start.Add(time.Hour), KEDACooldownEnd: start, Restraint: algorithm.ScaleUpLimit,
		Readings: []Reading{{0.25, true, false}, {10737418240, true, true}, {}}, Decider: 1,
	}
}

func fullDetails() *Details {
	return &Details{
		ScaleTarget: "apps/Deployment/worker", Metric: "jobs", Mode: decision.Stabilised, Job: true, Companion: true, ValueType: true,
		Triggers: []Trigger{{"a", 5, false}, {"b", 0.5, false}, {"c", 1, true}}, Policies: 2, Min: 1, Max: 20, Tolerance: [2]float64{0.1, 0.2},
		Behavior: &Behavior{Rules{1, "up"}, Rules{2, "down"}}, HPABehavior: &Behavior{}, Cooldown: 3, KEDACooldown: 4, Polling: 5,
		Pause: "pause", Other: "cpu", Error: "error", Warnings: []string{"warning"},
	}
}

func TestStoredLayoutIsRead(t *testing.T) {
	want := fullEntry()
	if got := hex.EncodeToString(want.encode()); got != storedEntry {
		t.Errorf("encoded as %s, want %s", got, storedEntry)
	}
	h, ok := decodeHead(storedHead)
	if !ok || h.Sampled != 1 || h.Scaled != 2 || h.Interval != 300 || !h.Kept || len(h.Notes) != 3 {
		t.Fatalf("head %+v", h)
	}
	if got, _ := h.record(h.entry, map[uint16]*Details{}); !reflect.DeepEqual(got, Record{Entry: want, Details: fullDetails()}) {
		t.Errorf("got  %+v %+v\nwant %+v", got, got.Details, want)
	}
	if got, err := decode(append(want.encode(), 1, 2, 3)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("with the fields of a later release: got %+v, %v", got, err)
	}
}

func FuzzDecode(f *testing.F) {
	entry := fullEntry()
	f.Add(entry.encode())
	f.Add([]byte(storedHead))
	f.Fuzz(func(t *testing.T, data []byte) {
		if h, ok := decodeHead(string(data)); ok {
			if r, ok := h.record(h.entry, map[uint16]*Details{}); ok && (len(r.Readings) != len(r.Triggers) || r.Decider >= len(r.Triggers)) {
				t.Errorf("readings do not match the triggers: %+v", r)
			}
		}
		if e, err := decode(data); err == nil {
			if again, err := decode(e.encode()); err != nil || !reflect.DeepEqual(again, e) {
				t.Errorf("%+v became %+v, %v", e, again, err)
			}
		}
	})
}
