package web

import (
	"encoding/csv"
	"fmt"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dashpot-project/dashpot/internal/explain"
)

func (s *server) csv(w http.ResponseWriter, r *http.Request) {
	id := requestedID(r)
	series, err := s.reader.Series(r.Context(), id, time.UTC)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": id.Namespace + "-" + id.Name + ".csv"}))
	_ = csv.NewWriter(w).WriteAll(csvRows(series)) // the browser may be gone
}

func csvRows(series explain.Series) [][]string {
	rows := [][]string{csvHeader(series.Triggers)}
	for n, sample := range series.Samples {
		if n+1 < len(series.Samples) && series.Samples[n+1].At.Equal(sample.At) {
			continue // a trace has one row per time
		}
		row := []string{sample.At.UTC().Format(time.RFC3339Nano)}
		for i := range series.Triggers {
			row = append(row, csvNumber(valueOf(sample, i)))
		}
		rows = append(rows, append(row, csvNumber(orNaN(sample.Desired)), csvNumber(orNaN(sample.Decided)), csvNumber(orNaN(sample.Current))))
	}
	return rows
}

// csvHeader gives every column a name of its own.
func csvHeader(triggers []string) []string {
	header := []string{"time", "desired_replicas", "decided_replicas", "current_replicas"}
	for i, trigger := range triggers {
		trigger = csvText(trigger)
		if strings.HasSuffix(trigger, "_replicas") {
			trigger += " value" // dashpot simulate skips columns of replicas
		}
		name := trigger
		for n := 2; slices.Contains(header, name); n++ {
			name = fmt.Sprintf("%s %d", trigger, n)
		}
		header = slices.Insert(header, 1+i, name)
	}
	return header
}

// csvText keeps spreadsheets from running a name as a formula. Depending on its locale, a
// spreadsheet also starts a cell after a semicolon or a tab.
func csvText(text string) string {
	text = strings.TrimSpace(strings.Map(func(r rune) rune {
		if r == ';' || unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text))
	switch {
	case text == "":
		return "value"
	case strings.IndexAny(text, "=+-@＝＋－＠") == 0:
		return "'" + text
	}
	return text
}

func csvNumber(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return ""
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}
