package cli

import (
	"strings"
	"testing"
	"time"
)

var atNow = time.Date(2026, 3, 1, 9, 30, 0, 0, time.FixedZone("EET", 2*3600))

var atCases = map[string]string{
	"2026-02-25T03:12:00Z":      "2026-02-25T03:12:00Z",
	"2026-02-25T03:12:00-05:00": "2026-02-25T08:12:00Z",
	"2026-02-25 03:12":          "2026-02-25T01:12:00Z",
	"2026-02-25 03:12:30":       "2026-02-25T01:12:30Z",
	"3:12":                      "2026-03-01T01:12:00Z",
	"09:30":                     "2026-03-01T07:30:00Z",
	"09:30:01":                  "2026-02-28T07:30:01Z",
	"2h":                        "2026-03-01T05:30:00Z",
	" 1h30m ago ":               "2026-03-01T06:00:00Z",
	"2026-03-01 09:31":          "in the future",
	"0001-01-01T00:00:00Z":      "before 1970",
	"-2h":                       "such as 2h",
	"25:00":                     "such as 03:12",
	"":                          "such as 03:12",
}

func TestParseAt(t *testing.T) {
	for text, want := range atCases {
		at, err := parseAt(text, atNow)
		got := at.UTC().Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func FuzzParseAt(f *testing.F) {
	for text := range atCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		at, err := parseAt(text, atNow)
		if err != nil {
			return
		}
		again, err := parseAt(at.UTC().Format(time.RFC3339Nano), atNow)
		if at.IsZero() || at.After(atNow) || err != nil || !again.Equal(at) {
			t.Errorf("%q gives %v, and that gives %v, %v", text, at, again, err)
		}
	})
}
