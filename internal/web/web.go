// Package web serves the read-only page that shows and explains decisions.
//
//	GET /ui/?q=WORDS&page=N                      workloads, problems first
//	GET /ui/NAMESPACE/NAME?kind=KIND&at=TIME     one workload
//	GET /ui/NAMESPACE/NAME/history.csv?kind=KIND its history
//
// The server renders every page. The script fetches the same URL again to update it.
package web

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/chart"
	"github.com/dashpot-project/dashpot/internal/explain"
)

const (
	timeout = 10 * time.Second
	policy  = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
)

var (
	//go:embed templates
	templates embed.FS
	//go:embed static/page.js
	script string
	//go:embed static/page.css
	style string
	//go:embed static/icon.svg
	icon string
)

type server struct {
	reader explain.Reader
	log    *slog.Logger
	pages  *template.Template
}

// New returns the handler of /ui/. The caller decides who may reach it.
func New(reader explain.Reader, log *slog.Logger) http.Handler {
	s := &server{reader, log, template.Must(template.New("").Funcs(functions).ParseFS(templates, "templates/*.html"))}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /ui/{$}", s.list)
	mux.HandleFunc("GET /ui/{namespace}/{name}", s.workload)
	mux.HandleFunc("GET /ui/{namespace}/{name}/history.csv", s.csv)
	// No namespace has an underscore in its name.
	mux.Handle("GET /ui/_static/page.js", static("text/javascript", chart.Script()+script))
	mux.Handle("GET /ui/_static/page.css", static("text/css", chart.Style()+style))
	mux.Handle("GET /ui/_static/icon.svg", static("image/svg+xml", icon))
	mux.HandleFunc("GET /ui/", func(w http.ResponseWriter, r *http.Request) {
		s.message(w, r, http.StatusNotFound, message{Title: "Page not found", Text: "There is no page at this address."})
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Referrer-Policy", "no-referrer")
		w.Header().Set("Cache-Control", "no-store")
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		mux.ServeHTTP(w, r.WithContext(ctx))
	})
}

func static(contentType, content string) http.HandlerFunc {
	tag := fmt.Sprintf(`"%.8x"`, sha256.Sum256([]byte(content)))
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", contentType+"; charset=utf-8")
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("ETag", tag)
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content))
	}
}

// frame is what every page has.
type frame struct {
	Title string
	Zone  *time.Location
}

// render buffers the page, so that a failure does not send half of it.
func (s *server) render(w http.ResponseWriter, status int, name string, view any) {
	var page bytes.Buffer
	if err := s.pages.ExecuteTemplate(&page, name, view); err != nil {
		s.log.Error("cannot render the web page", "template", name, "error", err)
		http.Error(w, "Cannot render the page. See the log of the Dashpot pod.", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = page.WriteTo(w) // the browser may be gone
}

// message is a page without data.
type message struct {
	Title, Text, Detail string
	Zone                *time.Location
	Choices             []explain.ID
}

func (s *server) message(w http.ResponseWriter, r *http.Request, status int, m message) {
	m.Zone = zone(r)
	s.render(w, status, "message.html", m)
}

// fail shows an error of the reader.
func (s *server) fail(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case errors.Is(err, explain.ErrNotFound):
		s.message(w, r, http.StatusNotFound, message{Title: "Workload not found", Text: sentence(err.Error())})
	case errors.Is(err, explain.ErrAmbiguous):
		s.chooseKind(w, r, requestedID(r))
	default:
		s.logFailure(r, err)
		s.message(w, r, http.StatusServiceUnavailable, message{
			Title: "Cannot read decisions", Text: "Check the log of the Dashpot pod and its connection to Redis.", Detail: err.Error(),
		})
	}
}

func (s *server) logFailure(r *http.Request, err error) {
	if !errors.Is(err, context.Canceled) {
		s.log.Warn("cannot read decisions for the web page", "pattern", r.Pattern, "error", err)
	}
}

func (s *server) chooseKind(w http.ResponseWriter, r *http.Request, id explain.ID) {
	list, err := s.reader.List(r.Context(), explain.Filter{Namespace: id.Namespace, Search: id.Name})
	m := message{Title: "Choose a kind", Text: fmt.Sprintf("Objects of several kinds are named %s/%s.", id.Namespace, id.Name)}
	if err != nil {
		m.Detail = err.Error()
	}
	for _, workload := range list.Workloads {
		if workload.Name == id.Name {
			m.Choices = append(m.Choices, workload.ID)
		}
	}
	s.message(w, r, http.StatusConflict, m)
}
