package scaling

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// pacedSource takes its time.
type pacedSource struct {
	*fakeSource

	takes time.Duration
}

func (s *pacedSource) Read(ctx context.Context, queries []Query) []Outcome {
	time.Sleep(s.takes)
	return s.fakeSource.Read(ctx, queries)
}

// paced gives a rig a source that takes so long.
func (r *rig) paced(takes time.Duration) {
	r.Evaluator = NewEvaluator(Options{Source: &pacedSource{r.source, takes}, Store: r.store, Observer: r.observer})
}

func TestOnlyIdenticalRequestsShareRead(t *testing.T) {
	for name, c := range map[string]struct {
		change         func(second *Request)
		reads, records int
	}{
		"the same question":    {func(*Request) {}, 1, 1},
		"another cooldown":     {func(second *Request) { second.Policy.Cooldown = time.Hour }, 1, 1},
		"another object":       {func(second *Request) { second.Ref.Name = "b" }, 2, 2},
		"an edited question":   {func(second *Request) { second.Policy.Triggers[0].Query = fakeQuery{"a", "mails"} }, 2, 1},
		"one of another place": {func(second *Request) { second.Ref.Namespace = "office" }, 2, 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, second := newRig(4), request("a")
				r.paced(300 * time.Millisecond)
				r.source.set("a", 30, false)
				c.change(&second)
				var both sync.WaitGroup
				for _, req := range []Request{request("a"), second} {
					both.Go(func() {
						d := r.Evaluate(t.Context(), req)
						if wantReplicas(t, d, 6); d.Held != nil {
							t.Errorf("held: %v", d.Held)
						}
					})
				}
				both.Wait()
				if reads := r.source.count("a"); reads != c.reads || len(r.store.data) != c.records {
					t.Errorf("%d reads, %d records; want %d and %d", reads, len(r.store.data), c.reads, c.records)
				}
			})
		})
	}
}

func TestRecoveredServerIsAwaitedAgain(t *testing.T) {
	for name, c := range map[string]struct {
		takes, waits time.Duration
		want         int32 // there were 50 jobs when it was read last, and are 100 now
	}{
		"quick":      {300 * time.Millisecond, 300 * time.Millisecond, 20},
		"slow still": {600 * time.Millisecond, 0, 10},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(4)
				r.paced(c.takes)
				r.source.set("a", 0, true)
				r.Evaluate(t.Context(), request("a"))
				time.Sleep(10 * time.Second)
				r.source.set("a", 50, false)
				r.Evaluate(t.Context(), request("a")) // does not wait, but has it read
				time.Sleep(10 * time.Second)
				r.source.set("a", 100, false)
				asked := time.Now()
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), c.want)
				if waited := time.Since(asked); waited != c.waits {
					t.Errorf("waited for %v, want %v", waited, c.waits)
				}
				time.Sleep(c.takes) // a read goes on without its caller
			})
		})
	}
}

func TestReadHandlesWrongNumberOfOutcomes(t *testing.T) {
	queries := []Query{fakeQuery{"a", "jobs"}, fakeQuery{"a", "mails"}}
	for answers, missing := range map[int]int{0: 2, 1: 1, 2: 0, 3: 0} {
		got := ReadAll(t.Context(), sourceFunc(func([]Query) []Outcome { return make([]Outcome, answers) }), queries)
		if len(got) != len(queries) {
			t.Fatalf("%d answers became %d", answers, len(got))
		}
		for i, o := range got {
			if absent := i >= len(queries)-missing; errors.Is(o.Err, ErrNoData) != absent || absent && !strings.Contains(o.Err.Error(), queries[i].String()) {
				t.Errorf("%d answers: the one about %s: %v", answers, queries[i], o.Err)
			}
		}
	}
}
