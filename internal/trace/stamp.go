package trace

import (
	"strings"
	"time"
)

// stamp is a date, a time of day or both, as written. Unlike time.Parse, it leaves the order of day and month open,
// and needs no layout for each combination of date, time and zone spellings.
type stamp struct {
	// numbers are the first count numbers of the date.
	numbers [3]digits
	count   int
	// month is set if the month is a name.
	month time.Month
	// dotted is a date such as 31.01.2024, and compact one such as 20240131.
	dotted, compact bool

	hasClock, hasSeconds             bool
	hour, minute, second, nanosecond int

	hasOffset bool
	offset    time.Duration
	// zone is an abbreviation such as CST, which does not identify an offset.
	zone string
}

type digits struct{ value, length int }

func (s *stamp) hasDate() bool { return s.count == 3 || s.count == 2 && s.month != 0 }

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// cutDigits reads up to most digits.
func cutDigits(text string, most int) (d digits, rest string) {
	for d.length < min(most, len(text)) && isDigit(text[d.length]) {
		d.value = 10*d.value + int(text[d.length]-'0')
		d.length++
	}
	return d, text[d.length:]
}

// cutPart reads one of the separators and the digits after it. Without both, it reads nothing.
func cutPart(text, separators string, most int) (d digits, rest string) {
	if len(text) < 2 || strings.IndexByte(separators, text[0]) < 0 || !isDigit(text[1]) {
		return digits{}, text
	}
	return cutDigits(text[1:], most)
}

func parseStamp(text string) (s stamp, ok bool) {
	ok = len(text) <= 80
	for ok && text != "" {
		switch c := text[0]; {
		case isDigit(c):
			text, ok = s.readNumber(text)
		case isLetter(c):
			text, ok = s.readWord(text)
		case s.hasClock && (c == '+' || c == '-'):
			text, ok = s.readOffset(text)
		case s.hasOffset && c == '(': // JavaScript appends the name of the zone.
			text = ""
		case strings.IndexByte("-/ .,:_@[]", c) >= 0:
			s.dotted = s.dotted || c == '.' && s.count == 1
			text = text[1:]
		default: // Locales put a no-break space before AM and PM.
			rest := strings.TrimLeft(text, "\u00a0\u202f")
			text, ok = rest, len(rest) < len(text)
		}
	}
	if s.hasDate() {
		year := max(s.numbers[0].length, s.numbers[s.count-1].length)
		return s, ok && year >= 2 && (s.month == 0 || s.count == 2)
	}
	return s, ok && s.hasClock && s.count == 0 && s.month == 0
}

func (s *stamp) readNumber(text string) (rest string, ok bool) {
	if d, rest := cutDigits(text, 8); d.length == 8 && s.count == 0 {
		// 20240131 and 20240131T120000, but not a Unix time.
		s.numbers, s.count = [3]digits{{d.value / 10000, 4}, {d.value / 100 % 100, 2}, {d.value % 100, 2}}, 3
		s.compact = true
		more, _ := cutDigits(rest, 7)
		return rest, d.value >= 1990_01_01 && d.value < 2100_00_00 && s.numbers[1].value <= 12 && s.numbers[2].value <= 31 &&
			(more.length == 0 || more.length == 4 || more.length == 6)
	}
	d, rest := cutDigits(text, 5)
	if !s.hasClock && (s.hasDate() || d.length <= 2 && strings.HasPrefix(rest, ":")) {
		return s.readClock(text)
	}
	if s.hasDate() || d.length == 3 || d.length > 4 {
		return "", false
	}
	s.numbers[s.count] = d
	s.count++
	return rest, true
}

