// Package chart draws step lines on a shared time axis, as SVG or as an interactive page.
package chart

import "time"

// Chart is a stack of panels with one time axis.
type Chart struct {
	Title string
	// Note is a sentence below the title.
	Note string
	// Start is the time of offset 0. If it is zero, the axis shows elapsed time.
	Start  time.Time
	Length time.Duration
	Panels []Panel
}

// Panel is a group of lines with one unit.
type Panel struct {
	Label string
	Lines []Line
}

// Line is a named step line, sorted by time.
type Line struct {
	Name   string
	Points []Point
}

// Point is a value that holds until the next point. NaN is a gap.
type Point struct {
	At    time.Duration
	Value float64
}

// Table is shown below the chart of a page.
type Table struct {
	Header []string
	Rows   [][]string
}
