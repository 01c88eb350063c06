package redissource

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// replyHints explains Redis error codes.
var replyHints = map[string]string{
	"ASK":         "the key is migrating to another cluster node; use a redis-cluster source",
	"BUSY":        "a long-running script blocks the server; see SCRIPT KILL",
	"CLUSTERDOWN": "some hash slots are not served; check CLUSTER INFO",
	"CROSSSLOT":   "",
	"DENIED":      "the server is in protected mode; configure a password on it",
	"ERR":         "",
	"LOADING":     "the server is still loading its dataset",
	"MASTERDOWN":  "the replica has lost its primary",
	"MISCONF":     "the server cannot write to its disk",
	"MOVED":       "the key is on another node of a cluster, so use a redis-cluster source, or set cluster for a job queue",
	"NOAUTH":      "the server requires a password",
	"NOGROUP":     "the consumer group does not exist; check consumerGroup",
	"NOPERM":      "the ACL must allow this key and TYPE with LLEN, SCARD, ZCARD or HLEN; for streams XLEN, XPENDING, XINFO and XRANGE; for job queues and dueTimeUnit, @read on all their keys; and SELECT if databaseIndex is set",
	"NOREPLICAS":  "",
	"NOSCRIPT":    "",
	"OOM":         "the server is out of memory",
	"READONLY":    "the server is a replica",
	"TRYAGAIN":    "the cluster is migrating the key",
	"WRONGPASS":   "the username or password is wrong",
	"WRONGTYPE":   "this trigger cannot read that data type; check the key name and source",
}

// replyPhrases distinguish causes that share an error code.
var replyPhrases = []string{
	"key is a string", "key is a list", "key is a set", "key is a zset", "key is a hash", "key is a stream",
}

// genericErrors are common causes of the code ERR.
var genericErrors = []struct{ phrase, fix string }{
	{"DB index is out of range", "check databaseIndex"},
	{"SELECT is not allowed", "remove databaseIndex"},
	{"max number of clients reached", "raise the server's maxclients"},
	{"cluster support disabled", "use source redis or redis-streams, or remove cluster"},
	{"unknown command", "check that source matches the server: standalone, cluster or sentinel"},
	{"without any password configured", "remove password"},
	{"no password is set", "remove password"},
	{"invalid password", "check password"},
	{"No such master with that name", "check sentinelMaster"},
}

var errMalformed = errors.New("malformed reply")

// replyError is an error that follows from a valid reply. It does not open the circuit breaker.
type replyError string

func (e replyError) Error() string { return string(e) }

// RedisError implements redis.Error.
func (replyError) RedisError() {}

// explainLogin adds where the credentials come from to an authentication error.
func (q query) explainLogin(err error) error {
	if !redis.HasErrorPrefix(err, "NOAUTH") && !redis.HasErrorPrefix(err, "WRONGPASS") {
		return err
	}
	return fmt.Errorf("%w; check the credentials in the metadata or in %s", err, cmp.Or(q.auth, "a TriggerAuthentication"))
}

// describeReply reduces an error reply to known phrases. The server may not be Redis, and may
// echo credentials.
func describeReply(reply string) string {
	kind, _, _ := strings.Cut(reply, " ")
	hint, known := replyHints[kind]
	if !known {
		return "the server replied with an unknown error code; check that the address is a Redis server"
	}
	for _, cause := range genericErrors {
		if kind == "ERR" && strings.Contains(reply, cause.phrase) {
			return "ERR " + cause.phrase + ": " + cause.fix
		}
	}
	parts := strings.Join(append([]string{kind}, failure.KnownPhrases(replyPhrases, reply)...), " ")
	if hint != "" {
		parts += ": " + hint
	}
	return parts
}

// Messages of go-redis that quote no server.
const (
	noSentinel = "redis: all sentinels specified in configuration are unreachable"
	noNodes    = "redis: cluster has no nodes"
)

// classify returns err with a message that is safe to show to the trigger's author.
func (s endpoint) classify(err error) error {
	if errors.Is(err, redis.ErrPoolTimeout) || failure.IsTimeout(err) {
		return failure.ErrTimeout
	}
	described := failure.Classifier{Address: s.addresses, Unknown: "the server did not send a valid Redis reply", Protocol: describe}.Wrap(err)
	if strings.Contains(err.Error(), noSentinel) && described.Error() != noSentinel {
		return fmt.Errorf(noSentinel+": %w", described)
	}
	return described
}

func describe(err error) string {
	if errors.Is(err, redis.Nil) {
		return "empty reply; for Sentinel, check sentinelMaster"
	}
	if errors.Is(err, errLongReply) {
		return errLongReply.Error()
	}
	if reply, ok := errors.AsType[redis.Error](err); ok {
		return describeReply(reply.Error())
	}
	if text := err.Error(); text == noSentinel || text == noNodes {
		return text
	}
	return ""
}
