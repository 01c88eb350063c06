package trace

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"
)

const (
	header = "time,jobs\n"
	row1   = "2024-03-15T10:00:00Z,1.5\n"
	row2   = "2024-03-15T10:01:00Z,2000\n"
	row3   = "2024-03-15T10:02:00Z,0\n"
	body   = row1 + row2 + row3
	clean  = header + body
	result = "jobs: 0=1.5 60=2000 120=0; end 180"
)

func replace(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

// spellings are files with the content of clean.
func spellings() map[string]string {
	tabs := replace(clean, ",", "\t")
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(tabs)
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte(clean))
	w.Close()
	return map[string]string{
		"clean":                 clean,
		"tabs":                  tabs,
		"UTF-16":                utf16,
		"gzip":                  zipped.String(),
		"Windows-1252":          "\xdcbersicht\n" + clean,
		"pipes":                 replace(clean, ",", " | "),
		"spaces":                replace(clean, ",", "   "),
		"spaces in the time":    "date time jobs\n" + replace(body, "T", " ", "Z,", " "),
		"decimal comma":         replace(clean, ",", ";", ".", ",", "2000", "2.000"),
		"quoted decimal comma":  replace(clean, "1.5", `"1,5"`),
		"thousands":             replace(clean, "2000", `"2,000"`),
		"BOM and sep":           "\ufeffsep=;\r\n" + replace(clean, ",", ";", "\n", "\r\n"),
		"quoted":                "\"time\",\"jobs\"\n" + replace(body, "2024", `"2024`, ",", `", "`, "\n", "\"\n"),
		"carriage returns":      replace(clean, "\n", "\r"),
		"no final newline":      strings.TrimSpace(clean),
		"titles":                "Queue \"jobs\"; weekly\nExported,2024-04-01\n\n" + clean,
		"date as a title":       "2024-04-01,\n" + clean,
		"title with a digit":    "7 days of load\n" + clean,
		"units row":             header + "UTC,count\n" + body,
		"comments":              "# 5\" disks\n" + header + "# start\n" + row1 + "# more\n" + row2 + row3,
		"commented header":      "# " + clean,
		"row numbers under #":   "#," + header + "1," + row1 + "2," + row2 + "3," + row3,
		"row numbers":           "," + header + "0," + row1 + "1," + row2 + "2," + row3,
		"empty rows":            "\n" + header + "\n" + row1 + ",\n  \n" + row2 + row3 + "\n\n",
		"unsorted":              header + row3 + row1 + row2,
		"repeated row":          clean + row2,
		"repeated header":       header + row1 + header + row2 + row3,
		"total":                 clean + "Total,2001.5\n(3 rows)\n",
		"trailing delimiters":   replace(clean, "\n", ",,\n"),
		"text column":           "queue," + header + replace(body, "2024", "a;b,2024"),
		"date and time columns": "Date,Time,jobs\n" + replace(body, "T", ",", "Z", ""),
		"time last":             "jobs,time\n1.5,1710496800\n2000,1710496860\n0,1710496920\n",
		"day beside Unix time":  "date,ts,jobs\n2024-03-15,1710496800,1.5\n2024-03-15,1710496860,2000\n2024-03-15,1710496920,0\n",
		"Grafana series rows":   "Series;Time;Value\n" + replace(body, "2024", "jobs;2024", ",", ";"),
		"Grafana formatted":     "\"Time\",\"jobs\"\n2024-03-15 10:00:00,1.50\n2024-03-15 10:01:00,2 K\n2024-03-15 10:02:00,0\n",
		"promtool":              `[ {"metric":{"__name__":"jobs"},"values":[[1710496800,"1.5"],[1710496860,"2000"],[1710496920,"0"]]}]`,
	}
}

func TestSpellingsGiveTheSameTrace(t *testing.T) {
	for name, text := range spellings() {
		t.Run(name, func(t *testing.T) {
			got := mustRead(t, text, "")
			wantTrace(t, got, result)
			wantStart(t, got, "2024-03-15T10:00:00Z")
		})
	}
}

