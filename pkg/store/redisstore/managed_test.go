package redisstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

func admin(t *testing.T, server *redistest.Server, command string) any {
	t.Helper()
	client := redis.NewClient(&redis.Options{Addr: server.Addr()})
	defer client.Close()
	var args []any
	for word := range strings.FieldsSeq(command) {
		args = append(args, word)
	}
	reply, err := client.Do(t.Context(), args...).Result()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return reply
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("error %v; want %q", err, want)
	}
}

func TestUnusableServerIsNotReadyAndNamesTheCause(t *testing.T) {
	user := "--user dashpot on >hunter2 " + requiredACL
	for name, test := range map[string]struct{ args, url, want string }{
		"replica":        {"--replicaof " + strings.Replace(redistest.Start(t).Addr(), ":", " ", 1), "redis://%s", "READONLY: the server is a read-only replica"},
		"EVAL denied":    {user + " -eval", "redis://dashpot:hunter2@%s", "NOPERM for EVAL:"},
		"HSET denied":    {user + " -hset", "redis://dashpot:hunter2@%s", "+hset"},
		"TIME denied":    {user + " -time", "redis://dashpot:hunter2@%s", "NOPERM for TIME:"},
		"SELECT denied":  {user + " -select", "redis://dashpot:hunter2@%s/1", "NOPERM for SELECT:"},
		"EVAL disabled":  {"--rename-command eval hidden", "redis://%s", "ERR for EVAL: a required command is disabled"},
		"AUTH disabled":  {"--rename-command auth a --rename-command hello b", "redis://:hunter2@%s", "a required command is disabled"},
		"out of memory":  {"--maxmemory 1", "redis://%s", "raise maxmemory"},
		"no password":    {"--requirepass secret", "redis://%s", "NOAUTH:"},
		"wrong password": {"--requirepass secret", "redis://:hunter2@%s", "WRONGPASS:"},
		"no database":    {"", "redis://%s/99", "the database does not exist"},
		"not a Cluster":  {"", "redis-cluster://%s", "not a Redis Cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			server := redistest.Start(t, redistest.WithArgs(strings.Fields(test.args)...))
			if name == "replica" {
				eventually(t, "replication", func() error { return hasInfo(t, server, "master_link_status:up") })
			}
			var log bytes.Buffer
			store := openWith(t, fmt.Sprintf(test.url, server.Addr()), Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
			wantError(t, store.Ready(t.Context()), test.want)
			_, err := increment(t.Context(), store)
			wantError(t, err, test.want)
			if text := log.String(); strings.Count(text, "response=") != 1 || strings.Contains(fmt.Sprint(text, err), "hunter2") {
				t.Errorf("want one log line and no password: %v\n%s", err, text)
			}
		})
	}
}

func hasInfo(t *testing.T, server *redistest.Server, line string) error {
	t.Helper()
	if !strings.Contains(fmt.Sprint(admin(t, server, "INFO")), line+"\r\n") {
		return errors.New("INFO lacks " + line)
	}
	return nil
}

func TestClusterAddressedAsSingleServerIsNeverReady(t *testing.T) {
	t.Parallel()
	for _, node := range redistest.StartCluster(t).Nodes {
		store := open(t, node.URL(), patient)
		for range 10 {
			wantError(t, store.Ready(t.Context()), "MOVED: the server is a Redis Cluster node")
		}
		wantError(t, open(t, "redis-cluster://"+node.Addr(), patient).Ready(t.Context()), "")
	}
}

func TestRequiredACLWorksOnDatabaseOne(t *testing.T) {
	server := redistest.Start(t)
	admin(t, server, "ACL SETUSER dashpot on >secret -@all "+requiredACL)
	store := open(t, "redis://dashpot:secret@"+server.Addr()+"/1", patient)
	wantError(t, store.Ready(t.Context()), "")
	mustIncrement(t, store, 1)
	pokeUntilHeard(t, store, "worker", subscribe(t, store))
}

