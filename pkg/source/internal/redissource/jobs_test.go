package redissource

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

// These tests write the keys directly. test/jobs checks the layouts with the real libraries.

// withTimes fills in a time 30 minutes from now.
func withTimes(commands string) []string {
	soon := time.Now().Add(30 * time.Minute)
	return strings.Split(strings.NewReplacer(
		"$soon", fmt.Sprint(soon.Unix()), "$bull", fmt.Sprint(soon.UnixMilli()<<12), "$eta", soon.Format(time.RFC3339),
	).Replace(commands), ";")
}

var jobLayouts = []struct{ source, commands, pause string }{
	{"bullmq", `RPUSH bull:a:wait 1 0:99; ZADD bull:b:prioritized 1 2 2 3; ZADD bull:a:delayed 1 4 $bull 5;
		RPUSH bull:a:active 6 7 dead; MSET bull:a:6:lock x bull:a:7:lock x`, "HSET bull:a:meta paused 1; SET bull:b:meta-paused 1"},
	{"sidekiq", `RPUSH queue:a 1; RPUSH queue:b 2 3; ZADD retry 1 {"queue":"a"} 1 {"queue":"c"}; ZADD schedule $soon {"queue":"b"};
		SADD processes own mixed other dead; HSET own busy 1 info {"queues":["a"]}; HSET other busy 9 info {"queues":["c"]};
		HSET mixed busy 2 info {"queues":["a","c"]}; HSET mixed:work 1 {"queue":"a"} 2 {"queue":"c"}`, "SADD paused a b"},
	{"celery", "RPUSH b\x06\x169 {} {};" + `RPUSH a {} {"headers":{"eta":"2020-01-01T00:00:00.5+00:00"}} {"headers":{"eta":"$eta"}};
		ZADD unacked_index 1 dead $soon 1 $soon 2 $soon 3; HSET unacked dead [{},"","a"] 1 [{},"","a"] 2 [{},"","b"] 3 [{},"","c"]`, ""},
	{"rq", `RPUSH rq:queue:a 1; RPUSH rq:queue:b 2 3; ZADD rq:scheduled:a 1 4 $soon 5; ZADD rq:wip:b 1 dead $soon 6 $soon 7`, "SET rq:suspended 1"},
	{"asynq", `RPUSH asynq:{a}:pending 1 2; SADD asynq:{b}:groups g; ZADD asynq:{a}:retry 1 4; ZADD asynq:{b}:scheduled $soon 5;
		ZADD asynq:{a}:lease 1 dead $soon 6 $soon 7`, "MSET asynq:{a}:paused 1 asynq:{b}:paused 1"},
}

func TestJobsAreWaitingPlusRunningPlusDue(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	do(t, client, "ACL SETUSER reader on >secret ~* +@read")
	given := values{"address": server.Addr(), "username": "reader", "password": "secret", "queueName": "b, a,b", "activationJobs": "100"}
	for _, layout := range jobLayouts {
		t.Run(layout.source, func(t *testing.T) {
			trigger, _, _ := sourcetest.Parse(table, layout.source, given)
			check := func(commands string, value float64, note string) {
				t.Helper()
				for _, command := range withTimes(commands) {
					do(t, client, command)
				}
				got := sourcetest.Read(t, table, trigger.Query)
				if got.Err != nil || got.Value != value || !strings.Contains(got.Note, note) || trigger.Active(got.Value, got.Activity) != (value > 0) {
					t.Errorf("got %+v, want %v and %q", got, value, note)
				}
			}
			check("FLUSHALL", 0, neverSeen)
			check(layout.commands, 6, "3 waiting + 2 running + 1 due")
			sourcetest.WantValue(t, table, sourcetest.Query(t, table, layout.source, sourcetest.Merge(given, values{"lookahead": "1h"})), 7)

			resp3 := redis.NewClient(&redis.Options{Addr: server.Addr(), Protocol: 3, ReadTimeout: time.Minute})
			defer resp3.Close()
			if got := fetch(t.Context(), resp3, []query{trigger.Query.(query)})[0]; got.number != 6 || got.changesIn.Round(10*time.Minute) != 30*time.Minute {
				t.Errorf("got %+v, want 6 and a change in 30 minutes", got)
			}
			if layout.pause != "" {
				check(layout.pause, 2, "0 waiting + 2 running + 0 due; 4 paused")
			}
			do(t, client, "SET "+trigger.Query.(query).watchKeys()[0]+" text")
			sourcetest.WantStableError(t, table, trigger.Query, "WRONGTYPE")
		})
	}
}

func TestSharedKeysAreSampled(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	do(t, client, "RPUSH plain x")
	queries := []scaling.Query{sourcetest.Query(t, table, "redis", values{"address": server.Addr(), "listName": "plain"})}
	for _, queue := range []string{"q0", "rare"} {
		queries = append(queries, sourcetest.Query(t, table, "sidekiq", values{"address": server.Addr(), "queueName": queue}))
	}
	for _, tt := range []struct {
		name       string
		jobs, size int
		want       []float64
	}{
		{"many jobs", 3000, 0, []float64{1, 1500, 1}},
		{"large jobs", 6, 400_000, []float64{1, 3, 1}},
		{"jobs above the reply limit", 2, maxReply, []float64{1, 2, 2}},
	} {
		do(t, client, "DEL retry")
		do(t, client, "CONFIG RESETSTAT")
		jobs := make([]redis.Z, tt.jobs)
		for i := range jobs {
			jobs[i] = redis.Z{Score: float64(i), Member: fmt.Sprintf(`{"queue":"q%d","args":"%d%s"}`, i%2, i, strings.Repeat("x", tt.size))}
		}
		client.ZAdd(t.Context(), "retry", jobs...)
		for i, got := range table.Read(t.Context(), queries) {
			if got.Err != nil || got.Value != tt.want[i] || strings.Contains(got.Note, "estimate") != (i > 0) {
				t.Errorf("%s: %s: got %+v, want %v", tt.name, queries[i], got, tt.want[i])
			}
		}
		if stats := client.Info(t.Context(), "commandstats").Val(); tt.size < maxReply && !strings.Contains(stats, "cmdstat_zrange:calls=2,") {
			t.Errorf("%s: the queues did not share one probe and one sample:\n%s", tt.name, stats)
		}
	}
}

