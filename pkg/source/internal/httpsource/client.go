package httpsource

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"

	"golang.org/x/sync/singleflight"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/connpool"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

const (
	// MaxInFlight is how many requests one replica has under way at one server, at most:
	// less than half of the 20 queries that Prometheus runs at a time.
	MaxInFlight = 8
	// MaxResponse is the longest answer that is read. One of one series has some 200 bytes.
	MaxResponse = 1 << 20
	// shortAnswer is how long an answer may be that nobody counts, longAnswers how many
	// others there may be for each that is looked at.
	shortAnswer, longAnswers = 64 << 10, 4
	// maxHeaders is how long an answer's headers may be, all together.
	maxHeaders = 64 << 10
	// maxRedirects is enough for http to https and a path to another.
	maxRedirects = 3
)

// Client holds the connections to all HTTP sources.
type Client struct {
	config  driver.Config
	flights singleflight.Group
	// pool has a client for each TLS setting: those share connections.
	pool *connpool.Pool[tlsconfig.Settings, *http.Client]
	// long has room for the answers that are longer than shortAnswer, and parsing for those
	// that are looked at.
	long, parsing chan struct{}
}

// NewClient returns a Client without connections.
func NewClient(config driver.Config) *Client {
	return &Client{
		config: config,
		pool: connpool.New(config.Idle,
			func(settings tlsconfig.Settings) (*http.Client, error) { return connectHTTP(settings, config.Dialer()) },
			(*http.Client).CloseIdleConnections,
		),
		long: make(chan struct{}, longAnswers*config.Parsing), parsing: make(chan struct{}, config.Parsing),
	}
}

// Get sends a request and decodes the response. An unsuccessful status is left to decode.
func (c *Client) Get(ctx context.Context, r Request, decode func(Response) scaling.Outcome) (scaling.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	server := r.Server.Value()
	client, release, err := c.pool.Acquire(server.tls)
	if err != nil {
		return scaling.Outcome{}, err
	}
	defer release()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.Base+r.Path.Value(), http.NoBody)
	if err != nil {
		return scaling.Outcome{}, failure.Classifier{Address: server.Base, Unknown: "the URL is invalid"}.Wrap(err)
	}
	request.Header = server.Header()
	response, err := client.Do(request)
	switch {
	case err != nil && ctx.Err() != nil:
		return scaling.Outcome{}, failure.NoResponse(ctx.Err())
	case err != nil:
		return scaling.Outcome{}, unreached(err, server)
	}
	defer func() { _ = response.Body.Close() }()
	answer := Response{Status: response.StatusCode}
	if to, err := response.Location(); err == nil && answer.Status < 400 {
		answer.moved = cmp.Or(away(request.URL, to), "too often")
	}
	var leave func()
	answer.Body, leave, err = c.readBody(ctx, response.Body)
	defer leave()
	switch {
	case err != nil && ctx.Err() != nil:
		return scaling.Outcome{}, failure.NoResponse(ctx.Err())
	case !answer.OK(): // which says enough, be the body what it may
	case err != nil:
		return scaling.Outcome{}, fmt.Errorf("the response is incomplete: %w", failure.Classifier{Address: server.Base, Unknown: "invalid HTTP encoding"}.Wrap(err))
	case len(answer.Body) > MaxResponse:
		return scaling.Outcome{}, fmt.Errorf("the response is longer than %d bytes", MaxResponse)
	}
	parsed, err := enter(ctx, c.parsing)
	if err != nil {
		return scaling.Outcome{}, err
	}
	defer parsed()
	return decode(answer), nil
}

// body reads an answer, of which it returns MaxResponse and one more bytes at most. All but a
// short one take room, until leave is called; leave is never nil.
func (c *Client) readBody(ctx context.Context, from io.Reader) (body []byte, leave func(), err error) {
	leave = func() {}
	body, err = io.ReadAll(io.LimitReader(from, shortAnswer))
	if err != nil || len(body) < shortAnswer {
		return body, leave, err
	}
	if leave, err = enter(ctx, c.long); err != nil {
		return body, leave, err
	}
	rest, err := io.ReadAll(io.LimitReader(from, MaxResponse+1-shortAnswer))
	return append(body, rest...), leave, err
}

// enter waits for room; leave, which is never nil, makes it free again.
func enter(ctx context.Context, room chan struct{}) (leave func(), err error) {
	select {
	case room <- struct{}{}:
		return func() { <-room }, nil
	case <-ctx.Done():
		return func() {}, failure.NoResponse(context.Cause(ctx))
	}
}

func connectHTTP(settings tlsconfig.Settings, dialer egress.Dialer) (*http.Client, error) {
	config, err := settings.Config()
	if err != nil {
		return nil, err
	}
	return &http.Client{CheckRedirect: sameServer, Transport: newTransport(config, dialer, http.ProxyFromEnvironment)}, nil
}

// sameServer follows a redirect within one host only, and not out of TLS: the headers go
// with it.
func sameServer(request *http.Request, via []*http.Request) error {
	if len(via) > maxRedirects || away(via[0].URL, request.URL) != "" {
		return http.ErrUseLastResponse
	}
	return nil
}

// unreached is the error of a request that failed, without the URL, which the query's
// name has, and which could have credentials.
func unreached(err error, server Server) error {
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
