package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
)

func row(name string) explain.Summary {
	return explain.Summary{ID: explain.ID{Kind: "ScaledObject", Namespace: "shop", Name: name}, Problem: strings.HasSuffix(name, "!")}
}

// workloads serves pages of a list.
func workloads(rows ...explain.Summary) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		offset, _ := strconv.Atoi(r.FormValue("offset"))
		list := explain.List{Workloads: rows[min(offset, len(rows)):], Total: len(rows)}
		if limit, _ := strconv.Atoi(r.FormValue("limit")); limit > 0 {
			list.Workloads = list.Workloads[:min(limit, len(list.Workloads))]
		}
		for _, row := range rows {
			if row.Problem {
				list.Problems++
			}
		}
		json.NewEncoder(w).Encode(list)
	})
}

func respond(status int, body string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	})
}

func serve(t *testing.T, rows ...explain.Summary) *httptest.Server {
	t.Helper()
	server := httptest.NewServer(workloads(rows...))
	t.Cleanup(server.Close)
	return server
}

// over returns a client with one component per handler.
func over(t *testing.T, handlers ...http.Handler) *Client {
	t.Helper()
	all := &Client{}
	for _, handler := range handlers {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		c, err := ForURL(server.URL+"/", nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		all.components = append(all.components, c.components...)
	}
	return all
}

func names(list explain.List, err error) string {
	if err != nil {
		return err.Error()
	}
	var names []string
	for _, w := range list.Workloads {
		names = append(names, w.Name)
	}
	return fmt.Sprintf("%d/%d %v %s", list.Problems, list.Total, names, list.Notice)
}

func expect(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("got %q, want %q in it", got, part)
		}
	}
}

func TestListMergesPages(t *testing.T) {
	scaler, adapter := workloads(row("z!"), row("a"), row("c")), workloads(row("y!"), row("b"))
	for _, test := range []struct {
		handlers      []http.Handler
		offset, limit int
		want          string
	}{
		{[]http.Handler{scaler}, 1, 1, "1/3 [a]"},
		{[]http.Handler{scaler, adapter}, 0, 0, "2/5 [y! z! a b c]"},
		{[]http.Handler{scaler, adapter}, 1, 2, "2/5 [z! a]"},
		{[]http.Handler{scaler, adapter}, 3, 0, "2/5 [b c]"},
		{[]http.Handler{scaler, adapter}, 9, 2, "2/5 []"},
		{[]http.Handler{scaler, scaler}, 0, 0, "1/3 [z! a c]"},
		{[]http.Handler{scaler, scaler}, 1, 1, "1/3 [a]"},
		{[]http.Handler{scaler, respond(403, `{"error": "--decisions is off"}`)}, 1, 1, "1/3 [a] Workloads may be missing"},
	} {
		expect(t, names(over(t, test.handlers...).List(t.Context(), explain.Filter{Offset: test.offset, Limit: test.limit})), test.want)
	}
}

func TestListKeepsTheNewerRow(t *testing.T) {
	older, newer := row("a"), row("a")
	older.Problem, newer.At = true, time.Unix(1, 0)
	list, err := over(t, workloads(older), workloads(newer)).List(t.Context(), explain.Filter{})
	if err != nil || len(list.Workloads) != 1 || list.Workloads[0].Problem || list.Problems != 0 {
		t.Error(list, err)
	}
}

func TestExplainMerges(t *testing.T) {
	report := func(kind, clock string) http.Handler {
		return respond(200, fmt.Sprintf(`{"kind": %q, "name": "a", "at": "2026-01-01T%s:00Z", "headline": %[2]q}`, kind, clock))
	}
	older, newer := report("ScaledObject", "01:00"), report("ScaledObject", "02:00")
	missing, off := respond(404, `{"error": "nothing for a"}`), respond(403, `{"error": "--decisions is off"}`)
	for _, test := range []struct {
		scaler, adapter http.Handler
		want            string
		is              error
	}{
		{older, newer, "02:00", nil},
		{newer, older, "02:00", nil},
		{missing, older, "01:00", nil},
		{older, off, "01:00", nil},
		{missing, missing, "nothing for a", explain.ErrNotFound},
		{missing, off, "--decisions is off", explain.ErrNotFound},
		{older, report("StabilizedMetric", "01:00"), "both a ScaledObject and a StabilizedMetric", explain.ErrAmbiguous},
		{older, respond(409, `{"error": "two kinds"}`), "two kinds", explain.ErrAmbiguous},
	} {
		got, err := over(t, test.scaler, test.adapter).Explain(t.Context(), row("a").ID, time.Time{}, time.UTC)
		if !errors.Is(err, test.is) || strings.Count(fmt.Sprint(got.Headline, err), test.want) != 1 {
			t.Errorf("got %q and %v, want %q", got.Headline, err, test.want)
		}
	}
}

func TestRequests(t *testing.T) {
	c := over(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		json.NewEncoder(w).Encode(map[string]string{"notice": r.RequestURI})
	}))
	zone := time.FixedZone("", 2*3600)
	report, _ := c.Explain(t.Context(), row("a/b").ID, time.Date(2026, 1, 1, 3, 12, 0, 0, zone), zone)
	expect(t, report.Notice, "/v1/workloads/shop/a%2Fb?at=2026-01-01T01%3A12%3A00Z&kind=ScaledObject&tz=%2B02%3A00")
	series, _ := c.Series(t.Context(), row("a").ID, zone)
	expect(t, series.Notice, "/v1/workloads/shop/a/history?kind=ScaledObject&tz=%2B02%3A00")
	list, _ := c.List(t.Context(), explain.Filter{Namespace: "shop", Search: "a b"})
	expect(t, list.Notice, "/v1/workloads?", "namespace=shop", "search=a+b")
}

func TestUnexpectedResponses(t *testing.T) {
	for want, handler := range map[string]http.Handler{
		"upgrade Dashpot":              respond(404, `{"error": "no such resource: /v1/workloads"}`),
		"502 Bad Gateway: no upstream": respond(502, "no\nupstream"),
		"check that this is Dashpot's": respond(200, "<html>"),
		"responded with 307":           http.RedirectHandler("/login", http.StatusTemporaryRedirect),
		"--decisions is local":         respond(403, `{"error": "--decisions is local"}`),
	} {
		expect(t, names(over(t, handler).List(t.Context(), explain.Filter{})), want)
	}
}
