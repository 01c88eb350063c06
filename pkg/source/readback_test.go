package source

import (
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// marker is what no message may show: it stands for whatever a server has that Dashpot's pod
// can reach and those who write triggers cannot.
const marker = "planted"

// TestNothingIsReadBack: whatever a server says, and wherever, no error and no note of it
// has a word of it, and a user is told what kind of thing it was.
func TestHTTPResponsesAreNotQuoted(t *testing.T) {
	say := func(code int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/"+marker)
			w.WriteHeader(code)
			_, _ = w.Write([]byte(body))
		}
	}
	lines := func(text string) http.HandlerFunc {
		return sourcetest.Raw(func(conn net.Conn) { _, _ = conn.Write([]byte(text)) })
	}
	move := func(code int, to string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", to)
			w.WriteHeader(code)
		}
	}
	const noHTTP = "invalid HTTP response, or headers over 64 KiB; check the scheme and port"
	prometheus, api := values{"serverAddress": "", "query": "up", "threshold": "5"}, values{"valueLocation": "a", "targetValue": "5"}
	in := func(format string) values { return sourcetest.Merge(api, values{"format": format}) }
	tests := []struct {
		name     string
		metadata values
		answer   http.HandlerFunc
		says     string
	}{
		{"a banner", prometheus, lines("220 planted ESMTP\r\n"), noHTTP},
		{"a status line", prometheus, lines("HTTP/1.1 planted planted\r\n\r\n"), noHTTP},
		{"a reason phrase", prometheus, lines("HTTP/1.1 599 planted\r\n\r\n"), ": 599"},
		{"a header line", prometheus, lines("HTTP/1.1 200 OK\r\nplanted planted\r\n\r\n"), noHTTP},
		{"a length", prometheus, lines("HTTP/1.1 200 OK\r\nContent-Length: planted\r\n\r\n"), noHTTP},
		{"an encoding", prometheus, lines("HTTP/1.1 200 OK\r\nTransfer-Encoding: planted\r\n\r\n"), noHTTP},
		{"chunks", prometheus, lines("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nplanted\r\n"), "the response is incomplete: invalid HTTP encoding"},
		{"a redirect", prometheus, move(302, byName(sourcetest.Serve(t, say(403, "")))+"/planted"), "403 Forbidden after a redirect"},
		{"a redirect to nowhere", prometheus, move(302, "http://%planted"), noHTTP},
		{"a page", prometheus, say(200, "<html>planted"), "not a Prometheus response: up to 16 bytes of text/html"},
		{"JSON", prometheus, say(200, `{"planted":"planted"}`), "not a Prometheus response (no data field): up to 32 bytes of JSON"},
		{"a type of results", prometheus, say(200, `{"data":{"resultType":"planted"}}`), "has an unknown type"},
		{"a result", prometheus, say(200, `{"data":{"result":"planted"}}`), "not a vector: the result is not a list of series"},
		{"a sample", prometheus, say(200, `{"data":{"result":[{"value":[1,"planted"]}]}}`), "not numeric"},
		{"an error", prometheus, say(500, `{"errorType":"planted","error":"planted"}`), "500 Internal Server Error: unknown error type"},
		{"a reason", prometheus, say(400, `{"errorType":"bad_data","error":"1:2: parse error: planted"}`), "400 Bad Request: bad_data: 1:2: parse error"},
		{"warnings", prometheus, say(200, `{"warnings":["planted"],"data":{"result":[]}}`), "the response has warnings"},
		{"infos", prometheus, say(200, `{"infos":["planted"],"data":{"result":[]}}`), "the response has info annotations"},

		{"a page of an API", api, say(403, "planted"), "403 Forbidden"},
		{"no JSON", api, say(200, "<html>planted"), "not JSON (check url and format): received up to 16 bytes of text/html"},
		{"no YAML", in("yaml"), say(200, "planted: ["), "not YAML (check url and format): received up to 16 bytes of text/plain"},
		{"no XML", in("xml"), say(200, `{"planted":1}`), "not XML (check url and format): received up to 16 bytes of JSON"},
		{"no exposition", in("prometheus"), say(200, "planted{"), "not Prometheus text (check url and format): received up to 8 bytes of text/plain"},
		{"a text", api, say(200, `{"a":"planted"}`), "valueLocation points to a string of up to 8 bytes, not to a number or quantity"},
		{"a mapping", api, say(200, `{"a":{"planted":1}}`), "valueLocation points to a mapping, not to a number"},
		{"an element", in("xml"), say(200, "<a>planted</a>"), "valueLocation points to a string of up to 8 bytes"},
		{"something else", api, say(200, `{"planted":5}`), "no data: valueLocation matches nothing"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			table, m, triggerType := newTable(t), sourcetest.Merge(tt.metadata), "metrics-api"
			m["url"] = sourcetest.Serve(t, tt.answer)
			if _, ok := m["serverAddress"]; ok {
				triggerType, m["serverAddress"] = "prometheus", m["url"]
				delete(m, "url")
			}
			wantOnlyOurs(t, table, triggerType, m, tt.says)
		})
	}
}

