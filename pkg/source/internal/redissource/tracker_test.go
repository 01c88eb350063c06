package redissource

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

type changeFlag struct{ atomic.Bool }

func (c *changeFlag) Changed() { c.Store(true) }

func waitUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// tryTrack subscribes and reads, as the watcher does. It returns nil if q is not tracked.
func tryTrack(t *testing.T, table *driver.Registry, q scaling.Query) *changeFlag {
	t.Helper()
	changed := &changeFlag{}
	tracked := table.Tracker.Track(t.Context(), []scaling.Query{q}, []scaling.Listener{changed})[0]
	if sourcetest.Read(t, table, q).Err != nil || !tracked {
		return nil
	}
	return changed
}

func track(t *testing.T, table *driver.Registry, q scaling.Query) (changed *changeFlag) {
	t.Helper()
	waitUntil(t, "tracking of "+q.String(), func() bool {
		changed = tryTrack(t, table, q)
		return changed != nil && !changed.Load()
	})
	return changed
}

func wantReported(t *testing.T, table *driver.Registry, q scaling.Query, client redis.UniversalClient, commands ...string) {
	t.Helper()
	for _, command := range commands {
		first, second := track(t, table, q), track(t, table, q)
		do(t, client, command)
		waitUntil(t, "notifications of "+command, func() bool { return first.Load() && second.Load() })
	}
}

func TestTrackingReportsWritesFlushesAndDisconnects(t *testing.T) {
	t.Parallel()
	server, table := redistest.Start(t), newTable(t)
	client := redis.NewClient(&redis.Options{Addr: server.Addr(), DB: 2})
	defer client.Close()
	do(t, client, "ACL SETUSER reader on >secret ~* +@read +select +client|tracking")
	parse := func(source string, given values) scaling.Query {
		login := values{"address": server.Addr(), "username": "reader", "password": "secret", "databaseIndex": "2"}
		return sourcetest.Query(t, table, source, sourcetest.Merge(given, login))
	}
	list := parse("redis", values{"listName": "jobs"})
	unrelated := track(t, table, list)
	if tryTrack(t, table, parse("redis-streams", values{"stream": "s", "consumerGroup": "g"})) != nil {
		t.Error("pending entries are tracked, although XREADGROUP is not reported")
	}
	wantReported(t, table, parse("redis-streams", values{"stream": "s", "consumerGroup": "g", "lagCount": "1"}), client, "XADD s * a b")
	jobs := parse("asynq", values{"queueName": "a,b"})
	wantReported(t, table, jobs, client, "RPUSH asynq:{a}:pending 1", "ZADD asynq:{b}:scheduled 4000000000 2")
	if got := sourcetest.Read(t, table, jobs); got.ChangesIn <= 0 {
		t.Errorf("got %+v, want the time until the scheduled job", got)
	}
	if unrelated.Load() {
		t.Error("a write to another key was reported")
	}
	wantReported(t, table, list, client, "RPUSH jobs a", "FLUSHALL", "RPUSH jobs a", "CLIENT KILL USER reader", "RPUSH jobs a")
}

func TestTrackingReportsAHungServer(t *testing.T) {
	t.Parallel()
	server, table := redistest.Start(t), tableWithTimeout(t, 2*time.Second)
	changed := track(t, table, sourcetest.Query(t, table, "redis", values{"address": server.Addr(), "listName": "jobs"}))
	server.Suspend()
	defer server.Resume()
	waitUntil(t, "the heartbeat to fail", changed.Load)
	if pause := newFeed(50*time.Millisecond, nil).run(t.Context(), admin(t, server.Addr()).Options()); pause != reconnectPause {
		t.Errorf("a handshake timeout pauses tracking for %v, want %v", pause, reconnectPause)
	}
}

func TestRefusedTrackingLeavesReadsWorking(t *testing.T) {
	t.Parallel()
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	do(t, client, "ACL SETUSER reader on >secret ~jobs +type +llen")
	do(t, client, "RPUSH jobs a")
	q := sourcetest.Query(t, table, "redis", values{"address": server.Addr(), "listName": "jobs", "username": "reader", "password": "secret"})
	refusedOnce := func() bool {
		if tryTrack(t, table, q) != nil {
			t.Fatal("tracked without permission")
		}
		return strings.Contains(client.Info(t.Context(), "errorstats").Val(), "NOPERM:count=1\r")
	}
	waitUntil(t, "the refusal", refusedOnce)
	for range 20 {
		sourcetest.WantValue(t, table, q, 1)
		if !refusedOnce() {
			t.Fatal("tracking was retried without a pause")
		}
	}
}

func TestTrackingFollowsASentinelFailover(t *testing.T) {
	t.Parallel()
	group, table := redistest.StartSentinel(t), newTable(t)
	q := sourcetest.Query(t, table, "redis-sentinel", values{"addresses": group.Sentinel.Addr(), "sentinelMaster": group.Name, "listName": "jobs"})
	changed := track(t, table, q)
	group.Primary.Kill()
	waitUntil(t, "the disconnect", changed.Load)
	wantReported(t, table, q, admin(t, group.Replica.Addr()), "RPUSH jobs a")
}

func TestTrackingFollowsClusterSlots(t *testing.T) {
	t.Parallel()
	nodes, table := redistest.StartCluster(t), newTable(t)
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodes.Addrs()})
	defer client.Close()
	target := admin(t, nodes.Addrs()[0])
	for _, key := range []string{"a", "b", "c"} { // one on each node
		q := sourcetest.Query(t, table, "redis-cluster", values{"addresses": nodes.Addrs()[0], "listName": key})
		wantReported(t, table, q, client, "RPUSH "+key+" x", "DEL "+key)
		slot, id := target.ClusterKeySlot(t.Context(), key).Val(), target.ClusterMyID(t.Context()).Val()
		target.Do(t.Context(), "CLUSTER", "SETSLOT", slot, "IMPORTING", id) // raises its epoch; fails for its own slot
		for _, addr := range nodes.Addrs() {
			if err := admin(t, addr).Do(t.Context(), "CLUSTER", "SETSLOT", slot, "NODE", id).Err(); err != nil {
				t.Fatal(err)
			}
		}
		wantReported(t, table, q, client, "RPUSH "+key+" x")
	}
}

func TestSubscriptionsExpireUnlessRenewed(t *testing.T) {
	now, f := time.Now(), newFeed(time.Second, nil)
	f.listeners["old"] = map[scaling.Listener]time.Time{&changeFlag{}: now.Add(-2 * scaling.TrackingLease)}
	f.listeners["renewed"] = map[scaling.Listener]time.Time{&changeFlag{}: now.Add(-scaling.TrackingLease)}
	if f.expire(now); len(f.listeners) != 1 || len(f.listeners["renewed"]) != 1 {
		t.Errorf("kept %v, want only the renewed key", f.listeners)
	}
}
