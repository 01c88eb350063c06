package redissource

import (
	"bufio"
	"bytes"
	"testing"
)

func FuzzReadFrame(f *testing.F) {
	for _, seed := range []string{"\n", "$-1\r\n", "$9000000000000\r\n", "%1\r\n+a\r\n:1\r\n", ">0\r\n", ">2\r\n$10\r\ninvalidate\r\n_\r\n"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if push, err := readFrame(bufio.NewReader(bytes.NewReader(data)), 0); err == nil {
			new(feed).handlePush(push)
		}
		encoded := appendCommand(nil, []string{"type", string(data)})
		got, err := readFrame(bufio.NewReader(bytes.NewReader(encoded)), 0)
		if err != nil || len(got.items) != 2 || got.items[1].text != string(data) {
			t.Errorf("%q decodes to %v, %v", encoded, got, err)
		}
	})
}
