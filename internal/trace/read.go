package trace

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// The limits bound the memory and time that one trace takes.
const (
	maxBytes  = 1 << 30
	maxLines  = 20_000_000
	maxValues = 40_000_000
	maxSeries = 1000
	maxYears  = 5
	maxLength = maxYears * 366 * 24 * time.Hour
)

var (
	errTooLarge   = fmt.Errorf("the limit is %d GiB: export a shorter time range or fewer columns", maxBytes>>30)
	errManyLines  = fmt.Errorf("the limit is %d million lines: export a shorter time range, or counts per interval", maxLines/1_000_000)
	errManyValues = fmt.Errorf("the limit is %d series and %d million values: export less, or select columns with --column", maxSeries, maxValues/1_000_000)
)

// Read reads a CSV, TSV or Prometheus JSON file, which may be compressed with gzip. Errors start with name.
func Read(r io.Reader, name string, o Options) (*Trace, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	t, err := read(r, &o)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return t, nil
}

func read(r io.Reader, o *Options) (*Trace, error) {
	text, err := readText(r)
	if err != nil {
		return nil, err
	}
	switch start := strings.TrimSpace(text); {
	case start == "":
		return nil, errors.New("the trace is empty")
	case strings.HasPrefix(strings.TrimLeft(start, "[ \t\r\n"), "{"):
		return readJSON(text, o)
	case start[0] == '<':
		return nil, errors.New("this is HTML or XML: a trace is CSV, TSV or Prometheus JSON")
	}
	return readCSV(text, o)
}

// readText returns the whole input as UTF-8 with line feeds, because a late row can settle how to read an early one.
func readText(r io.Reader) (string, error) {
	var text strings.Builder
	if file, ok := r.(fs.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			if info.Size() > maxBytes {
				return "", errTooLarge
			}
			text.Grow(int(info.Size()))
		}
	}
	r, err := decode(r)
	if err != nil {
		return "", err
	}
	if _, err := io.Copy(&text, &limitedReader{r: r}); err != nil {
		return "", err
	}
	s := strings.TrimPrefix(text.String(), "\ufeff")
	if !strings.Contains(s, "\n") {
		if strings.Count(s, "\r") > maxLines {
			return "", errManyLines
		}
		s = strings.ReplaceAll(s, "\r", "\n")
	}
	if !utf8.ValidString(s) {
		// Excel on Windows saves CSV in this encoding.
		return charmap.Windows1252.NewDecoder().String(s)
	}
	return s, nil
}

// decode undoes gzip and UTF-16, and refuses other binary files.
func decode(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	if magic, _ := in.Peek(2); string(magic) == "\x1f\x8b" {
		unzipped, err := gzip.NewReader(in)
		if err != nil {
			return nil, fmt.Errorf("decompress: %w", err)
		}
		in = bufio.NewReader(unzipped)
	}
	start, err := in.Peek(512)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case bytes.HasPrefix(start, []byte("\xff\xfe")), bytes.HasPrefix(start, []byte("\xfe\xff")):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Reader(in), nil
	case bytes.HasPrefix(start, []byte("PK\x03\x04")):
		return nil, errors.New("this is a spreadsheet or ZIP archive: save the data as CSV")
	case bytes.IndexByte(start, 0) >= 0:
		return nil, errors.New("this is not UTF-8 text: save the data as CSV in UTF-8")
	}
	return in, nil
}

// limitedReader fails as soon as the input exceeds a limit, before anything is parsed.
type limitedReader struct {
	r            io.Reader
	bytes, lines int
}

func (l *limitedReader) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	l.bytes += n
	l.lines += bytes.Count(p[:n], []byte{'\n'})
	switch {
	case l.bytes > maxBytes:
		return 0, errTooLarge
	case l.lines > maxLines:
		return 0, errManyLines
	}
	return n, err
}