func TestErrors(t *testing.T) {
	for _, c := range []struct{ name, text, flags, where, fix string }{
		{"empty", " \n", "", "load.csv: ", "empty"},
		{"header only", header, "", "line 1", "no row has a time"},
		{"one row", header + row1, "", "load.csv", "two different times"},
		{"spreadsheet", "PK\x03\x04...", "", "spreadsheet", "CSV"},
		{"binary", "PAR1\x00\x00", "", "not UTF-8", "CSV"},
		{"login page", "<!DOCTYPE html>", "", "HTML", "CSV"},
		{"broken gzip", "\x1f\x8bxx", "", "decompress", "EOF"},
		{"bad time", header + row1 + "soon,3\n" + row3, "", `line 3: "soon"`, "--time-column"},
		{"bad first time", header + "soon,3\n" + body, "", `line 2: "soon"`, "--time-column"},
		{"bad first time without header", "2024-03-1O,3\n" + body, "", "line 1", "is not a time"},
		{"truncated", clean + "2024-03", "", "line 5", "is not a time"},
		{"no such day", clean + "2024-02-30T00:00:00Z,1\n", "", "line 5", "not a valid time"},
		{"mistyped year", clean + "2042-03-15T10:03:00Z,1\n", "", "lines 2 and 5", "5 years"},
		{"bad value", "title\n\n" + replace(clean, "2000", "#DIV/0!"), "", `line 5: "#DIV/0!" in column "jobs"`, "--column"},
		{"unquoted decimal comma", replace(clean, "1.5", "1,5"), "", "line 2", "quotes"},
		{"open quote", clean + "2024-03-15T10:03:00Z,\"1\n" + row3, "", "line 5", "quotes"},
		{"ambiguous number", "t;a\n0;1.234\n60;5\n", "", `line 2: "1.234"`, "--decimal-mark"},
		{"ambiguous relative time", "t;a\n0;1\n1,200;5\n", "", `line 3: "1,200"`, "--decimal-mark"},
		{"mixed marks", "t;a\n0;1.5\n60;2,5\n", "", "line 3", "--decimal-mark"},
		{"mixed units", "t,a\n0,5 kg\n60,2 lb\n", "", "line 3", "Formatted data"},
		{"ambiguous date", "t,a\n01/02/2024 10:00,1\n01/02/2024 10:01,1\n", "", "line 2", "--date-order"},
		{"ambiguous year", "t,a\n24/02/13 10:00,1\n24/02/13 10:01,1\n", "", "line 2", "--date-order"},
		{"mixed date orders", "t,a\n13/02/2024,1\n02/14/2024,1\n", "", "line 3", "--date-order"},
		{"zone abbreviation", replace(clean, "Z", " CST"), "", "line 2", "--time-zone"},
		{"offset in some rows", clean + "2024-03-15 10:03:00,1\n", "", "line 5", "--time-zone"},
		{"relative in some rows", clean + "180,1\n", "", "line 5", "relative time"},
		{"spreadsheet dates", "time,a\n45366.5,1\n45366.6,2\n", "", "line 2", "--time-unit excel"},
		{"wrong unit", "time,a\n1710496800000,1\n1710496860000,2\n", "--time-unit s", "line 2", "--time-unit"},
		{"midnight without dates", "time,a\n23:59:00,1\n00:00:00,2\n", "", "line 3", "add dates"},
		{"two time columns", "created,finished\n2024-03-15 10:00,2024-03-15 10:05\n", "", "line 2", "--time-column"},
		{"values without times", "jobs\n5\n12\n7\n", "", "line 2", "--time-column"},
		{"two values at one time", clean + "2024-03-15T10:01:00Z,7\n", "", "lines 3 and 5", "--events"},
		{"only text at regular times", replace(clean, ",1.5", ",low", ",2000", ",high"), "", "line 2", "--events"},
		{"empty value column", "t,jobs\n0,\n7,\n100,\n", "", "no column has load values", "--column"},
		{"all missing", "t,jobs\n0,\n60,NaN\n", "--column jobs", "load.csv", "all values are missing"},
		{"unknown column", clean, "--column job", `--column "job"`, `"time", "jobs"`},
		{"time as a value", clean, "--column time", "is the time column", "--time-column"},
		{"bad date order", clean, "--date-order us", "--date-order", "dmy"},
		{"bad decimal mark", clean, "--decimal-mark x", "--decimal-mark", "comma"},
		{"bad time unit", clean, "--time-unit x", "--time-unit", "ms"},
		{"bad time zone", clean, "--time-zone Mars", "--time-zone", "Europe/Berlin"},
		{"events with a column", clean, "--events --column jobs", "--events", "--column"},
		{"JSON syntax", "{\n\"data\":,}", "", "line 2", "query_range"},
		{"JSON error", `{"status":"error","error":"parse error"}`, "", "error response", "parse error"},
		{"JSON instant query", `{"data":{"result":[{"metric":{},"value":[1,"1"]}]}}`, "", "not the response", "query_range"},
		{"JSON without series", `{"data":{"result":[]}}`, "", "no series", "time range"},
		{"JSON in milliseconds", `[{"values":[[1710496800000,"1"]]}]`, "", "1710496800000", "seconds"},
		{"JSON as events", spellings()["promtool"], "--events", "--events", "CSV"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Read(strings.NewReader(c.text), "load.csv", options(t, strings.Fields(c.flags)...))
			wantError(t, err, c.where, c.fix)
		})
	}
}

