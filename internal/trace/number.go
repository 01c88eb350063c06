package trace

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// number is a value as written, split into its parts.
type number struct {
	// digits has the sign, the marks and the exponent.
	digits string
	suffix string
}

var groupSpaces = strings.NewReplacer(" ", "", "\u00a0", "", "\u202f", "", "'", "", "’", "")

func isMissing(text string) bool {
	if startsWithDigit(text) {
		return false
	}
	switch strings.ToLower(text) {
	case "", "-", "--", "–", "—", "nan", "null", "nil", "none", "undefined", "na", "n/a", "#n/a", `\n`, "no data", "inf", "+inf", "-inf", "infinity", "∞":
		return true
	}
	return false
}

// splitNumber separates "1,234.5 req/s" into digits and suffix.
func splitNumber(text string) (n number, ok bool) {
	end := len(text)
	for end > 0 && !isDigit(text[end-1]) {
		end--
	}
	n = number{digits: text[:end], suffix: strings.TrimSpace(strings.TrimPrefix(text[end:], "."))}
	if strings.ContainsFunc(n.suffix, func(r rune) bool { return !unicode.IsLetter(r) && !strings.ContainsRune("%/ ", r) }) {
		return n, false
	}
	plain := true
	for i := range end {
		plain = plain && (isDigit(text[i]) || strings.IndexByte(".,+-eE", text[i]) >= 0)
	}
	if !plain {
		// Spaces and apostrophes group thousands, so three digits follow each.
		groups := strings.FieldsFunc(n.digits, func(r rune) bool { return unicode.IsSpace(r) || r == '\'' || r == '’' })
		for _, group := range groups[1:] {
			if d, _ := cutDigits(group, 4); d.length != 3 {
				return n, false
			}
		}
		n.digits = strings.Replace(groupSpaces.Replace(n.digits), "−", "-", 1)
		return n, strings.Trim(n.digits, "0123456789.,+-eE") == ""
	}
	return n, end > 0
}

// value reads the digits with a decimal mark. The other mark may group thousands.
func (n number) value(mark byte) (float64, bool) {
	text, group := n.digits, ","
	if mark == ',' {
		group = "."
	}
	if first, rest, grouped := strings.Cut(text, group); grouped {
		first = strings.TrimLeft(first, "+-")
		if d, tail := cutDigits(first, 3); d.length == 0 || tail != "" || first[0] == '0' {
			return 0, false
		}
		for grouped {
			var d digits
			d, rest = cutDigits(rest, 4)
			// Indian numbers have groups of two before the last.
			if rest, grouped = strings.CutPrefix(rest, group); d.length != 3 && (d.length != 2 || !grouped) {
				return 0, false
			}
		}
		if strings.Contains(rest, group) {
			return 0, false
		}
		text = strings.ReplaceAll(text, group, "")
	}
	if mark == ',' {
		text = strings.Replace(text, ",", ".", 1)
	}
	v, err := strconv.ParseFloat(text, 64)
	return v, err == nil
}

// mark returns the only decimal mark with which the digits are a number, or 0.
func (n number) mark() byte {
	_, point := n.value('.')
	_, comma := n.value(',')
	switch {
	case point == comma:
		return 0
	case point:
		return '.'
	}
	return ','
}

func isNumber(text string) bool {
	n, ok := splitNumber(text)
	_, point := n.value('.')
	return ok && (point || n.mark() != 0)
}

// unit is what a suffix means: a multiple of a base unit.
type unit struct {
	factor float64
	base   string
}

// multipliers are those of Grafana's formatted values and of Kubernetes quantities.
var multipliers = map[string]float64{
	"m": 1e-3, "k": 1e3, "K": 1e3, "M": 1e6, "Mil": 1e6, "G": 1e9, "Bil": 1e9, "T": 1e12, "Tri": 1e12,
	"Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "Ti": 1 << 40,
}

func parseUnit(suffix string) unit {
	word, rest, _ := strings.Cut(suffix, " ")
	if factor, ok := multipliers[word]; ok {
		return unit{factor, rest}
	}
	for _, base := range []string{"B", "B/s", "b", "b/s"} {
		if prefix, ok := strings.CutSuffix(suffix, base); ok && multipliers[prefix] > 1 {
			return unit{multipliers[prefix], base}
		}
	}
	if suffix == "mins" {
		suffix = "min"
	}
	if d, ok := timeUnits[suffix]; ok {
		return unit{d.Seconds(), "s"}
	}
	return unit{1, suffix}
}

// valueParser reads the values of a file, which has one decimal mark.
type valueParser struct {
	table   *table
	columns []int
	mark    byte
}

var errNotANumber = errors.New("is not a number: correct or empty the cell, choose columns with --column, or pass --events")

// parse returns NaN for missing data, and an error that continues a sentence about text.
func (p *valueParser) parse(text string) (value float64, suffix string, err error) {
	if isMissing(text) {
		return math.NaN(), "", nil
	}
	n, ok := splitNumber(text)
	if !ok {
		return 0, "", errNotANumber
	}
	if p.mark == 0 && strings.ContainsAny(n.digits, ".,") && isNumber(text) {
		if p.mark = p.findMark(n); p.mark == 0 {
			return 0, "", errors.New("can be a fraction or have a thousands separator: pass --decimal-mark point or --decimal-mark comma")
		}
	}
	value, ok = n.value(p.mark)
	switch {
	case ok:
		return value, n.suffix, nil
	case isNumber(text):
		return 0, "", fmt.Errorf("is not a number with the decimal mark %q: write all numbers the same way, or check --decimal-mark", p.mark)
	}
	return 0, "", errNotANumber
}

// findMark looks for a value that only one decimal mark fits.
func (p *valueParser) findMark(first number) (mark byte) {
	p.table.find(func(r row) bool {
		for _, column := range p.columns {
			if n, ok := splitNumber(r.cell(column)); ok && mark == 0 {
				mark = n.mark()
			}
		}
		return mark != 0
	})
	// Locales that group thousands with points do not separate cells with commas.
	if mark == 0 && p.table.delimiter == ',' && !strings.Contains(first.digits, ",") {
		return '.'
	}
	return mark
}
