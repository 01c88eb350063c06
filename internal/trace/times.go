package trace

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	day = 24 * time.Hour
	// excelUnit is days since 30 December 1899, which is excelEpoch days before 1970.
	excelUnit  = "excel"
	excelEpoch = 25569
	// Numbers of seconds from firstEpoch (1973) on are Unix times; smaller ones are relative.
	firstEpoch = 1e8
	lastEpoch  = 7e9
)

var timeUnits = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond,
	"ms": time.Millisecond, "millis": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hour": time.Hour, "hours": time.Hour, "d": day, "day": day, "days": day,
}

// count is a time written as a number. It keeps whole apart because a float64 would round Unix nanoseconds.
type count struct {
	whole    int64
	fraction float64
	// unit is 0 unless the text had one, as in 1m30s.
	unit time.Duration
}

func parseCount(text string) (count, bool) {
	if !startsWithDigit(strings.TrimPrefix(text, "-")) || strings.ContainsAny(text, ":/xX_") {
		return count{}, false
	}
	if isLetter(text[len(text)-1]) {
		d, err := time.ParseDuration(text)
		return count{whole: int64(d), unit: time.Nanosecond}, err == nil
	}
	text = strings.Replace(text, ",", ".", 1)
	before, after, _ := strings.Cut(text, ".")
	if whole, err := strconv.ParseInt(before, 10, 64); err == nil && text[0] != '-' && strings.Trim(after, "0123456789") == "" {
		fraction, err := strconv.ParseFloat(text[len(before):], 64)
		return count{whole: whole, fraction: fraction}, err == nil || after == ""
	}
	f, err := strconv.ParseFloat(text, 64)
	whole, fraction := math.Modf(f)
	return count{whole: int64(whole), fraction: fraction}, err == nil && math.Abs(f) < 9e18
}

// epochUnit returns the unit in which n is a recent Unix time.
func epochUnit(n int64) time.Duration {
	unit := time.Second
	for ; n >= 1000*firstEpoch && unit > time.Nanosecond; n /= 1000 {
		unit /= 1000
	}
	return unit
}

// timeKind is a way to write times. One file cannot mix them.
type timeKind string

const (
	zonedTime    timeKind = "a time with an offset from UTC"
	localTime    timeKind = "a time without an offset from UTC"
	relativeTime timeKind = "a relative time"
)

// timeParser converts the time column to durations since 1970, or since any origin if the times are relative.
type timeParser struct {
	table   *table
	options *Options
	zone    *time.Location
	values  *valueParser
	// The fields below are learned from the rows.
	kind     timeKind
	order    string
	unit     time.Duration
	previous time.Duration
	note     string
}

var (
	errNotATime   = errors.New("is not a time: write it as 2024-01-31T12:00:00Z, or choose another column with --time-column")
	errOutOfRange = errors.New("is out of range for a time: check --time-unit and --time-column")
)

// parse returns an error that continues a sentence about text.
func (p *timeParser) parse(text string) (at time.Duration, err error) {
	var kind timeKind
	s, isStamp := parseStamp(text)
	if isStamp && s.hasDate() && (p.options.TimeUnit == "" || strings.Trim(text, "0123456789") != "") {
		at, kind, err = p.date(&s)
	} else if n, ok := parseCount(text); ok {
		at, kind, err = p.number(text, n)
	} else if isStamp {
		kind = relativeTime
		at, err = p.clock(&s)
	} else {
		err = errNotATime
	}
	switch {
	case err != nil:
		return 0, err
	case p.kind != "" && kind != p.kind && kind != relativeTime && p.kind != relativeTime:
		return 0, fmt.Errorf("is %s, unlike the rows above: pass --time-zone, such as --time-zone UTC", kind)
	case p.kind != "" && kind != p.kind:
		return 0, fmt.Errorf("is %s, but the row above has %s: write all times the same way", kind, p.kind)
	}
	p.kind, p.previous = kind, at
	return at, nil
}

func (p *timeParser) date(s *stamp) (time.Duration, timeKind, error) {
	order, err := p.dateOrder(s)
	if err != nil {
		return 0, "", err
	}
	wall, ok := s.wall(order)
	switch {
	case !ok:
		return 0, "", fmt.Errorf("is not a valid time after 1970 in the order %s: correct it, or pass --date-order", order)
	case s.hasOffset:
		return time.Duration(wall.UnixNano()) - s.offset, zonedTime, nil
	case p.options.TimeZone != "":
		return p.inZone(wall), zonedTime, nil
	case s.zone != "":
		return 0, "", fmt.Errorf("has the zone abbreviation %s, which is not unique: pass --time-zone, such as --time-zone Europe/Berlin", s.zone)
	}
	return time.Duration(wall.UnixNano()), localTime, nil
}

