package redisstore

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

const requiredACL = "resetchannels ~dashpot:* &dashpot:poke +ping +select +evalsha +eval +hget +hset +pexpire +time +publish +subscribe"

// replies classifies error responses by a part of their text, because Redis 6 reports an
// error inside a script as ERR followed by the original. The first match applies.
var replies = []struct {
	code     string
	patterns []string
	advice   string
}{
	{"READONLY", []string{"READONLY"}, "the server is a read-only replica; set --redis-url to the primary endpoint"},
	{"MOVED", []string{"MOVED ", "ASK "}, "the server is a Redis Cluster node; use redis-cluster:// or rediss-cluster:// in --redis-url"},
	{"ERR", []string{"SELECT is not allowed"}, "a Redis Cluster has only database 0; use redis-cluster:// without a database in --redis-url"},
	{"ERR", []string{"cluster support disabled"}, "the server is not a Redis Cluster; use redis:// or rediss:// in --redis-url"},
	{"ERR", []string{"DB index"}, "the database does not exist; correct its number in --redis-url"},
	{"NOAUTH", []string{"NOAUTH", "unauthenticated"}, "Redis requires a password; add it to --redis-url"},
	{"WRONGPASS", []string{"WRONGPASS", "invalid password", "without any password"}, "Redis rejected the user or password; correct them in --redis-url"},
	{"NOPERM", []string{"NOPERM", "ACL failure", "user executing the script"}, "the Redis user lacks a permission; grant " + requiredACL + " (and +cluster|slots on a Cluster)"},
	{"ERR", []string{"unknown command", "Unknown Redis command"}, "a required command is disabled; enable Lua scripting, hash commands and TIME, or use redis-sentinel:// if the server is a Sentinel"},
	{"OOM", []string{"OOM "}, "Redis is out of memory; free memory or raise maxmemory"},
	{"MISCONF", []string{"MISCONF"}, "Redis rejects writes because it cannot persist data; check its disk"},
	{"NOREPLICAS", []string{"NOREPLICAS"}, "Redis has fewer replicas than min-replicas-to-write; restore them"},
	{"LOADING", []string{"LOADING"}, "Redis is loading its data; wait for it to finish"},
	{"BUSY", []string{"BUSY "}, "a long-running script blocks Redis; wait or run SCRIPT KILL"},
	{"CLUSTERDOWN", []string{"CLUSTERDOWN"}, "the Redis Cluster is not serving all slots; check its nodes"},
	{"MASTERDOWN", []string{"MASTERDOWN"}, "the server is a replica that lost its primary; set --redis-url to the primary endpoint"},
	{"WRONGTYPE", []string{"WRONGTYPE"}, "another application wrote to a dashpot:* key; delete that key"},
	{"DENIED", []string{"DENIED"}, "Redis is in protected mode; configure a password"},
	{"ERR", []string{"max number of clients"}, "Redis has too many connections; raise maxclients"},
	{"ERR", []string{"redis: nil"}, "Sentinel does not know the master name; correct the parameter master in --redis-url"},
}

var (
	codePattern    = regexp.MustCompile(`^[A-Z]{3,16}\b`)
	commandPattern = regexp.MustCompile("['`](ping|select|evalsha|eval|hget|hset|pexpire|time|publish|subscribe|cluster)['`|]")
)

// classifiedError has a message for conditions and Events: it contains no free text from
// the server and does not change while the fault lasts.
type classifiedError struct {
	message string
	cause   error
}

func (e classifiedError) Error() string { return e.message }
func (e classifiedError) Unwrap() error { return e.cause }

// explain gives an error a message with the cause and the likely fix. The server's own text
// goes to the log, once per fault.
func (s *Store) explain(ctx context.Context, err error) error {
	if err == nil || ctx.Err() != nil {
		return err
	}
	cause := err
	if open, ok := errors.AsType[openError](err); ok {
		cause = open.cause
	}
	if !isReply(cause) {
		return classifiedError{s.describeNetwork(cause), err}
	}
	message := describeReply(cause)
	if _, logged := s.logged.Get(message); !logged {
		s.logged.Put(message, struct{}{})
		response, _, _ := strings.Cut(cause.Error(), ", with args") // those of AUTH are the password
		s.log.WarnContext(ctx, "Redis rejected a command", "error", message, "response", response)
	}
	return classifiedError{message, err}
}

func replyCode(err error) string {
	if code := codePattern.FindString(err.Error()); code != "" {
		return code
	}
	return "ERR"
}

func describeReply(err error) string {
	text, _, _ := strings.Cut(err.Error(), ", with args")
	command := ""
	if match := commandPattern.FindStringSubmatch(text); match != nil {
		command = " for " + strings.ToUpper(match[1])
	}
	for _, reply := range replies {
		if slices.ContainsFunc(reply.patterns, func(pattern string) bool { return strings.Contains(text, pattern) }) {
			return reply.code + command + ": " + reply.advice
		}
	}
	return replyCode(err) + command + ": Redis rejected the command; the Dashpot log has its response"
}

func (s *Store) describeNetwork(err error) string {
	op, _ := errors.AsType[*net.OpError](err)
	dns, _ := errors.AsType[*net.DNSError](err)
	switch {
	case dns != nil:
		return fmt.Sprintf("cannot resolve %s; check DNS and --redis-url (a Service in another namespace is NAME.NAMESPACE.svc)", dns.Name)
	case errors.As(err, new(x509.HostnameError)):
		return "the Redis certificate is for another name; set --redis-tls-server-name"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "the Redis certificate is signed by an unknown CA; set --redis-tls-ca"
	case errors.As(err, new(x509.CertificateInvalidError)):
		return "the Redis certificate has expired or is not valid for a server; renew it"
	case errors.As(err, new(tls.RecordHeaderError)):
		return "the server does not use TLS; check the scheme and port in --redis-url"
	case op != nil && op.Op == "remote error":
		return fmt.Sprintf("Redis rejected the TLS handshake (%v); check --redis-tls-cert and --redis-tls-key", op.Err)
	case errors.Is(err, errSlow), isTimeout(err):
		return fmt.Sprintf("%v; check Redis, network policies and the scheme and port in --redis-url, or raise --redis-timeout (%v) or --redis-connect-timeout", errSlow, s.timeout)
	case isClosed(err):
		return "Redis closed the connection; if this persists, check whether it requires TLS (rediss://) or a client certificate (--redis-tls-cert)"
	case op != nil && op.Op == "dial":
		return op.Error() + "; check that Redis is running and --redis-url is correct"
	case op != nil: // its own message has the local port, which changes
		return fmt.Sprintf("%v; check the network between Dashpot and Redis", op.Err)
	case strings.Contains(err.Error(), "can't parse"), strings.Contains(err.Error(), "invalid reply"):
		return "the response is not in the Redis protocol; check the scheme and port in --redis-url"
	}
	return err.Error()
}

func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
