//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	corev1 "k8s.io/api/core/v1"

	"github.com/dashpot-project/dashpot/internal/process/certtest"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// rotation is what a change of the authority and of all certificates is tried on: an object
// with work, and two without. Of these, KEDA opens a stream for one only.
type rotation struct {
	*testing.T

	former, latter *certtest.Authority
	pair           *tlsPair

	awake, asleep, alone *workload
}

// trusting is the TLS of a client that knows both authorities and shows a certificate.
func (r rotation) trusting(shown ...certtest.Pair) *tls.Config {
	config := r.former.Client(r, shown...)
	config.RootCAs.AppendCertsFromPEM(r.latter.PEM)
	config.ServerName = tlsName
	return config
}

// testRotation exchanges authority and all certificates in three steps, as docs/tasks/mtls.md has
// them, while KEDA, a client with one connection and one with ever new ones ask: no request
// fails, and no stream ends. At the end only the new certificates are let in.
func testRotation(t *testing.T) {
	former, latter := certtest.NewAuthority(t, "former"), certtest.NewAuthority(t, "latter")
	both := slices.Concat(former.PEM, latter.PEM)
	formerServer, latterServer := former.Issue(t, "scaler", tlsName), latter.Issue(t, "scaler", tlsName)
	formerKEDA, latterKEDA := former.Issue(t, "keda"), latter.Issue(t, "keda")
	p := newTLSPair(t, formerServer, former.PEM)
	r := rotation{t, former, latter, p, newWorkload(t, p.pair, 0), newWorkload(t, p.pair, 0), newWorkload(t, p.pair, 0)}
	r.awake.Queue("jobs", 20)
	r.apply(both, formerKEDA, tenMinutes)
	r.awake.Await(4, kedaLimit)

	conn := mutualConn(p.GRPCAddr(0), r.trusting(formerKEDA))
	t.Cleanup(func() { _ = conn.Close() })
	ctx, cancel := context.WithTimeout(t.Context(), 5*kedaLimit)
	defer cancel()
	stream, err := pb.NewExternalScalerClient(conn).StreamIsActive(ctx, r.alone.reference())
	if err != nil {
		t.Fatal(err)
	}
	var shown atomic.Pointer[tls.Config]
	shown.Store(r.trusting(formerKEDA))
	end := r.traffic(conn, &shown)

	p.update(t, formerServer, both) // 1. all know both authorities
	p.update(t, latterServer, both) // 2. new certificates, the servers'
	if ended := p.endedStreams(t, r.trusting()); ended != 0 {
		t.Errorf("%d push streams have ended; want none", ended)
	}
	shown.Store(r.trusting(latterKEDA)) // and the clients'
	r.apply(both, latterKEDA, tenMinutes+1)
	p.update(t, latterServer, latter.PEM) // 3. the former authority is known no more
	time.Sleep(5 * time.Second)
	end()

	r.refused(r.trusting(formerKEDA))
	r.asleep.Queue("jobs", 1)
	r.asleep.Await(1, kedaLimit)
	r.alone.Queue("jobs", 1)
	if event, err := stream.Recv(); err != nil || !event.GetResult() { // on a connection of the former certificate
		t.Errorf("the stream that was open throughout says %v, error %v; want a wake-up", event, err)
	}
	r.noComplaints()
}

// apply applies the objects and waits until KEDA has restarted their scalers, which is when
// it reads their Secrets.
func (r rotation) apply(authorities []byte, shown certtest.Pair, polling int) {
	r.Helper()
	for w, kind := range map[*workload]string{r.awake: "external-push", r.asleep: "external-push", r.alone: "external"} {
		before := w.scalerStarts()
		w.applyMutual(kind, authorities, shown, polling)
		scenario.Eventually(r.T, func() error {
			if w.scalerStarts() == before {
				return fmt.Errorf("KEDA has not reconciled the ScaledObject in %s", w.Namespace)
			}
			return nil
		})
	}
}

// scalerStarts counts how often KEDA has started to poll the workload.
func (w *workload) scalerStarts() (n int) {
	log, err := env.cluster.Logs("keda-operator")
	if err != nil {
		w.T.Fatal(err)
	}
	for line := range strings.Lines(log) {
		if strings.Contains(line, w.Namespace) && strings.Contains(line, "Initializing Scaling logic") {
			n++
		}
	}
	return n
}

// droppedReading is what KEDA 2.21 answers to whoever asked in the moment in which an object
// changed: it drops what it was reading. It answers the same when the call has failed, which
// its log tells apart: see noComplaints.
const droppedReading = "no matching metrics found"

