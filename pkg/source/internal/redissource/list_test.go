package redissource

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

func list(tb testing.TB, table *driver.Registry, addr, name string) scaling.Query {
	tb.Helper()
	return sourcetest.Query(tb, table, "redis", values{"address": addr, "listName": name})
}

// admin is a client for filling the server.
func admin(tb testing.TB, addr string) *redis.Client {
	tb.Helper()
	client := redis.NewClient(&redis.Options{Addr: addr, Protocol: 2, ReadTimeout: time.Minute, DisableIdentity: true})
	tb.Cleanup(func() { _ = client.Close() })
	return client
}

func do(tb testing.TB, client redis.UniversalClient, command string) {
	tb.Helper()
	parts := strings.Fields(command)
	args := make([]any, len(parts))
	for i, word := range parts {
		args[i] = word
	}
	if err := client.Do(tb.Context(), args...).Err(); err != nil {
		tb.Fatalf("%s: %v", command, err)
	}
}

// TestLengthOfEveryType reads all shapes of a key in one call.
func TestLengthOfEveryType(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	for _, command := range []string{
		"RPUSH list a b c", "SADD set a b", "ZADD zset 1 a", "HSET hash f 1 g 2 h 3 i 4", "SET text x", "XADD stream * f v",
	} {
		do(t, client, command)
	}
	tests := []struct {
		key  string
		want float64
		err  string
	}{
		{"list", 3, ""},
		{"set", 2, ""},
		{"zset", 1, ""},
		{"hash", 4, ""},
		{"nothing", 0, ""},
		{"text", 0, "WRONGTYPE key is a string: this trigger cannot read that data type; check the key name and source"},
		{"stream", 0, "WRONGTYPE key is a stream: this trigger cannot read that data type; check the key name and source"},
		{"list", 3, ""}, // after an error in the middle
	}
	queries := make([]scaling.Query, len(tests))
	for i, tt := range tests {
		queries[i] = list(t, table, server.Addr(), tt.key)
	}
	for round := range 2 { // the second reuses the connection
		for i, got := range table.Read(t.Context(), queries) {
			if tt := tests[i]; tt.err == "" {
				if got.Err != nil || got.Value != tt.want {
					t.Errorf("round %d: %s: got %v, %v, want %v", round, tt.key, got.Value, got.Err, tt.want)
				}
			} else if want := fmt.Sprintf("redis list %s at %s/0: %s", tt.key, server.Addr(), tt.err); got.Err == nil || !strings.HasPrefix(got.Err.Error(), want) {
				t.Errorf("round %d: got error %v, want %s", round, got.Err, want)
			}
		}
	}
}

func TestQueriesShareRoundTrips(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client, trips := admin(t, server.Addr()), &countTrips{}
	var queries []query
	for _, name := range []string{"a", "b", "c"} {
		queries = append(queries, list(t, table, server.Addr(), name).(query))
	}
	do(t, client, "RPUSH a x")
	fetch(t.Context(), client, queries)
	client.AddHook(trips)
	fetch(t.Context(), client, queries)
	if !slices.Equal(trips.batches, []int{3, 1}) || trips.single > 0 {
		t.Errorf("got batches %v and %d single commands, want 3 TYPE commands and 1 LLEN", trips.batches, trips.single)
	}
}

type countTrips struct {
	batches []int
	single  int
}

func (c *countTrips) DialHook(next redis.DialHook) redis.DialHook { return next }

func (c *countTrips) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		c.single++
		return next(ctx, cmd)
	}
}

func (c *countTrips) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, commands []redis.Cmder) error {
		c.batches = append(c.batches, len(commands))
		return next(ctx, commands)
	}
}

// The threshold has to be exceeded.
func TestActivationThresholds(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	tests := []struct {
		activation string // empty: absent
		length     int
		active     bool
		replicas   int32 // of at most 10
	}{
		{"1", 1, false, 0}, {"1", 2, true, 1},
		{"10", 5, false, 0}, {"10", 10, false, 0}, {"10", 11, true, 3},
		{"5", 3, false, 0},
		{"", 0, false, 0}, {"", 1, true, 1}, {"", 5, true, 1}, {"", 12, true, 3}, {"", 50, true, 10}, {"", 200, true, 10},
		{"5.5", 5, false, 0}, {"5.5", 6, true, 2},
	}
	for _, tt := range tests {
		t.Run(fmt.Sprintf("activation %s length %d", tt.activation, tt.length), func(t *testing.T) {
			do(t, client, "DEL tasks")
			if tt.length > 0 {
				do(t, client, "RPUSH tasks"+strings.Repeat(" x", tt.length))
			}
			trigger, _, m := sourcetest.Parse(table, "redis", values{"address": server.Addr(), "listName": "tasks", "listLength": "5", "activationListLength": tt.activation})
			if m.Err() != nil {
				t.Fatal(m.Err())
			}
			policy := &scaling.Policy{Metric: "redis-tasks", Target: trigger.Target, Triggers: []scaling.Trigger{trigger}}
			observed := scaling.Observation{ToZero: true}
			observed.Bounds.Min, observed.Bounds.Max = 1, 10
			d := scaling.Step(scaling.Input{
				Policy: policy, Observation: observed, Outcomes: table.Read(t.Context(), []scaling.Query{trigger.Query}),
			}).Decision
			if d.Err != nil || d.Active != tt.active || (tt.active && d.Replicas != tt.replicas) {
				t.Errorf("got active %v with %d replicas, %v; want %v with %d", d.Active, d.Replicas, d.Err, tt.active, tt.replicas)
			}
		})
	}
}

