package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

var yamlBlock = regexp.MustCompile("(?ms)^ *```yaml\n(.*?)^ *```") //nolint:gocritic // with (?m), ^ starts a line

// spec is what ScaledObjects and StabilizedMetrics have in common.
type spec struct {
	Triggers []struct {
		Type     string            `json:"type"`
		Metadata map[string]string `json:"metadata"`
	} `json:"triggers"`
}

// picture adds an SVG file and returns the Markdown that shows it.
func (g generator) picture(args, page, preceding string) (string, error) {
	name, samples, _ := strings.Cut(args, " ")
	load, err := parseLoad(samples)
	if err != nil {
		return "", err
	}
	p, err := g.lastExample(preceding)
	if err != nil {
		return "", err
	}
	replicas, demand, err := simulate(p, load)
	if err != nil {
		return "", err
	}
	file := "docs/picture/" + name + ".svg"
	g.files[file] = drawSVG(replicas, demand, load[len(load)-1].second)
	var steps []string
	for _, step := range replicas {
		steps = append(steps, fmt.Sprintf("%d at %d:%02d", step.value, step.second/60, step.second%60))
	}
	link, err := filepath.Rel(filepath.Dir(page), file)
	return fmt.Sprintf("![Simulated replicas: %s.](%s)\n", strings.Join(steps, ", "), filepath.ToSlash(link)), err
}

func parseLoad(samples string) (load []point, err error) {
	last := 0
	for sample := range strings.SplitSeq(samples, " ") {
		var p point
		if _, err := fmt.Sscanf(sample, "%d=%d", &p.second, &p.value); err != nil || p.second <= last {
			return nil, fmt.Errorf("invalid sample %q: write SECOND=VALUE, with increasing seconds above 0", sample)
		}
		load, last = append(load, p), p.second
	}
	return load, nil
}

func (g generator) lastExample(text string) (*scaling.Policy, error) {
	var example spec
	if blocks := yamlBlock.FindAllStringSubmatch(text, -1); len(blocks) > 0 {
		if err := yaml.Unmarshal([]byte(blocks[len(blocks)-1][1]), &example); err != nil {
			return nil, err
		}
	}
	if len(example.Triggers) != 1 {
		return nil, errors.New("a picture must follow a YAML example with one trigger")
	}
	p := policy.Parser{Sources: g.sources}.Parse(example.Triggers[0].Metadata)
	return p, p.Invalid
}

// drawSVG uses mid-tone colors, which are readable on light and dark backgrounds.
func drawSVG(replicas, demand []point, seconds int) string {
	const left, width, bottom, height = 40, 570, 170, 130
	peak := 1
	for _, p := range slices.Concat(replicas, demand) {
		peak = max(peak, p.value)
	}
	x := func(second int) int { return left + second*width/seconds }
	y := func(value int) int { return bottom - value*height/peak }

	var svg strings.Builder
	svg.WriteString(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 195" font-family="sans-serif" font-size="11" fill="#7d7d7d">` + "\n")
	for value := 0; value <= peak; value += (peak + 4) / 5 {
		fmt.Fprintf(&svg, `<path d="M%d %dh%d" stroke="#7d7d7d" stroke-opacity=".3"/>`, left, y(value), width)
		fmt.Fprintf(&svg, `<text x="%d" y="%d" text-anchor="end">%d</text>`+"\n", left-6, y(value)+4, value)
	}
	for minute := 0; minute*60 <= seconds; minute += seconds/600 + 1 {
		fmt.Fprintf(&svg, `<text x="%d" y="%d" text-anchor="middle">%d min</text>`+"\n", x(minute*60), bottom+17, minute)
	}
	line := func(legendX int, name, style string, points []point) {
		fmt.Fprintf(&svg, `<text x="%d" y="18">%s</text><path fill="none" %s d="M%d 14h22M%d %d`, legendX+28, name, style, legendX, left, bottom)
		for _, p := range points {
			fmt.Fprintf(&svg, "H%dV%d", x(p.second), y(p.value))
		}
		fmt.Fprintf(&svg, "H%d\"/>\n", left+width)
	}
	line(left, "replicas", `stroke="#2f81f7" stroke-width="2.5"`, replicas)
	line(left+110, "metric value ÷ target", `stroke="#d4730e" stroke-width="1.5" stroke-dasharray="5 3"`, demand)
	return svg.String() + "</svg>\n"
}
