package chart

import (
	"math"
	"slices"
	"time"
)

// palette has mid-tone colors, which are readable on light and dark backgrounds.
var palette = [...]string{"#2f81f7", "#d4730e", "#2da44e", "#a371f7", "#db61a2", "#1b9aaa", "#cf4f4f", "#9a8700"}

// colors gives lines of one name one color. It starts at the last panel, so that the colors of
// the replicas do not depend on the number of metrics above them.
func (c Chart) colors() map[string]string {
	colors := map[string]string{}
	for _, panel := range slices.Backward(c.Panels) {
		for _, line := range panel.Lines {
			if colors[line.Name] == "" {
				colors[line.Name] = palette[len(colors)%len(palette)]
			}
		}
	}
	return colors
}

// length is that of the time axis. It includes every point and is never 0.
func (c Chart) length() time.Duration {
	length := c.Length
	for _, panel := range c.Panels {
		for _, line := range panel.Lines {
			if n := len(line.Points); n > 0 {
				length = max(length, line.Points[n-1].At)
			}
		}
	}
	return max(length, time.Second)
}

func (p Point) missing() bool { return math.IsNaN(p.Value) || math.IsInf(p.Value, 0) }

// steps returns the points that differ from their predecessor.
func steps(points []Point) []Point {
	return slices.CompactFunc(slices.Clone(points), func(a, b Point) bool {
		return a.Value == b.Value || a.missing() && b.missing()
	})
}

// downsample returns at most five points for each of a number of equal time buckets.
func downsample(points []Point, length time.Duration, buckets int) []Point {
	points = steps(points)
	if len(points) <= buckets {
		return points
	}
	width := length/time.Duration(buckets) + 1
	var kept []Point
	for len(points) > 0 {
		n := 1
		for n < len(points) && points[n].At/width == points[0].At/width {
			n++
		}
		kept, points = appendOutline(kept, points[:n]), points[n:]
	}
	return kept
}

// appendOutline appends a bucket's first, lowest, highest and last point, and its first gap.
func appendOutline(kept, bucket []Point) []Point {
	low, high, gap := -1, -1, -1
	for i, p := range bucket {
		switch {
		case p.missing():
			if gap < 0 {
				gap = i
			}
		case low < 0:
			low, high = i, i
		case p.Value < bucket[low].Value:
			low = i
		case p.Value > bucket[high].Value:
			high = i
		}
	}
	for i, p := range bucket {
		if i == 0 || i == low || i == high || i == gap || i == len(bucket)-1 {
			kept = append(kept, p)
		}
	}
	return kept
}

// extent returns the lowest and highest value. ok is false if there is none.
func extent(points []Point) (low, high float64, ok bool) {
	for _, p := range points {
		switch {
		case p.missing():
		case ok:
			low, high = min(low, p.Value), max(high, p.Value)
		default:
			low, high, ok = p.Value, p.Value, true
		}
	}
	return low, high, ok
}