// A key that comes and goes is a 1 or a 0 and never an error.
func TestLastElementTakenMeanwhile(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	q := list(t, table, server.Addr(), "z")
	stop := make(chan struct{})
	var worker sync.WaitGroup
	client := admin(t, server.Addr())
	worker.Go(func() {
		for {
			select {
			case <-stop:
				return
			default:
				client.ZAdd(context.Background(), "z", redis.Z{Score: 1, Member: "m"})
				client.ZRem(context.Background(), "z", "m")
			}
		}
	})
	seen := map[float64]int{}
	for seen[0] < 200 || seen[1] < 200 {
		got := sourcetest.Read(t, table, q)
		if got.Err != nil {
			t.Fatal(got.Err)
		}
		seen[got.Value]++
	}
	close(stop)
	worker.Wait()
	if len(seen) != 2 {
		t.Errorf("want both 0 and 1 to occur, got %v", seen)
	}
}

// A key that is not the queue's reads 0, as in KEDA, and is
// listed as missing; the right one in the right database does not.
func TestWrongKey(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	do(t, client, "RPUSH bull:jobs:wait 1 2 3 4 5 6 7 8 9 10 11 12")
	do(t, client, "RPUSH n8n-bull:jobs:wait 1 2 3 4 5 6 7 8 9 10 11 12")
	tests := []struct {
		listName, database string
		want               float64
	}{
		{"bull:default:wait", "0", 0},
		{"bull:email-notifications:waiting", "0", 0},
		{"bull:*:wait", "0", 0},
		{"n8n-bull:jobs:wait", "2", 0}, // it is in database 0
		{"bull:jobs:wait", "0", 12},
		{"n8n-bull:jobs:wait", "0", 12},
	}
	for _, tt := range tests {
		q := sourcetest.Query(t, table, "redis", values{"address": server.Addr(), "listName": tt.listName, "databaseIndex": tt.database})
		sourcetest.WantValue(t, table, q, tt.want)
		wantNote(t, table, q, tt.want == 0)
	}

	// Once seen, an empty queue is just empty.
	moved := sourcetest.Query(t, table, "redis", values{"address": server.Addr(), "listName": "n8n-bull:jobs:wait", "databaseIndex": "2"})
	do(t, client, "MOVE n8n-bull:jobs:wait 2")
	sourcetest.WantValue(t, table, moved, 12)
	do(t, client, "FLUSHALL")
	sourcetest.WantValue(t, table, moved, 0)
	wantNote(t, table, moved, false)
}

// wantNote checks whether a reading says that its key has never been seen.
func wantNote(t *testing.T, table *driver.Registry, q scaling.Query, want bool) {
	t.Helper()
	note := table.Read(t.Context(), []scaling.Query{q})[0].Note
	if got := strings.Contains(note, "check its name"); got != want {
		t.Errorf("%s: note %q, want one: %v", q, note, want)
	}
}

func TestCredentials(t *testing.T) {
	server, table := redistest.Start(t, redistest.WithArgs("--requirepass", "hunter2")), newTable(t)
	with := func(changes values) scaling.Query {
		changes["address"], changes["listName"] = server.Addr(), "jobs"
		return sourcetest.Query(t, table, "redis", changes)
	}
	sourcetest.WantValue(t, table, with(values{"password": "hunter2"}), 0)
	sourcetest.WantValue(t, table, with(values{"passwordFromEnv": "hunter2"}), 0)
	sourcetest.WantValue(t, table, with(values{"username": "default", "password": "hunter2"}), 0)
	for _, wrong := range []values{{}, {"password": "hunter3"}, {"username": "hunter", "password": "hunter2"}} {
		q := with(wrong)
		for range 5 { // an answer is no failure of the connection: no breaker opens
			got := sourcetest.Read(t, table, q)
			if got.Err == nil || !strings.HasPrefix(got.Err.Error(), q.String()) || strings.Contains(got.Err.Error(), "hunter") ||
				!strings.Contains(got.Err.Error(), "WRONGPASS") && !strings.Contains(got.Err.Error(), "NOAUTH") {
				t.Errorf("unexpected error: %v", got.Err)
			}
		}
	}
	sourcetest.WantValue(t, table, with(values{"password": "hunter2"}), 0)
}

// An empty list of which KEDA asks is known to be one for as long as it asks, and for no
// longer: lists come and go.
func TestKeysThatExistedAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &connection{existed: recent.New[query, struct{}](existedFor)}
		jobs, mails := query{key: "jobs"}, query{key: "mails"}
		note := func(q query, number int64) string {
			return c.outcomes([]query{q}, []result{{number: number}})[0].Note
		}
		if note(jobs, absent) == "" {
			t.Error("no note on a key that was never there")
		}
		note(jobs, 3)
		note(mails, 3)
		for range 20 {
			time.Sleep(time.Minute)
			if got := note(jobs, absent); got != "" {
				t.Fatalf("noted of a list that is empty: %s", got)
			}
		}
		if note(mails, absent) == "" {
			t.Error("a key of which nobody asked for 20 minutes is remembered")
		}
	})
}

func TestCeleryPriorityQueueName(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	do(t, admin(t, server.Addr()), "RPUSH celery\x06\x166"+strings.Repeat(" x", 12))
	sourcetest.WantValue(t, table, list(t, table, server.Addr(), "celery\x06\x166"), 12)
}