// traffic begins requests for the object that is awake: on one connection, on ever new
// ones with the TLS of the moment, and by KEDA. What it returns ends it.
func (r rotation) traffic(one *grpc.ClientConn, shown *atomic.Pointer[tls.Config]) (end func()) {
	r.Helper()
	keda, ref := kedaSide{r.T, r.awake.Namespace}, r.awake.reference()
	metric, _ := keda.external(scenario.Worker)
	isActive := func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewExternalScalerClient(conn).IsActive(ctx, ref)
		return err
	}
	ends := []func(){
		steadily(r.T, "one connection", func(ctx context.Context) error { return isActive(ctx, one) }),
		steadily(r.T, "new connections", func(ctx context.Context) error {
			conn := mutualConn(r.pair.GRPCAddr(1), shown.Load())
			return errors.Join(isActive(ctx, conn), conn.Close())
		}),
		steadily(r.T, "KEDA's", func(context.Context) error {
			got := droppedReading
			for tries := 0; tries < 3 && strings.Contains(got, droppedReading); tries++ {
				got = keda.metric(scenario.Worker, metric) //nolint:contextcheck // it has the test's
			}
			if got != "20" {
				return errors.New(got)
			}
			return nil
		}),
	}
	return func() {
		for _, end := range ends {
			end()
		}
	}
}

// refused wants that a new connection is. gRPC would sometimes know no more than that the
// connection broke, for it writes before it reads.
func (r rotation) refused(config *tls.Config) {
	r.Helper()
	config.NextProtos = []string{"h2"}
	conn, err := tls.Dial("tcp", r.pair.GRPCAddr(0), config)
	if err == nil {
		_, err = conn.Read(make([]byte, 1))
		_ = conn.Close()
	}
	if err == nil || !strings.Contains(err.Error(), "tls: unknown certificate authority") {
		r.Errorf("a new connection with the former certificate: error %v; want that nobody knows its authority", err)
	}
}

// noComplaints wants that neither an Event nor KEDA's log says that something failed.
func (r rotation) noComplaints() {
	r.Helper()
	log, err := env.cluster.Logs("keda-operator")
	if err != nil {
		r.Fatal(err)
	}
	for line := range strings.Lines(log) {
		if strings.Contains(line, "error getting metric for trigger") && strings.Contains(line, r.awake.Namespace) {
			r.Error(line)
		}
	}
	for _, w := range []*workload{r.awake, r.asleep, r.alone} {
		events, err := env.cluster.Events(r.Context(), w.Namespace, "ScaledObject", scenario.Worker)
		if err != nil {
			r.Fatal(err)
		}
		for _, e := range events {
			// KEDA and who runs the Deployment may write it at once; KEDA tries again.
			conflict := strings.Contains(e.Message, "the object has been modified")
			// Dashpot's own warnings are about a slow Redis, not about TLS.
			byKEDA := !strings.Contains(e.Source.Component+e.ReportingController, "dashpot")
			if e.Type != corev1.EventTypeNormal && byKEDA && !conflict {
				r.Errorf("%s: %s", e.Reason, e.Message)
			}
		}
	}
}

// mutualConn is a connection to one replica, which is made when it is used.
func mutualConn(addr string, config *tls.Config) *grpc.ClientConn {
	conn, err := grpc.NewClient("passthrough:///"+addr, grpc.WithTransportCredentials(credentials.NewTLS(config)))
	if err != nil {
		panic(err) // of a target that makes no sense
	}
	return conn
}

// steadily asks again and again. What it returns ends that, and fails the test for every
// request that failed.
func steadily(t *testing.T, what string, ask func(context.Context) error) (end func()) {
	t.Helper()
	var asked int
	var failures []string
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for ; ; asked++ {
			select {
			case <-stop:
				return
			case <-time.After(250 * time.Millisecond):
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			if err := ask(ctx); err != nil {
				failures = append(failures, fmt.Sprintf("request %d at %s: %v", asked, time.Now().Format("15:04:05.000"), err))
			}
			cancel()
		}
	}()
	return func() {
		close(stop)
		<-ended
		t.Logf("%s: %d requests, %d failed", what, asked, len(failures))
		if asked == 0 || len(failures) > 0 {
			t.Errorf("%s: %d of %d requests failed\n%s", what, len(failures), asked, strings.Join(failures[:min(5, len(failures))], "\n"))
		}
	}
}

// reference is the workload's object as KEDA names it.
func (w *workload) reference() *pb.ScaledObjectRef {
	return &pb.ScaledObjectRef{Namespace: w.Namespace, Name: scenario.Worker, ScalerMetadata: w.dashpot("jobs", nil).metadata}
}
