package host

import (
	"strings"
	"testing"
)

func TestRedact(t *testing.T) {
	for _, c := range []struct{ key, value, message, want string }{
		{"auth.password", `a "b"`, `a "b", a \"b\", a+%22b%22`, "***, ***, ***"},
		{"auth.username", "user", "username user refused", "username *** refused"},
		{"env.token", "abcdefghi\n", "Bearerabcdefghi", "Bearer***"},
		{"auth.host", "db.shop", "lookup db.shop", "lookup db.shop"},
		{"metadata.host", "amqp://bob:p%40ss@mq/", "amqp://bob:p%40ss@mq/ refused p@ss", "amqp://***@mq/ refused ***"},
		{"auth.host", "amqp://bob:se/cret@mq", `parse "amqp://bob:se/cret@mq": invalid port ":se"`, `parse "amqp://***@mq": invalid port ***`},
		{"auth.connection", "host=db password='a b'", "db refused a b", "db refused ***"},
		{"auth.connection", "password=a b", "cannot parse `password=xxxxx b`: invalid", "cannot parse ***: invalid"},
		{"auth.connection", "Endpoint=bus;SharedAccessKey=abc=;Path=q", "bus refused abc=", "bus refused ***"},
		{"auth.connectionString", "bob:pw@tcp(db)/shop", "db refused pw", "db refused ***"},
	} {
		if got := parseTrigger(ref(c.key, c.value)).redact(c.message); got != c.want {
			t.Errorf("%s: got %q, want %q", c.value, got, c.want)
		}
	}
}

func FuzzRedact(f *testing.F) {
	f.Add("a:b@c", "refused ")
	f.Add("%ff\xff", "://")
	f.Fuzz(func(t *testing.T, middle, around string) {
		password := "begin" + strings.ReplaceAll(middle, "*", "") + "end"
		if got := parseTrigger(ref("auth.password", password)).redact(around + password + around); strings.Contains(got, password) {
			t.Errorf("%q contains the password", got)
		}
	})
}
