package scaling

import (
	"maps"
	"sync"
	"time"
)

// unseenLimit is the oldest that a record may be for a process that has never seen
// its key: beyond it, nobody can say whether time passed or a clock jumped.
const unseenLimit = time.Minute

// aloneLimit is how long a record may be more than the store has, and still nobody else counts as having
// decided alone, too. After one late answer it is saved a second later.
const aloneLimit = 10 * time.Second

// sweepEvery is how often what nobody asks about is looked for.
const sweepEvery = time.Minute

// memory is what this process knows of the keys it has been asked about: enough to
// bound what a wrong clock can do, and to go on while the store is away. It uses
// this process's monotonic clock and no other.
type memory struct {
	// most is how many policies there are at most, share how many of one namespace, unless
	// it is 0; idle is how long one that nobody asks about is remembered.
	most, share int
	idle        time.Duration

	mu    sync.Mutex
	known map[Key]*memo
	last  map[policyName]*verdict
	// room is the largest number of policies since the maps were last made.
	room int
	// taken is how many places the policies in last take, namespaces how many those of each.
	taken      int
	namespaces map[string]int
	swept      time.Time
	// saving: somebody brings to the store what it lacks.
	saving bool
}

type memo struct {
	// record as it was at the moment seen, age after it was made.
	record Record
	seen   time.Time
	age    time.Duration
	has    bool
	// unsavedSince is since when record is more than the store has; zero if it is not. saveUntil is how
	// long it is worth saving: what nobody asks about is forgotten, though the store takes nothing.
	unsavedSince time.Time
	saveUntil    time.Time
	// sure: this process has stored a record since it first saw the key, and since the
	// store was last away or a question refused.
	sure bool
	// lost: the store lacks what others may have known, and no step has allowed for it.
	// Of several requests at once the one that notices need not be the one that stores.
	lost bool
	// blind: nobody knows how old the record in the store was when this process found it, and no
	// step has allowed for that.
	blind bool
	// inStore is when this process last learned what is in the store.
	inStore time.Time
	// storedSeen and storedAge are seen and age of what was last in the store, which is
	// not record while that is unsaved. Zero: there was nothing, or it is lost.
	storedSeen time.Time
	storedAge  time.Duration
	// storedAt is that record's EvaluatedAt: of an older one, whose answer was late, they
	// say nothing.
	storedAt time.Duration
	failed   failure
	// untold is the ReadAt of this process's last read, until an answer has said that it failed.
	untold time.Duration
	used   time.Time
}

func newMemory(most, share int, idle time.Duration) *memory {
	return &memory{most: most, share: share, idle: idle, known: map[Key]*memo{}, last: map[policyName]*verdict{}, namespaces: map[string]int{}}
}

// sweep forgets what nobody has asked about for long. The caller holds the lock.
func (m *memory) sweep(now time.Time) {
	if now.Sub(m.swept) >= sweepEvery {
		m.forgetIdle(now)
	}
}

func (m *memory) forgetIdle(now time.Time) {
	m.swept, m.room = now, max(m.room, len(m.last))
	maps.DeleteFunc(m.known, func(_ Key, k *memo) bool { return now.Sub(k.used) > m.idle })
	for name, v := range m.last {
		if now.Sub(v.at) > m.idle {
			m.drop(name)
		}
	}
	if left := len(m.last); 2*left < m.room { // a map keeps the room of all that it ever held
		m.known, m.last, m.room = maps.Collect(maps.All(m.known)), maps.Collect(maps.All(m.last)), left
	}
}

// memo returns the memo of a key. The caller holds the lock.
func (m *memory) memo(key Key, now time.Time) *memo {
	m.sweep(now)
	known, ok := m.known[key]
	if !ok {
		known = &memo{}
		m.known[key] = known
	}
	known.used = now
	return known
}

// loaded makes the state what the store answered. asked is this process's clock
// before the question went out, so that no delay can make time look shorter.
func (m *memory) loaded(key Key, l *Loaded, asked time.Time, st *state) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.memo(key, now)
	*st = state{}
	st.version, st.now, st.at, st.latency, st.unsure = l.Version, l.Now, now, now.Sub(asked), !known.sure
	st.failed = known.failed
	less := known.has && (l.Record == nil || l.Record.EvaluatedAt < known.record.EvaluatedAt)
	// The store has less than this process knows it had. Either the answer is what is
	// old, or the store has lost writes: in a failover, or because it was emptied (and
	// perhaps another replica wrote what it knew).
	lost := known.wasStored() && (l.Record == nil || l.Record.lacks(known.storedAt)) && asked.After(known.inStore)
	switch {
	case l.Record != nil:
		st.record = *l.Record
		st.elapsed, st.blind, st.adrift = known.bound(l, now)
		st.blind = st.blind || known.blind && l.Record.EvaluatedAt == known.storedAt
		if st.blind || st.adrift {
			st.record = st.record.withoutRises()
		}
		if l.Record.EvaluatedAt >= known.storedAt || lost {
			known.blind = st.blind
			known.storedSeen, known.storedAge, known.storedAt = asked, st.elapsed, l.Record.EvaluatedAt
		}
	case known.has:
		st.record, st.elapsed, st.unsaved = known.record, known.elapsed(now), known.unsaved()
	}
	if l.Record != nil && lost && !l.Record.observed() { // nobody sees what runs: it is what was served last
		st.record = st.record.serving(&known.record)
	}
	if l.Record != nil && (known.unsaved() || lost) {
		st.unite(advance(known.record, known.elapsed(now), l.Now))
	}
	seen := asked
	if lost {
		st.unsaved, known.unsavedSince, known.lost = true, now, true
		if l.Record == nil { // it is lost once, and what is remembered is as old as it is now
			known.storedSeen, known.storedAt, seen = time.Time{}, 0, now
		}
	}
	if known.unsaved() && now.Sub(known.unsavedSince) >= aloneLimit { // others may have read what is in no store
		known.unsavedSince, known.lost = now, true
	}
	st.lost = known.lost
	if l.Record != nil && (!less || known.unsaved()) || lost {
		known.record, known.seen, known.age, known.has, known.inStore = st.record, seen, st.elapsed, true, now
	}
}

