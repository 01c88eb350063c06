package main

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/internal/chart"
	"github.com/dashpot-project/dashpot/internal/trace"
	"github.com/dashpot-project/dashpot/pkg/policy"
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
	example, target, err := g.lastExample(preceding)
	if err != nil {
		return "", err
	}
	changes, err := replay(example, load)
	if err != nil {
		return "", err
	}
	replicas, demand := chart.Line{Name: "replicas"}, chart.Line{Name: "metric value ÷ target"}
	var steps []string
	for _, c := range changes {
		at := time.Duration(c.At)
		replicas.Points = append(replicas.Points, chart.Point{At: at, Value: float64(c.Replicas)})
		steps = append(steps, fmt.Sprintf("%d at %d:%02d", c.Replicas, at/time.Minute, at%time.Minute/time.Second))
	}
	for _, s := range load.Series[0].Samples {
		demand.Points = append(demand.Points, chart.Point{At: s.At, Value: math.Ceil(s.Value / target)})
	}
	var svg strings.Builder
	c := chart.Chart{Title: "Simulated replicas", Length: load.Length, Panels: []chart.Panel{{Lines: []chart.Line{replicas, demand}}}}
	if err := chart.WriteSVG(&svg, c); err != nil {
		return "", err
	}
	file := "docs/picture/" + name + ".svg"
	g.files[file] = svg.String()
	link, err := filepath.Rel(filepath.Dir(page), file)
	return fmt.Sprintf("![Simulated replicas: %s.](%s)\n", strings.Join(steps, ", "), filepath.ToSlash(link)), err
}

// parseLoad returns a trace that starts at 0.
func parseLoad(samples string) (*trace.Trace, error) {
	load := &trace.Trace{Series: []trace.Series{{Samples: []trace.Sample{{}}}}}
	for sample := range strings.SplitSeq(samples, " ") {
		var second, value int32
		_, err := fmt.Sscanf(sample, "%d=%d", &second, &value)
		at := time.Duration(second) * time.Second
		if err != nil || at <= load.Length {
			return nil, fmt.Errorf("invalid sample %q: write SECOND=VALUE, with increasing seconds above 0", sample)
		}
		load.Length, load.Series[0].Samples = at, append(load.Series[0].Samples, trace.Sample{At: at, Value: float64(value)})
	}
	return load, nil
}

// lastExample returns the only trigger of the last YAML block, and its target.
func (g generator) lastExample(text string) (example spec, target float64, err error) {
	if blocks := yamlBlock.FindAllStringSubmatch(text, -1); len(blocks) > 0 {
		if err := yaml.Unmarshal([]byte(blocks[len(blocks)-1][1]), &example); err != nil {
			return example, 0, err
		}
	}
	if len(example.Triggers) != 1 {
		return example, 0, errors.New("a picture must follow a YAML example with one trigger")
	}
	p := policy.Parser{Sources: g.sources}.Parse(example.Triggers[0].Metadata)
	if p.Invalid != nil {
		return example, 0, p.Invalid
	}
	return example, p.Triggers[0].Target.Float(), nil
}
