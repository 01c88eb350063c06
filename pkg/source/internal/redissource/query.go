// Package redissource implements the Redis list and stream triggers for standalone servers,
// Cluster and Sentinel.
package redissource

import (
	"fmt"
	"unique"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

type query struct {
	server unique.Handle[endpoint]
	number *redisNumber
	key    string
	group  string // for numbers of a consumer group
	// name follows from the others. It is made once, because every request asks for it.
	name string
}

func newQuery(server unique.Handle[endpoint], number *redisNumber, key, group string) query {
	title := fmt.Sprintf(number.title, key)
	if group != "" {
		title = fmt.Sprintf(number.title, key, group)
	}
	return query{server, number, key, group, "redis " + title + " at " + server.Value().name}
}

// redisNumber is something that a script reads from one key. The script answers with
// the number, or absent if the key does not exist, which counts as 0.
type redisNumber struct {
	script *redis.Script
	// title has one verb for the key and, if it is of a group, one for the group.
	title string
}

const absent = -1

// Server identifies the server, its database and, by a fingerprint, the credentials.
func (q query) Server() string {
	return "redis" + string(q.server.Value().topology) + " " + q.server.Value().id
}

// String names the number, as in "redis list jobs at redis:6379/0".
func (q query) String() string { return q.name }

var _ scaling.Query = query{}

// Register adds the list and stream trigger types of every topology.
func Register(r *driver.Registry, config driver.Config) {
	reader := newReader(config.Timeout, config.Idle, config.Dialer())
	var types []driver.Type
	for _, t := range []topology{single, cluster, sentinel} {
		types = append(types, listType(t), streamType(t))
	}
	driver.Register(r, reader.read, types...)
	r.OnClose(reader.servers.Close)
}