// dateOrder returns the order of a date. The first date that settles it does so for the whole file.
func (p *timeParser) dateOrder(s *stamp) (string, error) {
	if s.numbers[0].length == 4 || s.month != 0 {
		return s.order(), nil
	}
	if p.order == "" {
		p.table.find(func(r row) bool {
			if other, ok := parseStamp(p.table.timeCell(r)); ok && other.count == 3 && other.numbers[0].length != 4 {
				p.order = other.order()
			}
			return p.order != ""
		})
	}
	if p.order == "" {
		return "", errors.New("is an ambiguous date: pass --date-order dmy if the day is first, mdy if the month is, or ymd")
	}
	return p.order, nil
}

// inZone converts a local time. Where the clocks go back, it takes the occurrence nearer to the previous row.
func (p *timeParser) inZone(w time.Time) time.Duration {
	t := time.Date(w.Year(), w.Month(), w.Day(), w.Hour(), w.Minute(), w.Second(), w.Nanosecond(), p.zone)
	first, second := t, t
	if before := t.Add(-time.Hour); before.Hour() == t.Hour() {
		first = before
	} else if after := t.Add(time.Hour); after.Hour() == t.Hour() {
		second = after
	}
	if p.previous >= time.Duration(first.UnixNano())+30*time.Minute {
		return time.Duration(second.UnixNano())
	}
	return time.Duration(first.UnixNano())
}

// clock reads a time of day without a date.
func (p *timeParser) clock(s *stamp) (time.Duration, error) {
	at := s.clock()
	if !s.hasSeconds {
		switch p.options.TimeUnit {
		case "s":
			at /= 60
		case "":
			p.note = "Times were read as hours:minutes. Pass --time-unit s for minutes:seconds."
		}
	}
	if p.kind != "" && (at-p.previous).Abs() > 12*time.Hour {
		return 0, errors.New("has no date, and is over 12 hours from the row above: add dates to the times")
	}
	return at, nil
}

func (p *timeParser) number(text string, n count) (time.Duration, timeKind, error) {
	if n.unit == 0 && len(text) <= len("999,999") && strings.ContainsAny(text, ".,") {
		// 1,200 depends on the file's decimal mark.
		value, _, err := p.values.parse(text)
		if err != nil {
			return 0, "", err
		}
		whole, fraction := math.Modf(value)
		if math.Abs(value) > lastEpoch {
			return 0, "", errOutOfRange
		}
		n = count{whole: int64(whole), fraction: fraction}
	}
	if p.options.TimeUnit == excelUnit {
		days := float64(n.whole) + n.fraction - excelEpoch
		if days < 0 || days > lastEpoch/day.Seconds() {
			return 0, "", errors.New("is not a spreadsheet date after 1970: check --time-unit")
		}
		// Spreadsheets save about five decimals, which is a second.
		return p.inZone(time.Unix(int64(math.Round(days*day.Seconds())), 0).UTC()), zonedTime, nil
	}
	unit := n.unit
	if unit == 0 {
		if err := p.findUnit(n); err != nil {
			return 0, "", err
		}
		unit = p.unit
	}
	seconds := (float64(n.whole) + n.fraction) * unit.Seconds()
	if seconds > lastEpoch || seconds < -firstEpoch {
		return 0, "", errOutOfRange
	}
	at := time.Duration(n.whole)*unit + time.Duration(math.Round(n.fraction*float64(unit)))
	if seconds >= firstEpoch {
		return at, zonedTime, nil
	}
	return at, relativeTime, nil
}

// findUnit takes the unit of plain numbers from the flag, the size of a Unix time or the column's name.
func (p *timeParser) findUnit(n count) error {
	if p.unit != 0 {
		return nil
	}
	name := words(p.table.names[p.table.timeColumn])
	named := slices.IndexFunc(name, func(word string) bool { return timeUnits[word] != 0 })
	switch {
	case p.options.TimeUnit != "":
		p.unit = timeUnits[p.options.TimeUnit]
	case named >= 0:
		p.unit = timeUnits[name[named]]
	case n.whole >= 5*firstEpoch:
		p.unit = epochUnit(n.whole)
	case n.whole >= excelEpoch && !p.table.find(func(r row) bool {
		other, ok := parseCount(p.table.timeCell(r))
		return ok && other.whole < excelEpoch
	}):
		return errors.New("has no known unit: pass --time-unit s, ms or another unit, or --time-unit excel for spreadsheet dates")
	default:
		p.unit, p.note = time.Second, "Times were read as seconds. Pass --time-unit for another unit."
	}
	return nil
}
