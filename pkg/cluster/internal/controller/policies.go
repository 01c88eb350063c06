// Package controller reconciles StabilizedMetrics and their Secrets into policies.
package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// Secrets are read again every 50 to 70 s: 17 requests per second for 1,000 metrics.
	refreshAfter  = 50 * time.Second
	refreshJitter = 0.4
	// The range of the backoff after a failed Secret lookup.
	firstRetry = 250 * time.Millisecond
	lastRetry  = time.Minute
)

// Parser builds a policy from a StabilizedMetric: Dashpot's own keys, each trigger's metadata
// and each trigger's Secret, whose values no message may show. It never returns nil.
type Parser interface {
	ParseMetric(name string, own map[string]string, triggers, secrets []map[string]string) *scaling.Policy
}

// Options configure Policies.
type Options struct {
	// Patience is how long Metric waits for an object that is not cached yet; 500 ms if zero.
	Patience time.Duration
	// Lazy starts the informer at the first call of Metric, so the CRD is optional until then.
	Lazy bool
}

// Policies keeps a policy for every StabilizedMetric. One worker rebuilds a policy when its
// object or Secrets change. It is safe for concurrent use.
type Policies struct {
	parser  Parser
	client  kubernetes.Interface
	timeout time.Duration
	objects *informer.Cache
	// started is closed when the informer should run.
	started chan struct{}
	queue   workqueue.TypedRateLimitingInterface[cache.ObjectName]
	// secrets has the last known Secrets of each object. Only the worker uses it.
	secrets map[cache.ObjectName]map[string]map[string][]byte
	// pausedUntil suspends Secret lookups after a slow failure, because each one would block all
	// other objects. Only the worker uses it.
	pausedUntil time.Time
	// synced is set once the whole initial list has been reconciled.
	synced  atomic.Bool
	changed informer.Signal

	mu      sync.RWMutex
	entries map[cache.ObjectName]entry
}

// entry is the result of reconciling one object.
type entry struct {
	// metric has no Policy while err is set.
	metric scaling.Metric
	err    error
	// inputs is the digest of the policy's inputs.
	inputs   [32]byte
	replaced chan struct{}
}

// New returns the controller. Call Run to start it.
func New(client kubernetes.Interface, custom dynamic.Interface, namespaces []string, parser Parser, options Options) (*Policies, error) {
	p := &Policies{
		parser: parser, client: client, timeout: options.Patience,
		started: make(chan struct{}),
		secrets: map[cache.ObjectName]map[string]map[string][]byte{},
		entries: map[cache.ObjectName]entry{},
	}
	if p.timeout == 0 {
		p.timeout = informer.DefaultTimeout
	}
	source := informer.Dynamic(v1alpha1.Kind, custom, v1alpha1.GroupVersion.WithResource(v1alpha1.Resource), newStabilizedMetric)
	objects, err := informer.New(source, namespaces, cache.ResourceEventHandlerFuncs{
		AddFunc:    p.enqueue,
		UpdateFunc: p.enqueueIfChanged,
		DeleteFunc: p.enqueue,
	}, nil)
	if err != nil {
		return nil, err
	}
	p.objects = objects
	if !options.Lazy {
		p.want()
	}
	return p, nil
}

func (p *Policies) want() {
	if w := &p.objects.Wanted; !w.Load() && w.CompareAndSwap(false, true) {
		close(p.started)
	}
}

func (p *Policies) enqueue(obj any) {
	if name, err := cache.DeletionHandlingObjectToName(obj); err == nil {
		p.queue.Add(name)
	}
}

// enqueueIfChanged skips status updates.
func (p *Policies) enqueueIfChanged(before, after any) {
	was, isMetric := before.(*stabilizedMetric)
	is, stillIsMetric := after.(*stabilizedMetric)
	if isMetric && stillIsMetric && was.same(is) {
		return
	}
	p.enqueue(after)
}

