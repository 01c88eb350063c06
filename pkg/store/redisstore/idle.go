package redisstore

import (
	"crypto/tls"
	"errors"
	"sync/atomic"
	"syscall"
	"time"
)

// checkedConn lets go-redis notice that a server has closed an idle TLS connection. The pool
// peeks at a socket before reusing it, but only through syscall.Conn, which tls.Conn lacks.
// Retries are no substitute: an idle timeout closes the whole pool, and Swap cannot retry.
type checkedConn struct {
	*tls.Conn
	used atomic.Bool
}

// Read implements net.Conn.
func (c *checkedConn) Read(p []byte) (int, error) {
	c.used.Store(true)
	return c.Conn.Read(p)
}

// SyscallConn implements syscall.Conn.
func (c *checkedConn) SyscallConn() (syscall.RawConn, error) {
	tcp, ok := c.NetConn().(syscall.Conn)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	// With RESP3, go-redis reads pending data as a push message, without a deadline. That
	// would block if it is a TLS control record. Each command sets its own deadline.
	if err := c.SetReadDeadline(time.Now().Add(time.Second)); err != nil {
		return nil, err
	}
	socket, err := tcp.SyscallConn()
	if !c.used.Load() { // unread TLS 1.3 session tickets would fail the check
		return uncheckedSocket{socket}, err
	}
	return socket, err
}

type uncheckedSocket struct{ syscall.RawConn }

// Read implements syscall.RawConn.
func (uncheckedSocket) Read(func(uintptr) bool) error { return nil }