func wantOnlyOurs(t *testing.T, table *Table, triggerType string, m values, says string) {
	t.Helper()
	o := sourcetest.Read(t, table, sourcetest.Query(t, table, triggerType, m))
	words := o.Note
	if o.Err != nil {
		words = o.Err.Error()
	}
	if strings.Contains(strings.ToLower(words), marker) || !strings.Contains(words, says) {
		t.Errorf("got\n%s\nwant in it\n%s", words, says)
	}
}

// TestRedisIsNotReadBack: what a server replies with may be no word of Redis.
func TestRedisRepliesAreNotQuoted(t *testing.T) {
	const noRedis = "the server did not send a valid Redis reply"
	for reply, says := range map[string]string{
		"-ERR planted":                     ": ERR",
		"-ERR DB index is out of range":    ": ERR DB index is out of range",
		"-WRONGTYPE planted":               ": WRONGTYPE: this trigger cannot read that data type; check the key name and source",
		"-NOAUTH planted":                  ": NOAUTH: the server requires a password",
		"-MOVED 5 planted":                 ": MOVED: the key is on another node",
		"-LOADING planted":                 ": LOADING: ",
		"-READONLY planted":                ": READONLY: ",
		"-NOPERM planted":                  ": NOPERM: ",
		"-DENIED planted":                  ": DENIED: ",
		"-PLANTED planted":                 "an unknown error code",
		"HTTP/1.1 400 planted":             noRedis,
		"220 planted ESMTP":                noRedis,
		"+planted":                         noRedis,
		"$7\r\nplanted":                    noRedis,
		":1planted":                        noRedis,
		"*1\r\n$7\r\nplanted":              noRedis,
		"*planted":                         noRedis,
		"-NOSCRIPT planted":                ": NOSCRIPT",
		"-ERR max number of clients +1":    ": ERR",
		"-CLUSTERDOWN planted":             ": CLUSTERDOWN: ",
		"-ERR Client sent AUTH, planted":   ": ERR",
		"-WRONGPASS planted":               ": WRONGPASS: the username or password is wrong",
		"-WRONGTYPE key is a set, planted": ": WRONGTYPE key is a set: ",
	} {
		t.Run(reply, func(t *testing.T) {
			t.Parallel()
			address := sourcetest.Listen(t, func(conn net.Conn) {
				for buffer := make([]byte, 4096); ; {
					_, _ = fmt.Fprintf(conn, "%s\r\n", reply)
					if _, err := conn.Read(buffer); err != nil {
						return
					}
				}
			})
			table := newTable(t)
			wantOnlyOurs(t, table, "redis", values{"address": address, "listName": "jobs"}, says)
			if strings.HasPrefix(reply, "-ERR planted") || says == noRedis { // the first questions of these are go-redis' own
				wantOnlyOurs(t, table, "redis-cluster", values{"address": address, "listName": "jobs"}, ": ")
				wantOnlyOurs(t, table, "redis-sentinel", values{"address": address, "listName": "jobs", "sentinelMaster": "main"}, ": ")
			}
		})
	}
}
