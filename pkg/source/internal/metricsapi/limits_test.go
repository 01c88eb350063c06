package metricsapi

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// A gzip stream of 32 MiB of zeros is read to the
// limit of an answer, and no further.
func TestDecompressionBomb(t *testing.T) {
	var bomb bytes.Buffer
	packer := gzip.NewWriter(&bomb)
	if _, err := io.CopyN(packer, zeros{}, 32<<20); err != nil {
		t.Fatal(err)
	}
	if err := packer.Close(); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Accept-Encoding") != "gzip" {
			t.Error("it is not asked for in gzip, so this tests nothing")
		}
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(bomb.Bytes())
	}))
	t.Cleanup(server.Close)
	before := sourcetest.Allocated()
	got := sourcetest.ReadTrigger(t, newTable(t), "metrics-api", values{"url": server.URL, "valueLocation": "jobs", "targetValue": "5"})
	if got.Err == nil || !strings.Contains(got.Err.Error(), "the response is longer than 2097152 bytes") {
		t.Errorf("got %v, want it too long", got)
	}
	if grown := sourcetest.Allocated() - before; grown > 24<<20 {
		t.Errorf("%d MiB were allocated", grown>>20)
	}
}

type zeros struct{}

func (zeros) Read(into []byte) (int, error) { clear(into); return len(into), nil }

// laughs are lines of YAML each of which has the one before ten times.
func laughs(lines int) string {
	var text strings.Builder
	text.WriteString("a0: &a0 [lol,lol,lol,lol,lol,lol,lol,lol,lol,lol]\n")
	for i := 1; i < lines; i++ {
		fmt.Fprintf(&text, "a%d: &a%d [%s]\n", i, i, strings.TrimSuffix(strings.Repeat(fmt.Sprintf("*a%d,", i-1), 10), ","))
	}
	return text.String()
}

// Ten lines that stand for ten thousand million words are not expanded.
func TestYAMLBomb(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, laughs(10)) }))
	t.Cleanup(server.Close)
	before := sourcetest.Allocated()
	got := sourcetest.ReadTrigger(t, newTable(t), "metrics-api", values{"url": server.URL, "format": "yaml", "valueLocation": "a0", "targetValue": "5"})
	if got.Err == nil || !strings.Contains(got.Err.Error(), "points to a list") {
		t.Errorf("got %v, want a list", got)
	}
	if grown := sourcetest.Allocated() - before; grown > 256<<20 {
		t.Errorf("%d MiB were allocated", grown>>20)
	}
}

// An answer that only opens, in each of the formats.
func TestNestingBomb(t *testing.T) {
	for format, opening := range map[string]string{formatJSON: "[", formatYAML: "[", formatXML: "<a>", formatPrometheus: "{"} {
		body := strings.Repeat(opening, (128<<10)/len(opening))
		got, err := find(format, httpsource.Response{Status: http.StatusOK, Body: []byte(body)}, "a")
		if err == nil {
			t.Errorf("%s: got %v, want an error", format, got)
		}
	}
}

// What is found is a number or none. GJSON reads the rest of the text for
// each level of a list, which took 13 s for 1 MiB of brackets, and four such answers at a time all
// the room that there is for parsing.
func TestNothingIsReadInLists(t *testing.T) {
	for body, want := range map[string]any{`{"a":[[1,2],[3]]}`: []any{}, `{"a":{"b":{"c":1}}}`: map[string]any{}} {
		if got, err := findJSON([]byte(body), "a"); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: found %v, %v; want %v", body, got, err, want)
		}
	}
}

// A series of 128 KiB took the parser 31 s.
func TestManyLabels(t *testing.T) {
	series := func(labels int) string {
		var text strings.Builder
		for i := range labels {
			fmt.Fprintf(&text, `l%d="",`, i)
		}
		equals := strings.Repeat("=", 1000)
		return "# " + equals + "\nqueries{sql=\"\\\"" + equals + "\"} 1\njobs{" + text.String() + "} 7\n"
	}
	for labels, want := range map[int]string{maxLabels: "7 <nil>", maxLabels + 1: "<nil> a series has more than 200 labels"} {
		found, err := find(formatPrometheus, httpsource.Response{Status: http.StatusOK, Body: []byte(series(labels))}, "jobs")
		if got := fmt.Sprint(found, " ", err); got != want {
			t.Errorf("%d labels: %s, want %s", labels, got, want)
		}
	}
}

func TestReadsLargeResponses(t *testing.T) {
	table := &driver.Registry{}
	defer table.Close()
	Register(table, httpsource.NewClient(sourcetest.Config()), nil)
	padding := strings.Repeat("x", 1200)
	for format, body := range map[string]string{
		formatPrometheus: strings.Repeat(`other{a="`+padding+"\"} 1\n", 10_000) + "# TYPE tasks gauge\ntasks_done 1\ntasks 12\n",
		formatJSON:       "{" + strings.Repeat(`"a":"`+padding+`",`, 1000) + `"tasks":12}`,
		formatYAML:       "a:\n" + strings.Repeat("- "+padding+"\n", 1000) + "tasks: 12",
	} {
		data := []byte(body)
		address := sourcetest.Serve(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(data) })
		before := sourcetest.Allocated()
		sourcetest.WantValue(t, table, sourcetest.Query(t, table, "metrics-api", api(values{"url": address, "format": format})), 12)
		if grown := sourcetest.Allocated() - before; format == formatPrometheus && grown > 2<<20 {
			t.Errorf("the page was not streamed: %d bytes allocated", grown)
		}
	}
}

func FuzzFilterKeepsTheValue(f *testing.F) {
	f.Add("# TYPE a gauge\na{b=\"cc\"} 1\r\na{b=\"c\"} 2\na{b=\"c\",d=\"\"} 3", `a{b="c"}`)
	f.Add(`{"a.b",c="\""} 1`, `{"a.b",c="\""}`)
	f.Fuzz(func(t *testing.T, page, location string) {
		want, err := findSeries([]byte(page), location)
		if err != nil {
			return
		}
		reduced, _ := seriesFilter(location).Reduce(strings.NewReader(page))
		if got, err := findSeries(reduced, location); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("got %v, %v, want %v", got, err, want)
		}
	})
}
