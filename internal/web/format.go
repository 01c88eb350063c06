package web

import (
	"fmt"
	"html/template"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // the image may have no zone files
	"unicode"
	"unicode/utf8"

	"github.com/dashpot-project/dashpot/internal/explain"
)

// zoneCookie is set by the script, so that sentences have the browser's time.
const zoneCookie = "dashpot-zone"

// fieldLayout is that of a datetime-local input.
const fieldLayout = "2006-01-02T15:04:05"

// missing stands for an unknown number.
const missing = "–"

var functions = template.FuncMap{
	"number":   number,
	"replicas": replicas,
	"count":    func(n int) string { return group(strconv.Itoa(n)) },
	"sentence": sentence,
	"isCode":   isCode,
	"state":    stateName,
	"link":     func(id explain.ID) string { return link(id, "", time.Time{}) },
	"linkAt":   func(id explain.ID, at time.Time) string { return link(id, "", at) },
	"linkCSV":  func(id explain.ID) string { return link(id, "/history.csv", time.Time{}) },
	"clock":    func(t time.Time, zone *time.Location) string { return t.In(zone).Format("Jan 2, 15:04:05") },
}

// zone is the browser's time zone, or UTC.
func zone(r *http.Request) *time.Location {
	if cookie, err := r.Cookie(zoneCookie); err == nil {
		if location, err := time.LoadLocation(cookie.Value); err == nil {
			return location
		}
	}
	return time.UTC
}

// parseTime returns the zero time for an empty text.
func parseTime(text string, zone *time.Location) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	// The plus sign of an offset that was typed into a URL arrives as a space.
	if t, err := time.Parse(time.RFC3339, strings.Replace(text, " ", "+", 1)); err == nil {
		return t, nil
	}
	for _, layout := range []string{fieldLayout, "2006-01-02T15:04"} {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is not a time such as 2026-01-31T03:12:00Z", text)
}

func requestedID(r *http.Request) explain.ID {
	return explain.ID{Kind: r.URL.Query().Get("kind"), Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
}

func link(id explain.ID, suffix string, at time.Time) string {
	query := url.Values{}
	if id.Kind != "" {
		query.Set("kind", id.Kind)
	}
	if !at.IsZero() {
		query.Set("at", at.UTC().Format(time.RFC3339Nano))
	}
	return withQuery("/ui/"+url.PathEscape(id.Namespace)+"/"+url.PathEscape(id.Name)+suffix, query)
}

func withQuery(path string, query url.Values) string {
	return strings.TrimSuffix(path+"?"+query.Encode(), "?")
}

func number(v *float64) string {
	switch {
	case v == nil || math.IsNaN(*v):
		return missing
	case math.Abs(*v) < 1 || math.Abs(*v) >= 1e15:
		return strconv.FormatFloat(*v, 'g', 3, 64)
	}
	return group(strconv.FormatFloat(math.Round(*v*100)/100, 'f', -1, 64))
}

func replicas(n *int32) string {
	if n == nil {
		return missing
	}
	return group(strconv.Itoa(int(*n)))
}

// group separates the thousands of a decimal number.
func group(decimal string) string {
	whole, _, _ := strings.Cut(decimal, ".")
	for i := len(whole) - 3; i > strings.Count(whole, "-"); i -= 3 {
		decimal = decimal[:i] + "," + decimal[i:]
	}
	return decimal
}

// isCode reports whether a fix is YAML or a command.
func isCode(fix string) bool {
	return strings.Contains(fix, "\n") || strings.HasPrefix(fix, "kubectl ")
}

func sentence(text string) string {
	text = strings.TrimSuffix(text, ".") + "."
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

func stateName(state explain.State) string {
	switch state {
	case explain.ScalingUp:
		return "Scaling up"
	case explain.ScalingDown:
		return "Scaling down"
	case explain.CoolingDown:
		return "Cooling down"
	default:
		return string(state)
	}
}
