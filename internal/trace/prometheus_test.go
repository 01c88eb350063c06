package trace

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/prometest"
)

// until is Unix time 1710496800.
const until = "--until=2024-03-15T10:00:00Z"

// startPrometheus returns a server and its address with credentials.
func startPrometheus(t *testing.T) (server *prometest.Server, address string) {
	t.Helper()
	server = prometest.Start(t, prometest.WithBasicAuth())
	return server, strings.Replace(server.URL(), "://", "://"+prometest.User+":"+prometest.Password+"@", 1)
}

func TestRealPrometheus(t *testing.T) {
	server, address := startPrometheus(t)
	mustLoad := func(t *testing.T, args ...string) *Trace {
		t.Helper()
		o := options(t, append([]string{"--prometheus", address}, args...)...)
		got, err := o.Load(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}

	t.Run("each point of a range above the point limit arrives once", func(t *testing.T) {
		for since, points := range map[string]int{"7d": 40_320, "150000s": chunkPoints, "150015s": chunkPoints + 1} {
			got := mustLoad(t, until, "--since", since, "--query", "vector(time())")
			samples := got.Series[0].Samples
			if len(samples) != points || got.Length != time.Duration(points)*defaultStep || samples[points-1].Value != 1710496800 {
				t.Fatalf("--since %s: %d samples over %s", since, len(samples), got.Length)
			}
			for i, s := range samples {
				if s.At != time.Duration(i)*defaultStep || s.Value != float64(got.Start.Add(s.At).Unix()) {
					t.Fatalf("--since %s: sample %d is %v", since, i, s)
				}
			}
			wantNote(t, got, "")
		}
	})
	t.Run("absent points are gaps", func(t *testing.T) {
		got := mustLoad(t, until, "--since=4m", "--step=1m", "--query=vector(time()%120)>0", "--query=2")
		wantTrace(t, got, "vector(time()%120)>0: 0=60 60=NaN 120=60 180=NaN; 2: 0=2 60=2 120=2 180=2; end 240")
		wantStart(t, got, "2024-03-15T09:57:00Z")
	})
	t.Run("labels may change", func(t *testing.T) {
		got := mustLoad(t, until, "--since=2m", "--step=1m",
			`--query=label_replace(vector(time()%120)>0,"pod","a","","") or label_replace(vector(time()%120)==0,"pod","b","","")`)
		got.Series[0].Name = "pods"
		wantTrace(t, got, "pods: 0=60 60=0; end 120")
	})
	t.Run("scraped data is shorter than the range", func(t *testing.T) {
		server.Set("jobs", 7)
		server.Await("jobs offset 1s", "7")
		got := mustLoad(t, "--since=1h", "--step=200ms", "--query=jobs")
		if first := got.Series[0].Samples[0]; first != (Sample{Value: 7}) {
			t.Errorf("first sample = %v", first)
		}
		wantNote(t, got, "has data only from")
	})
}

func TestRealPrometheusErrors(t *testing.T) {
	server, address := startPrometheus(t)
	for _, c := range []struct{ flags, want string }{
		{"", "needs --query"},
		{"--query=sum(", "parse error"},
		{"--query=nothing", "no data from"},
		{`--query=vector(1)or(label_replace(vector(2),"pod","a","",""))`, "sum()"},
		{"--query=1 --since=10s", "at least twice"},
		{"--query=1 --since=1y --step=100ms", "raise --step"},
		{"--query=1 --until=today", "--until"},
		{"--query=1 --prometheus-header=tenant", "Name: value"},
		{"--query=1 --prometheus=prometheus:9090", "must be a URL"},
		{"--query=1 --prometheus=" + server.URL(), "--prometheus-token-file"},
		{"--query=1 --prometheus=" + address + "/api/v1", "base URL"},
	} {
		o := options(t, append([]string{"--prometheus", address}, strings.Fields(c.flags)...)...)
		_, err := o.Load(t.Context(), nil)
		if wantError(t, err, c.want); strings.Contains(fmt.Sprint(err), prometest.Password) {
			t.Errorf("the error has the password: %v", err)
		}
	}
}

func TestHeadersWarningsAndFailureOfALaterChunk(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer abc" || r.Header.Get("X-Scope-Orgid") != "shop" {
			t.Errorf("headers = %v", r.Header)
		}
		if requests.Add(1) > 3 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		fmt.Fprintf(w, `{"status":"success","warnings":["partial"],"data":{"resultType":"matrix","result":[{"values":[[%s,"1"]]}]}}`, r.FormValue("start"))
	}))
	defer server.Close()
	token := filepath.Join(t.TempDir(), "token")
	os.WriteFile(token, []byte("abc\n"), 0o600)
	o := options(t, "--prometheus", server.URL, "--query=jobs", "--since=20000s", "--step=1s",
		"--prometheus-token-file", token, "--prometheus-header", "X-Scope-OrgID: shop")

	got, err := o.Load(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	wantTrace(t, got, "jobs: 0=1 1=NaN 10000=1; end 10001")
	if n := strings.Count(strings.Join(got.Notes, ""), "partial"); n != 1 {
		t.Errorf("notes = %q, want the warning once", got.Notes)
	}

	_, err = o.Load(t.Context(), nil)
	wantError(t, err, `--query "jobs"`, "502")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := o.Load(ctx, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("error after cancellation = %v", err)
	}
}