// Run reconciles until the context ends and returns nil. It keeps retrying while the API
// server is unavailable or the CRD is missing. It may be called once.
func (p *Policies) Run(ctx context.Context) error {
	select {
	case <-p.started:
	case <-ctx.Done():
		return nil
	}
	p.queue = workqueue.NewTypedRateLimitingQueue(
		workqueue.NewTypedItemExponentialFailureRateLimiter[cache.ObjectName](firstRetry, lastRetry))
	var running sync.WaitGroup
	defer running.Wait()
	defer p.queue.ShutDown()
	running.Go(func() { p.objects.Run(ctx, p.changed.Broadcast) })
	running.Go(func() {
		for p.processNext(ctx) {
		}
	})
	<-ctx.Done()
	return nil
}

// processNext reconciles one object. It returns false after shutdown.
func (p *Policies) processNext(ctx context.Context) bool {
	name, end := p.queue.Get()
	if end || ctx.Err() != nil {
		return false
	}
	defer p.queue.Done(name)
	switch p.reconcile(ctx, name) {
	case done:
		p.queue.Forget(name)
	case refreshLater:
		p.queue.Forget(name)
		p.queue.AddAfter(name, wait.Jitter(refreshAfter, refreshJitter))
	case retry:
		if pause := time.Until(p.pausedUntil); pause > 0 {
			p.queue.AddAfter(name, pause)
		} else {
			p.queue.AddRateLimited(name)
		}
	}
	return true
}

// result says when to reconcile an object again.
type result int

const (
	done result = iota
	refreshLater
	retry
)

// reconcile builds the current policy of an object.
func (p *Policies) reconcile(ctx context.Context, name cache.ObjectName) result {
	m, ok := informer.Get[stabilizedMetric](p.objects, name.Namespace, name.Name)
	if !ok {
		delete(p.secrets, name)
		p.drop(name)
		return done
	}
	names := m.secretNames()
	if len(names) == 0 {
		delete(p.secrets, name)
		p.publish(name, m, inputsOf(m, secrets{}))
		return done
	}
	found := p.secretsOf(ctx, name, names)
	p.secrets[name] = found.entries
	if found.complete(names) {
		p.publish(name, m, inputsOf(m, found))
	} else {
		p.postpone(name, m, found.failed)
	}
	if found.failed != nil || len(found.missing) > 0 {
		return retry
	}
	return refreshLater
}

var errPaused = errors.New("paused Secret lookups after a slow API server failure; retrying shortly")

// secretsOf reads an object's Secrets under one timeout. A slow failure pauses lookups for
// twice as long as it took.
func (p *Policies) secretsOf(ctx context.Context, name cache.ObjectName, names []string) secrets {
	began := time.Now()
	if began.Before(p.pausedUntil) {
		return secrets{entries: p.secrets[name], failed: errPaused}
	}
	ctx, cancel := context.WithTimeout(ctx, secretTimeout)
	defer cancel()
	found := getSecrets(ctx, p.client, name.Namespace, names, p.secrets[name])
	if took := time.Since(began); found.failed != nil && took >= time.Second {
		p.pausedUntil = time.Now().Add(2 * took)
	}
	return found
}

// publish stores an object's policy, reusing the previous one if its inputs are unchanged.
func (p *Policies) publish(name cache.ObjectName, m *stabilizedMetric, r inputs) {
	next := entry{metric: metricOf(m), inputs: r.digest(), replaced: make(chan struct{})}
	last := p.last(name)
	if last.metric.Policy != nil && last.inputs == next.inputs && last.metric.UID == next.metric.UID {
		next.metric.Policy, next.replaced = last.metric.Policy, last.replaced
	} else {
		next.metric.Policy = r.policy(p.parser, m.Name)
	}
	next.metric.Replaced = next.replaced
	p.replace(name, &next)
}

// postpone records why an object has no policy yet. An earlier policy stays in use.
func (p *Policies) postpone(name cache.ObjectName, m *stabilizedMetric, err error) {
	if last := p.last(name); last.metric.Policy == nil || last.metric.UID != string(m.UID) {
		p.replace(name, &entry{metric: metricOf(m), err: err})
	}
}

// drop forgets an object that is gone.
func (p *Policies) drop(name cache.ObjectName) { p.replace(name, nil) }

func (p *Policies) last(name cache.ObjectName) entry {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.entries[name]
}

