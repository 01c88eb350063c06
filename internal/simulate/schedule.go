package simulate

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/dashpot-project/dashpot/internal/trace"
)

// schedule is a cron trigger.
type schedule struct {
	start, end cron.Schedule
	zone       *time.Location
	replicas   float64
}

func parseSchedule(metadata map[string]string) (s *schedule, err error) {
	s = &schedule{}
	for key, into := range map[string]*cron.Schedule{"start": &s.start, "end": &s.end} {
		if len(strings.Fields(metadata[key])) < 5 { // the parser panics on a bare TZ=
			return nil, fmt.Errorf("%s is %q; write a five-field cron expression", key, metadata[key])
		}
		if *into, err = cron.ParseStandard(strings.Join(strings.Fields(metadata[key]), " ")); err != nil {
			return nil, fmt.Errorf("%s: %w", key, err)
		}
	}
	if s.zone, err = time.LoadLocation(metadata["timezone"]); err != nil {
		return nil, fmt.Errorf("timezone: %w; use an IANA name such as Europe/London", err)
	}
	if s.replicas, err = number(metadata, "desiredReplicas", 0); err != nil || s.replicas < 1 || s.replicas > maxReplicas {
		return nil, fmt.Errorf("desiredReplicas must be a number from 1 to %d", maxReplicas)
	}
	return s, nil
}

// samples applies KEDA's rule: the window is open unless its next start precedes its next end.
func (s *schedule) samples(load *Load) ([]trace.Sample, error) {
	if load.Start.IsZero() {
		return nil, errors.New("a cron trigger needs a trace with dates; this one has only relative times")
	}
	var samples []trace.Sample
	for at := time.Duration(0); at < load.Length; {
		now := load.Start.Add(at).In(s.zone)
		start, end := s.start.Next(now), s.end.Next(now)
		if start.IsZero() || end.IsZero() {
			return nil, errors.New("the start or end of a cron trigger never occurs; correct its expression")
		}
		if start.Before(end) {
			samples, at = append(samples, trace.Sample{At: at}), start.Sub(load.Start)
		} else {
			samples, at = append(samples, trace.Sample{At: at, Value: s.replicas}), end.Sub(load.Start)
		}
	}
	return samples, nil
}