func TestLoad(t *testing.T) {
	path := filepath.Join(t.TempDir(), "load.csv")
	os.WriteFile(path, []byte(clean), 0o600)
	for _, file := range []string{path, "-"} {
		o := options(t, "--trace", file)
		got, err := o.Load(t.Context(), strings.NewReader(clean))
		if err != nil || !o.Given() {
			t.Fatalf("--trace %s: given %v, error %v", file, o.Given(), err)
		}
		wantTrace(t, got, result)
	}
	if o := options(t); o.Given() {
		t.Error("a trace is given without flags")
	}
	for flags, want := range map[string]string{
		"":                           "no trace",
		"--trace " + path + "x":      "no such file",
		"--trace - --prometheus url": "not both",
		"--query up":                 "needs --prometheus",
		"--trace - --since 2d":       "read whole",
	} {
		o := options(t, strings.Fields(flags)...)
		_, err := o.Load(t.Context(), strings.NewReader(clean))
		wantError(t, err, want)
	}
}

// emptyLines never ends.
type emptyLines struct{}

func (emptyLines) Read(p []byte) (int, error) {
	return copy(p, bytes.Repeat([]byte{'\n'}, len(p))), nil
}

func TestLimits(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "sparse.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	file.Truncate(maxBytes + 1)
	_, err = Read(file, "large", Options{})
	wantError(t, err, "1 GiB")
	if offset, _ := file.Seek(0, io.SeekCurrent); offset != 0 {
		t.Errorf("read %d bytes of a file above the limit", offset)
	}
	_, err = io.ReadAll(&limitedReader{r: strings.NewReader("ab"), bytes: maxBytes - 1})
	wantError(t, err, "1 GiB")
	_, err = Read(emptyLines{}, "endless", Options{})
	wantError(t, err, "20 million lines")
	wide := "t" + strings.Repeat(",a", maxSeries) + "\n0" + strings.Repeat(",1", maxSeries) + "\n"
	_, err = Read(strings.NewReader(wide+strings.Repeat("\n", maxValues/maxSeries)), "wide", Options{})
	wantError(t, err, "40 million values")
}

func FuzzRead(f *testing.F) {
	for _, text := range spellings() {
		f.Add(text, uint8(0))
	}
	for _, c := range shapes {
		f.Add(c.text, uint8(0))
	}
	choices := []Options{
		{}, {Events: true}, {Columns: []string{"2"}, TimeColumn: "1"}, {SeriesColumn: "1"}, {MaxGap: time.Minute},
		{TimeUnit: "excel", TimeZone: "Europe/Berlin"}, {DateOrder: "ymd", DecimalMark: "comma", TimeUnit: "d"},
	}
	f.Fuzz(func(t *testing.T, text string, choice uint8) {
		got, err := Read(strings.NewReader(text), "fuzz", choices[int(choice)%len(choices)])
		if err != nil {
			return
		}
		if (len(got.Series) > 0) == (len(got.Events) > 0) || got.Length <= 0 || !slices.IsSorted(got.Events) {
			t.Fatalf("invalid trace: %s", describe(got))
		}
		if n := len(got.Events); n > 0 && (got.Events[0] != 0 || got.Events[n-1] >= got.Length) {
			t.Fatalf("event outside the trace: %s", describe(got))
		}
		for _, s := range got.Series {
			for i, sample := range s.Samples {
				if i == 0 && sample.At != 0 || i > 0 && sample.At <= s.Samples[i-1].At || sample.At >= got.Length || math.IsInf(sample.Value, 0) {
					t.Fatalf("invalid sample %d: %s", i, describe(got))
				}
			}
		}
	})
}

// BenchmarkRead reports the time per row, which stays level if reading is linear.
func BenchmarkRead(b *testing.B) {
	start := time.Date(2024, 3, 15, 0, 0, 0, 0, time.UTC)
	for _, kind := range []string{"samples", "events"} {
		for _, rows := range []int{100_000, 1_000_000} {
			b.Run(fmt.Sprint(kind, "/", rows), func(b *testing.B) {
				text := []byte(header)
				for i := range rows {
					at := time.Duration(i) * 15 * time.Second
					if kind == "events" {
						at = time.Duration(i*100+i*i%97) * time.Millisecond
					}
					text = fmt.Appendf(start.Add(at).AppendFormat(text, time.RFC3339Nano), ",%d.5\n", i%1000)
				}
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					if _, err := Read(bytes.NewReader(text), kind, Options{Events: kind == "events"}); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*rows), "ns/row")
			})
		}
	}
}
