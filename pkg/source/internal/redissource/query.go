// Package redissource implements the Redis list, stream and job queue triggers for standalone
// servers, Cluster and Sentinel.
package redissource

import (
	"fmt"
	"strings"
	"time"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/jobqueue"
)

// measure is a number that can be read from a key.
type measure struct {
	// title formats the key and the consumer group, if any. It is part of the state key.
	title string
	start func(query) step
}

type query struct {
	server     unique.Handle[endpoint]
	measure    *measure
	key, group string
	jobs       unique.Handle[jobqueue.Spec] // for jobCount
	timeout    time.Duration
	// auth names the trigger's TriggerAuthentication, if any.
	auth string
	name string
}

// parse completes a query with its server and name.
func (q query) parse(m *metadata.Map, t topology) query {
	var title string
	switch {
	case q.measure == jobCount:
		title = q.jobs.Value().String()
	case q.group != "":
		title = fmt.Sprintf(q.measure.title, q.key, q.group)
	default:
		title = fmt.Sprintf(q.measure.title, q.key)
	}
	if strings.Contains(q.key, "*") {
		m.Remark("the key name contains *, which is not a wildcard here; use one trigger per key")
	}
	q.server, q.auth = parseServer(m, t), m.AuthName()
	q.name = "redis " + title + " at " + q.server.Value().name
	return q
}

// watchKeys lists the keys in which a write can raise the value of an inactive trigger.
func (q query) watchKeys() []string {
	if q.measure == jobCount {
		return q.jobs.Value().RedisKeys()
	}
	return []string{q.key}
}

// ReadTimeout is the time that a read may take.
func (q query) ReadTimeout() time.Duration { return q.timeout }

// absent is the number read from a missing key. It counts as 0.
const absent = -1

// Server identifies the server, its database and, by a fingerprint, the credentials.
func (q query) Server() string {
	return "redis" + string(q.server.Value().topology) + " " + q.server.Value().id
}

// String names the number, as in "redis list jobs at redis:6379/0".
func (q query) String() string { return q.name }

var _ scaling.Query = query{}

// Register adds the list and stream trigger types of every topology, and the job queues.
func Register(r *driver.Registry, config driver.Config) {
	reader := newReader(config.Timeout, config.Idle, config.Dialer())
	var types []driver.Type
	for _, t := range []topology{single, cluster, sentinel} {
		types = append(types, listType(t, config.Timeout), streamType(t, config.Timeout))
	}
	for _, f := range jobqueue.Frameworks() {
		types = append(types, jobType(f, config.Timeout))
	}
	driver.Register(r, reader.read, types...)
	tracker, stop := newTracker(reader)
	r.Tracker = tracker
	r.OnClose(stop)
	r.OnClose(reader.servers.Close)
}