// replace stores or deletes an entry and notifies waiting requests and streams.
func (p *Policies) replace(name cache.ObjectName, next *entry) {
	p.mu.Lock()
	last := p.entries[name]
	if next == nil {
		delete(p.entries, name)
	} else {
		p.entries[name] = *next
	}
	p.mu.Unlock()
	if last.replaced != nil && (next == nil || next.replaced != last.replaced) {
		close(last.replaced)
	}
	p.changed.Broadcast()
}

// metricOf is an object's metric, still without a policy.
func metricOf(m *stabilizedMetric) scaling.Metric {
	return scaling.Metric{
		Ref: scaling.Ref{Kind: scaling.KindStabilizedMetric, Namespace: m.Namespace, Name: m.Name},
		UID: string(m.UID), Generation: m.Generation, Labels: m.Labels,
	}
}

// Ready returns an error until the initial list has been reconciled. It stays nil during later
// API server outages, when cached policies are served.
func (p *Policies) Ready() error {
	switch {
	case !p.objects.Wanted.Load(), p.synced.Load():
		return nil
	case !p.objects.Synced():
		return p.objects.SyncError()
	}
	all := p.objects.List()
	p.mu.RLock()
	read := len(p.entries)
	p.mu.RUnlock()
	if read < len(all) {
		return fmt.Errorf("%d of %d %ss have been read", read, len(all), p.objects.Kind)
	}
	p.synced.Store(true)
	return nil
}

// Metric returns a StabilizedMetric and its policy, which is current until Replaced is closed.
// The error wraps scaling.ErrNoSuchMetric if the object does not exist, and
// scaling.ErrUnobserved if it has not been reconciled within Options.Patience.
func (p *Policies) Metric(ctx context.Context, namespace, name string) (scaling.Metric, error) {
	if err := p.objects.CheckNamespace(namespace); err != nil {
		return scaling.Metric{}, fmt.Errorf("%w: %s/%s: %w", scaling.ErrNoSuchMetric, namespace, name, err)
	}
	p.want()
	wanted := cache.NewObjectName(namespace, name)
	m, err := p.lookup(wanted)
	if !errors.Is(err, scaling.ErrUnobserved) {
		return m, err
	}
	return informer.Await(ctx, p.timeout, &p.changed, func() (scaling.Metric, error) { return p.lookup(wanted) })
}

// lookup is Metric without the waiting.
func (p *Policies) lookup(name cache.ObjectName) (scaling.Metric, error) {
	p.mu.RLock()
	found, ok := p.entries[name]
	p.mu.RUnlock()
	switch {
	case ok && found.err != nil:
		return scaling.Metric{}, fmt.Errorf("%s %s: %w: %w", p.objects.Kind, name, scaling.ErrUnobserved, found.err)
	case ok:
		return found.metric, nil
	case !p.objects.Synced():
		return scaling.Metric{}, p.objects.NotFound(name.Namespace, name.Name)
	}
	if _, exists := informer.Get[stabilizedMetric](p.objects, name.Namespace, name.Name); exists {
		return scaling.Metric{}, fmt.Errorf("%s %s: %w: it has not been read yet", p.objects.Kind, name, scaling.ErrUnobserved)
	}
	return scaling.Metric{}, fmt.Errorf("%w: %s", scaling.ErrNoSuchMetric, name)
}

// Metrics returns every metric that has a policy, valid or not, sorted by namespace and name.
func (p *Policies) Metrics() []scaling.Metric {
	p.mu.RLock()
	all := make([]scaling.Metric, 0, len(p.entries))
	for _, k := range p.entries {
		if k.metric.Policy != nil {
			all = append(all, k.metric)
		}
	}
	p.mu.RUnlock()
	slices.SortFunc(all, func(a, b scaling.Metric) int {
		return cmp.Or(cmp.Compare(a.Ref.Namespace, b.Ref.Namespace), cmp.Compare(a.Ref.Name, b.Ref.Name))
	})
	return all
}

// Reference names a StabilizedMetric for an Event. Its UID is empty if it is not known.
func (p *Policies) Reference(ref scaling.Ref) corev1.ObjectReference {
	about := corev1.ObjectReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind,
		Namespace: ref.Namespace, Name: ref.Name,
	}
	if m, ok := informer.Get[stabilizedMetric](p.objects, ref.Namespace, ref.Name); ok {
		about.UID = m.UID
	}
	return about
}
