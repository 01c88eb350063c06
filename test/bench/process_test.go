//go:build e2e

package bench

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"github.com/prometheus/procfs"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

var (
	against  = flag.String("against", "", "compare GetMetrics with the scaler of this `checkout` (absolute path) instead of a minimal handler")
	logPprof = flag.Bool("pprof", false, "print the pprof URL of each scaler")

	binaries = map[string]string{} // by checkout
	workDir  string
)

const thisCheckout = "../.."

func TestMain(m *testing.M) {
	logging.Disable() // go-redis logs failed dials while Redis starts
	if len(os.Args) == 4 && os.Args[1] == "baseline" {
		log.Fatal(serveBaseline(os.Args[2], os.Args[3]))
	}
	var err error
	if workDir, err = os.MkdirTemp("", "dashpot-bench-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(workDir)
	m.Run()
}

// sized shrinks a count or a duration for -short.
func sized[T int | time.Duration](full T) T {
	if testing.Short() {
		return max(1, full/20)
	}
	return full
}

func check(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func waitFor(b *testing.B, what string, done func() bool) {
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			b.Fatalf("timed out waiting for %s", what)
		}
	}
}

// pprofSource is added by an overlay, because the released scaler serves no profiles.
const pprofSource = `package main
import ("net/http"; _ "net/http/pprof"; "os")
func init() { go http.ListenAndServe(os.Getenv("BENCH_PPROF"), nil) }`

func buildScaler(b *testing.B, checkout string) string {
	if binaries[checkout] == "" {
		path := filepath.Join(workDir, fmt.Sprint("scaler", len(binaries)))
		check(b, os.WriteFile(path+".go", []byte(pprofSource), 0o600))
		check(b, os.WriteFile(path+".json", fmt.Appendf(nil, `{"Replace": {"cmd/scaler/bench_pprof.go": %q}}`, path+".go"), 0o600))
		if out, err := exec.Command("go", "build", "-C", checkout, "-ldflags=-w", "-overlay", path+".json", "-o", path, "./cmd/scaler").CombinedOutput(); err != nil {
			b.Fatalf("build the scaler: %v\n%s", err, out)
		}
		binaries[checkout] = path
	}
	return binaries[checkout]
}

// server is a process that serves KEDA's gRPC API, with one connection to it, as KEDA has.
type server struct {
	pb.ExternalScalerClient
	process
	stop              func()
	httpURL, pprofURL string
}

func startScaler(b *testing.B, checkout string, flags ...string) *server {
	address, web, pprof := freeAddress(b), freeAddress(b), freeAddress(b)
	cmd := exec.Command(buildScaler(b, checkout), append([]string{
		"--observe=off", "--log-level=error", "--allow-address=127.0.0.0/8", "--grpc-address=" + address, "--http-address=" + web,
	}, flags...)...)
	cmd.Env = []string{"BENCH_PPROF=" + pprof} // without the caller's GOGC, kubeconfig or Redis URL
	s := start(b, cmd, address)
	s.httpURL, s.pprofURL = "http://"+web, "http://"+pprof+"/debug/pprof/"
	if *logPprof {
		log.Println(b.Name(), s.pprofURL)
	}
	waitFor(b, "/readyz", func() bool {
		_, err := get(s.httpURL + "/readyz")
		return err == nil
	})
	return s
}

func start(b *testing.B, cmd *exec.Cmd, address string) *server {
	cmd.Stderr = os.Stderr
	running, err := child.Start(cmd)
	check(b, err)
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	check(b, err)
	stop := sync.OnceFunc(func() { conn.Close(); running.Kill() })
	b.Cleanup(stop)
	waitFor(b, cmd.Path, func() bool {
		probe, err := net.Dial("tcp", address)
		return err == nil && probe.Close() == nil
	})
	return &server{ExternalScalerClient: pb.NewExternalScalerClient(conn), process: findProcess(b, running.PID()), stop: stop}
}

func freeAddress(b *testing.B) string {
	port, err := child.FreePort()
	check(b, err)
	return fmt.Sprint("127.0.0.1:", port)
}

func get(url string) (string, error) {
	response, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("GET %s: %s", url, response.Status)
	}
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

// numberAfter returns the number that follows prefix at the start of a line.
func numberAfter(b *testing.B, text, prefix string) (n float64) {
	_, rest, _ := strings.Cut(text, "\n"+prefix)
	if _, err := fmt.Sscanf(rest, "%g", &n); err != nil {
		b.Fatalf("no number after %q: %v", prefix, err)
	}
	return n
}

type process struct{ proc procfs.Proc }

func findProcess(b *testing.B, pid int) process {
	proc, err := procfs.NewProc(pid)
	check(b, err)
	return process{proc}
}

func (p process) cpuSeconds(b *testing.B) float64 {
	stat, err := p.proc.Stat()
	check(b, err)
	return stat.CPUTime()
}

func (p process) peakMiB(b *testing.B) float64 {
	status, err := p.proc.NewStatus()
	check(b, err)
	return float64(status.VmHWM) / (1 << 20)
}

type database struct {
	*redistest.Server
	process
	client *redis.Client
}

func startRedis(b *testing.B) *database {
	d := &database{Server: redistest.Start(b)}
	d.client = redis.NewClient(&redis.Options{Addr: d.Addr()})
	b.Cleanup(func() { d.client.Close() })
	d.process = findProcess(b, int(numberAfter(b, d.client.Info(b.Context(), "server").Val(), "process_id:")))
	return d
}

func (d *database) flag() string { return "--redis-url=" + d.URL() }

// calls is how often Redis has run a command, including calls from scripts.
func (d *database) calls(b *testing.B, command string) float64 {
	stats, err := d.client.Info(b.Context(), "commandstats").Result()
	check(b, err)
	if prefix := "cmdstat_" + command + ":calls="; strings.Contains(stats, prefix) {
		return numberAfter(b, stats, prefix)
	}
	return 0
}
