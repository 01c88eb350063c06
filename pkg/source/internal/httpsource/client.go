package httpsource

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/connpool"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

const (
	// maxQueueTime is how long a request may wait for a connection before its timeout starts.
	maxQueueTime = 10 * time.Second
	maxHeaders   = 64 << 10
	maxRedirects = 10
)

// Client holds the connections to all HTTP sources.
type Client struct {
	config  driver.Config
	flights singleflight.Group
	pool    *connpool.Pool[tlsconfig.Settings, *http.Client]
	// servers limits the requests in flight, by base URL.
	servers *connpool.Pool[string, *semaphore.Weighted]
	tokens  *recent.Map[string, *oauth2.Token]
	tiers   []tier
	parsing *semaphore.Weighted
}

// NewClient returns a Client without connections.
func NewClient(config driver.Config) *Client {
	return &Client{
		config: config,
		pool: connpool.New(config.Idle, func(settings tlsconfig.Settings) (*http.Client, error) {
			secure, err := settings.Config()
			return &http.Client{CheckRedirect: checkRedirect, Transport: newTransport(secure, config, http.ProxyFromEnvironment)}, err
		}, (*http.Client).CloseIdleConnections),
		servers: connpool.New(config.Idle, func(string) (*semaphore.Weighted, error) {
			return semaphore.NewWeighted(int64(config.MaxConnections)), nil
		}, func(*semaphore.Weighted) {}),
		tokens:  recent.New[string, *oauth2.Token](config.Idle),
		tiers:   newTiers(int64(config.Parsing)),
		parsing: semaphore.NewWeighted(int64(config.Parsing)),
	}
}

// Close closes all connections. It is idempotent.
func (c *Client) Close() {
	c.pool.Close()
	c.servers.Close()
}

// MaxResponseBytes returns the configured size limit.
func (c *Client) MaxResponseBytes() int64 { return c.config.MaxResponseBytes }

// Get sends a request and decodes the response, whatever its status.
func (c *Client) Get(ctx context.Context, r Request, decode func(Response) scaling.Outcome) scaling.Outcome {
	slots, release, err := c.servers.Acquire(r.Server.Value().Base)
	if err != nil {
		return scaling.Outcome{Err: err}
	}
	defer release()
	var held permits
	defer held.release()
	queued, stop := context.WithTimeout(ctx, maxQueueTime)
	defer stop()
	if held.acquire(queued, slots) != nil {
		return scaling.Outcome{Err: fmt.Errorf("all %d connections to the server are busy; speed up its queries or raise --source-max-connections", c.config.MaxConnections)}
	}
	sent, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	response, err := c.exchange(sent, r, &held)
	switch {
	case err != nil && sent.Err() != nil:
		return scaling.Outcome{Err: failure.NoResponse(sent.Err())}
	case err != nil:
		return scaling.Outcome{Err: err}
	case held.acquire(ctx, c.parsing) != nil:
		return scaling.Outcome{Err: failure.NoResponse(ctx.Err())}
	}
	return decode(response)
}

func (c *Client) exchange(ctx context.Context, r Request, held *permits) (Response, error) {
	server := r.Server.Value()
	client, release, err := c.pool.Acquire(server.tls)
	if err != nil {
		return Response{}, err
	}
	defer release()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.Base+r.Path.Value(), http.NoBody)
	if err != nil {
		return Response{}, failure.New("the URL is invalid", err)
	}
	request.Header = server.Header()
	if err := c.authorize(ctx, client, server, request); err != nil {
		return Response{}, err
	}
	raw, err := client.Do(request)
	if err != nil {
		return Response{}, classify(err, server)
	}
	defer func() { _ = raw.Body.Close() }()
	response := Response{Status: raw.StatusCode, redirected: raw.Request != nil && leavesOrigin(request.URL, raw.Request.URL)}
	response.Body, err = c.readBody(ctx, http.MaxBytesReader(nil, raw.Body, c.config.MaxResponseBytes), r.Filter, held)
	switch {
	case err == nil, !response.OK() && ctx.Err() == nil: // the status is the better explanation
		return response, nil
	case errors.As(err, new(*http.MaxBytesError)):
		return response, fmt.Errorf("the response is longer than %d bytes; raise --source-max-response-bytes", c.config.MaxResponseBytes)
	case errors.Is(err, bufio.ErrTooLong):
		return response, errors.New("the response has a line longer than 1 MiB; check url and format")
	}
	return response, fmt.Errorf("the response is incomplete: %w", failure.Classifier{Address: server.Base, Unknown: "invalid HTTP encoding"}.Wrap(err))
}

// checkRedirect keeps headers and request bodies, which hold credentials, on the original host.
func checkRedirect(request *http.Request, via []*http.Request) error {
	foreign := leavesOrigin(via[0].URL, request.URL)
	if len(via) > maxRedirects || (foreign && request.Method != http.MethodGet) {
		return http.ErrUseLastResponse
	}
	if foreign {
		clear(request.Header)
	}
	return nil
}

func leavesOrigin(from, to *url.URL) bool {
	return !strings.EqualFold(to.Hostname(), from.Hostname()) || (from.Scheme == "https" && to.Scheme != "https")
}

// classify describes a failed request without its URL, which may hold credentials.
func classify(err error, server Server) error {
	var remote *net.OpError
	if errors.As(err, &remote) && server.tls.Cert == "" {
		// The type of an alert is not exported. 116 is certificate_required. Older servers
		// say 42, bad_certificate, which to a client that has sent none means the same.
		switch remote.Err.Error() {
		case tls.AlertError(116).Error(), tls.AlertError(42).Error():
			return failure.New("client certificate required; set authModes tls, cert and key", err)
		}
	}
	return failure.Classifier{Address: server.Base, Unknown: "invalid HTTP response, or headers over 64 KiB; check the scheme and port"}.Wrap(err)
}
