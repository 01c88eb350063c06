// Package client reads explanations from Dashpot's HTTP API, at a URL or through port-forwards
// to the pods of an installation.
package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
)

// Client implements explain.Reader. Without Redis, the scaler and the adapter each know only
// their own workloads, so it merges the responses of both.
type Client struct {
	components []*component
}

// ForURL returns a client for the Dashpot at a URL. A timeout of 0 means none.
func ForURL(address string, tlsConfig *tls.Config, timeout time.Duration) (*Client, error) {
	base, err := url.Parse(address)
	if err != nil || base.Host == "" || (base.Scheme != "http" && base.Scheme != "https") || base.RawQuery+base.Fragment != "" {
		return nil, errors.New("must be the URL of Dashpot's HTTP port, such as http://localhost:8080")
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: tlsConfig, IdleConnTimeout: idleTimeout}
	e := newEndpoint(base.Redacted(), base.String(), transport, timeout)
	return &Client{components: []*component{{current: e}}}, nil
}

// Close closes the idle connections.
func (c *Client) Close() {
	for _, component := range c.components {
		component.close()
	}
}

// List implements explain.Reader. If only one component fails, the notice says so.
func (c *Client) List(ctx context.Context, filter explain.Filter) (explain.List, error) {
	query := url.Values{"namespace": {filter.Namespace}, "search": {filter.Search}}
	offset, limit := filter.Offset, filter.Limit
	if len(c.components) > 1 {
		// Any earlier row of one component can fall on the requested page of the merged list.
		if offset = 0; limit > 0 {
			limit += filter.Offset
		}
	}
	query.Set("offset", strconv.Itoa(offset))
	query.Set("limit", strconv.Itoa(limit))
	lists, errs := getAll[explain.List](ctx, c, "/v1/workloads?"+query.Encode())
	if len(lists) == 0 {
		return explain.List{}, errors.Join(errs...)
	}
	list := lists[0]
	for _, other := range lists[1:] {
		list = merge(list, other)
	}
	list.Workloads = list.Workloads[min(filter.Offset-offset, len(list.Workloads)):]
	if filter.Limit > 0 {
		list.Workloads = list.Workloads[:min(filter.Limit, len(list.Workloads))]
	}
	for _, err := range errs {
		list.Notice = strings.TrimSpace(list.Notice + " Workloads may be missing: " + err.Error())
	}
	return list, nil
}

// merge keeps the newer row of a workload that is in both lists.
func merge(a, b explain.List) explain.List {
	rows := slices.Concat(a.Workloads, b.Workloads)
	slices.SortStableFunc(rows, func(x, y explain.Summary) int { return cmp.Or(compareIDs(x.ID, y.ID), y.At.Compare(x.At)) })
	rows = slices.CompactFunc(rows, func(x, y explain.Summary) bool { return x.ID == y.ID })
	problems := slices.DeleteFunc(slices.Clone(rows), func(s explain.Summary) bool { return !s.Problem })
	others := slices.DeleteFunc(rows, func(s explain.Summary) bool { return s.Problem })
	merged := explain.List{Workloads: slices.Concat(problems, others), Notice: cmp.Or(a.Notice, b.Notice)}
	switch n, received := len(merged.Workloads), len(a.Workloads)+len(b.Workloads); {
	case received == a.Total+b.Total:
		merged.Total, merged.Problems = n, len(problems)
	case n < received: // a common row means a common Redis, so each list counts all workloads
		merged.Total, merged.Problems = max(a.Total, b.Total, n), max(a.Problems, b.Problems, len(problems))
	default:
		merged.Total, merged.Problems = a.Total+b.Total, a.Problems+b.Problems
	}
	return merged
}

func compareIDs(a, b explain.ID) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind))
}

// Explain implements explain.Reader. Sentences use the UTC offset that loc has at that time.
func (c *Client) Explain(ctx context.Context, id explain.ID, at time.Time, loc *time.Location) (explain.Report, error) {
	query := url.Values{"kind": {id.Kind}, "tz": {utcOffset(time.Now(), loc)}}
	if !at.IsZero() {
		query.Set("at", at.UTC().Format(time.RFC3339Nano))
		query.Set("tz", utcOffset(at, loc))
	}
	return getNewest(ctx, c, workloadPath(id)+"?"+query.Encode(), func(r explain.Report) (explain.ID, time.Time) {
		return r.ID, r.At
	})
}

// Series implements explain.Reader.
func (c *Client) Series(ctx context.Context, id explain.ID, loc *time.Location) (explain.Series, error) {
	query := url.Values{"kind": {id.Kind}, "tz": {utcOffset(time.Now(), loc)}}
	return getNewest(ctx, c, workloadPath(id)+"/history?"+query.Encode(), func(s explain.Series) (explain.ID, time.Time) {
		if len(s.Samples) == 0 {
			return s.ID, time.Time{}
		}
		return s.ID, s.Samples[len(s.Samples)-1].At
	})
}

func utcOffset(at time.Time, loc *time.Location) string { return at.In(loc).Format("-07:00") }

func workloadPath(id explain.ID) string {
	return "/v1/workloads/" + url.PathEscape(id.Namespace) + "/" + url.PathEscape(id.Name)
}

// getNewest returns the most recent of the components' responses about one workload.
func getNewest[T any](ctx context.Context, c *Client, path string, describe func(T) (explain.ID, time.Time)) (T, error) {
	var none T
	found, errs := getAll[T](ctx, c, path)
	if i := slices.IndexFunc(errs, func(err error) bool { return errors.Is(err, explain.ErrAmbiguous) }); i >= 0 {
		return none, errs[i]
	}
	if len(found) == 0 {
		return none, errors.Join(errs...)
	}
	newest := found[0]
	for _, other := range found[1:] {
		id, at := describe(newest)
		otherID, otherAt := describe(other)
		if id.Kind != otherID.Kind {
			return none, fmt.Errorf("%w: %s is both a %s and a %s", explain.ErrAmbiguous, id.Name, id.Kind, otherID.Kind)
		}
		if otherAt.After(at) {
			newest = other
		}
	}
	return newest, nil
}

// getAll sends a request to all components at once. It returns equal errors only once.
func getAll[T any](ctx context.Context, c *Client, path string) (found []T, failed []error) {
	results, errs := make([]T, len(c.components)), make([]error, len(c.components))
	var group sync.WaitGroup
	for i, component := range c.components {
		group.Go(func() { errs[i] = component.get(ctx, path, &results[i]) })
	}
	group.Wait()
	for i, err := range errs {
		if err == nil {
			found = append(found, results[i])
		} else {
			failed = append(failed, err)
		}
	}
	return found, slices.CompactFunc(failed, func(a, b error) bool { return a.Error() == b.Error() })
}
