package prometheus

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
)

type apiResponse struct {
	Status    string    `json:"status"`
	ErrorType string    `json:"errorType"`
	Error     string    `json:"error"`
	Warnings  []string  `json:"warnings"`
	Infos     []string  `json:"infos"`
	Data      *promData `json:"data"`
}

type promData struct {
	ResultType string          `json:"resultType"`
	Result     json.RawMessage `json:"result"`
}

// promSeries is one series of a vector: its value is a time and a number in a string.
type promSeries struct {
	Value     []any            `json:"value"`
	Histogram *json.RawMessage `json:"histogram"`
}

// promErrors are the types of errors that Prometheus has, and promReasons what it says of
// one that tells one cause from another.
var (
	promErrors  = []string{"bad_data", "canceled", "execution", "internal", "not_acceptable", "not_found", "timeout", "unavailable"}
	promReasons = []string{
		"parse error", "unclosed left parenthesis", "unexpected end of input", "no expression found in input",
		"unknown function with name", "unexpected character", "unknown escape sequence", "at least one non-empty matcher",
		"ranges only allowed for vector selectors", "expected type instant vector", "expected type range vector",
		"many-to-many matching not allowed", "found duplicate series for the match group", "multiple matches for labels",
		"vector cannot contain metrics with the same labelset", "load too many samples into memory",
		"invalid regular expression", "query timed out", "query was canceled",
	}
	// position is where in the query an error is, its line and character.
	position = regexp.MustCompile(`\b\d{1,3}:\d{1,5}: parse error\b`)
)

// failure returns the reported error, reduced to known phrases, or nil.
func (a apiResponse) failure() error {
	if a.Status != "error" && a.ErrorType == "" {
		return nil
	}
	kind := "unknown error type"
	if slices.Contains(promErrors, a.ErrorType) {
		kind = a.ErrorType
	}
	reasons := failure.KnownPhrases(promReasons, a.Error)
	if at := position.FindString(a.Error); at != "" {
		reasons[0] = at // which is the first of promReasons, and where
	}
	return errors.New(strings.TrimSuffix(kind+": "+strings.Join(reasons, ", "), ": "))
}

func (a apiResponse) remarks() string {
	switch {
	case len(a.Warnings) > 0:
		return "the response has warnings; run the query in Prometheus to see them"
	case len(a.Infos) > 0:
		return "the response has info annotations; run the query in Prometheus to see them"
	}
	return ""
}

// maxResponse is far above the size of one series, which is all that a query may return.
const maxResponse = 1 << 20

func (q promQuery) decode(a httpsource.Response) scaling.Outcome {
	if len(a.Body) > maxResponse {
		return scaling.Outcome{Err: errors.New("the response exceeds 1 MiB; aggregate the query to one series")}
	}
	if a.OK() {
		return decodeResponse(a, q.ignoreNull)
	}
	var parts apiResponse
	if err := json.Unmarshal(a.Body, &parts); err != nil { // a proxy's page, for one
		return scaling.Outcome{Err: a.StatusError(nil)}
	}
	return scaling.Outcome{Err: a.StatusError(parts.failure())}
}

// decodeResponse decodes a 2xx response. KEDA reads a matrix or unrelated JSON as 0. Here they
// are errors, because 0 would scale the workload down.
func decodeResponse(response httpsource.Response, ignoreNull bool) scaling.Outcome {
	var a apiResponse
	if err := json.Unmarshal(response.Body, &a); err != nil {
		return scaling.Outcome{Err: fmt.Errorf("not a Prometheus response: %s", response.Summary())}
	}
	if err := a.failure(); err != nil {
		return scaling.Outcome{Err: err}
	}
	if a.Data == nil {
		return scaling.Outcome{Err: fmt.Errorf("not a Prometheus response (no data field): %s", response.Summary())}
	}
	series, err := a.Data.vector()
	if err != nil {
		return scaling.Outcome{Err: err}
	}
	o := vectorValue(series, ignoreNull)
	if o.Err == nil {
		parts := slices.DeleteFunc([]string{a.remarks(), o.Note}, func(s string) bool { return s == "" })
		o.Note = strings.Join(parts, "; ")
	}
	return o
}

// vector is the result, if it is one. Servers that name no type mean one.
func (d promData) vector() ([]promSeries, error) {
	switch d.ResultType {
	case "vector", "":
	case "matrix":
		return nil, errors.New("the result is a matrix; remove the trailing range, such as [5m]")
	case "scalar":
		return nil, errors.New("the result is a scalar; write vector(…) around the query")
	case "string":
		return nil, errors.New("the result is a string, not a vector")
	default:
		return nil, errors.New("the result has an unknown type; expected a vector")
	}
	if len(d.Result) == 0 {
		return nil, errors.New("not a Prometheus response: its data has no result")
	}
	var series []promSeries
	if err := json.Unmarshal(d.Result, &series); err != nil {
		return nil, errors.New("not a vector: the result is not a list of series")
	}
	return series, nil
}

func vectorValue(series []promSeries, ignoreNull bool) scaling.Outcome {
	switch {
	case len(series) == 0:
		return null("no series", ignoreNull)
	case len(series) > 1:
		return scaling.Outcome{Err: errors.New("the query returned several series; aggregate them, for example with sum(…)")}
	case series[0].Histogram != nil:
		return scaling.Outcome{Err: errors.New("the series is a native histogram; apply a function such as histogram_quantile(…)")}
	case len(series[0].Value) == 0:
		return null("a series without a value", ignoreNull)
	case len(series[0].Value) == 1:
		return scaling.Outcome{Err: errors.New("not a sample: a time without a value")}
	}
	switch sample := series[0].Value[1].(type) {
	case nil:
		return null("null", ignoreNull)
	case string:
		return fromSample(sample, ignoreNull)
	default:
		return scaling.Outcome{Err: errors.New("not a sample: its value is not a number in a string")}
	}
}

func fromSample(sample string, ignoreNull bool) scaling.Outcome {
	value, err := strconv.ParseFloat(sample, 64)
	switch {
	case math.IsNaN(value):
		return null("NaN", ignoreNull)
	case math.IsInf(value, 1) && err == nil:
		return null("+Inf", ignoreNull)
	case math.IsInf(value, -1) && err == nil:
		return null("-Inf", ignoreNull)
	case err != nil:
		return scaling.Outcome{Err: errors.New("not a sample: its value is not numeric")}
	}
	return driver.NonNegative(value)
}

func null(what string, ignoreNull bool) scaling.Outcome {
	if !ignoreNull {
		return scaling.Outcome{Err: fmt.Errorf("%w: %s, and ignoreNullValues is false", scaling.ErrNoData, what)}
	}
	note := what + " counts as 0 because ignoreNullValues is true"
	if what == "+Inf" {
		note += "; if the query divides by zero, wrap the divisor in clamp_min(…, 1)"
	}
	return scaling.Outcome{Note: note}
}
