package redissource

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// frame is a RESP3 value. Tracking has its own decoder because go-redis does not block for
// pushes on a connection that also runs commands.
type frame struct {
	kind  byte
	text  string
	items []frame
}

// maxNesting allows for the module list in the reply to HELLO.
const maxNesting = 8

func appendCommand(out []byte, args []string) []byte {
	out = fmt.Appendf(out, "*%d\r\n", len(args))
	for _, arg := range args {
		out = fmt.Appendf(out, "$%d\r\n%s\r\n", len(arg), arg)
	}
	return out
}

func readFrame(r *bufio.Reader, depth int) (frame, error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return frame{}, err
	}
	f := frame{kind: line[0], text: strings.TrimSuffix(string(line[1:]), "\r\n")}
	if strings.IndexByte("+-:_#,", f.kind) >= 0 {
		return f, nil
	}
	size, err := strconv.Atoi(f.text)
	if err != nil || size < 0 || size > maxReply || depth > maxNesting {
		return frame{}, errMalformed
	}
	switch f.kind {
	case '$':
		data := make([]byte, size+len("\r\n"))
		_, err = io.ReadFull(r, data)
		f.text = string(data[:size])
		return f, err
	case '%':
		size *= 2
	case '*', '~', '>':
	default:
		return frame{}, errMalformed
	}
	for range size {
		item, err := readFrame(r, depth+1)
		if err != nil {
			return frame{}, err
		}
		f.items = append(f.items, item)
	}
	return f, nil
}
