package cli

import (
	"errors"
	"strings"
	"time"
)

// parseAt reads the value of --at. Times without an offset are in now's location.
func parseAt(text string, now time.Time) (time.Time, error) {
	at, ok := parseAnyTime(strings.TrimSpace(text), now)
	switch {
	case !ok:
		return time.Time{}, errors.New(`use a time such as 03:12, "2026-12-25 03:12" or 2026-12-25T03:12:00Z, or an age such as 2h`)
	case at.After(now):
		return time.Time{}, errors.New("the time is in the future; check the date and the time zone")
	case at.Unix() <= 0:
		return time.Time{}, errors.New("the time is before 1970; check the date")
	}
	return at, nil
}

func parseAnyTime(text string, now time.Time) (time.Time, bool) {
	if age, err := time.ParseDuration(strings.TrimSuffix(text, " ago")); err == nil {
		return now.Add(-age), age >= 0
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", "2006-01-02T15:04:05", "2006-01-02T15:04"} {
		if at, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return at, true
		}
	}
	for _, layout := range []string{time.TimeOnly, "15:04"} {
		if clock, err := time.Parse(layout, text); err == nil {
			on := func(day int) time.Time {
				return time.Date(now.Year(), now.Month(), day, clock.Hour(), clock.Minute(), clock.Second(), 0, now.Location())
			}
			if at := on(now.Day()); !at.After(now) {
				return at, true
			}
			return on(now.Day() - 1), true
		}
	}
	return time.Time{}, false
}
