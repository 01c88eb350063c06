package redissource

import (
	"errors"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/jobqueue"
)

var (
	jobsTargetKey     = driver.TargetKey("jobsPerReplica", "Target jobs per replica, usually the concurrency of one pod.")
	jobsActivationKey = driver.ActivationKey("activationJobs")
	clusterKey        = metadata.Key{
		Name: "cluster", Kind: metadata.Flag, Default: "false",
		Meaning: "The addresses are nodes of a Redis Cluster.",
	}
)

// jobType is the trigger type of a job framework, for every topology.
func jobType(f *jobqueue.Framework, timeout time.Duration) driver.Type {
	connection := connectionKeys(sentinel)
	for i := range connection {
		connection[i].Required = false // sentinelMaster
	}
	return driver.Type{
		Name:     f.Name,
		Keys:     slices.Concat(f.Keys(), []metadata.Key{jobsTargetKey, jobsActivationKey, clusterKey}, connection),
		Interval: interval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			spec := f.Parse(m)
			return scaling.Trigger{
				Target:     driver.Target(m, jobsTargetKey),
				Activation: driver.Number(m, jobsActivationKey),
				Query:      jobQuery(spec, timeout).parse(m, parseTopology(m)),
			}, f.Name + "-" + strings.Join(spec.Queues(), "-")
		},
	}
}

func parseTopology(m *metadata.Map) topology {
	switch isCluster := m.Flag(clusterKey); {
	case isCluster && m.Has(masterKey):
		m.Conflict("cluster: cannot be combined with sentinelMaster; remove one of them")
	case isCluster:
		return cluster
	case m.Has(masterKey):
		return sentinel
	}
	return single
}

// jobQuery's key selects the circuit breaker in a cluster. Each command goes to its own node.
func jobQuery(spec jobqueue.Spec, timeout time.Duration) query {
	return query{measure: jobCount, jobs: unique.Make(spec), key: spec.RedisKeys()[0], timeout: timeout}
}

var jobCount = &measure{start: func(q query) step { return countJobs(q.jobs.Value().Start(time.Now())) }}

func countJobs(count *jobqueue.Count) step {
	commands, large := count.Next()
	if len(commands) > 0 {
		return step{batch: commands, large: large, nextBatch: func(replies []*redis.Cmd) step {
			if large && slices.ContainsFunc(replies, func(r *redis.Cmd) bool { return errors.Is(r.Err(), errLongReply) }) {
				count.TooLarge()
			} else {
				count.Receive(replies)
			}
			return countJobs(count)
		}}
	}
	jobs, err := count.Result()
	if err != nil {
		return finish(0, err)
	}
	r := result{number: jobs.Waiting + jobs.Running + jobs.Due, note: jobs.Note, running: jobs.Running > 0, changesIn: jobs.ChangesIn}
	if jobs.Empty {
		r.number = absent
	}
	return step{result: r}
}
