// Package scalerhosttest builds and runs the scaler host on loopback, for tests.
package scalerhosttest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/process/certtest"
	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

// build uses the flags of test/e2e/binaries, so that KEDA is compiled only once.
var build = sync.OnceValues(func() (string, error) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/dashpot-project/dashpot").Output()
	if err != nil {
		return "", fmt.Errorf("find the checkout: %w", err)
	}
	root := strings.TrimSpace(string(dir))
	program := filepath.Join(root, "bin", "test", "scalerhost")
	cmd := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-gcflags=all=-l -dwarf=false", "-gcflags=std=", "-ldflags=-s -w", "-o", program)
	cmd.Dir, cmd.Env = filepath.Join(root, "scalerhost"), append(os.Environ(), "GOFLAGS=", "GOWORK=off", "CGO_ENABLED=0")
	if output, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the scaler host: %w\n%s", err, output)
	}
	return program, nil
})

// WriteCertificates fills a TLS directory from a new CA.
func WriteCertificates(tb testing.TB, dir string) {
	tb.Helper()
	ca := certtest.NewAuthority(tb, "scaler host CA")
	pair := ca.Issue(tb, "scaler host")
	for name, content := range map[string][]byte{"ca.crt": ca.PEM, "tls.crt": pair.Cert, "tls.key": pair.Key} {
		certtest.Write(tb, filepath.Join(dir, name), content)
	}
}

// Start runs the scaler host until the test ends. It gets neither the user's environment nor
// their home directory, which may hold cloud credentials.
func Start(tb testing.TB, address, tlsDir string, args ...string) *child.Process {
	tb.Helper()
	program, err := build()
	if err != nil {
		tb.Fatal(err)
	}
	cmd := exec.Command(program, append(args, "--grpc-address="+address, "--tls-dir="+tlsDir)...)
	home := tb.TempDir()
	cmd.Env = []string{"HOME=" + home, "PGPASSFILE=" + filepath.Join(home, ".pgpass"), "AWS_EC2_METADATA_DISABLED=true"}
	return Serve(tb, cmd, address)
}

// Serve runs a server until the test ends, and waits until it listens on the address.
func Serve(tb testing.TB, cmd *exec.Cmd, address string) *child.Process {
	tb.Helper()
	cmd.Stdout, cmd.Stderr = tb.Output(), tb.Output()
	process, err := child.Start(cmd)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { process.Stop(5 * time.Second) })
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close()
			return process
		}
		if !process.Running() || time.Now().After(deadline) {
			tb.Fatalf("%s did not start: %v", cmd.Path, err)
		}
	}
}
