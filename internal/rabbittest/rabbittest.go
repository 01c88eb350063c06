// Package rabbittest runs the Linux distribution's RabbitMQ on loopback, for tests. The
// packages are unpacked into the user's cache on first use.
package rabbittest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

// User and Password are the broker's only account.
const (
	User     = "dashpot"
	Password = "rabbit-for-tests"
)

// Server is a running broker.
type Server struct {
	address string
	process *child.Process
}

// Start returns a broker that accepts connections until the test ends.
func Start(tb testing.TB) *Server {
	tb.Helper()
	installed, err := install()
	check(tb, err)
	dir := tb.TempDir()
	s := &Server{address: "127.0.0.1:" + freePort(tb)}
	config := fmt.Sprintf("listeners.tcp.default = %s\ndefault_user = %s\ndefault_pass = %s\n", s.address, User, Password)
	check(tb, os.WriteFile(filepath.Join(dir, "rabbitmq.conf"), []byte(config), 0o600))
	log, err := os.Create(filepath.Join(dir, "output"))
	check(tb, err)
	tb.Cleanup(func() { check(tb, log.Close()) })

	env := append(installed.environment(dir), "ERL_EPMD_PORT="+freePort(tb), "RABBITMQ_DIST_PORT="+freePort(tb))
	run := func(program string, args ...string) *child.Process {
		cmd := exec.Command(filepath.Join(installed.bin, program), args...)
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, env, log, log
		process, err := child.Start(cmd)
		check(tb, err)
		tb.Cleanup(process.Kill)
		return process
	}
	run("epmd") // Erlang would start it as a daemon, which outlives the test
	s.process = run("erlexec", "-noinput", "-boot", "start_sasl", "-s", "rabbit", "boot")
	if err := s.await(); err != nil {
		output, readErr := os.ReadFile(log.Name())
		check(tb, readErr)
		tb.Fatalf("start RabbitMQ: %v\n%s", err, output)
	}
	return s
}

func (s *Server) await() error {
	for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		conn, err := amqp.Dial(s.URL())
		if err == nil {
			return conn.Close()
		}
		if !s.process.Running() || time.Now().After(deadline) {
			return err
		}
	}
}

// URL is the AMQP URL, with credentials.
func (s *Server) URL() string { return "amqp://" + User + ":" + Password + "@" + s.address + "/" }

// Stop kills the broker.
func (s *Server) Stop() { s.process.Kill() }

// SetLength declares a queue, and publishes or consumes messages until it has n.
func (s *Server) SetLength(tb testing.TB, queue string, n int) {
	tb.Helper()
	conn, err := amqp.Dial(s.URL())
	check(tb, err)
	defer func() { check(tb, conn.Close()) }()
	channel, err := conn.Channel()
	check(tb, err)
	state, err := channel.QueueDeclare(queue, true, false, false, false, nil)
	check(tb, err)
	if n == 0 { // in one step, so that no reader sees a length in between
		_, err = channel.QueuePurge(queue, false)
		check(tb, err)
		return
	}
	for range state.Messages - n {
		_, _, err = channel.Get(queue, true)
		check(tb, err)
	}
	check(tb, channel.Tx())
	for range n - state.Messages {
		check(tb, channel.PublishWithContext(tb.Context(), "", queue, false, false, amqp.Publishing{Body: []byte("job")}))
	}
	check(tb, channel.TxCommit())
}

func freePort(tb testing.TB) string {
	tb.Helper()
	port, err := child.FreePort()
	check(tb, err)
	return strconv.Itoa(port)
}

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatalf("RabbitMQ: %v", err)
	}
}
