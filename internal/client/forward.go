package client

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	legacystream "k8s.io/apimachinery/pkg/util/httpstream" //nolint:staticcheck // spdy.Upgrader returns its type
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

// forwardTo opens one port-forward per HTTP connection. Unlike kubectl, it listens on no local
// port, through which other users of the machine could reach the pod.
func forwardTo(config *rest.Config, p pod) *endpoint {
	scheme := "http"
	if p.tls {
		scheme = "https"
	}
	// --decisions=local requires this host name.
	return newEndpoint(p.String(), scheme+"://localhost", &http.Transport{
		DialContext:     func(context.Context, string, string) (net.Conn, error) { return dial(config, p) },
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // the API server vouches for the pod, whose certificate is for its Service
		IdleConnTimeout: idleTimeout,
	}, config.Timeout)
}

func dial(config *rest.Config, p pod) (net.Conn, error) {
	dialer, err := newDialer(config, p)
	if err != nil {
		return nil, fmt.Errorf("prepare the port-forward: %w", err)
	}
	tunnel, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	if err != nil {
		return nil, fmt.Errorf("port-forward: %w", err)
	}
	conn, err := newStreamConn(tunnel, p.port)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("port-forward: %w", err), tunnel.Close())
	}
	return conn, nil
}

// newDialer tries WebSocket and then SPDY, as kubectl does.
func newDialer(config *rest.Config, p pod) (httpstream.Dialer, error) {
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	target := server.JoinPath("api/v1/namespaces", p.Namespace, "pods", p.name, "portforward")
	primary, err := portforward.NewSPDYOverWebsocketDialerForStreaming(target, config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(config)
	if err != nil {
		return nil, err
	}
	secondary := spdy.NewDialerForStreaming(denialUpgrader{upgrader, p.Namespace}, &http.Client{Transport: transport}, http.MethodPost, target)
	return portforward.NewFallbackDialerForStreaming(primary, secondary, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	}), nil
}

// deniedError means that RBAC forbids the port-forward.
type deniedError struct{ error }

// denialUpgrader recognizes a denial by its status, which client-go's errors leave out.
type denialUpgrader struct {
	spdy.Upgrader
	namespace string
}

// NewConnection implements spdy.Upgrader.
func (u denialUpgrader) NewConnection(response *http.Response) (legacystream.Connection, error) {
	conn, err := u.Upgrader.NewConnection(response)
	if err != nil && response.StatusCode == http.StatusForbidden {
		err = deniedError{fmt.Errorf("you need create on pods/portforward in namespace %s: %w", u.namespace, err)}
	}
	return conn, err
}

// streamConn is one forwarded connection. It has no deadlines, which an http.Transport does
// not need.
type streamConn struct {
	httpstream.Stream
	tunnel httpstream.Connection
	// failure receives the kubelet's error message, which is empty after a normal end.
	failure chan string
}

func newStreamConn(tunnel httpstream.Connection, port int32) (*streamConn, error) {
	create := func(streamType string) (httpstream.Stream, error) {
		headers := http.Header{}
		headers.Set(corev1.StreamType, streamType)
		headers.Set(corev1.PortHeader, strconv.Itoa(int(port)))
		headers.Set(corev1.PortForwardRequestIDHeader, "0")
		return tunnel.CreateStream(headers)
	}
	errorStream, err := create(corev1.StreamTypeError)
	if err != nil {
		return nil, err
	}
	c := &streamConn{tunnel: tunnel, failure: make(chan string, 1)}
	go func() {
		message, _ := io.ReadAll(io.LimitReader(errorStream, 4096)) // a broken tunnel also ends the data stream
		c.failure <- string(message)
		close(c.failure)
	}()
	c.Stream, err = create(corev1.StreamTypeData)
	return c, err
}

// Read implements net.Conn. The kubelet may close the stream just before it reports why.
func (c *streamConn) Read(p []byte) (int, error) {
	n, err := c.Stream.Read(p)
	if err != nil {
		select {
		case message := <-c.failure:
			if message != "" {
				return n, errors.New(message)
			}
		case <-time.After(time.Second):
		}
	}
	return n, err
}

// Close implements net.Conn.
func (c *streamConn) Close() error { return c.tunnel.Close() }

// LocalAddr implements net.Conn.
func (c *streamConn) LocalAddr() net.Addr { return &net.TCPAddr{} }

// RemoteAddr implements net.Conn.
func (c *streamConn) RemoteAddr() net.Addr { return &net.TCPAddr{} }

// SetDeadline implements net.Conn.
func (c *streamConn) SetDeadline(time.Time) error { return errors.ErrUnsupported }

// SetReadDeadline implements net.Conn.
func (c *streamConn) SetReadDeadline(time.Time) error { return errors.ErrUnsupported }

// SetWriteDeadline implements net.Conn.
func (c *streamConn) SetWriteDeadline(time.Time) error { return errors.ErrUnsupported }
