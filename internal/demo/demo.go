package demo

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"

	"google.golang.org/grpc"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/history"
	"github.com/dashpot-project/dashpot/internal/httpapi"
	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/externalscaler"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/memstore"
	"github.com/dashpot-project/dashpot/pkg/watch"
)

// MinLength is the shortest demo: policies are written in whole seconds.
const MinLength = 15 * time.Second

// Options configure a demo.
type Options struct {
	// Length is the duration, at least MinLength. On a slow machine the demo runs on until
	// the workload has scaled to zero.
	Length time.Duration
	Out    io.Writer
	// In is the keyboard. If it is set, the web page stays available until Enter is pressed.
	In io.Reader
	// Width and Height are those of the terminal in which the picture is drawn in place. If
	// Width is 0, Out is none, and only the changes are printed.
	Width, Height int
}

// Run plays the story and returns when it has ended, or with the context.
func Run(ctx context.Context, o Options) error {
	if o.Length < MinLength {
		return fmt.Errorf("a demo of %v is too short; the minimum is %v", o.Length, MinLength)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	q, err := newQueue()
	if err != nil {
		return err
	}
	defer q.server.Close()
	s := script{o.Length / columns}
	alone, err := kedaAlone(ctx, s)
	if err != nil {
		return err
	}
	w := newWorld(s.unit)
	scaler, err := startScaler(ctx, w)
	if err != nil {
		return err
	}
	defer scaler.stop()
	metadata := s.metadata(q.server.Addr())
	keda, hangUp, err := newStandins(ctx, scaler.grpcAddr, w, s, metadata)
	if err != nil {
		return err
	}
	defer hangUp()

	d := &show{world: w, queue: q, script: s, alone: alone, screen: screen{out: o.Out, width: o.Width, height: o.Height, header: header(scaler, q, s)}}
	first := d.screen.header + "\n"
	if o.Width > 0 {
		first = "\x1b[2J"
	}
	_, _ = fmt.Fprintln(o.Out, first)
	failed := make(chan error, 1)
	go func() { failed <- keda.run(ctx); cancel() }()
	go q.run(ctx, s, w, func() { scaler.watcher.Poke(namespace, workloadName) })
	d.run(ctx)
	_, _ = fmt.Fprintln(o.Out, d.summary())
	linger(ctx, o, scaler.page())
	cancel()
	return <-failed
}

// header says what runs where.
func header(s *scaler, q *queue, story script) string {
	return fmt.Sprintf(`Dashpot demo: the real scaler with a simulated queue, workload, KEDA and HPA
  web page   %s
  trigger    %d jobs/pod; +%d/-%d pods per %d s; window %d s; cooldown %d + %.0f s
  decision   curl -s http://%s/v1/policies/%s/%s
  gRPC API   grpcurl -plaintext %s list
  queue      redis-cli -u redis://%s llen jobs`,
		s.page(), listLength, podsUp, podsDown, story.seconds(periodUnits), story.seconds(windowUnits), story.seconds(cooldownUnits), kedaCooldownUnits*story.unit.Seconds(),
		s.httpAddr, namespace, workloadName, s.grpcAddr, q.server.Addr())
}

// scaler is Dashpot itself, on free ports.
type scaler struct {
	grpcAddr, httpAddr string
	watcher            *watch.Watcher
	stop               func()
}

func (s *scaler) page() string {
	return fmt.Sprintf("http://%s/ui/%s/%s", s.httpAddr, namespace, workloadName)
}

func startScaler(ctx context.Context, w *world) (*scaler, error) {
	table := source.New(source.Options{Addresses: egress.Everywhere()})
	log := slog.New(slog.DiscardHandler)
	recorder := history.NewRecorder(history.Options{Store: history.NewMemory(), Retention: history.DefaultRetention, Budget: history.DefaultBudget, Cluster: w.describe, Log: log})
	evaluator := scaling.NewEvaluator(scaling.Options{Source: table, Store: memstore.New(), Observer: w, OnDecision: func(before, d *scaling.Decision) {
		w.decided(d)
		recorder.OnDecision(before, d)
	}})
	recorder.Local = evaluator.Decisions
	watcher := watch.New(evaluator, table, watch.Options{})
	server := externalscaler.NewServer(externalscaler.New(evaluator, policy.Parser{Sources: table}, watcher, nil), externalscaler.Options{Reflection: true})
	poke := func(_ context.Context, namespace, name string) error {
		if watcher.Poke(namespace, name) == 0 {
			return httpapi.ErrNotPoked
		}
		return nil
	}
	mux := http.NewServeMux()
	mux.Handle("/v1/", httpapi.New(httpapi.Local, evaluator, poke, log))
	httpapi.MountWorkloads(mux, httpapi.Local, explain.New(recorder), log)
	web := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}

	s := &scaler{watcher: watcher}
	grpcListener, err := listen(ctx)
	if err != nil {
		return nil, err
	}
	httpListener, err := listen(ctx)
	if err != nil {
		_ = grpcListener.Close()
		return nil, err
	}
	s.grpcAddr, s.httpAddr = grpcListener.Addr().String(), httpListener.Addr().String()
	go func() { _ = watcher.Run(ctx) }()
	go func() { _ = recorder.Run(ctx) }()
	go serve(server, grpcListener)
	go func() { _ = web.Serve(httpListener) }()
	s.stop = func() {
		watcher.Shutdown()
		server.Stop()
		_ = web.Close()
		table.Close()
	}
	return s, nil
}

func serve(server *grpc.Server, l net.Listener) { _ = server.Serve(l) }

func listen(ctx context.Context) (net.Listener, error) {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen for the demo: %w", err)
	}
	return l, nil
}

// show draws until the script ends.
type show struct {
	world  *world
	queue  *queue
	script script
	screen screen
	alone  []change      // of KEDA alone
	at     time.Duration // of the last picture
}

func (d *show) run(ctx context.Context) {
	ticker := time.NewTicker(200 * time.Millisecond)
	defer ticker.Stop()
	for {
		d.at = time.Since(d.world.start)
		decision := d.world.decision()
		now := sample{d.queue.length(), int(decision.Recommended), int(d.world.count()), replicasAfter(until(d.alone, d.at))}
		d.screen.draw(d.at, d.script.units(d.at), now, decision, d.world.history())
		if d.script.units(d.at) >= columns && now.queue == 0 && now.replicas == 0 {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// linger keeps the page available until a line is read.
func linger(ctx context.Context, o Options, page string) {
	if o.In == nil || ctx.Err() != nil {
		return
	}
	fmt.Fprintf(o.Out, "\n%s explains each change.\nPress Enter to quit.\n", page)
	read := make(chan struct{})
	go func() {
		bufio.NewScanner(o.In).Scan()
		close(read)
	}()
	select {
	case <-read:
	case <-ctx.Done():
	}
}
