//go:build e2e

package sharing

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
)

const (
	callers  = 64
	interval = 5 * time.Second
)

// process is a scaler process and what it has told so far.
type process struct {
	client pb.ExternalScalerClient
	stop   func() // ends the process and waits for its last event
	mu     sync.Mutex
	events []event
}

func startProcess(t *testing.T, redisURL string) *process {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), childVariable+"="+redisURL)
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p := &process{}
	addr := make(chan string, 1)
	done := make(chan struct{})
	go func() { defer close(done); p.listen(t, stdout, addr) }()
	p.stop = sync.OnceFunc(func() { _ = stdin.Close(); <-done; _ = cmd.Wait() })
	t.Cleanup(p.stop)
	conn, err := grpc.NewClient(<-addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	p.client = pb.NewExternalScalerClient(conn)
	return p
}

// listen collects what the process tells; its first line is its address.
func (p *process) listen(t *testing.T, stdout io.Reader, addr chan<- string) {
	lines := bufio.NewScanner(stdout)
	lines.Buffer(nil, 16<<20)
	for first := true; lines.Scan(); first = false {
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			t.Errorf("a process said %q: %v", lines.Text(), err)
			continue
		}
		if first {
			addr <- e.Key
			continue
		}
		p.mu.Lock()
		p.events = append(p.events, e)
		p.mu.Unlock()
	}
}

func (p *process) told() []event {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.events)
}

// object is a ScaledObject with one trigger.
func object(name, addr string) *pb.ScaledObjectRef {
	return &pb.ScaledObjectRef{Namespace: "shop", Name: name, ScalerMetadata: map[string]string{
		"source": "redis", "address": addr, "listName": "jobs", "listLength": "5",
		"interval": strconv.Itoa(int(interval.Seconds())), "cooldownPeriod": "3",
		"behavior": "scaleUp: {policies: [{type: Pods, value: 3, periodSeconds: 2}], stabilizationWindowSeconds: 2}\n" +
			"scaleDown: {policies: [{type: Pods, value: 2, periodSeconds: 2}], stabilizationWindowSeconds: 7}",
	}}
}

// ask calls a process once.
func (p *process) ask(ctx context.Context, ref *pb.ScaledObjectRef, metric string) (a answer, err error) {
	var trailer metadata.MD
	if _, err := p.client.GetMetrics(ctx, &pb.GetMetricsRequest{ScaledObjectRef: ref, MetricName: metric}, grpc.Trailer(&trailer)); err != nil {
		return a, fmt.Errorf("GetMetrics: %w", err)
	}
	err = json.Unmarshal([]byte(trailer.Get(answerTrailer)[0]), &a)
	return a, err
}

