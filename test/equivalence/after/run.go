// Package after plays one seeded sequence of requests and faults against an evaluator.
package after

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	s "github.com/dashpot-project/dashpot/pkg/scaling"
)

type world struct {
	r      *rand.Rand
	log    []string
	stored s.Loaded
	backup s.Loaded
	skew   time.Duration
	obs    s.Observation
	value  float64
}

type pod struct {
	*world
	e                                  *s.Evaluator
	down, readOnly, slow, fails, blind bool
	stale                              *s.Observation
}

type query struct{}

func (query) Server() string { return "s" }
func (query) String() string { return "q" }

var errDown = errors.New("down")

// delay gives every operation its own nanosecond, which makes the order repeatable.
func (p *pod) delay() {
	limit := time.Millisecond
	if p.slow {
		limit = 1500 * time.Millisecond
	}
	time.Sleep(1 + time.Duration(p.r.Int64N(int64(limit))))
}

func (p *pod) Load(context.Context, s.Key) (*s.Loaded, error) {
	p.delay()
	defer p.delay()
	if p.down {
		return nil, errDown
	}
	l := p.stored
	l.Now = time.Now().Add(p.skew)
	return &l, nil
}

func (p *pod) Swap(_ context.Context, _ s.Key, v s.Version, next s.Record, ttl time.Duration) (bool, error) {
	p.delay()
	defer p.delay()
	if p.down || p.readOnly {
		return false, errDown
	}
	if v != p.stored.Version {
		return false, nil
	}
	data, _ := s.MarshalRecord(next)
	p.log = append(p.log, string(data), ttl.String())
	p.stored = s.Loaded{Record: &next, Version: s.Version(fmt.Sprint(len(p.log)))}
	if p.slow && p.r.IntN(8) == 0 {
		return false, errDown // stored, but the reply is lost
	}
	return true, nil
}

func (p *pod) Read(context.Context, []s.Query) []s.Outcome {
	p.delay()
	if p.fails {
		return []s.Outcome{{Err: errDown}}
	}
	return []s.Outcome{{Value: p.value}}
}

func (p *pod) Observe(context.Context, s.Ref, string) (s.Observation, error) {
	switch {
	case p.blind:
		return s.Observation{}, s.ErrUnobserved
	case p.stale != nil:
		return *p.stale, nil
	}
	return p.obs, nil
}

func (p *pod) start() {
	p.e = s.NewEvaluator(s.Options{Source: p, Store: p, Observer: p, ForgetAfter: 2 * time.Minute, OnDecision: func(_, d *s.Decision) {
		p.log = append(p.log, fmt.Sprint(d.At.UnixNano(), d.From.UnixNano(), d.Replicas, d.Awake, d.Active, d.Value, d.Over, d.Degraded,
			d.CooldownUntil.UnixNano(), d.Stabilized.Until.UnixNano(), d.Limited.Until.UnixNano(), d.Swallowed, d.Why()))
		if d.Err == nil && !p.obs.OpenLoop && p.r.IntN(4) > 0 && !p.obs.HPA.Others {
			if p.scale(d.Replicas); !d.Active {
				p.scale(0)
			}
		}
	}})
}

func (w *world) scale(n int32) { w.obs.Spec, w.obs.Status, w.obs.Revision = n, n, w.obs.Revision+1 }

func pick[T any](r *rand.Rand, v ...T) T { return v[r.IntN(len(v))] }

// Run returns every decision and every stored record. It needs a synctest bubble.
func Run(seed uint64) []string {
	r := rand.New(rand.NewPCG(seed, 1))
	w := &world{r: r, obs: s.Observation{Target: "t", Bounds: algorithm.Bounds{Min: pick[int32](r, 1, 1, 3), Max: 50}, ToZero: r.IntN(8) > 0,
		Native: r.IntN(5) == 0, OtherWakes: r.IntN(2) == 0, HPA: s.HPA{Target: 1000, Others: r.IntN(6) == 0}}}
	w.scale(pick[int32](r, 0, 1, 6, 20))
	b := algorithm.DefaultBehavior()
	b.ScaleDown.Window = pick(r, 0, 10*time.Second, time.Minute)
	b.ScaleDown.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: pick[int32](r, 2, 100), Period: 15 * time.Second}}
	policy := &s.Policy{Metric: "m", Target: 1000, Behavior: &b, Cooldown: pick(r, 0, 20*time.Second), Interval: 5 * time.Second,
		Triggers: []s.Trigger{{Target: 5000, Query: query{}}}}
	switch r.IntN(12) {
	case 0:
		policy.Behavior = nil
	case 1:
		policy.Behavior, w.obs.Job = nil, true
	case 2:
		policy.Shadow = true
	case 3:
		w.obs = s.Observation{OpenLoop: true, Bounds: w.obs.Bounds, ToZero: true}
	case 4:
		policy.Triggers[0].Activation = math.MaxFloat64
	case 5:
		policy.Fallback = &s.Fallback{After: 10 * time.Second, Replicas: 3}
	}
	pods := []*pod{{world: w}, {world: w}}
	pods[0].start()
	pods[1].start()
	var wg sync.WaitGroup
	for range 20 {
		time.Sleep(1 + time.Duration(r.Int64N(int64(pick(r, time.Second, time.Second, 10*time.Second, 10*time.Second, 30*time.Second, pick(r, time.Minute, 4*time.Minute))))))
		p := pick(r, pods...)
		p.blind = false
		req := s.Request{Policy: policy, OnFile: r.IntN(8) == 0}
		w.value = pick(r, w.value, w.value, 0, 0, 3, 100)
		switch r.IntN(26) {
		case 0:
			p.down = true
		case 1:
			p.readOnly = true
		case 2, 3:
			p.slow = true
		case 4:
			p.fails = true
		case 5:
			p.blind = true
		case 6:
			p.stale = new(w.obs)
			p.stale.Stale = true
		case 7:
			p.start()
		case 8:
			w.stored = s.Loaded{}
		case 9, 10:
			w.backup = w.stored
		case 11:
			w.stored = w.backup
		case 12:
			w.skew += pick(r, -10*time.Minute, -time.Second, 10*time.Minute)
		case 13:
			req.Outcomes = []s.Outcome{{Value: w.value}}
		case 14:
			wg.Go(func() { _, _ = p.e.Forget(context.Background(), "", "") })
			continue
		case 15:
			w.scale(r.Int32N(9))
		case 16, 17, 18, 19, 20, 21:
			*p = pod{world: w, e: p.e}
		}
		wg.Go(func() {
			a := p.e.Answer(context.Background(), req)
			w.log = append(w.log, fmt.Sprint(a))
		})
	}
	wg.Wait()
	for _, p := range pods {
		*p = pod{world: w}
	}
	time.Sleep(time.Hour)
	return w.log
}
