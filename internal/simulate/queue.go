package simulate

import (
	"math"
	"time"
)

const never = time.Duration(math.MaxInt64)

type pod struct {
	readyAt time.Duration
	busy    int
	removed bool
	next    *pod // in the queue's list of pods with a free worker
}

// queue models the pods, and one first-in, first-out queue that they serve. As in a
// Deployment, the newest pod is removed first. It finishes its jobs, and takes no new ones.
type queue struct {
	jobs        []Job
	concurrency int
	now         time.Duration
	// jobs[started:arrived] are waiting.
	started, arrived int
	running          endings
	// pods are sorted by age, so pods[:ready] are the ready ones.
	pods     []*pod
	ready    int
	draining int
	// firstFree and lastFree may include removed pods.
	firstFree, lastFree *pod

	usage
}

// usage is what a queue has measured.
type usage struct {
	podSeconds float64
	backlogged time.Duration
	maxBacklog int
	// onRemoved counts the jobs that ran on a pod when it was removed.
	onRemoved int
	waits     histogram
}

func (q *queue) waiting() int { return q.arrived - q.started }

func (q *queue) nextArrival() time.Duration {
	if q.arrived < len(q.jobs) {
		return q.jobs[q.arrived].At
	}
	return never
}

func (q *queue) nextReady() time.Duration {
	if q.ready < len(q.pods) {
		return q.pods[q.ready].readyAt
	}
	return never
}

// advance processes everything that happens up to and at a time.
func (q *queue) advance(to time.Duration) {
	for {
		arrival, ready, end := q.nextArrival(), q.nextReady(), never
		if len(q.running) > 0 {
			end = q.running[0].at
		}
		next := min(arrival, ready, end)
		q.pass(min(next, to))
		switch {
		case next > to:
			return
		case next == end:
			q.finish(q.running.pop().pod)
		case next == ready:
			q.offer(q.pods[q.ready])
			q.ready++
		default:
			q.arrived++
		}
		q.dispatch()
	}
}

func (q *queue) pass(to time.Duration) {
	elapsed := to - q.now
	q.now = to
	q.podSeconds += float64(len(q.pods)+q.draining) * float64(elapsed) * 1e-9
	if q.waiting() > 0 {
		q.backlogged += elapsed
	}
}

func (q *queue) finish(p *pod) {
	p.busy--
	switch {
	case p.removed && p.busy == 0:
		q.draining--
	case !p.removed && p.busy == q.concurrency-1:
		q.offer(p)
	}
}

// offer appends a pod to the free list, so that pods take turns.
func (q *queue) offer(p *pod) {
	if len(q.jobs) == 0 { // nothing would ever shorten the list
		return
	}
	if p.next = nil; q.firstFree == nil {
		q.firstFree = p
	} else {
		q.lastFree.next = p
	}
	q.lastFree = p
}

func (q *queue) dispatch() {
	for q.waiting() > 0 && q.firstFree != nil {
		p := q.firstFree
		if q.firstFree = p.next; p.removed {
			continue
		}
		job := q.jobs[q.started]
		q.started++
		q.waits.add(q.now - job.At)
		q.running.push(ending{q.now + job.Duration, p})
		if p.busy++; p.busy < q.concurrency {
			q.offer(p)
		}
	}
	q.maxBacklog = max(q.maxBacklog, q.waiting())
}

func (q *queue) scale(replicas int, startup time.Duration) {
	for len(q.pods) < replicas {
		q.pods = append(q.pods, &pod{readyAt: q.now + startup})
	}
	for _, p := range q.pods[replicas:] {
		if p.removed = true; p.busy > 0 {
			q.draining++
			q.onRemoved += p.busy
		}
	}
	q.pods, q.ready = q.pods[:replicas], min(q.ready, replicas)
}

// ending is when a running job finishes.
type ending struct {
	at  time.Duration
	pod *pod
}

// endings is a binary heap. container/heap would allocate twice per job.
type endings []ending

func (h *endings) push(e ending) {
	s := append(*h, e)
	i := len(s) - 1
	for ; i > 0 && s[(i-1)/2].at > e.at; i = (i - 1) / 2 {
		s[i] = s[(i-1)/2]
	}
	s[i], *h = e, s
}

func (h *endings) pop() ending {
	s, n := *h, len(*h)-1
	first, last, i := s[0], s[n], 0
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && s[child+1].at < s[child].at {
			child++
		}
		if s[child].at >= last.at {
			break
		}
		s[i], i = s[child], child
	}
	s[i], *h = last, s[:n]
	return first
}
