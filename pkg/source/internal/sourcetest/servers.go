package sourcetest

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// Serve starts an HTTP server and returns its URL.
func Serve(t *testing.T, answer http.HandlerFunc) string {
	t.Helper()
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	return server.URL
}

// Respond returns a handler with a fixed response.
func Respond(code int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(code)
		_, _ = w.Write([]byte(body))
	}
}

// Raw returns a handler that passes the connection to write and then closes it.
func Raw(write func(net.Conn)) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			panic(err)
		}
		write(conn)
		_ = conn.Close()
	}
}

// ClosedPort returns the address of a listener that has been closed.
func ClosedPort(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}

// Listen starts a TCP server that reads once from each connection, calls end and closes it.
func Listen(t *testing.T, end func(net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				_, _ = conn.Read(make([]byte, 4096))
				end(conn)
				_ = conn.Close()
			}()
		}
	}()
	return listener.Addr().String()
}

// TimeoutFor is short only for test cases with "hangs" in their name.
func TimeoutFor(name string) time.Duration {
	if strings.Contains(name, "hangs") {
		return 200 * time.Millisecond
	}
	return time.Minute
}
