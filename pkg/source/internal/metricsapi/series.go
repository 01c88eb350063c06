package metricsapi

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// selector says which series of an exposition is meant: jobs{queue="a"}.
type selector struct {
	metric string
	labels map[string]string
	// inexact is set if an operator other than = was used.
	inexact bool
}

var errSelector = errors.New(`expected a metric name with optional labels, such as jobs{queue="a"}`)

// parseSelector parses a PromQL selector. Like KEDA, it treats every operator as =.
func parseSelector(text string) (*selector, error) {
	s := &selector{labels: map[string]string{}}
	name, rest, braces := strings.Cut(strings.TrimSpace(text), "{")
	s.metric = strings.TrimSpace(name)
	if s.metric != "" && !model.LegacyValidation.IsValidMetricName(s.metric) {
		return nil, errSelector
	}
	for closed := !braces; !closed; {
		var ok bool
		if rest, closed, ok = s.matcher(strings.TrimSpace(rest)); !ok {
			return nil, errSelector
		}
	}
	if s.metric == "" {
		return nil, errSelector
	}
	return s, nil
}

// matcher reads label="value", or the metric's name in quotes, with the comma or brace
// behind it; or the closing brace. It returns what follows, and whether the brace was
// closed.
func (s *selector) matcher(text string) (rest string, closed, ok bool) {
	if rest, ok = strings.CutPrefix(text, "}"); ok {
		return rest, true, strings.TrimSpace(rest) == ""
	}
	label, isQuoted, rest, ok := word(text)
	if !ok {
		return "", false, false
	}
	for _, operator := range []string{"!=", "=~", "!~"} {
		if value, found := strings.CutPrefix(rest, operator); found {
			rest, s.inexact = "="+value, true
			break
		}
	}
	if value, equal := strings.CutPrefix(rest, "="); equal {
		var quoted bool
		if value, quoted, rest, ok = word(strings.TrimSpace(value)); !ok || !quoted {
			return "", false, false
		}
		ok = s.add(label, value)
	} else {
		ok = isQuoted && s.add(model.MetricNameLabel, label)
	}
	rest, comma := strings.CutPrefix(rest, ",")
	return rest, false, ok && (comma || strings.HasPrefix(rest, "}"))
}

// add adds a label, which may stand there once.
func (s *selector) add(label, value string) bool {
	if label == model.MetricNameLabel {
		again := s.metric != ""
		s.metric = value
		return !again && value != ""
	}
	_, again := s.labels[label]
	s.labels[label] = value
	return !again
}

// word cuts a name or a quoted text off, and the white space behind it.
func word(text string) (word string, quoted bool, rest string, ok bool) {
	if text == "" {
		return "", false, "", false
	}
	if quote := text[0]; quote == '"' || quote == '\'' || quote == '`' {
		end := 1
		for end < len(text) && text[end] != quote {
			if text[end] == '\\' && quote != '`' {
				end++
			}
			end++
		}
		if end >= len(text) {
			return "", true, "", false
		}
		word, err := unquote(text[:end+1])
		return word, true, strings.TrimSpace(text[end+1:]), err == nil
	}
	end := strings.IndexFunc(text, func(r rune) bool { return !strings.ContainsRune(letters, r) })
	if end < 0 {
		end = len(text)
	}
	return text[:end], false, strings.TrimSpace(text[end:]), model.LegacyValidation.IsValidLabelName(text[:end])
}

const letters = "_0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// unquote reads Go's quoted texts, and those in single quotes.
func unquote(text string) (string, error) {
	if inside := text[1 : len(text)-1]; text[0] == '\'' {
		inside = strings.ReplaceAll(inside, `\'`, `'`)
		text = `"` + strings.ReplaceAll(inside, `"`, `\"`) + `"`
	}
	return strconv.Unquote(text)
}

// maxLabels is how many labels a series may have: with each, the parser looks at all of them again,
// and one series of 128 KiB took it 31 s.
const maxLabels = 200

// tooManyLabels reports whether any line is such a series.
func tooManyLabels(text []byte) bool {
	for line := range bytes.Lines(text) {
		if !bytes.HasPrefix(bytes.TrimLeft(line, " \t"), []byte("#")) && labelsOf(line) > maxLabels {
			return true
		}
	}
	return false
}

// labelsOf counts the = of a line that stand in no text.
func labelsOf(line []byte) (count int) {
	quoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '"':
			quoted = !quoted
		case c == '\\' && quoted:
			i++
		case c == '=' && !quoted:
			count++
		}
	}
	return count
}

// findSeries returns the value of the first matching series, as KEDA does.
func findSeries(body []byte, location string) (any, error) {
	s, err := parseSelector(location)
	if err != nil {
		return nil, err
	}
	return s.find(body)
}

func (s *selector) find(body []byte) (any, error) {
	text := bytes.ReplaceAll(body, []byte("\r\n"), []byte("\n"))
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n')
	}
	if tooManyLabels(text) {
		return nil, fmt.Errorf("a series has more than %d labels", maxLabels)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return nil, errFormat
	}
	var found []*dto.Metric
	for _, metric := range families[s.metric].GetMetric() {
		if s.finds(metric) {
			found = append(found, metric)
		}
	}
	switch {
	case len(found) == 0:
		return nil, errAbsent
	case len(found) > 1:
		value, err := number64(found[0])
		return firstOfSeveral{value}, err
	}
	return number64(found[0])
}

// finds reports whether a series has all the labels. One with an empty value may be
// absent.
func (s *selector) finds(metric *dto.Metric) bool {
	has := map[string]string{}
	for _, label := range metric.GetLabel() {
		has[label.GetName()] = label.GetValue()
	}
	for name, value := range s.labels {
		if has[name] != value {
			return false
		}
	}
	return true
}

func number64(metric *dto.Metric) (any, error) {
	switch {
	case metric.GetUntyped() != nil:
		return metric.GetUntyped().GetValue(), nil
	case metric.GetCounter() != nil:
		return metric.GetCounter().GetValue(), nil
	case metric.GetGauge() != nil:
		return metric.GetGauge().GetValue(), nil
	}
	return nil, errors.New("the series is a histogram or summary; select a gauge, counter or untyped metric")
}

// firstOfSeveral is the value of an ambiguous selector.
type firstOfSeveral struct{ value any }

// seriesFilter is a selector that reduces a metrics page.
type seriesFilter string

// Reduce keeps the first two lines that match the selector or fail to parse. Only lines that
// mention the metric are parsed.
func (f seriesFilter) Reduce(body io.Reader) ([]byte, error) {
	s, err := parseSelector(string(f))
	if err != nil {
		return nil, err
	}
	needles := [][]byte{[]byte(s.metric)}
	for _, value := range s.labels {
		if !strings.ContainsAny(value, "\\\"\n") { // otherwise it is escaped on the page
			needles = append(needles, []byte(value))
		}
	}
	var kept [][]byte
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		line := lines.Bytes()
		if len(kept) == 2 || slices.ContainsFunc(needles, func(n []byte) bool { return !bytes.Contains(line, n) }) {
			continue
		}
		if _, err := s.find(line); !errors.Is(err, errAbsent) {
			kept = append(kept, bytes.Clone(line))
		}
	}
	return bytes.Join(kept, []byte("\n")), lines.Err()
}
