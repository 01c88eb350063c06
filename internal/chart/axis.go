package chart

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

const day = 24 * time.Hour

// valueTicks returns at least two round values that span 0 and every value of a panel.
func valueTicks(panel Panel) []float64 {
	low, high, whole := 0.0, 0.0, true
	for _, line := range panel.Lines {
		for _, p := range line.Points {
			if !p.missing() {
				low, high, whole = min(low, p.Value), max(high, p.Value), whole && p.Value == math.Trunc(p.Value)
			}
		}
	}
	rough := max(high/5-low/5, 1e-12)
	if whole {
		rough = max(rough, 1)
	}
	step := math.Pow(10, math.Floor(math.Log10(rough)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if step*factor >= rough {
			step *= factor
			break
		}
	}
	var ticks []float64
	for i := int(math.Floor(low / step)); i <= int(math.Ceil(high/step)) || len(ticks) < 2; i++ {
		ticks = append(ticks, float64(i)*step)
	}
	return ticks
}

// shortNumber fits a value into the margin of the axis.
func shortNumber(v float64) string {
	for i, suffix := range []string{"T", "G", "M", "k"} {
		if unit := math.Pow10(12 - 3*i); math.Abs(v) >= unit {
			return strconv.FormatFloat(v/unit, 'g', 4, 64) + suffix
		}
	}
	return strconv.FormatFloat(v, 'g', 4, 64)
}

type timeTick struct {
	at    time.Duration
	label string
}

// timeTicks returns up to nine ticks at round times.
func timeTicks(start time.Time, length time.Duration) []timeTick {
	step := timeStep(length)
	var first time.Duration
	if !start.IsZero() {
		midnight := time.Date(start.Year(), start.Month(), start.Day(), 0, 0, 0, 0, start.Location())
		round := min(step, day)
		first = (round - start.Sub(midnight)%round) % round
		// A fixed offset keeps the ticks round across a change of daylight saving time.
		start = start.In(time.FixedZone(start.Zone()))
	}
	var ticks []timeTick
	for i := range int((length-first)/step) + 1 {
		at := first + time.Duration(i)*step
		ticks = append(ticks, timeTick{at, timeLabel(start, at, step)})
	}
	return ticks
}

func timeStep(length time.Duration) time.Duration {
	const s, m, h = time.Second, time.Minute, time.Hour
	for _, step := range []time.Duration{s, 2 * s, 5 * s, 10 * s, 15 * s, 30 * s, m, 2 * m, 5 * m, 10 * m, 15 * m, 30 * m, h, 2 * h, 3 * h, 6 * h, 12 * h} {
		if length <= 8*step {
			return step
		}
	}
	return ((length - 1) / 8).Truncate(day) + day
}

func timeLabel(start time.Time, at, step time.Duration) string {
	if start.IsZero() {
		switch {
		case step >= day:
			return fmt.Sprintf("%d d", at/day)
		case step >= time.Hour:
			return fmt.Sprintf("%d h", at/time.Hour)
		case step >= time.Minute:
			return fmt.Sprintf("%d min", at/time.Minute)
		}
		return fmt.Sprintf("%d s", at/time.Second)
	}
	switch t := start.Add(at); {
	case step < time.Minute:
		return t.Format(time.TimeOnly)
	case t.Hour() == 0 && t.Minute() == 0:
		return t.Format("Jan 2")
	default:
		return t.Format("15:04")
	}
}
