package redissource

import (
	"bytes"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// What listens at a trigger's address need not be Redis. One line of it would end
// the process, for everybody.
func TestReplyBombs(t *testing.T) {
	for name, reply := range map[string]string{
		"a list too long for any memory": "*9000000000000000\r\n",
		"a text too long for any memory": "$9000000000000000\r\n",
		"lists of lists":                 strings.Repeat("*500000\r\n", 1000),
		"no end":                         "+" + strings.Repeat("x", 2*maxReply),
	} {
		t.Run(name, func(t *testing.T) {
			before := sourcetest.Allocated()
			got := sourcetest.ReadTrigger(t, newTable(t), "redis", values{"address": noRedis(t, reply), "listName": "jobs"})
			if got.Err == nil || !strings.Contains(got.Err.Error(), "exceeds the limit of 4 MiB") {
				t.Errorf("got %v, want an error", got)
			}
			if grown := sourcetest.Allocated() - before; grown > 64<<20 {
				t.Errorf("%d MiB were allocated", grown>>20)
			}
		})
	}
}

// noRedis is the address of a server that refuses HELLO, and answers all else with one reply.
func noRedis(t *testing.T, reply string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	result := func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		for asked := make([]byte, 4096); ; {
			n, err := conn.Read(asked)
			if err != nil {
				return
			}
			if bytes.Contains(asked[:n], []byte("hello")) {
				_, _ = io.WriteString(conn, "-ERR unknown command 'hello'\r\n")
			} else {
				_, _ = io.WriteString(conn, reply)
			}
		}
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go result(conn)
		}
	}()
	return listener.Addr().String()
}

func TestAnnounced(t *testing.T) {
	for reply, want := range map[string]int64{
		":5\r\n":                          0,
		"+500\r\n-ERR 500\r\n":            0,
		"$3\r\nabc\r\n*2\r\n:7\r\n:8\r\n": 3 + 2*16,
		"$4\r\n\n*99\r\n:1\r\n":           4, // which looks like a list, and is a text
		"$-1\r\n*-1\r\n:12\r\n":           0,
		"$0\r\n\r\n%3\r\n":                3 * 64,
		"*99999999999999999999999\r\n":    16 * (maxReply + 1),
	} {
		for size := 1; size <= len(reply); size++ { // however it arrives
			r, got := boundedConn{}, int64(0)
			for part := []byte(reply); len(part) > 0; part = part[min(size, len(part)):] {
				got += r.announced(part[:min(size, len(part))])
			}
			if got != want {
				t.Errorf("%q, %d bytes at a time: %d, want %d", reply, size, got, want)
			}
		}
	}
}

// A cluster whose slots were moved about for years has that much to say, and each of
// its triggers would be without an answer if it were too much.
func TestLongReplies(t *testing.T) {
	node := "*4\r\n$14\r\n10.100.100.100\r\n:6379\r\n$40\r\n" + strings.Repeat("0", 40) + "\r\n*0\r\n"
	slots := "*5000\r\n" + strings.Repeat("*4\r\n:16000\r\n:16001\r\n"+node+node, 5000)
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close() })
	go func() {
		_, _ = io.CopyN(io.Discard, far, 1)
		_, _ = io.WriteString(far, slots)
		_ = far.Close()
	}()
	conn := boundReplies(near)
	if _, err := conn.Write([]byte("x")); err != nil {
		t.Fatal(err)
	}
	if read, err := io.Copy(io.Discard, conn); err != nil || read != int64(len(slots)) {
		t.Errorf("%d of %d bytes: %v", read, len(slots), err)
	}
}

// FuzzAnnounced: what the protocol's reader is about to make room for has been counted. The reader
// here is a dumb one, which takes a text for lines until a whole answer was read.
func FuzzAnnounced(f *testing.F) {
	f.Add([]byte("$3\r\nabc\r\n*2\r\n:7\r\n:8\r\n"))
	f.Add([]byte("$-1\r\n$4\r\n\n*9\n\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r := boundedConn{}
		got, want, rest := r.announced(data), int64(0), data
		for len(rest) > 0 {
			line, after, whole := bytes.Cut(rest, []byte("\n"))
			if !whole {
				break
			}
			length, err := lengthOf(line)
			if err != nil {
				return // no reader goes on
			}
			want += length * room[line[0]]
			rest = after
			if line[0] == '$' || line[0] == '=' || line[0] == '!' {
				if bytes.HasPrefix(line[1:], []byte("-")) {
					continue
				}
				if int64(len(rest)) < length+2 {
					break
				}
				rest = rest[length+2:]
			}
		}
		if got != want {
			t.Errorf("%q: %d, want %d", data, got, want)
		}
	})
}

// room is how much each item of a length takes.
var room = map[byte]int64{'$': 1, '=': 1, '!': 1, '*': 16, '~': 16, '>': 16, '%': 64, '|': 64}

var errNoLength = errors.New("no length")

// lengthOf is what a line announces.
func lengthOf(line []byte) (int64, error) {
	if len(line) < 2 || !bytes.HasSuffix(line, []byte("\r")) {
		return 0, errNoLength
	}
	digits := line[1 : len(line)-1]
	if !strings.ContainsRune("$*%~>|=!", rune(line[0])) || bytes.HasPrefix(digits, []byte("-")) {
		return 0, nil
	}
	length := int64(0)
	for _, c := range digits {
		if c < '0' || c > '9' {
			return 0, errNoLength
		}
		length = min(10*length+int64(c-'0'), maxReply+1)
	}
	return length, nil
}
