package trace

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// headRows is the number of rows from which the layout is detected.
	headRows = 200
	// oneColumn is a delimiter that text does not contain.
	oneColumn = '\x1f'
)

// table is delimited text with a known layout.
type table struct {
	text      string
	delimiter rune
	// header is nil if the file has none; names are then "column 1" and so on.
	header, names []string
	// head holds the first data rows. The first of them starts at offset in text.
	head   []row
	offset int
	// timeColumn has the times. If clockColumn is not -1, that column has their time of day.
	timeColumn, clockColumn int
}

type row struct {
	line  int
	cells []string
	// offset is where the previous row ends.
	offset int
}

func (r row) cell(i int) string {
	if i < 0 || i >= len(r.cells) {
		return ""
	}
	return r.cells[i]
}

// newTable finds the delimiter, the header and the time column.
func newTable(text string, o *Options) (*table, error) {
	var first error
	delimited := false
	for _, delimiter := range delimiters(text) {
		t := &table{text: text, delimiter: delimiter, clockColumn: -1}
		t.head = t.readHead()
		// Spaces separate cells only if nothing else does.
		if delimiter != oneColumn && !splits(t.head) || delimiter == ' ' && delimited {
			continue
		}
		delimited = delimited || delimiter != oneColumn
		err := t.findLayout(o)
		if err == nil {
			return t, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}

// delimiters lists the candidates. The comma is late because it also occurs in numbers and dates.
func delimiters(text string) []rune {
	line, _, _ := strings.Cut(text, "\n")
	if named, ok := strings.CutPrefix(strings.Trim(line, "\"\r"), "sep="); ok && len(named) == 1 && strings.ContainsAny(named, "\t;|,") {
		return []rune{rune(named[0]), oneColumn}
	}
	return []rune{'\t', ';', '|', ',', oneColumn, ' '}
}

// splits reports whether most rows that have a digit have several cells.
func splits(rows []row) bool {
	balance := 0
	for _, r := range rows {
		switch {
		case len(r.cells) > 1:
			balance++
		case strings.ContainsAny(r.cells[0], "0123456789"):
			balance--
		}
	}
	return balance > 0
}

func (t *table) reader(offset int) *csv.Reader {
	r := csv.NewReader(strings.NewReader(t.text[offset:]))
	r.Comma, r.Comment, r.FieldsPerRecord = t.delimiter, '#', -1
	r.TrimLeadingSpace = t.delimiter != '\t'
	return r
}

// readHead returns the first rows that are not empty. It tolerates stray quotes, which titles and series names have.
func (t *table) readHead() []row {
	var rows []row
	r := t.reader(0)
	r.LazyQuotes = true
	for len(rows) < headRows {
		offset := int(r.InputOffset())
		cells, err := r.Read()
		if err != nil {
			break
		}
		if trim(cells) {
			line, _ := r.FieldPos(0)
			rows = append(rows, row{line: line, cells: cells, offset: offset})
		}
	}
	return rows
}

// scan calls visit for each data row that is not empty. The cells are valid only during the call.
func (t *table) scan(visit func(row) error) error {
	skipped := strings.Count(t.text[:t.offset], "\n")
	r := t.reader(t.offset)
	r.ReuseRecord = true
	for {
		cells, err := r.Read()
		if err != nil {
			return scanError(err, skipped)
		}
		// Concatenated exports repeat the header.
		if !trim(cells) || slices.Equal(cells, t.header) {
			continue
		}
		line, _ := r.FieldPos(0)
		if err := visit(row{line: skipped + line, cells: cells}); err != nil {
			return err
		}
	}
}

func scanError(err error, skipped int) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
		return fmt.Errorf(`line %d: %w: enclose the cell in quotes, and write a quote inside it as ""`, skipped+syntax.StartLine, syntax.Err)
	}
	return err
}

var errFound = errors.New("found")

// find reports whether a data row matches. The scan that reads the values reports syntax errors.
func (t *table) find(match func(row) bool) bool {
	return errors.Is(t.scan(func(r row) error {
		if match(r) {
			return errFound
		}
		return nil
	}), errFound)
}

// trim removes the space around cells, and reports whether any cell has content.
func trim(cells []string) bool {
	content := false
	for i, cell := range cells {
		cells[i] = strings.TrimSpace(cell)
		content = content || cells[i] != ""
	}
	return content
}

// timeCell returns the time of a row, joining separate date and time columns.
func (t *table) timeCell(r row) string {
	if t.clockColumn < 0 {
		return r.cell(t.timeColumn)
	}
	return r.cell(t.timeColumn) + " " + r.cell(t.clockColumn)
}

// quote quotes input for a message, shortened.
func quote(s string) string {
	if utf8.RuneCountInString(s) > 60 {
		return fmt.Sprintf("%.60q...", s)
	}
	return fmt.Sprintf("%q", s)
}

// list quotes the first few names.
func list(names []string) string {
	const most = 8
	quoted := make([]string, 0, most+1)
	for _, name := range names[:min(most, len(names))] {
		quoted = append(quoted, quote(name))
	}
	if len(names) > most {
		quoted = append(quoted, fmt.Sprintf("and %d more", len(names)-most))
	}
	return strings.Join(quoted, ", ")
}
