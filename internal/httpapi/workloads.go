package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/web"
)

// MountWorkloads adds /v1/workloads and the web page to a mux.
func MountWorkloads(mux *http.ServeMux, audience Audience, reader explain.Reader, log *slog.Logger) {
	a := &api{mux: http.NewServeMux(), audience: audience, log: log}
	routes := workloads{reader}
	a.handle("GET /v1/workloads", a.private(routes.list))
	a.handle("GET /v1/workloads/{namespace}/{name}", a.private(routes.explain))
	a.handle("GET /v1/workloads/{namespace}/{name}/history", a.private(routes.history))
	mux.Handle("/v1/workloads", a)
	mux.Handle("/v1/workloads/", a)

	page := web.New(reader, log)
	mux.Handle("GET /{$}", http.RedirectHandler("/ui/", http.StatusFound))
	mux.HandleFunc("/ui/", func(w http.ResponseWriter, r *http.Request) {
		if !audience.has(r) {
			http.Error(w, audience.denied("the page").Error(), http.StatusForbidden)
			return
		}
		page.ServeHTTP(w, r)
	})
}

type workloads struct{ reader explain.Reader }

func (h workloads) list(r *http.Request) (int, any, error) {
	offset, offsetErr := count(r, "offset")
	limit, limitErr := count(r, "limit")
	if err := cmp.Or(offsetErr, limitErr); err != nil {
		return 0, nil, err
	}
	list, err := h.reader.List(r.Context(), explain.Filter{Namespace: r.FormValue("namespace"), Search: r.FormValue("search"), Offset: offset, Limit: limit})
	return http.StatusOK, list, err
}

func (h workloads) explain(r *http.Request) (int, any, error) {
	id, loc, err := subject(r)
	if err != nil {
		return 0, nil, err
	}
	var at time.Time
	if text := signed(r, "at"); text != "" {
		if at, err = time.Parse(time.RFC3339, text); err != nil {
			return 0, nil, badParameter("at", text, "a time such as 2026-01-31T03:12:00Z")
		}
	}
	report, err := h.reader.Explain(r.Context(), id, at, loc)
	return http.StatusOK, report, withStatus(err)
}

func (h workloads) history(r *http.Request) (int, any, error) {
	id, loc, err := subject(r)
	if err != nil {
		return 0, nil, err
	}
	series, err := h.reader.Series(r.Context(), id, loc)
	return http.StatusOK, series, withStatus(err)
}

// subject returns the workload that a request names, and the time zone for its sentences.
func subject(r *http.Request) (id explain.ID, loc *time.Location, err error) {
	if id.Namespace, id.Name, err = object(r); err != nil {
		return id, nil, err
	}
	id.Kind = r.FormValue("kind")
	if !slices.Contains([]string{"", "scaledobject", "scaledjob", "stabilizedmetric"}, strings.ToLower(id.Kind)) {
		return id, nil, badParameter("kind", id.Kind, "ScaledObject, ScaledJob or StabilizedMetric")
	}
	zone, err := time.Parse("Z07:00", cmp.Or(signed(r, "tz"), "Z"))
	if err != nil {
		return id, nil, badParameter("tz", r.FormValue("tz"), "a UTC offset such as +02:00")
	}
	_, offset := zone.Zone()
	return id, time.FixedZone("", offset), nil
}

// signed returns a parameter whose unescaped + has become a space.
func signed(r *http.Request, name string) string {
	return strings.ReplaceAll(r.FormValue(name), " ", "+")
}

func count(r *http.Request, name string) (int, error) {
	n, err := strconv.Atoi(cmp.Or(r.FormValue(name), "0"))
	if err != nil || n < 0 {
		return 0, badParameter(name, r.FormValue(name), "a whole number, 0 or more")
	}
	return n, nil
}

func badParameter(name, value, want string) error {
	return problem{http.StatusBadRequest, fmt.Errorf("parameter %s is %.100q; it must be %s", name, value, want)}
}

func withStatus(err error) error {
	switch {
	case errors.Is(err, explain.ErrNotFound):
		return problem{http.StatusNotFound, err}
	case errors.Is(err, explain.ErrAmbiguous):
		return problem{http.StatusConflict, err}
	}
	return err
}
