package trace

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// maxFooter is the number of rows without a time, such as totals, that may end a file.
const maxFooter = 3

// csvReader collects the rows of a table.
type csvReader struct {
	table   *table
	options *Options
	times   timeParser
	values  valueParser
	columns []*column
	// seriesColumn names the group of a row, or is -1. Each group has one series per column.
	seriesColumn int
	groups       map[string]int
	series       []Series
	// at and lines have one entry per row.
	at    []time.Duration
	lines []int
	// footer has the lines of rows without a time. They are an error, footerError, if data follows.
	footer      []int
	footerError error
}

func readCSV(text string, o *Options) (*Trace, error) {
	t, err := newTable(text, o)
	if err != nil {
		return nil, err
	}
	c, err := newCSVReader(t, o)
	if err != nil {
		return nil, err
	}
	if err := t.scan(c.add); err != nil {
		return nil, err
	}
	if len(c.at) == 0 && c.footerError != nil {
		return nil, c.footerError
	}
	return c.finish()
}

func newCSVReader(t *table, o *Options) (*csvReader, error) {
	zone, err := o.location()
	if err != nil {
		return nil, err
	}
	c := &csvReader{
		table: t, options: o, groups: map[string]int{},
		times:  timeParser{table: t, options: o, zone: zone, order: o.DateOrder},
		values: valueParser{table: t, columns: []int{t.timeColumn}, mark: map[string]byte{"point": '.', "comma": ','}[o.DecimalMark]},
	}
	c.times.values = &c.values
	if t.timeColumn >= len(t.names) {
		return nil, c.errWide(t.head[0])
	}
	if c.seriesColumn, err = t.seriesColumn(o); err != nil {
		return nil, err
	}
	switch {
	case c.seriesColumn >= 0: // --column then selects among the series.
		c.columns, err = t.valueColumns(nil, c.seriesColumn)
	case !o.Events:
		c.columns, err = t.valueColumns(o.Columns, -1)
	}
	if err != nil {
		return nil, err
	}
	rows := strings.Count(t.text, "\n") + 1
	if len(c.columns) > maxSeries || rows*len(c.columns) > maxValues {
		return nil, errManyValues
	}
	c.at, c.lines = make([]time.Duration, 0, rows), make([]int, 0, rows)
	for _, column := range c.columns {
		c.values.columns = append(c.values.columns, column.index)
		if c.seriesColumn < 0 {
			c.series = append(c.series, Series{Name: column.name, Samples: make([]Sample, 0, rows)})
		}
	}
	return c, nil
}

func (c *csvReader) add(r row) error {
	text := c.table.timeCell(r)
	at, err := c.times.parse(text)
	if err != nil {
		err = fmt.Errorf("line %d: %s %w", r.line, quote(text), err)
		if c.footerError == nil {
			c.footerError = err
		}
		if c.footer = append(c.footer, r.line); errors.Is(err, errNotATime) && !startsWithDigit(text) && len(c.footer) <= maxFooter {
			return nil
		}
	}
	if c.footerError != nil {
		return c.footerError
	}
	if n := len(c.table.names); len(r.cells) > n && !c.options.Events && trim(r.cells[n:]) {
		return c.errWide(r)
	}
	c.at, c.lines = append(c.at, at), append(c.lines, r.line)
	series, err := c.group(r)
	if err != nil {
		return err
	}
	for i, column := range c.columns {
		value, err := column.read(r, &c.values)
		if err != nil {
			return err
		}
		series[i].Samples = append(series[i].Samples, Sample{At: at, Value: value})
	}
	return nil
}

func (c *csvReader) errWide(r row) error {
	return fmt.Errorf("line %d: the row has %d cells, but the trace has %d columns: enclose values that contain %q in quotes",
		r.line, len(r.cells), len(c.table.names), c.table.delimiter)
}

// group returns the series that a row's values belong to.
func (c *csvReader) group(r row) ([]Series, error) {
	if c.seriesColumn < 0 {
		return c.series, nil
	}
	label := r.cell(c.seriesColumn)
	first, ok := c.groups[label]
	if !ok {
		first = len(c.series)
		if first+len(c.columns) > maxSeries {
			return nil, fmt.Errorf("line %d: the limit is %d series: check --series-column", r.line, maxSeries)
		}
		c.groups[label] = first
		for _, column := range c.columns {
			name := label
			if len(c.columns) > 1 {
				name += " " + column.name
			}
			c.series = append(c.series, Series{Name: name})
		}
	}
	return c.series[first:], nil
}

// finish decides whether the rows are samples or events, and builds the trace.
func (c *csvReader) finish() (*Trace, error) {
	if len(c.at) < 2 {
		return nil, errTooShort
	}
	first, last := slices.Min(c.at), slices.Max(c.at)
	if last-first > maxLength {
		return nil, fmt.Errorf("lines %d and %d are more than %d years apart: check their times, --date-order and --time-unit",
			c.linesAt(first)[0], c.linesAt(last)[0], maxYears)
	}
	t := &Trace{}
	if c.times.kind != relativeTime {
		t.Start = time.Unix(0, int64(first)).In(c.times.zone)
	}
	if c.times.note != "" {
		t.Notes = append(t.Notes, c.times.note)
	}
	if len(c.footer) > 0 {
		t.note("The rows from line %d on have no time and were skipped.", c.footer[0])
	}
	series, err := c.usedSeries()
	if err != nil {
		return nil, err
	}
	sorted := slices.Clone(c.at)
	slices.Sort(sorted)
	events, err := c.areEvents(sorted, series)
	if err != nil {
		return nil, err
	}
	if events {
		if !c.options.Events && c.table.hasOtherColumns() {
			t.note("Each row was read as one event. Pass --column NAME to read a column as samples instead.")
		}
		err = t.setEvents(sorted)
		return t, err
	}
	c.noteColumns(t)
	err = t.setSeries(series, first, sampling{maxGap: c.options.MaxGap, held: c.table.isExport(), joined: len(series) > 1})
	if conflict, ok := errors.AsType[*conflictError](err); ok {
		lines := c.linesAt(conflict.at)
		return nil, fmt.Errorf("lines %d and %d: %w: pass --events if each row is one event, --series-column NAME if the rows "+
			"belong to several series, or --time-zone if the clocks went back", lines[0], lines[len(lines)-1], err)
	}
	for i := range t.Series {
		for _, column := range c.columns {
			if column.name == t.Series[i].Name {
				t.Series[i].Unit = column.base
			}
		}
	}
	return t, err
}

func (c *csvReader) linesAt(at time.Duration) []int {
	var lines []int
	for i := range c.at {
		if c.at[i] == at {
			lines = append(lines, c.lines[i])
		}
	}
	return lines
}

func (c *csvReader) usedSeries() ([]Series, error) {
	var used []Series
	for i, s := range c.series {
		if c.columns[i%len(c.columns)].used() {
			used = append(used, s)
		}
	}
	if c.seriesColumn >= 0 {
		return selectSeries(used, c.options.Columns)
	}
	return used, nil
}

func (c *csvReader) noteColumns(t *Trace) {
	used := map[int]bool{c.table.timeColumn: true, c.table.clockColumn: true, c.seriesColumn: true}
	for _, column := range c.columns {
		used[column.index] = column.used()
		if column.example != "" {
			t.note("Column %s has units: %s.", quote(column.name), column.example)
		}
	}
	var unused []string
	for i, name := range c.table.names {
		if !used[i] && name != "" {
			unused = append(unused, name)
		}
	}
	if len(unused) > 0 && len(c.options.Columns) == 0 {
		t.note("Columns not used: %s.", list(unused))
	}
}