func (s *stamp) readClock(text string) (rest string, ok bool) {
	hour, rest := cutDigits(text, 2)
	var minute, second, fraction digits
	if s.compact && startsWithDigit(rest) {
		minute, rest = cutDigits(rest, 2)
		second, rest = cutDigits(rest, 2)
	} else {
		minute, rest = cutPart(rest, ":.", 2)
		second, rest = cutPart(rest, ":.", 2)
	}
	if second.length > 0 {
		if fraction, rest = cutPart(rest, ".,", 9); fraction.length == 9 {
			rest = strings.TrimLeft(rest, "0123456789")
		}
		for range 9 - fraction.length {
			fraction.value *= 10
		}
	}
	s.hasClock, s.hasSeconds = true, second.length > 0
	s.hour, s.minute, s.second, s.nanosecond = hour.value, minute.value, second.value, fraction.value
	// A lone number after a date is a value, unless AM or PM follows.
	complete := minute.length > 0 || strings.HasSuffix(strings.ToLower(rest), "m")
	return rest, complete && !startsWithDigit(rest) && s.minute < 60 && s.second <= 60
}

func (s *stamp) readOffset(text string) (rest string, ok bool) {
	hours, rest := cutDigits(text[1:], 2)
	minutes, rest := cutDigits(strings.TrimPrefix(rest, ":"), 2)
	s.hasOffset, s.offset = true, time.Duration(hours.value)*time.Hour+time.Duration(minutes.value)*time.Minute
	if text[0] == '-' {
		s.offset = -s.offset
	}
	return rest, hours.length > 0 && hours.value <= 14 && minutes.value < 60
}

func (s *stamp) readWord(text string) (rest string, ok bool) {
	end := 1
	for end < len(text) && isLetter(text[end]) {
		end++
	}
	word, rest := text[:end], text[end:]
	switch word {
	case "T", "t", "at", "st", "nd", "rd", "th":
		return rest, true
	case "Z", "z", "UTC", "utc", "GMT":
		s.hasOffset = true
		return rest, true
	case "AM", "am", "PM", "pm":
		ok = s.hasClock && s.hour <= 12
		if s.hour %= 12; word[0]|0x20 == 'p' {
			s.hour += 12
		}
		return rest, ok
	}
	for month := time.January; month <= time.December; month++ {
		if abbreviates(word, month.String()) {
			s.month = month
			return rest, true
		}
	}
	for day := time.Sunday; day <= time.Saturday; day++ {
		if abbreviates(word, day.String()) {
			return rest, true
		}
	}
	s.zone = word
	return rest, s.hasClock && len(word) >= 3 && len(word) <= 5 && word == strings.ToUpper(word)
}

func abbreviates(word, name string) bool {
	return len(word) >= 3 && len(word) <= len(name) && strings.EqualFold(word, name[:len(word)])
}

// order returns the order of the date, or "" if the date alone does not settle it.
func (s *stamp) order() string {
	first, second, third := s.numbers[0], s.numbers[1], s.numbers[2]
	switch {
	case first.length == 4:
		return "ymd"
	case s.month != 0, s.dotted && second.value <= 12:
		return "dmy"
	case second.value > 12:
		return "mdy"
	case first.value > 12 && third.length == 4:
		return "dmy"
	}
	return ""
}

// wall returns the stamp as if it were in UTC, and whether that date and time exist.
func (s *stamp) wall(order string) (time.Time, bool) {
	a, b, c := s.numbers[0].value, s.numbers[1].value, s.numbers[2].value
	year, month, day := c, b, a
	switch {
	case s.month != 0 && order == "ymd":
		year, month, day = a, int(s.month), b
	case s.month != 0:
		year, month = b, int(s.month)
	case order == "ymd":
		year, day = a, c
	case order == "mdy":
		month, day = a, b
	}
	switch {
	case year < 70:
		year += 2000
	case year < 100:
		year += 1900
	}
	date := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	ok := month >= 1 && month <= 12 && date.Day() == day && year >= 1970 && year < 2200 && s.clock() <= 24*time.Hour
	return date.Add(s.clock()), ok
}

func (s *stamp) clock() time.Duration {
	return time.Duration((s.hour*60+s.minute)*60+s.second)*time.Second + time.Duration(s.nanosecond)
}
