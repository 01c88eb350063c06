package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
)

const (
	// idleTimeout closes a connection before the pod or a load balancer does.
	idleTimeout = 20 * time.Second
	// maxResponseBytes is several times the list of 20,000 workloads.
	maxResponseBytes = 128 << 20
)

// component is the scaler or the adapter. It uses one pod until a connection to it fails.
type component struct {
	// next finds a ready pod, if possible not the named one. It is nil for a fixed URL.
	next func(ctx context.Context, failed string) (*endpoint, error)

	mu      sync.Mutex
	current *endpoint
	failed  string
}

func (c *component) get(ctx context.Context, path string, result any) error {
	for retried := false; ; retried = true {
		e, err := c.endpoint(ctx)
		if err != nil {
			return err
		}
		err = e.get(ctx, path, result)
		if _, failed := errors.AsType[connectionError](err); !failed || c.next == nil || errors.Is(ctx.Err(), context.Canceled) {
			return err
		}
		c.discard(e)
		if retried || ctx.Err() != nil {
			return err
		}
	}
}

func (c *component) endpoint(ctx context.Context) (e *endpoint, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == nil {
		c.current, err = c.next(ctx, c.failed)
	}
	return c.current, err
}

func (c *component) discard(e *endpoint) {
	e.client.CloseIdleConnections()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current == e { // a concurrent request may have replaced it
		c.current, c.failed = nil, e.name
	}
}

func (c *component) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current != nil {
		c.current.client.CloseIdleConnections()
	}
}

// endpoint is the HTTP port of one Dashpot pod, or a URL.
type endpoint struct {
	name, base string
	client     *http.Client
}

func newEndpoint(name, base string, transport *http.Transport, timeout time.Duration) *endpoint {
	return &endpoint{name, strings.TrimSuffix(base, "/"), &http.Client{
		Transport: transport, Timeout: timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// connectionError is a failure that another pod might not have.
type connectionError struct{ error }

func (e connectionError) Unwrap() error { return e.error }

// lookupError has the server's text, and wraps an error of package explain.
type lookupError struct {
	text string
	kind error
}

func (e lookupError) Error() string { return e.text }
func (e lookupError) Unwrap() error { return e.kind }

func (e *endpoint) get(ctx context.Context, path string, result any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, e.base+path, http.NoBody)
	if err != nil {
		return fmt.Errorf("create a request for %s: %w", e.name, err)
	}
	response, err := e.client.Do(request)
	if denied, ok := errors.AsType[deniedError](err); ok {
		return denied
	}
	if failure, ok := errors.AsType[*url.Error](err); ok {
		err = failure.Err // the URL of a port-forward would mislead
	}
	if err != nil {
		return connectionError{fmt.Errorf("connect to %s: %w", e.name, err)}
	}
	defer response.Body.Close() //nolint:errcheck // only read
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return connectionError{fmt.Errorf("read the response of %s: %w", e.name, err)}
	}
	if response.StatusCode != http.StatusOK {
		return e.failure(response, body)
	}
	if err := json.Unmarshal(body, result); err != nil {
		return fmt.Errorf("invalid response from %s: %w; check that this is Dashpot's HTTP port", e.name, err)
	}
	return nil
}

func (e *endpoint) failure(response *http.Response, body []byte) error {
	var failure struct {
		Error string `json:"error"`
	}
	switch err := json.Unmarshal(body, &failure); {
	case err != nil || failure.Error == "":
		return fmt.Errorf("%s responded with %s: %.200s; check that this is Dashpot's HTTP port",
			e.name, response.Status, strings.Join(strings.Fields(string(body)), " "))
	case response.StatusCode == http.StatusNotFound && strings.HasPrefix(failure.Error, "no such resource"):
		return fmt.Errorf("%s does not serve /v1/workloads; upgrade Dashpot to the version of this command", e.name)
	case response.StatusCode == http.StatusNotFound:
		return lookupError{failure.Error, explain.ErrNotFound}
	case response.StatusCode == http.StatusConflict:
		return lookupError{failure.Error, explain.ErrAmbiguous}
	}
	return fmt.Errorf("%s: %s", e.name, failure.Error)
}
