package httpsource

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/connpool"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

// answering is a transport without a network, for the clock of a bubble.
type answering func(*http.Request) *http.Response

func (a answering) RoundTrip(r *http.Request) (*http.Response, error) { return a(r), nil }

// bounded returns a client that parses two responses at a time.
func bounded(answer answering) *Client {
	client := NewClient(driver.Config{Parsing: 2}.WithDefaults())
	client.pool = connpool.New(time.Minute, func(tlsconfig.Settings) (*http.Client, error) { return &http.Client{Transport: answer}, nil }, func(*http.Client) {})
	return client
}

// Of answers of many servers two are looked at at a time, and who
// waits for room waits no longer than his context.
func TestParsingIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clients := bounded(func(*http.Request) *http.Response {
			return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}
		})
		var parsing, worst, late atomic.Int32
		var reads sync.WaitGroup
		for i := range 10 {
			reads.Go(func() {
				at := unique.Make(Server{Base: fmt.Sprintf("http://host-%d", i)})
				ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
				defer cancel()
				err := clients.Get(ctx, Request{Server: at, Path: unique.Make("/"), Timeout: time.Minute}, func(Response) scaling.Outcome {
					worst.Store(max(worst.Load(), parsing.Add(1)))
					time.Sleep(time.Second)
					parsing.Add(-1)
					return scaling.Outcome{}
				}).Err
				if err != nil && err.Error() == failure.ErrTimeout.Error() {
					late.Add(1)
				} else if err != nil {
					t.Error(err)
				}
			})
		}
		reads.Wait()
		clients.Close()
		if worst.Load() != 2 || late.Load() != 2 { // two at a time begin at 0, 1, 2 and 3 s
			t.Errorf("%d were looked at at a time and %d came too late, want 2 and 2", worst.Load(), late.Load())
		}
	})
}

// Of those longer than 64 KiB eight are kept, four for each that
// is looked at. One that does not come to its end keeps its room, but from no short one.
func TestLongAnswersAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var held atomic.Int32
		clients := bounded(func(r *http.Request) *http.Response {
			body := &hanging{Reader: strings.NewReader("short"), r: r}
			if r.URL.Path == "/long" {
				body.Reader, body.hangs, body.held = strings.NewReader(strings.Repeat("x", smallBody+1)), true, &held
			}
			return &http.Response{StatusCode: http.StatusOK, Body: body}
		})
		get := func(path string) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			err := clients.Get(ctx, Request{Server: unique.Make(Server{Base: "http://host"}), Path: unique.Make(path), Timeout: time.Minute}, func(Response) scaling.Outcome { return scaling.Outcome{} }).Err
			return err
		}
		var reads sync.WaitGroup
		for range 20 {
			reads.Go(func() {
				if err := get("/long"); err == nil || err.Error() != failure.ErrTimeout.Error() {
					t.Errorf("got %v from a server that hangs", err)
				}
			})
		}
		synctest.Wait()
		if held.Load() != 8 {
			t.Errorf("%d long answers are kept, want 8", held.Load())
		}
		if err := get("/short"); err != nil {
			t.Errorf("a short answer: %v", err)
		}
		reads.Wait()
		clients.Close()
	})
}

// hanging is a body that, where it hangs, has no end before its request.
type hanging struct {
	*strings.Reader

	r     *http.Request
	hangs bool
	held  *atomic.Int32
}

func (h *hanging) Read(into []byte) (int, error) {
	if h.hangs && h.Len() == 0 {
		h.held.Add(1)
		<-h.r.Context().Done()
		return 0, h.r.Context().Err()
	}
	return h.Reader.Read(into)
}

func (h *hanging) Close() error { return nil }

func TestTimeoutStartsWhenTheRequestIsSent(t *testing.T) {
	for _, tt := range []struct {
		name             string
		queries, want    int32
		latency, timeout time.Duration
	}{
		{"slow source", 1, 1, 4 * time.Second, 10 * time.Second},
		{"many queries", 100, 100, 500 * time.Millisecond, 600 * time.Millisecond},
		{"queue limit", 100, 64, 6 * time.Second, 7 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := bounded(func(r *http.Request) *http.Response {
				time.Sleep(tt.latency)
				if r.Context().Err() != nil {
					t.Errorf("%s: the request timed out", tt.name)
				}
				return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}
			})
			defer client.Close()
			request := Request{Server: unique.Make(Server{Base: "http://host"}), Path: unique.Make("/"), Timeout: tt.timeout}
			ctx, cancel := context.WithTimeout(t.Context(), request.Budget())
			defer cancel()
			var served atomic.Int32
			var reads sync.WaitGroup
			for range tt.queries {
				reads.Go(func() {
					got := client.Get(ctx, request, func(Response) scaling.Outcome { served.Add(1); return scaling.Outcome{} })
					if got.Err != nil && !strings.Contains(got.Err.Error(), "--source-max-connections") {
						t.Errorf("%s: %v", tt.name, got.Err)
					}
				})
			}
			if reads.Wait(); served.Load() != tt.want {
				t.Errorf("%s: %d served, want %d", tt.name, served.Load(), tt.want)
			}
		})
	}
}
