package chart

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// The layout of a picture, in pixels.
const (
	svgWidth   = 720
	plotLeft   = 48
	plotWidth  = 644
	plotHeight = 130
	rowHeight  = 18
	// letterWidth is a generous average: the viewer chooses the font.
	letterWidth = 6.5
	rowLetters  = 99
)

// WriteSVG writes a static picture with a transparent background.
func WriteSVG(w io.Writer, c Chart) error {
	d := drawing{length: c.length(), colors: c.colors()}
	d.paragraph(c.Title, ` font-size="14" font-weight="bold"`, rowLetters*3/4)
	d.paragraph(c.Note, "", rowLetters)
	for _, panel := range c.Panels {
		d.legend(panel)
		d.plot(panel)
	}
	d.timeAxis(c.Start)
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img" font-family="sans-serif" font-size="12" fill="#7d7d7d">
<title>%s</title>
<desc>%s</desc>
%s</svg>
`, svgWidth, d.y+10, escape(c.name()), escape(c.describe()), d.Bytes())
	return err
}

// drawing is a picture that grows downward.
type drawing struct {
	bytes.Buffer
	y      int
	length time.Duration
	colors map[string]string
}

func (d *drawing) x(at time.Duration) string {
	return pixel(plotLeft + plotWidth*float64(max(at, 0))/float64(d.length))
}

func (d *drawing) paragraph(text, attributes string, letters int) {
	for words := strings.Fields(text); len(words) > 0; {
		n := 1
		for n < len(words) && utf8.RuneCountInString(strings.Join(words[:n+1], " ")) <= letters {
			n++
		}
		d.y += rowHeight
		fmt.Fprintf(d, "<text x=\"%d\" y=\"%d\"%s>%s</text>\n", plotLeft, d.y, attributes, escape(shorten(strings.Join(words[:n], " "), letters)))
		words = words[n:]
	}
}

func (d *drawing) legend(panel Panel) {
	d.y += rowHeight + 6
	x := plotLeft
	if label := shorten(panel.Label, rowLetters*3/4); label != "" {
		fmt.Fprintf(d, "<text x=\"%d\" y=\"%d\" font-weight=\"bold\">%s</text>\n", x, d.y, escape(label))
		x += textWidth(label)*9/8 + 20
	}
	for i, line := range panel.Lines {
		name := shorten(line.Name, rowLetters-6)
		width := 28 + textWidth(name)
		if x+width > plotLeft+plotWidth {
			x, d.y = plotLeft, d.y+rowHeight
		}
		fmt.Fprintf(d, "<path %s d=\"M%d %dh22\"/><text x=\"%d\" y=\"%d\">%s</text>\n", d.stroke(i, line), x, d.y-4, x+28, d.y, escape(name))
		x += width + 18
	}
}

// stroke keeps equal lines visible: later ones are thinner, and dashed unless they are dense.
func (d *drawing) stroke(index int, line Line) string {
	style := fmt.Sprintf(`fill="none" stroke-linejoin="round" stroke=%q`, d.colors[line.Name])
	switch {
	case len(steps(line.Points)) > plotWidth/4:
		return style + ` stroke-width="1.25"`
	case index == 0:
		return style + ` stroke-width="2.5"`
	}
	return style + fmt.Sprintf(` stroke-width="1.5" stroke-dasharray=%q`, [...]string{"5 3", "2 2", "9 3 2 3"}[(index-1)%3])
}

func (d *drawing) plot(panel Panel) {
	d.y += 14 + plotHeight
	ticks := valueTicks(panel)
	low, high := ticks[0], ticks[len(ticks)-1]
	y := func(value float64) string { return pixel(float64(d.y) - plotHeight*((value-low)/(high-low))) }
	for _, tick := range ticks {
		fmt.Fprintf(d, `<path d="M%d %sh%d" stroke="#7d7d7d" stroke-opacity=".3"/>`, plotLeft, y(tick), plotWidth)
		fmt.Fprintf(d, "<text x=\"%d\" y=\"%s\" dy=\"4\" text-anchor=\"end\">%s</text>\n", plotLeft-6, y(tick), shortNumber(tick))
	}
	for i, line := range panel.Lines {
		fmt.Fprintf(d, `<path %s d="`, d.stroke(i, line))
		down := false
		for _, p := range append(downsample(line.Points, d.length, plotWidth), Point{d.length, math.NaN()}) {
			if down {
				fmt.Fprintf(d, "H%s", d.x(p.At))
			}
			switch {
			case p.missing():
			case down:
				fmt.Fprintf(d, "V%s", y(p.Value))
			default:
				fmt.Fprintf(d, "M%s %s", d.x(p.At), y(p.Value))
			}
			down = !p.missing()
		}
		fmt.Fprint(d, "\"/>\n")
	}
}

func (d *drawing) timeAxis(start time.Time) {
	d.y += rowHeight
	for _, tick := range timeTicks(start, d.length) {
		fmt.Fprintf(d, "<text x=\"%s\" y=\"%d\" text-anchor=\"middle\">%s</text>\n", d.x(tick.at), d.y, tick.label)
	}
	if !start.IsZero() {
		d.y += rowHeight
		fmt.Fprintf(d, "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">From %s</text>\n", plotLeft+plotWidth, d.y, escape(start.Format("2006-01-02 15:04 MST")))
	}
}

// name is the title, or a substitute for screen readers and browser tabs.
func (c Chart) name() string {
	if c.Title == "" {
		return "Chart"
	}
	return c.Title
}

// describe summarizes the lines for screen readers.
func (c Chart) describe() string {
	sentences := []string{fmt.Sprintf("Step lines over %s.", c.length().Round(time.Second))}
	for _, panel := range c.Panels {
		for _, line := range panel.Lines {
			name := strings.TrimPrefix(panel.Label+", "+line.Name, ", ")
			if low, high, ok := extent(line.Points); ok {
				sentences = append(sentences, fmt.Sprintf("%s: between %s and %s.", name, shortNumber(low), shortNumber(high)))
			} else {
				sentences = append(sentences, name+": no data.")
			}
		}
	}
	return strings.Join(sentences, " ")
}

func pixel(v float64) string { return strconv.FormatFloat(math.Round(v*10)/10, 'f', -1, 64) }

func textWidth(text string) int { return int(float64(utf8.RuneCountInString(text)) * letterWidth) }

func shorten(text string, letters int) string {
	if runes := []rune(text); len(runes) > letters {
		return string(runes[:letters-1]) + "…"
	}
	return text
}

// escape also replaces the characters that XML forbids.
func escape(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder does not fail
	return b.String()
}
