package trace

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// findLayout separates titles, header and data in t.head, and chooses the time column.
func (t *table) findLayout(o *Options) error {
	if len(t.head) == 0 {
		return errors.New("the trace has no rows")
	}
	all := t.head
	t.head = slices.DeleteFunc(slices.Clone(all), func(r row) bool { return !slices.ContainsFunc(r.cells, isTime) })
	if len(t.head) == 0 {
		last := all[len(all)-1]
		return fmt.Errorf("line %d: no row has a time such as 2024-01-31T12:00:00Z or a number of seconds; this row starts with %s", last.line, quote(last.cells[0]))
	}
	if t.width() > 10*maxSeries {
		return errManyValues
	}
	anchor := append(t.columnsOf(isDate), t.columnsOf(isTime)...)
	if len(anchor) == 0 {
		return fmt.Errorf("line %d: no column has a time in most rows", t.head[0].line)
	}
	first := firstDataRow(all, anchor[0])
	t.head, t.offset = all[first:], all[first].offset
	t.header = findHeader(all[:first], anchor[0], t.width())
	if commented := t.commentedHeader(); commented != nil && !slices.ContainsFunc(t.header, isTimeName) {
		t.header = commented
	}
	t.names = slices.Clone(t.header)
	if t.header == nil {
		for i := range t.width() {
			t.names = append(t.names, "column "+strconv.Itoa(i+1))
		}
	}
	if err := t.findTimeColumn(o); err != nil {
		return err
	}
	clocks := t.columnsOf(isClock)
	if len(clocks) > 0 && slices.Contains(t.columnsOf(isDay), t.timeColumn) {
		t.clockColumn = clocks[0]
	}
	return nil
}

// width is the number of cells in the widest row of the head.
func (t *table) width() int {
	width := 0
	for _, r := range t.head {
		width = max(width, len(r.cells))
	}
	return width
}

// columnsOf returns the columns in which at least half of the head's rows match.
func (t *table) columnsOf(match func(string) bool) []int {
	var columns []int
	for i := range t.width() {
		count := 0
		for _, r := range t.head {
			if match(r.cell(i)) {
				count++
			}
		}
		if 2*count >= len(t.head) {
			columns = append(columns, i)
		}
	}
	return columns
}

// firstDataRow finds where the times of a column begin. A malformed time counts, so that it is reported.
func firstDataRow(rows []row, column int) int {
	first := slices.IndexFunc(rows, func(r row) bool { return isTime(r.cell(column)) })
	// A title can contain a date. A header then follows it.
	for i := first; i < min(first+5, len(rows)-2) && !looksLikeData(rows[i]); i++ {
		if isTimeName(rows[i+1].cell(column)) && isTime(rows[i+2].cell(column)) {
			return i + 2
		}
	}
	for i := first - 1; i > 0 && slices.ContainsFunc(rows[i].cells, isTime) && !isTimeName(rows[i].cell(column)); i-- {
		if timeNames[strings.ToLower(rows[i-1].cell(column))] && len(rows[i-1].cells) == len(rows[first].cells) {
			return i
		}
	}
	for first > 0 && startsWithDigit(rows[first-1].cell(column)) && len(rows[first-1].cells) == len(rows[first].cells) {
		first--
	}
	return first
}

// looksLikeData accepts a row with a time and a number.
func looksLikeData(r row) bool {
	i := slices.IndexFunc(r.cells, isTime)
	return i >= 0 && slices.ContainsFunc(r.cells[i+1:], isTime)
}

// commentedHeader returns the comment directly above the data if it has a name for each column, as in "# time,jobs".
func (t *table) commentedHeader() []string {
	var comment string
	for line := range strings.Lines(t.text[t.offset:]) {
		if rest, ok := strings.CutPrefix(line, "#"); ok {
			comment = rest
		} else if strings.TrimSpace(line) != "" {
			break
		}
	}
	rows := (&table{text: comment, delimiter: t.delimiter}).readHead()
	if len(rows) == 0 || len(rows[0].cells) != t.width() || !slices.ContainsFunc(rows[0].cells, isTimeName) {
		return nil
	}
	return rows[0].cells
}

