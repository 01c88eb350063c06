package demo

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// script is the story in units of a sixtieth of the demo's length: a second by default. Jobs
// arrive in a burst and go on, pause for less than the window, come back, and end. While they
// come, maxReplicas finish as many as arrive.
type script struct{ unit time.Duration }

const (
	burstAt    = 3
	burstJobs  = 34
	pauseFrom  = 13
	pauseUntil = 18
	returnJobs = 24 // as many as are finished in the pause
	workUntil  = 24

	// As with KEDA's defaults, a poll takes two HPA syncs, and the cooldown equals the window.
	pollUnits         = 2
	windowUnits       = 8
	cooldownUnits     = 8
	kedaCooldownUnits = 3
	periodUnits       = 2
	podsUp, podsDown  = 4, 1 // per period

	listLength = 5
	// jobUnits is how long a job occupies a replica.
	jobUnits = 1.6
)

// arrivals returns the time of each job, in order.
func (s script) arrivals() []time.Duration {
	var times []time.Duration
	for _, part := range []struct{ from, until, burst int }{{burstAt, pauseFrom, burstJobs}, {pauseUntil, workUntil, returnJobs}} {
		from, until := time.Duration(part.from)*s.unit, time.Duration(part.until)*s.unit
		times = append(times, slices.Repeat([]time.Duration{from}, part.burst)...)
		for at := from; at < until; at += s.jobDuration() / maxReplicas {
			times = append(times, at)
		}
	}
	return times
}

func (s script) jobDuration() time.Duration { return time.Duration(jobUnits * float64(s.unit)) }

func (s script) units(at time.Duration) float64 { return float64(at) / float64(s.unit) }

// seconds is a number of units in whole seconds, which is what policies are written
// in; at least one.
func (s script) seconds(units float64) int {
	return max(1, int(math.Round(units*s.unit.Seconds())))
}

func behavior(window, period int) string {
	return fmt.Sprintf("{scaleUp: {policies: [{type: Pods, value: %[3]d, periodSeconds: %[2]d}]}, "+
		"scaleDown: {stabilizationWindowSeconds: %[1]d, policies: [{type: Pods, value: %[4]d, periodSeconds: %[2]d}]}}", window, period, podsUp, podsDown)
}

// metadata is the trigger, exactly as a ScaledObject would carry it.
func (s script) metadata(queue string) map[string]string {
	return map[string]string{
		"source": "redis", "address": queue, "listName": "jobs", "listLength": fmt.Sprint(listLength),
		"interval":       "1",
		"cooldownPeriod": fmt.Sprint(s.seconds(cooldownUnits)),
		"behavior":       behavior(s.seconds(windowUnits), s.seconds(periodUnits)),
	}
}
