package chart

import (
	"encoding/json"
	"encoding/xml"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const markup = `</script><b id="x">&`

func oneLine(name string, length time.Duration, points ...Point) Chart {
	return Chart{Title: name, Note: name, Length: length, Panels: []Panel{{Label: name, Lines: []Line{{Name: name, Points: points}}}}}
}

type picture struct {
	Title string   `xml:"title"`
	Desc  string   `xml:"desc"`
	Texts []string `xml:"text"`
	Paths []struct {
		D string `xml:"d,attr"`
	} `xml:"path"`
}

func draw(t *testing.T, c Chart) (p picture) {
	t.Helper()
	var svg strings.Builder
	if err := WriteSVG(&svg, c); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal([]byte(svg.String()), &p); err != nil {
		t.Fatalf("%v in\n%s", err, &svg)
	}
	return p
}

func TestSVGHoldsValuesAndLeavesGaps(t *testing.T) {
	p := draw(t, oneLine("", 4*time.Minute, Point{0, 0}, Point{time.Minute, 2}, Point{2 * time.Minute, math.NaN()}, Point{3 * time.Minute, 1}))
	if got, want := p.Paths[len(p.Paths)-1].D, "M48 168H209V38H370M531 103H692"; got != want {
		t.Errorf("the line is %s; want %s", got, want)
	}
}

func TestSVGKeepsNamesAsText(t *testing.T) {
	p := draw(t, oneLine(markup+"\x00", time.Minute, Point{0, 3}, Point{time.Second, 1500}))
	name := markup + "\uFFFD"
	if p.Title != name || !slices.Contains(p.Texts, name) || !strings.HasSuffix(p.Desc, name+": between 3 and 1.5k.") {
		t.Errorf("got %+v; want %q as text", p, name)
	}
}

func TestSVGWithoutUsableValues(t *testing.T) {
	for _, c := range []Chart{{}, oneLine("a", 0), oneLine("a", 0, Point{0, math.Inf(1)}), oneLine("a", 0, Point{0, 0}), oneLine("a", 0, Point{0, -1e300})} {
		for _, path := range draw(t, c).Paths {
			if strings.Contains(path.D, "NaN") || strings.Contains(path.D, "Inf") {
				t.Errorf("%+v has the path %s", c, path.D)
			}
		}
	}
}

func TestDownsampleKeepsPeaksAndGaps(t *testing.T) {
	points := make([]Point, 200_000)
	for i := range points {
		points[i] = Point{time.Duration(i) * time.Second, float64(10 + i%7)}
	}
	points[5001].Value, points[5003].Value, points[5005].Value = 900, math.NaN(), -4
	got := downsample(points, 200_000*time.Second, 100)
	if len(got) > 500 || !slices.IsSortedFunc(got, func(a, b Point) int { return int(a.At - b.At) }) {
		t.Errorf("got %d points; want at most 500, sorted", len(got))
	}
	for _, i := range []int{0, 5001, 5003, 5005, len(points) - 1} {
		if !slices.ContainsFunc(got, func(p Point) bool { return p.At == points[i].At }) {
			t.Errorf("point %v is lost", points[i])
		}
	}
}

func TestTicks(t *testing.T) {
	india := time.Date(2026, 3, 1, 21, 10, 0, 0, time.FixedZone("IST", 19800))
	for _, c := range []struct {
		start  time.Time
		length time.Duration
		want   string
	}{
		{time.Time{}, 10 * time.Minute, "0 min,2 min,4 min,6 min,8 min,10 min"},
		{time.Time{}, 9 * day, "0 d,2 d,4 d,6 d,8 d"},
		{india, 5 * time.Hour, "22:00,23:00,Mar 2,01:00,02:00"},
		{india, 9 * day, "Mar 2,Mar 4,Mar 6,Mar 8,Mar 10"},
	} {
		var labels []string
		for _, tick := range timeTicks(c.start, c.length) {
			labels = append(labels, tick.label)
		}
		if got := strings.Join(labels, ","); got != c.want {
			t.Errorf("%v from %v: %s; want %s", c.length, c.start, got, c.want)
		}
	}
	if got := valueTicks(oneLine("", 0, Point{0, 2}).Panels[0]); !slices.Equal(got, []float64{0, 1, 2}) {
		t.Errorf("2 replicas have the ticks %v; want whole numbers", got)
	}
}

func TestHTML(t *testing.T) {
	var page strings.Builder
	c := oneLine(markup, time.Minute, Point{0, 2}, Point{1500 * time.Millisecond, math.NaN()})
	if err := WriteHTML(&page, c, Table{Header: []string{markup}, Rows: [][]string{{markup}}}); err != nil {
		t.Fatal(err)
	}
	html := page.String()
	if strings.Contains(html, "<b id") || regexp.MustCompile(`<\w+ [^>]*(src|href)=`).MatchString(html) {
		t.Error("the page has a user's markup, or loads another file")
	}
	var data Data
	if err := json.Unmarshal([]byte(regexp.MustCompile(`application/json">(.*?)</script>`).FindStringSubmatch(html)[1]), &data); err != nil {
		t.Fatal(err)
	}
	if line := data.Panels[0].Lines[0]; line.Name != markup || !slices.Equal(line.At, []float64{0, 1.5}) || *line.Values[0] != 2 || line.Values[1] != nil {
		t.Errorf("the line is %+v; want 2, then a gap at 1.5 s", line)
	}
	script := regexp.MustCompile(`(?s)<script>(.*?)</script>`).FindStringSubmatch(html)[1]
	if script != Script()+reportScript {
		t.Error("the script was changed, so its hash in the Content-Security-Policy is wrong")
	}
}
