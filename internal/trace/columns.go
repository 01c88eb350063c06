package trace

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// column is a column of values, and what its cells have shown so far.
type column struct {
	index int
	name  string
	// optional is set if the head had no value and the user did not select the column. Text then excludes it.
	optional bool
	excluded bool
	// first is the first value, whose base unit all others must have.
	first, base string
	// example describes the first value that had a unit.
	example string
}

var exportedReplicas = []string{"desired_replicas", "decided_replicas", "current_replicas"}

// isExport recognizes the CSV of Dashpot's web page, whose rows are irregular and have no gaps between them.
func (t *table) isExport() bool {
	return slices.ContainsFunc(t.names, func(name string) bool { return snakeCase(name) == "decided_replicas" })
}

func snakeCase(name string) string { return strings.ReplaceAll(strings.ToLower(name), " ", "_") }

// hasOtherColumns reports whether the table has more than times.
func (t *table) hasOtherColumns() bool {
	return len(t.names) > 2 || len(t.names) == 2 && t.clockColumn < 0
}

// seriesColumn returns the column that names each row's series, or -1.
func (t *table) seriesColumn(o *Options) (int, error) {
	if o.SeriesColumn != "" {
		return findName(t.names, o.SeriesColumn, "--series-column")
	}
	// Grafana's export with series as rows.
	if !o.Events && strings.EqualFold(strings.Join(t.names, ","), "series,time,value") {
		return 0, nil
	}
	return -1, nil
}

// valueColumns returns the selected columns, or else all that can be numeric.
func (t *table) valueColumns(selected []string, series int) ([]*column, error) {
	var columns []*column
	for _, name := range selected {
		i, err := findName(t.names, name, "--column")
		if err != nil {
			return nil, err
		}
		if i == t.timeColumn || i == t.clockColumn {
			return nil, fmt.Errorf("--column %s is the time column: choose another, or pass --time-column", quote(name))
		}
		columns = append(columns, &column{index: i, name: t.names[i]})
	}
	if len(selected) > 0 {
		return columns, nil
	}
	export := t.isExport()
	for i, name := range t.names {
		rowNumbers := name == "" && i < t.timeColumn
		replicas := strings.HasSuffix(strings.ToLower(name), "_replicas") || export && slices.Contains(exportedReplicas, snakeCase(name))
		if i == t.timeColumn || i == t.clockColumn || i == series || rowNumbers || replicas {
			continue
		}
		if numbers, texts := t.countCells(i); numbers >= texts {
			// An empty column of an export stays, so that the others keep their positions.
			columns = append(columns, &column{index: i, name: name, optional: numbers == 0 && (!export || name == "")})
		}
	}
	return columns, nil
}

func (t *table) countCells(index int) (numbers, texts int) {
	for _, r := range t.head {
		switch cell := r.cell(index); {
		case isMissing(cell) || !isTime(t.timeCell(r)):
		case isNumber(cell):
			numbers++
		default:
			texts++
		}
	}
	return numbers, texts
}

// read returns the column's value in a row, in its base unit.
func (c *column) read(r row, p *valueParser) (float64, error) {
	text := r.cell(c.index)
	if c.excluded || c.optional && c.first == "" && !isMissing(text) && !isNumber(text) {
		c.excluded = true
		return math.NaN(), nil
	}
	value, suffix, err := p.parse(text)
	if err != nil {
		return 0, fmt.Errorf("line %d: %s in column %s %w", r.line, quote(text), quote(c.name), err)
	}
	if math.IsNaN(value) {
		return value, nil
	}
	u := unit{factor: 1}
	if suffix != "" {
		u = parseUnit(suffix)
		if value *= u.factor; math.IsInf(value, 0) {
			return 0, fmt.Errorf("line %d: %s in column %s is too large", r.line, quote(text), quote(c.name))
		}
		if c.example == "" {
			c.example = fmt.Sprintf("%s was read as %.12g", quote(text), value)
		}
	}
	if c.first == "" {
		c.first, c.base = text, u.base
	}
	if u.base != c.base {
		return 0, fmt.Errorf(`line %d: %s in column %s has another unit than %s: write plain numbers; in Grafana, turn off "Formatted data"`,
			r.line, quote(text), quote(c.name), quote(c.first))
	}
	return value, nil
}

func (c *column) used() bool { return !c.optional || c.first != "" }