// warm asks each process until it answers by Redis: its first connection may take longer than
// a request waits, and what it decides by then is stored nowhere.
func warm(t *testing.T, processes []*process, ref *pb.ScaledObjectRef, metric string) {
	t.Helper()
	for _, p := range processes {
		for a := (answer{Degraded: true}); a.Degraded; {
			var err error
			if a, err = p.ask(t.Context(), ref, metric); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// load runs 64 callers against both processes for a time, and returns each one's calls.
func load(ctx context.Context, t *testing.T, processes []*process, ref *pb.ScaledObjectRef, metric string) [][]answer {
	t.Helper()
	calls := make([][]answer, callers)
	var wg sync.WaitGroup
	for c := range callers {
		wg.Go(func() {
			for i := c; ctx.Err() == nil; i++ {
				a, err := processes[i%len(processes)].ask(context.WithoutCancel(ctx), ref, metric)
				if err != nil {
					t.Error(err)
					return
				}
				calls[c] = append(calls[c], a)
				time.Sleep(200 * time.Millisecond)
			}
		})
	}
	wg.Wait()
	return calls
}

// change gives the list another length many times a second, until the context ends: in
// turns 25 s of at most 30 jobs, then 20 s of at least 70. Every turn is longer than an
// interval and its window together, so the answers go to 8 (10 pods less 2), 10 and 13.
func change(ctx context.Context, addr string) {
	client := redis.NewClient(&redis.Options{Addr: addr})
	defer func() { _ = client.Close() }()
	begin := time.Now()
	for ctx.Err() == nil {
		length := rand.IntN(30)
		if time.Since(begin)%(45*time.Second) >= 25*time.Second {
			length = 70 + rand.IntN(80)
		}
		_, _ = client.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.Del(ctx, "jobs")
			for range length {
				p.RPush(ctx, "jobs", "job")
			}
			return nil
		})
		time.Sleep(50 * time.Millisecond)
	}
}

func TestTwoProcessesShareOneRecord(t *testing.T) {
	shared, jobs, hung := redistest.Start(t), redistest.Start(t), redistest.Start(t)
	processes := []*process{startProcess(t, shared.URL()), startProcess(t, shared.URL())}
	parsed := parse(object("a", jobs.Addr()))

	start := time.Now()
	warm(t, processes, object("a", jobs.Addr()), parsed.Metric)
	hung.Suspend()
	t.Cleanup(hung.Resume)
	ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
	defer cancel()
	var healthy, stuck [][]answer
	var wg sync.WaitGroup
	wg.Go(func() { change(ctx, jobs.Addr()) })
	wg.Go(func() { healthy = load(ctx, t, processes, object("a", jobs.Addr()), parsed.Metric) })
	wg.Go(func() { stuck = load(ctx, t, processes, object("hung", hung.Addr()), parsed.Metric) })
	wg.Wait()
	for _, p := range processes {
		p.stop()
	}
	checkReads(t, processes, jobs.Addr(), int(time.Since(start)/interval)+1)
	checkAnswers(t, healthy, records(t, processes), parsed)
	// Callers share the reads of a hung source too, and its workload keeps its replicas.
	checkReads(t, processes, hung.Addr(), int(time.Since(start)/time.Second)+1)
	for _, a := range slices.Concat(stuck...) {
		if a.Replicas != observation.Spec {
			t.Fatalf("%d replicas while the source hangs, want %d", a.Replicas, observation.Spec)
		}
	}
}

func parse(ref *pb.ScaledObjectRef) *scaling.Policy {
	table := source.New(source.Options{})
	defer table.Close()
	return policy.Parser{Sources: table}.Parse(ref.ScalerMetadata)
}

// checkReads: in no interval more reads than there are processes.
func checkReads(t *testing.T, processes []*process, addr string, intervals int) {
	t.Helper()
	reads := 0
	for _, p := range processes {
		for _, e := range p.told() {
			if e.Read != "" && strings.Contains(e.Read, addr) {
				reads++
			}
		}
	}
	t.Logf("%d reads in %d intervals by %d processes", reads, intervals, len(processes))
	if limit := intervals * len(processes); reads > limit || reads == 0 {
		t.Errorf("%d reads, want about one and at most %d per interval", reads, len(processes))
	}
}

// records are all that were stored, by the store's clock at which they were.
func records(t *testing.T, processes []*process) map[time.Time]scaling.Record {
	t.Helper()
	all := map[time.Time]scaling.Record{}
	for _, p := range processes {
		for _, e := range p.told() {
			if e.Record == nil || !strings.Contains(e.Key, "/shop/a/") {
				continue
			}
			record, err := scaling.UnmarshalRecord(e.Record)
			if err != nil {
				t.Fatal(err)
			}
			all[record.Time.UTC()] = record
		}
	}
	return all
}

// checkAnswers: each is the pure Step over a record that was stored, and no caller ever
// gets one from an older record than before.
func checkAnswers(t *testing.T, calls [][]answer, stored map[time.Time]scaling.Record, p *scaling.Policy) {
	t.Helper()
	checked, alone, counts := 0, 0, map[int32]int{}
	for c, list := range calls {
		last := time.Time{}
		for _, a := range list {
			if a.Degraded || a.Held { // the store or the source was slow: no scale-down
				alone++
				if a.Replicas < observation.Spec {
					t.Errorf("caller %d: %d while the store did not answer", c, a.Replicas)
				}
				continue
			}
			if a.From.Before(last) {
				t.Errorf("caller %d: answered from %v after %v", c, a.From, last)
			}
			last = a.From
			record, ok := stored[a.From.UTC()]
			if !ok {
				if !a.From.IsZero() {
					t.Errorf("caller %d: answered from a record of %v that nobody stored", c, a.From)
				}
				continue // the very first, before there was a record
			}
			want := scaling.Step(scaling.Input{
				Policy: p, Record: record, Observation: observation, Now: a.At, Elapsed: a.At.Sub(a.From),
			}).Decision
			if want.Replicas != a.Replicas || want.Active != a.Active || want.Value != a.Value {
				t.Errorf("caller %d: answered %+v, the pure Step says %d %v %v", c, a, want.Replicas, want.Active, want.Value)
			}
			checked++
			counts[a.Replicas]++
		}
	}
	t.Logf("%d answers checked, %d from memory, %d stored records, %d different counts", checked, alone, len(stored), len(counts))
	if checked < 1000 || len(counts) < 3 {
		t.Errorf("only %d answers with %d different counts: the check saw too little", checked, len(counts))
	}
}
