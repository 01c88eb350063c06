package process

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
)

func readFlags(t *testing.T, line string) (Options, error) {
	t.Helper()
	var o Options
	flags := NewFlags("test", "", &o, io.Discard)
	if err := flags.Read(strings.Fields(line), none); err != nil {
		t.Fatal(err)
	}
	return o, flags.Err()
}

func TestConnectionFlagsReachStoreAndSources(t *testing.T) {
	o, err := readFlags(t, `--redis-timeout=1s --redis-connect-timeout=5s --redis-tls-ca=a --redis-tls-cert=c --redis-tls-key=k
		--redis-tls-server-name=n --source-timeout=9s --source-max-response-bytes=7 --source-max-connections=3
		--watch-namespace=shop,mail --watch-namespace=shop`)
	if err != nil {
		t.Fatal(err)
	}
	tls := redisstore.TLSOptions{CAFile: "a", CertFile: "c", KeyFile: "k", ServerName: "n"}
	if s := o.StoreOptions("test", nil); s.Timeout != time.Second || s.ConnectTimeout != 5*time.Second || s.TLS != tls {
		t.Errorf("store options: %+v", s)
	}
	if s := o.SourceOptions(); s.Timeout != 9*time.Second || s.MaxResponseBytes != 7 || s.MaxConnections != 3 {
		t.Errorf("source options: %+v", s)
	}
	if !slices.Equal(o.WatchNamespaces, []string{"mail", "shop"}) {
		t.Errorf("namespaces %q; want each once", o.WatchNamespaces)
	}
}

func TestInvalidConnectionFlagIsNamed(t *testing.T) {
	for _, arg := range []string{
		"--redis-timeout=-1s", "--redis-connect-timeout=-1s", "--redis-tls-ca=missing.crt", "--redis-tls-cert=missing.crt",
		"--source-timeout=0", "--source-max-response-bytes=0", "--source-max-connections=0", "--watch-namespace=*",
	} {
		flag, _, _ := strings.Cut(arg, "=")
		if _, err := readFlags(t, "--redis-url=rediss://redis.invalid "+arg); err == nil || !strings.Contains(err.Error(), flag) {
			t.Errorf("%s: error %v; want one that names the flag", arg, err)
		}
	}
}