// bound limits what the store's clock says has elapsed for a record to what this process
// knows can have passed. adrift: the store's clock went backwards.
func (k *memo) bound(l *Loaded, now time.Time) (elapsed time.Duration, blind, adrift bool) {
	diff := l.Now.Sub(l.Record.Time)
	if !k.wasStored() || l.Record.EvaluatedAt < k.storedAt {
		if diff < 0 || diff > unseenLimit {
			return 0, true, false
		}
		return diff, false, false
	}
	return min(max(diff, 0), now.Sub(k.storedSeen)+k.storedAge), false, diff < 0
}

// unsaved reports whether the record is more than the store has.
func (k *memo) unsaved() bool { return !k.unsavedSince.IsZero() }

// wasStored reports whether this process has seen a record in the store, and not since found
// it gone.
func (k *memo) wasStored() bool { return !k.storedSeen.IsZero() }

// elapsed is how much time has passed, at most, since the remembered record was
// made.
func (k *memo) elapsed(now time.Time) time.Duration { return now.Sub(k.seen) + k.age }

// advance moves a record's clock, and anchors it to the store's.
func advance(r Record, by time.Duration, now time.Time) Record {
	r.Clock += by
	r.Time = now
	return r
}

// local makes the state that of a key as far as this process remembers it.
func (m *memory) local(key Key, st *state) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.memo(key, now)
	*st = state{}
	st.record, st.now, st.at, st.failed = known.record, now, now, known.failed
	if known.has {
		st.elapsed = known.elapsed(now)
	}
}

// away makes the state that of a key while the store does not answer.
func (m *memory) away(key Key, st *state) {
	m.local(key, st)
	st.degraded, st.unsure = true, true
	m.doubt(key)
}

// doubt notes that the record may miss answers from now on: the store is away, or a question is refused.
func (m *memory) doubt(key Key) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if last, ok := m.last[policyName{key.Ref, key.Record}]; ok && key.Target == "" { // the cluster does not show it
		key = last.decision.Key
	}
	if known, ok := m.known[key]; ok { // a stranger gets no memo, and is doubted anyway
		known.sure = false
	}
}

// readFailed notes what became of a read of this process.
func (m *memory) readFailed(key Key, f failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.memo(key, time.Now()).failed = f
}

// keep remembers a record that only this process has, and makes it the state's.
func (m *memory) keep(key Key, r *Record, st *state) { m.remember(key, r, st, st.degraded) }

// stored remembers a record that was swapped in, and makes it the state's.
func (m *memory) stored(key Key, r *Record, st *state) { m.remember(key, r, st, false) }

func (m *memory) remember(key Key, r *Record, st *state, unsaved bool) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.memo(key, now)
	if !unsaved {
		known.nowStored(r, st)
	}
	// Another question may have been decided on alone since this one loaded its record. That is to be saved yet.
	if unsaved || !known.unsaved() || known.record.EvaluatedAt <= st.record.EvaluatedAt {
		known.record, known.seen, known.age, known.has, known.sure = *r, st.readAt(), 0, true, !unsaved
		known.lost, known.blind = known.lost && !st.lost, known.blind && !st.blind
		switch {
		case !unsaved:
			known.unsavedSince = time.Time{}
		case !known.unsaved():
			known.unsavedSince = now
		}
	}
	*st = state{record: *r, now: st.now, at: st.at, latency: st.latency, degraded: st.degraded}
}

// nowStored notes that a record has been swapped in, which was made in the state st. One that was only
// saved is of the same evaluation as the one before it, and an answer with that may be late: it is as
// old as the evaluation, and not as the new record.
func (k *memo) nowStored(r *Record, st *state) {
	k.inStore = time.Now()
	k.storedSeen, k.storedAge, k.storedAt = st.readAt(), r.Clock-r.EvaluatedAt, r.EvaluatedAt
}

// recent is the state of a key as this process last knew it, at the moment that st
// has become meanwhile.
func (m *memory) recent(key Key, st *state) (mine state) {
	m.local(key, &mine)
	mine.now, mine.latency, mine.degraded, mine.unsure = st.now.Add(mine.at.Sub(st.at)), st.latency, st.degraded, st.unsure
	// Where the store is away, now is this process's clock and the record's time another's.
	if passed := mine.now.Sub(mine.record.Time); passed >= 0 && !st.degraded {
		mine.elapsed = min(mine.elapsed, passed)
	}
	return mine
}

// forget remembers of a key only that its record, which this process has just emptied, is
// all there is.
func (m *memory) forget(key Key) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known[key] = &memo{sure: true, used: time.Now()}
	m.drop(policyName{key.Ref, key.Record})
}
