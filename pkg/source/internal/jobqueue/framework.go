// Package jobqueue describes how job frameworks store their queues in Redis. It chooses
// read-only commands and interprets their replies; package redissource sends them.
package jobqueue

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
)

// Framework is the key layout of one job framework.
type Framework struct {
	// Name is the trigger type.
	Name string
	// prefix is the default key prefix, and separator what the framework puts after it.
	prefix, separator string
	// pattern recognizes the framework's keys. It may capture a prefix and a queue.
	pattern *regexp.Regexp
	// keys and parse are for settings that only this framework has.
	keys  []metadata.Key
	parse func(*metadata.Map, *Spec)
	// count requests the states in the order in which jobs pass through them, so that a job
	// that moves between two commands is counted twice rather than missed.
	count func(*Count)
}

// Frameworks lists the supported frameworks.
func Frameworks() []*Framework { return []*Framework{bullMQ, sidekiq, celery, rq, asynq} }

const maxQueues = 64

var (
	queueKey = metadata.Key{
		Name: "queueName", Required: true, Format: fmt.Sprintf("1 to %d names, separated by commas", maxQueues),
		Meaning: "Queues to add up, as the application names them.",
	}
	prefixKey = metadata.Key{
		Name:    "prefix",
		Meaning: "Key prefix, if the application changes the framework's default.",
	}
	lookaheadKey = metadata.Key{
		Name: "lookahead", Kind: metadata.Seconds, Range: metadata.Range{Min: 0, Max: 86400}, Default: "0",
		Meaning: "Count scheduled jobs this long before they are due. Set it to the pods' startup time.",
	}
)

// Keys describes the metadata that Parse reads.
func (f *Framework) Keys() []metadata.Key {
	return append([]metadata.Key{queueKey, prefixKey, lookaheadKey}, f.keys...)
}

// Spec says which jobs to count. It is comparable.
type Spec struct {
	framework *Framework
	queues    string // sorted and comma-separated
	prefix    string // with its separator
	lookahead time.Duration
	celery    celeryOptions
	scoreUnit string
}

// Parse reads a trigger's queues and reports problems to m.
func (f *Framework) Parse(m *metadata.Map) Spec {
	names := slices.Compact(slices.Sorted(slices.Values(driver.SplitList(m.Text(queueKey)))))
	if m.Has(queueKey) && (len(names) == 0 || len(names) > maxQueues) {
		m.Problem(queueKey, "")
		names = nil
	}
	for _, name := range names {
		if queue := f.capture(name, "queue"); queue != "" && queue != name {
			m.Warn("queueName: %q looks like a Redis key; did you mean %q?", name, queue)
		}
	}
	s := Spec{framework: f, queues: strings.Join(names, ","), prefix: f.prefix, lookahead: m.Seconds(lookaheadKey)}
	if m.Has(prefixKey) {
		s.prefix = m.Text(prefixKey)
	}
	if f.separator != "" && strings.HasSuffix(s.prefix, f.separator) {
		m.Warn("prefix: %q gives keys that start with %q; remove the trailing %q unless the application's prefix has it too", s.prefix, s.prefix+f.separator, f.separator)
	}
	if s.prefix != "" {
		s.prefix += f.separator
	}
	if f.parse != nil {
		f.parse(m, &s)
	}
	return s
}

// Queues returns the queue names in sorted order.
func (s Spec) Queues() []string { return strings.Split(s.queues, ",") }

// String includes every setting that changes the value. It is part of the state key, so it
// must never be reworded.
func (s Spec) String() string {
	text := s.framework.Name + " " + s.queues
	if s.prefix != "" && s.prefix != s.framework.prefix+s.framework.separator {
		text += " prefix " + s.prefix
	}
	if s.scoreUnit != "" {
		text += " in " + s.scoreUnit
	}
	if s.lookahead > 0 {
		text += " lookahead " + s.lookahead.String()
	}
	return text + s.celery.String()
}

// RedisKeys lists the keys that every count reads. A value of 0 rises only after a write to
// one of them, after Result.ChangesIn, or when a worker reports a job.
func (s Spec) RedisKeys() []string {
	var keys []string
	commands, _ := s.Start(time.Time{}).Next()
	for _, command := range commands {
		if key, ok := command[1].(string); ok && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// Hint recommends a source for a key that belongs to a job framework, or returns "".
func Hint(key string) string {
	for _, f := range Frameworks() {
		if !f.pattern.MatchString(key) {
			continue
		}
		settings := "queueName"
		if queue := f.capture(key, "queue"); queue != "" {
			settings += fmt.Sprintf(" %q", queue)
		}
		if prefix := f.capture(key, "prefix"); prefix != "" && prefix != f.prefix {
			settings += fmt.Sprintf(" and prefix %q", prefix)
		}
		return fmt.Sprintf("%q looks like a key of %s and holds only some of the jobs; to count waiting, running and due jobs, use the %s source with %s",
			key, f.Name, f.Name, settings)
	}
	return ""
}

// capture returns what the groups of that name in the pattern match.
func (f *Framework) capture(key, group string) string {
	for i, text := range f.pattern.FindStringSubmatch(key) {
		if text != "" && f.pattern.SubexpNames()[i] == group {
			return text
		}
	}
	return ""
}
