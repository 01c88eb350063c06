package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
)

const (
	// chunkPoints is below Prometheus's limit of 11,000 points per series and request.
	chunkPoints = 10_000
	// requestTimeout is above Prometheus's default query timeout of two minutes.
	requestTimeout = 150 * time.Second
)

func (o *Options) loadPrometheus(ctx context.Context) (*Trace, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	whole, err := o.queryRange()
	if err != nil {
		return nil, err
	}
	client, err := o.newRangeClient()
	if err != nil {
		return nil, err
	}
	series := make([]Series, len(o.Queries))
	for i, query := range o.Queries {
		if series[i], err = client.read(ctx, query, whole); err != nil {
			return nil, fmt.Errorf("--query %s: %w", quote(query), err)
		}
	}
	t, err := fromPrometheus(series, whole.Step, o)
	if err != nil {
		return nil, fmt.Errorf("--query: %w", err)
	}
	if t.Length < whole.End.Sub(whole.Start) {
		t.note("Prometheus has data only from %s to %s.", t.Start.Format(time.RFC3339), t.Start.Add(t.Length).Format(time.RFC3339))
	}
	t.Notes = append(t.Notes, client.warnings...)
	return t, nil
}

// queryRange returns the times of the first and last sample. They are multiples of the step, because query
// frontends round to those.
func (o *Options) queryRange() (v1.Range, error) {
	since, step, end := cmp.Or(o.Since, defaultSince), cmp.Or(o.Step, defaultStep), time.Now()
	if o.Until != "" {
		var err error
		if end, err = time.Parse(time.RFC3339, o.Until); err != nil {
			return v1.Range{}, fmt.Errorf("--until is %q: write it as 2024-01-31T12:00:00Z", o.Until)
		}
	}
	switch points := int(since / step); {
	case len(o.Queries) == 0:
		return v1.Range{}, errors.New("--prometheus needs --query, such as --query 'sum(queue_length)'")
	case step < time.Millisecond || points < 2:
		return v1.Range{}, fmt.Errorf("--since %s must be at least twice --step %s", model.Duration(since), model.Duration(step))
	case since > maxLength || points > maxValues/len(o.Queries):
		return v1.Range{}, fmt.Errorf("the limit is %d years and %d million values: shorten --since or raise --step", maxYears, maxValues/1_000_000)
	default:
		end = time.UnixMilli(end.UnixMilli() - end.UnixMilli()%step.Milliseconds())
		return v1.Range{Start: end.Add(-time.Duration(points-1) * step), End: end, Step: step}, nil
	}
}

// rangeClient reads long ranges in chunks.
type rangeClient struct {
	api      v1.API
	warnings []string
}

// headerClient adds headers before the HTTP client sees a request, so that it drops credentials on a redirect to
// another host.
type headerClient struct {
	api.Client
	header http.Header
}

// Do implements api.Client.
func (c headerClient) Do(ctx context.Context, r *http.Request) (*http.Response, []byte, error) {
	for name, values := range c.header {
		r.Header[name] = values
	}
	return c.Client.Do(ctx, r)
}

func (o *Options) newRangeClient() (*rangeClient, error) {
	// The error of url.Parse would repeat a password.
	address, err := url.Parse(o.Prometheus)
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" {
		return nil, errors.New("--prometheus must be a URL such as http://localhost:9090")
	}
	header := http.Header{}
	for _, line := range o.Headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok {
			return nil, errors.New("--prometheus-header must have the form 'Name: value'")
		}
		header.Add(strings.TrimSpace(name), strings.TrimSpace(value))
	}
	if o.TokenFile != "" {
		token, err := os.ReadFile(o.TokenFile)
		if err != nil {
			return nil, fmt.Errorf("--prometheus-token-file: %w", err)
		}
		header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	client, err := api.NewClient(api.Config{Address: o.Prometheus})
	if err != nil {
		return nil, fmt.Errorf("--prometheus: %w", err)
	}
	return &rangeClient{api: v1.NewAPI(headerClient{client, header})}, nil
}

// read returns the values of a query. Its labels may change over time, as long as there is one value at a time.
func (c *rangeClient) read(ctx context.Context, query string, whole v1.Range) (Series, error) {
	series := Series{Name: query}
	for chunk := whole; !chunk.Start.After(whole.End); chunk.Start = chunk.End.Add(whole.Step) {
		steps := min(chunkPoints-1, int(whole.End.Sub(chunk.Start)/whole.Step))
		chunk.End = chunk.Start.Add(time.Duration(steps) * whole.Step)
		matrix, err := c.readChunk(ctx, query, chunk)
		if err != nil {
			return Series{}, err
		}
		seen := map[model.Time]model.Metric{}
		for _, stream := range matrix {
			for _, pair := range stream.Values {
				if other, ok := seen[pair.Timestamp]; ok {
					return Series{}, fmt.Errorf("the result has several series, such as %s and %s: combine them with sum(), or select one by its labels", other, stream.Metric)
				}
				seen[pair.Timestamp] = stream.Metric
			}
			if err := series.appendPairs(stream.Values); err != nil {
				return Series{}, err
			}
		}
	}
	if len(series.Samples) == 0 {
		return Series{}, fmt.Errorf("no data from %s to %s: check the metric name, its labels and --since",
			whole.Start.UTC().Format(time.RFC3339), whole.End.UTC().Format(time.RFC3339))
	}
	return series, nil
}

func (c *rangeClient) readChunk(ctx context.Context, query string, chunk v1.Range) (model.Matrix, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	value, warnings, _, err := c.api.QueryRange(ctx, query, chunk)
	if err != nil {
		return nil, withHint(err)
	}
	for _, warning := range warnings {
		if note := "Prometheus warns: " + warning; !slices.Contains(c.warnings, note) {
			c.warnings = append(c.warnings, note)
		}
	}
	matrix, ok := value.(model.Matrix)
	if !ok || slices.Contains(matrix, nil) {
		return nil, errors.New("the response is not a range of samples: check that --prometheus is the base URL of a Prometheus API")
	}
	return matrix, nil
}

func withHint(err error) error {
	failure, ok := errors.AsType[*v1.Error](err)
	switch {
	case !ok:
		return fmt.Errorf("no response from --prometheus: %w", err)
	case failure.Type == v1.ErrClient && (strings.HasSuffix(failure.Msg, "401") || strings.HasSuffix(failure.Msg, "403")):
		return fmt.Errorf("%w: pass --prometheus-token-file, or put user:password@ in the URL", err)
	case failure.Type == v1.ErrClient && strings.HasSuffix(failure.Msg, "404"), failure.Type == v1.ErrBadResponse:
		return fmt.Errorf("%w: check that --prometheus is the base URL of a Prometheus API, without /api/v1", err)
	}
	return err
}
