//go:build e2e

// Package jobs checks the job queue sources against the real libraries. Run make test-jobs.
package jobs

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/test/jobs/app"
)

type values = map[string]string

type library struct {
	source   string
	argv     []string
	metadata values
	pauses   bool
}

// The interpreters that see Debian's packages.
const (
	python = "/usr/bin/python3"
	ruby   = "/usr/bin/ruby"
)

func TestEveryJobState(t *testing.T) {
	for name, l := range map[string]library{
		"BullMQ 6": {"bullmq", []string{"node", "testdata/bull.js", "bullmq", "bull"}, nil, true},
		"BullMQ 5": {"bullmq", []string{"node", "testdata/bull.js", "bullmq5", "{shop}"}, values{"prefix": "{shop}"}, true},
		"BullMQ 4": {"bullmq", []string{"node", "testdata/bull.js", "bullmq4", "bull"}, nil, true},
		"Bull":     {"bullmq", []string{"node", "testdata/bull.js", "bull", "bull"}, nil, true},
		"Sidekiq":  {"sidekiq", []string{ruby, "testdata/sidekiq_app.rb"}, nil, false},
		"RQ":       {"rq", []string{python, "-B", "testdata/rq_app.py"}, nil, true},
		"Asynq":    {"asynq", []string{app.BuildAsynq(t)}, nil, true},
		"Celery":   {"celery", []string{python, "testdata/celery_app.py", "{}"}, nil, false},
		"Celery with options": {
			"celery",
			[]string{python, "testdata/celery_app.py", `{"sep": ":", "priority_steps": [0,1,2,3,4,5,6,7,8,9], "global_keyprefix": "shop_"}`},
			values{"prioritySeparator": ":", "prefix": "shop_"}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, l)
			f.withoutWorker()
			worker := f.Work()
			f.withWorker()
			worker.Kill()
			f.afterCrash()
		})
	}
}

func (f *fixture) withoutWorker() {
	f.want(nil, 0, "0 waiting + 0 running + 0 due")
	f.Do(slices.Repeat([]string{"add mail hold 80000 0"}, 50)...)
	f.want(nil, 0, "0 waiting + 0 running + 0 due")
	f.want(values{"lookahead": "24h"}, 50, "0 waiting + 0 running + 50 due")

	f.Do("add mail hold 0 0", "add mail hold 0 0", "add mail hold 0 4", "add mail hold 0 9", "add reports hold 0 0", "add other hold 0 0")
	f.want(nil, 5, "5 waiting + 0 running + 0 due")
	f.Do("add other hold 2 0", "add mail hold 2 0")
	f.want(nil, 6, "5 waiting + 0 running + 1 due")
	if f.pauses {
		f.Do("pause mail", "pause reports")
		f.want(nil, 0, "6 paused")
		f.Do("resume mail", "resume reports")
		f.want(nil, 6, "5 waiting + 0 running + 1 due")
	}
}

func (f *fixture) withWorker() {
	f.want(values{"queueName": "mail,reports,other"}, 8, "0 waiting + 8 running + 0 due")
	f.want(values{"activationJobs": "100"}, 6, "0 waiting + 6 running + 0 due")
	if f.pauses {
		f.Do("pause mail")
		f.want(nil, 6, "6 running")
		f.Do("resume mail")
	}
	f.redis.Set(f.t.Context(), "release", 1, 0)
	f.want(values{"queueName": "mail,reports,other"}, 0, "0 waiting + 0 running + 0 due")
	f.redis.Del(f.t.Context(), "release")

	f.Do("add mail hold 0 0", "add reports fail 0 0")
	f.want(values{"lookahead": "1h"}, 2, "0 waiting + 1 running + 1 due")
	f.want(nil, 1, "0 waiting + 1 running + 0 due")
}

// afterCrash waits for the running job to expire and for the retry to become due.
func (f *fixture) afterCrash() {
	if f.source == "celery" { // the dead worker held the retry too
		f.want(nil, 2, "2 running")
		f.want(values{"visibilityTimeout": "30"}, 0, "0 waiting + 0 running + 0 due")
		return
	}
	f.want(nil, 1, "0 waiting + 0 running + 1 due")
}

type fixture struct {
	library
	*app.App

	t     *testing.T
	redis *redis.Client
	table *source.Table
}

func newFixture(t *testing.T, l library) *fixture {
	address := redistest.Start(t).Addr()
	f := &fixture{
		library: l, App: app.Start(t, address, l.argv...), t: t,
		redis: redis.NewClient(&redis.Options{Addr: address}),
		table: source.New(source.Options{Addresses: egress.Everywhere(), Timeout: time.Minute}),
	}
	t.Cleanup(f.table.Close)
	t.Cleanup(func() { f.redis.Close() })
	if err := f.redis.Do(t.Context(), "ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@read").Err(); err != nil {
		t.Fatal(err)
	}
	return f
}

// want waits for an exact value. The trigger must be active unless the value is 0.
func (f *fixture) want(extra values, value float64, note string) {
	f.t.Helper()
	given := values{"address": f.redis.Options().Addr, "username": "reader", "password": "secret", "queueName": "mail,reports"}
	maps.Copy(given, f.metadata)
	maps.Copy(given, extra)
	m := metadata.New(given)
	trigger, _, _ := f.table.Parse(f.source, m)
	if m.Err() != nil {
		f.t.Fatal(m.Err())
	}
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(250 * time.Millisecond) {
		got := f.table.Read(f.t.Context(), []scaling.Query{trigger.Query})[0]
		if got.Err != nil || strings.Contains(got.Note, "estimate") || time.Now().After(deadline) {
			f.t.Fatalf("got %+v, want %v and %q", got, value, note)
		}
		if got.Value == value && strings.Contains(got.Note, note) && trigger.Active(got.Value, got.Activity) == (value > 0) {
			return
		}
	}
}