func TestUnknownResponseIsOnlyLogged(t *testing.T) {
	var log bytes.Buffer
	store := openWith(t, redistest.Start(t).URL(), Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	err := store.explain(t.Context(), store.client.Eval(t.Context(), "return redis.error_reply('QUOTA of account 42')", nil).Err())
	wantError(t, err, "QUOTA: Redis rejected the command")
	if strings.Contains(err.Error(), "account") || !strings.Contains(log.String(), "account 42") {
		t.Errorf("error %q, log %q; want the response only in the log", err, &log)
	}
}

func TestOpenBreakerKeepsTheMessage(t *testing.T) {
	store := open(t, "redis://"+stoppedServer(t), patient)
	_, first := store.Load(t.Context(), jobs)
	wantError(t, first, "connection refused; check that Redis is running")
	awaitOpenBreaker(t, store, jobs)
	_, later := store.Load(t.Context(), jobs)
	wantError(t, later, first.Error())
}

// noLuaTime makes Redis reject TIME in scripts, by sending a command that it forbids there.
type noLuaTime struct{ net.Conn }

func (c noLuaTime) Write(p []byte) (int, error) {
	return c.Conn.Write(bytes.ReplaceAll(p, []byte("'TIME'"), []byte("'SAVE'")))
}

// openWrapped opens a store whose connections pass through wrap.
func openWrapped(t *testing.T, url string, o Options, wrap func(net.Conn) net.Conn) *Store {
	t.Helper()
	target, err := parseURL(url)
	if err != nil {
		t.Fatal(err)
	}
	dial := func(_ context.Context, network, addr string) (net.Conn, error) {
		conn, err := net.Dial(network, addr)
		if err != nil {
			return nil, err
		}
		return wrap(conn), nil
	}
	if target.cluster != nil {
		target.cluster.Dialer = dial
	} else {
		target.single.Dialer = dial
	}
	o.Instance = t.Name()
	store := newStore(target, o.withDefaults())
	t.Cleanup(func() { _ = store.Close() })
	return store
}

func TestTimeRejectedInsideLua(t *testing.T) {
	server := redistest.Start(t)
	proxy := startProxy(t, server.Addr())
	store := openWrapped(t, "redis://"+proxy.addr, Options{Timeout: patient}, func(c net.Conn) net.Conn { return noLuaTime{c} })
	wantError(t, store.Ready(t.Context()), "")
	mustIncrement(t, store, 1)
	other := open(t, server.URL(), patient)
	mustIncrement(t, other, 2)
	trips := proxy.roundTrips()
	before, got, after := load(t, other), load(t, store), load(t, other)
	if got.Record.Served != 2 || got.Now.Before(before.Now) || got.Now.After(after.Now) {
		t.Errorf("loaded %d at %v; want 2 between %v and %v", got.Record.Served, got.Now, before.Now, after.Now)
	}
	if n := proxy.roundTrips() - trips; n != 1 || !store.pipelineTime.Load() {
		t.Errorf("%d round trips, pipelined TIME: %v; want 1, true", n, store.pipelineTime.Load())
	}
}

func TestPipelinedTimeFollowsClusterRedirects(t *testing.T) {
	t.Parallel()
	cluster := redistest.StartCluster(t, redistest.WithArgs("--cluster-node-timeout", "600000"))
	from, to := ownerOf(t, cluster), cluster.Nodes[0]
	if to == from {
		to = cluster.Nodes[1]
	}
	store := openWrapped(t, "redis-cluster://"+from.Addr(), Options{Timeout: patient}, func(c net.Conn) net.Conn { return noLuaTime{c} })
	load(t, store)
	for _, node := range cluster.Nodes {
		if timed := strings.Contains(fmt.Sprint(admin(t, node, "INFO commandstats")), "cmdstat_time"); timed != (node == from) {
			t.Errorf("%s received TIME: %v; the key is on %s", node.Addr(), timed, from.Addr())
		}
	}
	slot := admin(t, from, "CLUSTER KEYSLOT "+store.redisKey(jobs))
	setSlot := func(on *redistest.Server, state string, peer *redistest.Server) {
		admin(t, on, fmt.Sprintln("CLUSTER SETSLOT", slot, state, admin(t, peer, "CLUSTER MYID")))
	}
	setSlot(to, "IMPORTING", from)
	setSlot(from, "MIGRATING", to)
	mustIncrement(t, store, 1)
	setSlot(to, "NODE", to)
	setSlot(from, "NODE", to)
	mustIncrement(t, store, 2)
}

// distant adds latency on the fake clock of synctest, which stands still during real I/O.
type distant struct {
	net.Conn
	roundTrip time.Duration
	deadline  time.Time
	waiting   bool
}

func (c *distant) SetDeadline(t time.Time) error     { return c.SetReadDeadline(t) }
func (c *distant) SetReadDeadline(t time.Time) error { c.deadline = t; return nil }
func (c *distant) SetWriteDeadline(time.Time) error  { return nil }
func (c *distant) Write(p []byte) (int, error)       { c.waiting = true; return c.Conn.Write(p) }

func (c *distant) Read(p []byte) (int, error) {
	if c.waiting {
		c.waiting = false
		left := time.Until(c.deadline)
		time.Sleep(min(left, c.roundTrip))
		if left < c.roundTrip {
			return 0, timeoutError{}
		}
	}
	return c.Conn.Read(p)
}

func TestDistantServer(t *testing.T) {
	const ms = time.Millisecond
	server := redistest.Start(t)
	for _, test := range []struct {
		database           string
		roundTrip, timeout time.Duration
		want               string
	}{
		{"/0", 27 * ms, 0, ""},
		{"/1", 18 * ms, 0, ""},
		{"/2", 49 * ms, 0, ""},
		{"/3", 80 * ms, 0, "raise --redis-timeout (50ms)"},
		{"/4", 80 * ms, 100 * ms, ""},
	} {
		admin(t, server, "SCRIPT FLUSH")
		synctest.Test(t, func(t *testing.T) {
			store := openWrapped(t, "redis://"+server.Addr()+test.database, Options{Timeout: test.timeout}, func(c net.Conn) net.Conn {
				time.Sleep(3 * test.roundTrip) // TCP and TLS 1.2
				return &distant{Conn: c, roundTrip: test.roundTrip}
			})
			_, err := increment(t.Context(), store)
			wantError(t, err, test.want)
			wantError(t, store.Ready(t.Context()), test.want)
		})
	}
}

func TestSlowDialCompletesInTheBackground(t *testing.T) {
	server := redistest.Start(t)
	synctest.Test(t, func(t *testing.T) {
		store := openWrapped(t, server.URL(), Options{}, func(c net.Conn) net.Conn {
			time.Sleep(1500 * time.Millisecond)
			return &distant{Conn: c}
		})
		wantError(t, store.Ready(t.Context()), "timed out")
		time.Sleep(DefaultConnectTimeout)
		mustIncrement(t, store, 1)
	})
}

func TestLoadIsRetriedOnAClosedConnection(t *testing.T) {
	proxy := startProxy(t, redistest.Start(t).Addr())
	store := open(t, "redis://"+proxy.addr, patient)
	mustIncrement(t, store, 1)
	proxy.loseAnswers(1)
	loaded := load(t, store)
	proxy.loseAnswers(1)
	_, err := store.Swap(t.Context(), jobs, loaded.Version, scaling.Record{}, time.Hour)
	wantError(t, err, "closed the connection")
}

func TestPodIsReadyWhileTheClusterIsDown(t *testing.T) {
	server := redistest.Start(t, redistest.AsClusterNode()) // it serves no slots
	store := openWith(t, "redis-cluster://"+server.Addr(), Options{})
	eventually(t, "readiness", func() error { return store.Ready(t.Context()) })
	_, err := increment(t.Context(), store)
	wantError(t, err, "CLUSTERDOWN")
}
