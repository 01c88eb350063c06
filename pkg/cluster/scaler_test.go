package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"github.com/redis/go-redis/v9"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	k8stesting "k8s.io/client-go/testing"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/externalscaler"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/memstore"
	"github.com/dashpot-project/dashpot/pkg/watch"
)

// queue is a Redis server. Its user "app", with the password hunter2, sees 12 jobs and 7 mails.
type queue struct{ *redis.Client }

func startQueue(t *testing.T) queue {
	t.Helper()
	q := queue{redis.NewClient(&redis.Options{Addr: redistest.Start(t).Addr()})}
	t.Cleanup(func() { q.Close() })
	q.do(t, "ACL SETUSER app on >hunter2 ~* +@all", "RPUSH jobs"+strings.Repeat(" x", 12), "RPUSH mails"+strings.Repeat(" x", 7))
	q.do(t, "ACL SETUSER default resetpass >admin")
	return q
}

func (q queue) do(t *testing.T, commands ...string) {
	t.Helper()
	for _, command := range commands {
		var args []any
		for word := range strings.FieldsSeq(command) {
			args = append(args, word)
		}
		if err := q.Do(t.Context(), args...).Err(); err != nil {
			t.Fatal(err)
		}
	}
}

// scaler is KEDA's service with all its real parts, over a fake API server. The workload
// is at zero replicas, where errors reach KEDA.
type scaler struct {
	clustertest.Server
	t         *testing.T
	address   string
	service   *externalscaler.Service
	evaluator *scaling.Evaluator
}

// podTemplate is that of the Deployment and of the ScaledJob.
const podTemplate = `{template: {spec: {containers: [
 {name: main, envFrom: [{prefix: Q_, secretRef: {name: queue}}, {configMapRef: {name: queue}}], env: [
  {name: SERVER, value: "ADDRESS"}, {name: JOBS, value: jobs}, {name: MAILS, value: mails},
  {name: PASS, valueFrom: {secretKeyRef: {name: queue, key: pass}}},
  {name: HALF, value: hunt}, {name: JOINED, value: "$(HALF)er2"}]},
 {name: sidecar, env: [{name: HALF, value: hunter2}]}]}}}`

// newScaler creates the objects of a test. auth is the spec of both a TriggerAuthentication
// and a ClusterTriggerAuthentication named "auth". ADDRESS stands for that of the queue.
func newScaler(t *testing.T, q queue, kind, auth string, triggers ...string) *scaler {
	t.Helper()
	s := &scaler{t: t, address: q.Options().Addr}
	object := func(kind, namespace, name, spec string) *unstructured.Unstructured {
		u := clustertest.Object(t, kind, strings.ReplaceAll(spec, "ADDRESS", s.address))
		u.SetNamespace(namespace)
		u.SetName(name)
		return u
	}
	target := object("Deployment", "shop", "worker", podTemplate)
	target.SetAPIVersion("apps/v1")
	s.Server = clustertest.NewServer(target, deployment(new(int32(0)), 0),
		object(kind, "shop", "worker", "{scaleTargetRef: {name: worker}, jobTargetRef: "+podTemplate+", triggers: ["+strings.Join(triggers, ",")+"]}"),
		object("TriggerAuthentication", "shop", "auth", auth), object("ClusterTriggerAuthentication", "", "auth", auth),
		passwordSecret("shop", "queue", "hunter2"), passwordSecret("keda", "global", "hunter2"),
		&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "queue"}, Data: map[string]string{"server": s.address}},
	)
	observer, sources := start(t, s.Server), source.New(source.Options{Addresses: egress.Everywhere()})
	t.Cleanup(func() {
		sources.Close()
		time.Sleep(time.Minute) // lets background reads end
	})
	s.evaluator = scaling.NewEvaluator(scaling.Options{Source: sources, Store: memstore.New(), Observer: observer})
	watcher, parser := watch.New(s.evaluator, sources, watch.Options{}), policy.Parser{Sources: sources}
	clustertest.Run(t, watcher.Run)
	s.service = externalscaler.New(s.evaluator, externalscaler.Cached(parser, 10), watcher, nil).
		WithTriggers(NewTriggers(clientsOf(s.Server), observer, parser, TriggersOptions{}))
	return s
}

func passwordSecret(namespace, name, password string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Data: map[string][]byte{"pass": []byte(password)}}
}

const redisKeys = "source: redis, username: app, "

func redisTrigger(metadata, authRef string) string {
	return "{type: external, metadata: {" + redisKeys + metadata + "}, authenticationRef: {" + authRef + "}}"
}

func (s *scaler) request(metadata string) *pb.ScaledObjectRef {
	sent := clustertest.Parse[map[string]string](s.t, "{"+redisKeys+strings.ReplaceAll(metadata, "ADDRESS", s.address)+"}")
	return &pb.ScaledObjectRef{Namespace: "shop", Name: "worker", ScalerMetadata: *sent}
}

// want requires that the response, as "value N" or the error, contains all the words.
func (s *scaler) want(metadata string, words ...string) {
	s.t.Helper()
	response, err := s.service.GetMetrics(s.t.Context(), &pb.GetMetricsRequest{ScaledObjectRef: s.request(metadata)})
	got := fmt.Sprint(err)
	if err == nil {
		got = fmt.Sprint("value ", response.GetMetricValues()[0].GetMetricValueFloat())
	}
	for _, word := range words {
		if !strings.Contains(got, word) || strings.Contains(got, "hunter2") {
			s.t.Errorf("{%s}: got %s; want %q and no password", metadata, got, word)
		}
	}
}

// failGets makes the API server fail every get of a resource.
func (s *scaler) failGets(resource string, err error) {
	fail := func(k8stesting.Action) (bool, runtime.Object, error) { return true, nil, err }
	s.Kube.PrependReactor("get", resource, fail)
	s.Dynamic.PrependReactor("get", resource, fail)
}

func (s *scaler) setPassword(password string) {
	if _, err := s.Kube.CoreV1().Secrets("shop").Update(s.t.Context(), passwordSecret("shop", "queue", password), metav1.UpdateOptions{}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *scaler) secretReads() int {
	return len(slices.DeleteFunc(s.Kube.Actions(), func(a k8stesting.Action) bool { return !a.Matches("get", "secrets") }))
}

// pushStream counts the activations of a StreamIsActive call.
type pushStream struct {
	grpc.ServerStream
	t    *testing.T
	sent atomic.Int32
}

func (p *pushStream) Context() context.Context { return p.t.Context() }

func (p *pushStream) Send(*pb.IsActiveResponse) error {
	p.sent.Add(1)
	return nil
}
