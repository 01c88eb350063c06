package jobqueue

import (
	"cmp"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Count is one read of a Spec. The caller alternates Next and Receive until Next returns no
// commands, and then takes the Result.
type Count struct {
	spec Spec
	// Jobs scheduled up to horizon are due.
	now, horizon time.Time
	queues       []*queue
	byName       map[string]*queue
	// shared holds jobs that are not attributed to one queue.
	shared queue

	small, large, sent []request

	changesIn time.Duration
	estimate  bool
	remark    string
	err       error
}

type queue struct {
	name                  string
	waiting, running, due int64
	// abandoned jobs have an expired lock or lease.
	abandoned int64
	// paused is nonzero if workers take no jobs from the queue.
	paused int64
}

// command is a Redis command whose first argument is a key.
type command = []any

type request struct {
	commands []command
	then     func([]*redis.Cmd)
	tooLarge func()
}

// Start begins a count. The frameworks take their timestamps from the clocks of their
// clients, so now is the local time and not that of Redis.
func (s Spec) Start(now time.Time) *Count {
	c := &Count{spec: s, now: now, horizon: now.Add(s.lookahead), byName: map[string]*queue{}}
	for _, name := range s.Queues() {
		c.byName[name] = &queue{name: name}
		c.queues = append(c.queues, c.byName[name])
	}
	s.framework.count(c)
	return c
}

// Next returns the commands of the next round trip. If large is true, the replies contain job
// payloads, and the caller may call TooLarge instead of Receive.
func (c *Count) Next() (commands [][]any, large bool) {
	if c.err != nil {
		return nil, false
	}
	c.sent, c.small = c.small, nil
	if len(c.sent) == 0 && len(c.large) > 0 {
		c.sent, c.large, large = c.large[:1], c.large[1:], true
	}
	for _, r := range c.sent {
		commands = append(commands, r.commands...)
	}
	return commands, large
}

// Receive takes one reply per command.
func (c *Count) Receive(replies []*redis.Cmd) {
	for _, r := range c.sent {
		r.then(replies[:len(r.commands)])
		replies = replies[len(r.commands):]
	}
}

// TooLarge continues without the replies, and assumes that the jobs in them count.
func (c *Count) TooLarge() {
	c.estimate = true
	c.sent[0].tooLarge()
}

func (c *Count) read(cmd command, then func(*redis.Cmd)) {
	c.small = append(c.small, request{commands: []command{cmd}, then: func(replies []*redis.Cmd) { then(replies[0]) }})
}

func (c *Count) readLarge(commands []command, tooLarge func(), then func([]*redis.Cmd)) {
	if len(commands) > 0 {
		c.large = append(c.large, request{commands, then, tooLarge})
	}
}

// add adds the integer reply of a command to sum.
func (c *Count) add(sum *int64, cmd ...any) {
	c.read(cmd, func(reply *redis.Cmd) { *sum += c.integer(reply) })
}

// Result is the outcome of a Count.
type Result struct {
	Waiting, Running, Due int64
	// Note shows the parts of the value, and what was left out.
	Note string
	// Empty is true if no job was found, not even one that does not count.
	Empty bool
	// ChangesIn is the time until the next scheduled job counts, or 0 if there is none.
	ChangesIn time.Duration
}

// Result adds up the queues. It fails if any command failed.
func (c *Count) Result() (Result, error) {
	r := Result{Running: c.shared.running, Due: c.shared.due, ChangesIn: c.changesIn}
	var paused, abandoned int64
	for _, q := range c.queues {
		r.Running += q.running
		abandoned += q.abandoned
		if cmp.Or(q.paused, c.shared.paused) != 0 {
			paused += q.waiting + q.due
			continue
		}
		r.Waiting += q.waiting
		r.Due += q.due
	}
	r.Empty = r.Waiting+r.Running+r.Due+paused+abandoned == 0 && r.ChangesIn == 0
	if c.spec.scoreUnit == "" {
		r.Note = fmt.Sprintf("%d waiting + %d running + %d due", r.Waiting, r.Running, r.Due)
	}
	if c.estimate && r.Note != "" {
		r.Note += " (estimate)"
	}
	if paused > 0 {
		r.Note += fmt.Sprintf("; %d paused, not counted", paused)
	}
	if abandoned > 0 {
		r.Note += fmt.Sprintf("; %d without a live worker, not counted", abandoned)
	}
	if c.remark != "" && r.Running == 0 {
		r.Note += "; " + c.remark
	}
	return r, c.err
}