// findHeader picks the header among the rows above the data. A row of units or dashes may follow it.
func findHeader(rows []row, column, width int) []string {
	if len(rows) == 0 {
		return nil
	}
	last := rows[len(rows)-1]
	if len(rows) > 1 && !isTimeName(last.cell(column)) {
		if above := rows[len(rows)-2]; timeNames[strings.ToLower(above.cell(column))] && len(above.cells) >= width {
			return above.cells
		}
	}
	if len(last.cells) == 1 && width > 1 && !timeNames[strings.ToLower(last.cells[0])] {
		return nil
	}
	return last.cells
}

func (t *table) findTimeColumn(o *Options) (err error) {
	if o.TimeColumn != "" {
		t.timeColumn, err = findName(t.names, o.TimeColumn, "--time-column")
		return err
	}
	named := func(columns []int) []int {
		return slices.DeleteFunc(slices.Clone(columns), func(i int) bool { return i >= len(t.names) || !isTimeName(t.names[i]) })
	}
	dates, times := t.columnsOf(isDate), t.columnsOf(isTime)
	exact := slices.DeleteFunc(named(times), func(i int) bool { return !timeNames[strings.ToLower(t.names[i])] })
	// A date without a time of day must not win over a column with the full time.
	if full := append(t.columnsOf(func(s string) bool { return isDate(s) && !isDay(s) }), named(t.columnsOf(isEpoch))...); len(full) > 0 {
		dates = full
	}
	for _, columns := range [][]int{dates, named(dates), exact, t.columnsOf(isEpoch), named(times), t.columnsOf(isClock)} {
		if len(columns) == 1 && (len(dates) == 0 || slices.Contains(dates, columns[0])) {
			t.timeColumn = columns[0]
			return nil
		}
	}
	if len(dates) == 0 && slices.Contains(times, 0) && (o.TimeUnit != "" || t.header == nil && len(t.names) > 1) {
		return nil
	}
	return fmt.Errorf("line %d: cannot tell which column has the times: pass --time-column with one of %s", t.head[0].line, list(t.names))
}

// findName returns the index of a name, ignoring case if it must, or of a number that counts from 1.
func findName(names []string, name, flag string) (int, error) {
	if i := slices.Index(names, name); i >= 0 {
		return i, nil
	}
	if i := slices.IndexFunc(names, func(s string) bool { return strings.EqualFold(s, name) }); i >= 0 {
		return i, nil
	}
	if n, err := strconv.Atoi(name); err == nil && n >= 1 && n <= len(names) {
		return n - 1, nil
	}
	return 0, fmt.Errorf("%s %s not found: the trace has %s", flag, quote(name), list(names))
}

var timeNames = map[string]bool{
	"time": true, "timestamp": true, "date": true, "datetime": true, "t": true, "ts": true, "at": true, "period": true,
	"epoch": true, "elapsed": true, "offset": true, "second": true, "seconds": true, "minute": true, "minutes": true,
	"hour": true, "hours": true,
}

func words(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) })
}

// isTimeName accepts "Time (ms)", but not "response_time" or "requests per second".
func isTimeName(name string) bool {
	parts := words(name)
	return len(parts) > 0 && timeNames[parts[0]] && !startsWithDigit(name)
}

func startsWithDigit(s string) bool { return s != "" && isDigit(s[0]) }

func isDate(s string) bool {
	stamp, ok := parseStamp(s)
	return ok && stamp.hasDate()
}

// isDay accepts a date without a time of day.
func isDay(s string) bool {
	stamp, ok := parseStamp(s)
	return ok && stamp.hasDate() && !stamp.hasClock
}

func isClock(s string) bool {
	stamp, ok := parseStamp(s)
	return ok && !stamp.hasDate()
}

// isEpoch accepts Unix times from 2001 to 2065, in seconds or a smaller unit.
func isEpoch(s string) bool {
	n, ok := parseCount(s)
	if !ok || n.unit != 0 {
		return false
	}
	seconds := n.whole / int64(1e9/epochUnit(n.whole))
	return seconds >= 1e9 && seconds < 3e9
}

// isTime accepts anything that could be a time, including any plain number.
func isTime(s string) bool {
	if _, ok := parseCount(s); ok {
		return true
	}
	_, ok := parseStamp(s)
	return ok
}
