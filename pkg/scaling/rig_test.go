package scaling

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// fakeStore is a map with a clock that a test may bend.
type fakeStore struct {
	mu   sync.Mutex
	data map[Key]Loaded
	skew time.Duration
	err  error
	// readOnly: loads work and swaps do not.
	readOnly bool
	tokens   int
	loads    int
	ttl      time.Duration // of the last swap
	before   func()        // runs once before the next swap
	after    func()        // runs once after it
}

func newFakeStore() *fakeStore { return &fakeStore{data: map[Key]Loaded{}} }

func (s *fakeStore) Load(_ context.Context, key Key) (*Loaded, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.loads++
	l := s.data[key]
	l.Now = time.Now().Add(s.skew)
	return &l, s.err
}

func (s *fakeStore) Swap(_ context.Context, key Key, version Version, next Record, ttl time.Duration) (bool, error) {
	s.mu.Lock()
	before, after := s.before, s.after
	s.before, s.after = nil, nil
	s.mu.Unlock()
	if before != nil {
		before()
	}
	if after != nil {
		defer after()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil || s.readOnly {
		return false, errors.Join(s.err, errors.New("read only"))
	}
	if s.data[key].Version != version {
		return false, nil
	}
	s.tokens++
	s.ttl = ttl
	s.data[key] = Loaded{Record: &next, Version: Version(fmt.Sprint(s.tokens))}
	return true, nil
}

func (s *fakeStore) set(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

// asked is how often the store was, for the one and the other.
func (s *fakeStore) asked() (loads, swaps int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.loads, s.tokens
}

// fakeSource answers what it is told to, fails, or hangs until the read is given up.
type fakeSource struct {
	mu    sync.Mutex
	fails map[string]bool
	value map[string]float64
	hung  map[string]bool
	reads map[string]int
}

func newFakeSource() *fakeSource {
	return &fakeSource{value: map[string]float64{}, fails: map[string]bool{}, hung: map[string]bool{}, reads: map[string]int{}}
}

func (s *fakeSource) Read(ctx context.Context, queries []Query) []Outcome {
	server := queries[0].Server()
	s.mu.Lock()
	s.reads[server]++
	hung, value := s.hung[server], s.value[server]
	fails := s.fails[server] || hung
	s.mu.Unlock()
	outcomes := make([]Outcome, len(queries))
	for i := range outcomes {
		outcomes[i] = Outcome{Value: value}
		if fails {
			outcomes[i] = Outcome{Err: errors.New("timed out")}
		}
	}
	if hung {
		<-ctx.Done()
	}
	return outcomes
}

func (s *fakeSource) set(server string, value float64, hung bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.value[server], s.hung[server] = value, hung
}

func (s *fakeSource) fail(server string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fails[server] = true
}

func (s *fakeSource) count(server string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reads[server]
}

// fakeObserver shows one workload.
type fakeObserver struct {
	mu  sync.Mutex
	obs Observation
	err error
}

func (o *fakeObserver) Observe(context.Context, Ref, string) (Observation, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.obs, o.err
}

func (o *fakeObserver) replicas(n int32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.obs.Spec != n {
		o.obs.Revision++
	}
	o.obs.Spec, o.obs.Status = n, n
}

// lose shows what was seen last from now on.
func (o *fakeObserver) lose() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.obs.Stale = true
}

type rig struct {
	store    *fakeStore
	source   *fakeSource
	observer *fakeObserver
	*Evaluator
}

func newRig(p int32) *rig {
	r := &rig{store: newFakeStore(), source: newFakeSource(), observer: &fakeObserver{obs: Observation{
		Target: "apps/Deployment/worker", Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, Spec: p, Status: p, Revision: 1,
	}}}
	r.Evaluator = r.replica()
	return r
}

// replica is another process on the same store.
func (r *rig) replica() *Evaluator {
	return NewEvaluator(Options{Source: r.source, Store: r.store, Observer: r.observer})
}

func request(server string) Request {
	b := algorithm.DefaultBehavior()
	b.ScaleDown.Window = time.Minute
	b.ScaleUp.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 100000, Period: time.Second}}
	return Request{Ref: Ref{Kind: KindScaledObject, Namespace: "shop", Name: server}, Policy: &Policy{
		Metric: "m", Target: 1000, Behavior: &b, Cooldown: time.Minute, Interval: 5 * time.Second,
		Triggers: []Trigger{{Type: "fake", Target: 5000, Query: fakeQuery{server, "jobs at " + server}}},
	}}
}

func wantReplicas(t *testing.T, d Decision, want int32) {
	t.Helper()
	if d.Err != nil || d.Replicas != want {
		t.Errorf("got %d (%v), want %d: %s", d.Replicas, d.Err, want, d.Why())
	}
}

// fakeQuery asks a made-up server.
type fakeQuery struct{ server, what string }

func (q fakeQuery) Server() string { return q.server }
func (q fakeQuery) String() string { return q.what }
