package trace

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/tidwall/gjson"
)

var errNotRange = errors.New("this JSON is not the response to a Prometheus range query: save the output of /api/v1/query_range, or use CSV")

// readJSON reads a response of /api/v1/query_range, its data, or the bare result that promtool prints.
func readJSON(text string, o *Options) (*Trace, error) {
	if err := checkJSON(text); err != nil {
		return nil, err
	}
	result := gjson.Parse(text)
	if message := result.Get("error"); message.Exists() {
		return nil, fmt.Errorf("this is an error response, not data: %s", quote(message.String()))
	}
	for _, key := range []string{"data", "result"} {
		if inner := result.Get(key); inner.Exists() {
			result = inner
		}
	}
	var matrix model.Matrix
	if err := json.Unmarshal([]byte(result.Raw), &matrix); err != nil {
		return nil, errNotRange
	}
	switch {
	case len(matrix) == 0:
		return nil, errors.New("the query returned no series: check it and its time range")
	case len(matrix) > maxSeries:
		return nil, errManyValues
	}
	series := make([]Series, len(matrix))
	for i, stream := range matrix {
		if stream == nil || len(stream.Values) == 0 {
			return nil, errNotRange
		}
		series[i].Name = stream.Metric.String()
		if len(stream.Metric) == 0 {
			series[i].Name = "value"
		}
		if err := series[i].appendPairs(stream.Values); err != nil {
			return nil, err
		}
	}
	return fromPrometheus(series, gridStep(series), o)
}

func checkJSON(text string) error {
	err := json.Unmarshal([]byte(text), &struct{}{})
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		line := 1 + strings.Count(text[:syntax.Offset], "\n")
		return fmt.Errorf("line %d: %w: a JSON trace is one complete response of /api/v1/query_range", line, err)
	}
	return nil
}

// gridStep returns the step of a range query, of which all intervals are multiples. It is 0 for raw samples.
func gridStep(series []Series) time.Duration {
	var intervals []time.Duration
	for _, s := range series {
		intervals = append(intervals, sampleIntervals(s.Samples)...)
	}
	if len(intervals) == 0 {
		return 0
	}
	step := slices.Min(intervals)
	if step < time.Second || slices.ContainsFunc(intervals, func(d time.Duration) bool { return d%step != 0 }) {
		return 0
	}
	return step
}

// appendPairs adds samples whose times count from 1970.
func (s *Series) appendPairs(pairs []model.SamplePair) error {
	for _, pair := range pairs {
		if pair.Timestamp < 0 || pair.Timestamp > 1000*lastEpoch {
			return fmt.Errorf("the timestamp %s is not a Unix time in seconds", pair.Timestamp)
		}
		value := float64(pair.Value)
		if math.IsInf(value, 0) {
			value = math.NaN()
		}
		s.Samples = append(s.Samples, Sample{At: time.Duration(pair.Timestamp) * time.Millisecond, Value: value})
	}
	return nil
}

// fromPrometheus builds a trace from series that each have a sample.
func fromPrometheus(series []Series, step time.Duration, o *Options) (*Trace, error) {
	if o.Events {
		return nil, errors.New("--events needs a CSV or TSV file: Prometheus returns samples")
	}
	zone, err := o.location()
	if err != nil {
		return nil, err
	}
	if series, err = selectSeries(series, o.Columns); err != nil {
		return nil, err
	}
	first, last := noLimit, time.Duration(0)
	for _, s := range series {
		for _, sample := range s.Samples {
			first, last = min(first, sample.At), max(last, sample.At)
		}
	}
	if last-first > maxLength {
		return nil, fmt.Errorf("the limit is %d years: query a shorter range", maxYears)
	}
	t := &Trace{Start: time.Unix(0, int64(first)).In(zone)}
	if err := t.setSeries(series, first, sampling{step: step, maxGap: o.MaxGap}); err != nil {
		return nil, err
	}
	return t, nil
}
