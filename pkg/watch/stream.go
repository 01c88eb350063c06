package watch

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// stream is one open push stream. The watcher's lock guards it.
type stream struct {
	ref    scaling.Ref
	policy *scaling.Policy
	// readTimeout is that of the policy. slow is set if a trigger has its own lane.
	readTimeout time.Duration
	slow        bool
	// probes are what to read; none if the policy cannot be followed.
	probes []*probe
	// outcomes has the latest answer for each trigger.
	outcomes []scaling.Outcome

	// announce wakes the handler to send, ended to return.
	announce chan struct{}
	ended    chan struct{}
	// gone: the handler has returned, or is about to.
	gone bool

	// due is when the scheduler has to look at it, index its place in the heap or
	// -1. phase is its place within an interval between reads, the same for all its life.
	due      time.Time
	index    int
	interval time.Duration
	phase    time.Duration
	expires  time.Time

	// known is false until the first evaluation.
	known     bool
	announcer announcer
	// evaluating: an evaluation is queued or under way. wanted: outcomes have come
	// that call for one.
	evaluating, wanted bool
	// poked is true while an activation request for a companion waits for its evaluation.
	poked bool
}

// probe is the triggers of one stream that live on one server.
type probe struct {
	tracking

	stream *stream
	server string
	// query is set for a trigger that may be slow. It gets its own lane, shared only with
	// identical queries, because a batch returns when its slowest read does.
	query    string
	triggers []int
	// queued says for each lane whether the probe waits in it.
	queued [lanesPerServer]bool
	// answered is false while the stream's outcomes for it are missing or old.
	answered bool
}

func newStream(ref scaling.Ref, policy *scaling.Policy) *stream {
	s := &stream{
		ref: ref, policy: policy, index: -1,
		announce: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	if policy.Invalid != nil || policy.Companion { // KEDA polls the siblings of a companion
		return s
	}
	s.readTimeout = policy.ReadTimeout()
	s.outcomes = make([]scaling.Outcome, len(policy.Triggers))
	for i, trigger := range policy.Triggers {
		if trigger.NeedsWorkload() { // of which nothing is known here; and it is no work
			continue
		}
		query, lane := scaling.In(trigger.Query, scaling.Scope{Namespace: ref.Namespace}), ""
		if trigger.Costly && s.readTimeout > 0 { // one request per query, so batching saves nothing
			lane, s.slow = query.String(), true
		}
		p := s.probeOf(query.Server(), lane)
		p.triggers = append(p.triggers, i)
	}
	return s
}

// probeOf returns the stream's probe of a server, a new one if need be.
func (s *stream) probeOf(server, query string) *probe {
	for _, p := range s.probes {
		if p.server == server && p.query == query {
			return p
		}
	}
	p := &probe{stream: s, server: server, query: query}
	s.probes = append(s.probes, p)
	return p
}

// end makes the handler return nil.
func (s *stream) end() {
	if !s.gone {
		s.gone = true
		close(s.ended)
	}
}

// inactive reports whether the stream is one whose triggers are read.
func (s *stream) inactive() bool {
	return s.known && !s.announcer.active && len(s.probes) > 0
}

// forgetOutcomes makes the next evaluation wait for an answer of every server.
func (s *stream) forgetOutcomes() {
	for _, p := range s.probes {
		p.answered, p.notifications = false, 0
		p.resumePolling()
	}
}

// answered reports whether every server has answered, be it with an error.
func (s *stream) answered() bool {
	for _, p := range s.probes {
		if !p.answered {
			return false
		}
	}
	return true
}
