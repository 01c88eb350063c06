package brokers

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dashpot-project/dashpot/internal/redistest/distribution"
	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
)

func TestNATSJetStream(t *testing.T) {
	t.Parallel()
	dir, err := distribution.Fetch("nats", distribution.Package{Name: "nats-server"})
	check(t, err)
	port, monitoring := freePort(t), freePort(t)
	cmd := exec.Command(filepath.Join(dir, "root", "usr", "sbin", "nats-server"), "-a", "127.0.0.1", "-p", port, "-m", monitoring, "-js", "-sd", t.TempDir())
	server := scalerhosttest.Serve(t, cmd, "127.0.0.1:"+port)
	conn, err := nats.Connect("127.0.0.1:"+port, nats.Timeout(time.Minute), nats.NoReconnect())
	check(t, err)
	defer conn.Close()
	js, err := conn.JetStream(nats.MaxWait(time.Minute))
	check(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "jobs"})
	check(t, err)
	consumer, err := js.PullSubscribe("jobs", "worker")
	check(t, err)

	r := newRig(t, values{
		"type": "nats-jetstream", "natsServerMonitoringEndpoint": "127.0.0.1:" + monitoring, "account": "$G", "stream": "jobs", "consumer": "worker",
	}, nil)
	r.await(0, 10, false)
	for range 12 {
		_, err = js.Publish("jobs", []byte("job"))
		check(t, err)
	}
	r.await(12, 10, true)
	held, err := consumer.Fetch(3)
	check(t, err)
	check(t, held[0].AckSync())
	r.await(11, 10, true)

	server.Kill()
	r.expectError("connection refused")
}
