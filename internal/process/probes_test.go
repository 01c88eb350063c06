package process

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
)

func get(t *testing.T, handler http.Handler, target string) (int, string) {
	t.Helper()
	recorder := httptest.NewRecorder()
	handler.ServeHTTP(recorder, httptest.NewRequest(http.MethodGet, target, http.NoBody))
	return recorder.Code, recorder.Body.String()
}

func TestProbes(t *testing.T) {
	var cluster, store error
	probes := NewProbes(Check{"start", func(context.Context) error { return errors.New("not begun") }})
	mux := http.NewServeMux()
	probes.Register(mux)
	steps := []struct {
		name   string
		change func()
		ready  int
		text   string
	}{
		{"the start", func() {}, 503, "start: not begun"},
		{"nothing is there", func() {
			cluster, store = errors.New("not synced"), errors.New("refused")
			probes.Replace(
				Check{"cluster", func(context.Context) error { return cluster }},
				Once(Check{"store", func(context.Context) error { return store }}))
		}, 503, "cluster: not synced\nstore: refused"},
		{"the cluster comes", func() { cluster = nil }, 503, "store: refused"},
		{"the store comes", func() { store = nil }, 200, "ok"},
		{"the store goes: answers come from memory", func() { store = errors.New("refused") }, 200, "ok"},
		{"the cluster goes", func() { cluster = errors.New("forbidden") }, 503, "cluster: forbidden"},
		{"the cluster is back", func() { cluster = nil }, 200, "ok"},
		{"the end", probes.Drain, 503, "shutting down"},
	}
	for _, step := range steps {
		step.change()
		if code, text := get(t, mux, "/readyz"); code != step.ready || strings.TrimSpace(text) != step.text {
			t.Errorf("%s: readyz %d %q; want %d %q", step.name, code, text, step.ready, step.text)
		}
		if code, _ := get(t, mux, "/healthz"); code != 200 {
			t.Errorf("%s: healthz %d; nothing but the process itself may restart it", step.name, code)
		}
	}
}

func TestReadyEndsAHungCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		probes := NewProbes(Check{"store", func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}})
		started := time.Now()
		if err := probes.Ready(t.Context()); !errors.Is(err, context.DeadlineExceeded) || time.Since(started) >= time.Second {
			t.Errorf("%v after %v; want the deadline before the kubelet's own", err, time.Since(started))
		}
	})
}

// A Redis that is away is one line, however often it is asked and whatever the attempts
// say; what it answers is another.
func TestAwaitTellsACauseOnce(t *testing.T) {
	stopped := redistest.Start(t)
	stopped.Kill()
	answering := redistest.Start(t, redistest.WithArgs("--requirepass", "secret")).Addr()
	synctest.Test(t, func(t *testing.T) {
		var stores []Records
		store := func(url string) Check {
			// The connection is a real one, to which 50 ms may be too long on a busy machine.
			opened, err := redisstore.Open(url, redisstore.Options{Instance: "test", Timeout: 10 * time.Second})
			if err != nil {
				t.Fatal(err)
			}
			records := Records{opened, opened}
			stores = append(stores, records)
			return records.Check()
		}
		away := store(stopped.URL())
		probes := NewProbes()
		var out bytes.Buffer
		ready := make(chan bool, 1)
		for i, step := range []struct {
			name   string
			checks []Check
			want   string // of the one line; empty for none
		}{
			{"Redis is away", []Check{away}, "connection refused"},
			{"the cluster too", []Check{{"cluster", func(context.Context) error { return errors.New("not listed") }}, away}, "cluster: not listed"},
			{"Redis knows another password", []Check{store("redis://:wrong@" + answering)}, "store: ping Redis: WRONGPASS"},
			{"Redis is away again", []Check{away}, "store: ping Redis"},
			{"Redis answers", []Check{store("redis://:secret@" + answering)}, ""},
		} {
			out.Reset()
			probes.Replace(step.checks...)
			if i == 0 {
				go func() { ready <- probes.Await(t.Context(), NewLogger(&out, slog.LevelInfo, "text")) }()
			}
			time.Sleep(time.Minute)
			synctest.Wait()
			if got, lines := out.String(), strings.Count(out.String(), "\n"); (step.want == "") != (lines == 0) || lines > 1 || !strings.Contains(got, step.want) {
				t.Errorf("%s: %d lines in a minute, of %q; want one of %q", step.name, lines, got[:min(len(got), 1000)], step.want)
			}
		}
		if !<-ready {
			t.Error("Redis answers, and the process is not ready")
		}
		for _, records := range stores {
			_ = records.Close()
		}
		time.Sleep(time.Minute) // go-redis dials on in the background until it sees that it is closed
	})
}

// What waits for its Redis since it has started is told by nothing else.
func TestServing(t *testing.T) {
	probes, metrics := NewProbes(), NewMetrics()
	metrics.ShowServing(probes.Serving)
	want := func(when, value string) {
		if _, text := get(t, metrics.Handler(), "/metrics"); !strings.Contains(text, "\ndashpot_serving "+value+"\n") {
			t.Errorf("%s: dashpot_serving is not %s", when, value)
		}
	}
	want("before it is awaited", "0")
	probes.Await(t.Context(), slog.New(slog.DiscardHandler))
	want("ready", "1")
	probes.Drain()
	want("ending", "0")
}

func TestStartupWaitsForCheckSlowerThanProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		probes := NewProbes(Once(Check{"store", func(ctx context.Context) error {
			time.Sleep(5 * probeTimeout)
			return ctx.Err()
		}}))
		ctx, cancel := context.WithCancel(t.Context())
		defer time.AfterFunc(time.Hour, cancel).Stop()
		if !probes.Await(ctx, slog.New(slog.DiscardHandler)) || probes.Ready(ctx) != nil {
			t.Error("the process never became ready")
		}
	})
}
