// Package app runs the small applications in test/jobs/testdata, each written with a real job
// library. They take the Redis address from REDIS, and their role from the last argument.
//
// "work" serves the queues mail, reports and other. A job of kind "hold" runs until the key
// "release" exists. A job of kind "fail" fails and is retried after 45 s.
//
// "produce" reads commands from standard input and confirms each with the line "ok":
//
//	add QUEUE KIND DELAY_SECONDS PRIORITY
//	pause QUEUE
//	resume QUEUE
package app

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

// App is a running producer, which can start workers.
type App struct {
	t       *testing.T
	address string
	argv    []string
	in      io.Writer
	out     *bufio.Scanner
}

// BuildAsynq compiles the Asynq application for a test in a directory of test/.
func BuildAsynq(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "asynq")
	if output, err := exec.Command("go", "build", "-C", "../jobs/testdata/asynq", "-ldflags=-s", "-o", path).CombinedOutput(); err != nil {
		t.Fatalf("build the Asynq application: %v\n%s", err, output)
	}
	return path
}

// Start runs a producer until the test ends.
func Start(t *testing.T, address string, argv ...string) *App {
	t.Helper()
	a := &App{t: t, address: address, argv: argv}
	cmd := a.command("produce")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	a.in, a.out = in, bufio.NewScanner(out)
	a.start(cmd)
	return a
}

// Do runs commands in the producer.
func (a *App) Do(commands ...string) {
	a.t.Helper()
	for _, command := range commands {
		fmt.Fprintln(a.in, command)
		if !a.out.Scan() || a.out.Text() != "ok" {
			a.t.Fatalf("%v: %s: got %q; make test-jobs installs the libraries", a.argv, command, a.out.Text())
		}
	}
}

// Work starts a worker that runs at least eight jobs at once.
func (a *App) Work() *child.Process {
	a.t.Helper()
	return a.start(a.command("work"))
}

func (a *App) command(role string) *exec.Cmd {
	cmd := exec.Command(a.argv[0], slices.Concat(a.argv[1:], []string{role})...)
	cmd.Env = append(os.Environ(), "REDIS="+a.address)
	cmd.Stderr = a.t.Output()
	return cmd
}

func (a *App) start(cmd *exec.Cmd) *child.Process {
	a.t.Helper()
	process, err := child.Start(cmd)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(process.Kill)
	return process
}
