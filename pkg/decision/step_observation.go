package decision

import "time"

// observationTTL is the minimum time for which a stored observation overrides one with a
// lower revision. It expires because revisions go back when a cluster is restored from a
// backup.
const observationTTL = 2 * time.Minute

// CatchUp updates obs if the record has a newer observation, and reports whether it has.
// Otherwise a pod that cannot reach the API server would compute limits from an old count,
// and record false scale events. Pods with a current view renew the record's observation
// on every write. It is ignored for simulated counts, and if the record's age is unknown.
// now is on the record's clock.
func (obs *Observation) CatchUp(r *Record, p *Policy, now time.Duration, ageUnknown bool) (outdated bool) {
	last, limit := r.Sight, max(observationTTL, p.MaxReadingAge())
	switch {
	case ageUnknown, obs.OpenLoop, p.Mode() == Shadow:
		return false
	case obs.Revision == 0, obs.Revision >= last.Revision, now-last.At > limit:
		return false
	}
	obs.UID = r.UID
	if obs.Spec != r.Replicas {
		obs.Spec, obs.Status = r.Replicas, r.Replicas
	}
	obs.Bounds.Max = max(obs.Bounds.Max, r.Replicas)
	return true
}

// observationDue reports whether the stored observation needs a write just to renew it.
// The pod that does all the reads may be the one with the outdated view.
func (s *Stepper) observationDue() bool {
	return !s.outdated && !s.simulated() && s.obs.Revision > 0 && s.now-s.Record.Sight.At >= observationTTL/4
}

// recordObservation stores which observation the count came from; a simulated count has
// none. In shadow mode it resets the served range, because no HPA acts on those decisions.
func (s *Stepper) recordObservation() {
	switch {
	case s.simulated():
		s.Record.Sight = Sight{}
	case !s.outdated:
		s.Record.Sight = Sight{s.obs.Revision, s.now}
	}
	if s.mode == Shadow {
		s.Record.Lowest, s.Record.Highest = s.Record.Served, s.Record.Served
	}
}
