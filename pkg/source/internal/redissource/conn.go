package redissource

import (
	"errors"
	"net"
	"sync/atomic"
	"syscall"
)

// maxReply limits the bytes received or announced per request. CLUSTER SLOTS needs 2.5 MB for
// 5,000 ranges.
const maxReply = 4 << 20

var errLongReply = errors.New("the reply exceeds the limit of 4 MiB")

// boundedConn enforces maxReply. go-redis allocates whatever a reply announces, so a single
// line such as *9000000000000000 would crash the process.
type boundedConn struct {
	net.Conn

	left atomic.Int64
	// begun: a line is being read. kind is its first byte, and length the number after it.
	begun  bool
	kind   byte
	length int64
	// text is how much is left of a text, which is no line.
	text int64
}

// boundReplies bounds the answers on a connection. go-redis asks a connection without TLS for its
// descriptor, to see whether it was closed.
func boundReplies(conn net.Conn) net.Conn {
	r := &boundedConn{Conn: conn}
	if raw, ok := conn.(syscall.Conn); ok {
		return struct {
			*boundedConn
			syscall.Conn
		}{r, raw}
	}
	return r
}

// Write implements net.Conn: an answer follows.
func (r *boundedConn) Write(data []byte) (int, error) {
	r.left.Store(maxReply)
	return r.Conn.Write(data)
}

// Read implements net.Conn.
func (r *boundedConn) Read(into []byte) (int, error) {
	n, err := r.Conn.Read(into)
	if r.left.Add(-int64(n)-r.announced(into[:n])) < 0 {
		return 0, errLongReply
	}
	return n, err
}

// announced adds up what go-redis makes room for: texts ($), lists (*) of 16 bytes an item, mappings
// (%) of some 64, and what else newer versions of the protocol have. A negative length is that of
// nothing.
func (r *boundedConn) announced(data []byte) (sum int64) {
	for _, c := range data {
		switch {
		case r.text > 0:
			r.text--
		case !r.begun:
			r.begun, r.kind, r.length = true, c, 0
		case c == '\n':
			switch r.kind {
			case '$', '=', '!':
				sum, r.text = sum+r.length, r.length+int64(len("\r\n"))
			case '*', '~', '>':
				sum += 16 * r.length
			case '%', '|':
				sum += 64 * r.length
			}
			r.begun = false
		case c == '-':
			r.kind = c
		case c >= '0' && c <= '9':
			r.length = min(10*r.length+int64(c-'0'), maxReply+1)
		}
	}
	return sum
}