func TestDueMembersOfSortedSet(t *testing.T) {
	server, table := redistest.Start(t), newTable(t)
	client := admin(t, server.Addr())
	for unit, zeros := range map[string]string{"seconds": "", "milliseconds": "000", "microseconds": "000000", "nanoseconds": "000000000"} {
		do(t, client, withTimes("ZADD timers,eu +inf never 1600000000" + zeros + " past $soon" + zeros + " soon")[0])
		for lookahead, want := range map[string]float64{"": 1, "1h": 2} {
			given := values{"address": server.Addr(), "listName": "timers,eu", "dueTimeUnit": unit, "lookahead": lookahead}
			sourcetest.WantValue(t, table, sourcetest.Query(t, table, "redis", given), want)
		}
	}
}

func TestJobQueuesInClusterAndSentinel(t *testing.T) {
	t.Parallel()
	nodes, group, table := redistest.StartCluster(t), redistest.StartSentinel(t), newTable(t)
	clusterClient := redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodes.Addrs(), ReadTimeout: time.Minute})
	defer clusterClient.Close()
	for client, given := range map[redis.UniversalClient]values{
		clusterClient:                  {"address": nodes.Addrs()[0], "cluster": "true"},
		admin(t, group.Primary.Addr()): {"address": group.Sentinel.Addr(), "sentinelMaster": group.Name},
	} {
		for _, queue := range []string{"{a}", "{b}", "{c}"} {
			do(t, client, "RPUSH bull:"+queue+":active 1 dead")
			do(t, client, "SET bull:"+queue+":1:lock x")
		}
		given["queueName"] = "{a},{b},{c}"
		sourcetest.WantValue(t, table, sourcetest.Query(t, table, "bullmq", given), 3)
	}
}

func TestJobQueryNamesAreStable(t *testing.T) {
	for _, tt := range []struct {
		source string
		given  values
		want   string
	}{
		{"bullmq", values{"queueName": "b,a", "prefix": "bull"}, "bullmq a,b"},
		{"sidekiq", values{"queueName": "a", "prefix": "shop", "lookahead": "90"}, "sidekiq a prefix shop: lookahead 1m30s"},
		{"celery", values{"queueName": "a"}, "celery a"},
		{"celery", values{"queueName": "a", "prioritySeparator": ":", "visibilityTimeout": "9"}, `celery a separator ":" visibility 9s`},
		{"redis", values{"listName": "a", "dueTimeUnit": "seconds"}, "due members of a in seconds"},
	} {
		tt.given["address"] = "redis:6379"
		if got := sourcetest.Query(t, newTable(t), tt.source, tt.given).String(); got != "redis "+tt.want+" at redis:6379/0" {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestJobMetadataFindings(t *testing.T) {
	for _, tt := range []struct {
		source string
		given  values
		want   string
	}{
		{"rq", values{}, "error: queueName is missing"},
		{"rq", values{"queueName": ","}, "error: queueName"},
		{"rq", values{"queueName": "a", "cluster": "true", "sentinelMaster": "m"}, "error: cluster: cannot be combined"},
		{"redis", values{"listName": "a", "dueTimeUnit": "days"}, "error: dueTimeUnit"},
		{"redis", values{"listName": "a", "lookahead": "5"}, "requires dueTimeUnit"},
		{"bullmq", values{"queueName": "bull:mail:wait"}, `did you mean "mail"`},
		{"redis", values{"listName": "bull:mail:delayed"}, `bullmq source with queueName "mail"`},
		{"redis", values{"listName": "{shop}:mail:wait"}, `bullmq source with queueName "mail" and prefix "{shop}"`},
		{"redis", values{"listName": "queue:mail"}, `sidekiq source with queueName "mail"`},
		{"redis", values{"listName": "celery"}, `celery source with queueName "celery"`},
		{"redis", values{"listName": "rq:queue:mail"}, `rq source with queueName "mail"`},
		{"redis-cluster", values{"listName": "asynq:{mail}:pending"}, `asynq source with queueName "mail"`},
		{"redis", values{"listName": "shop:users:active"}, ""},
		{"bullmq", values{"queueName": "a", "prefix": "bull:"}, `start with "bull::"`},
		{"celery", values{"queueName": "a", "prefix": "shop:"}, ""},
		{"celery", values{"queueName": "celery"}, ""},
	} {
		tt.given["address"] = "redis:6379"
		_, _, m := sourcetest.Parse(newTable(t), tt.source, tt.given)
		findings := slices.Clone(m.Warnings())
		if m.Err() != nil {
			findings = append(findings, "error: "+m.Err().Error())
		}
		if got := strings.Join(findings, "; "); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
			t.Errorf("%v: got %q, want %q", tt.given, got, tt.want)
		}
	}
}
