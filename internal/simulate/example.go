package simulate

import (
	"embed"
	"math"
	"time"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/trace"
)

//go:embed example
var examples embed.FS

// ExampleFiles returns three manifests for one worker: KEDA alone, with the companion trigger,
// and with a job queue source. They have the same target and behavior.
func ExampleFiles() ([]*manifest.File, error) {
	var files []*manifest.File
	for _, name := range []string{"keda.yaml", "companion.yaml", "job-queue.yaml"} {
		data, err := examples.ReadFile("example/" + name)
		if err != nil {
			return nil, err
		}
		file, err := manifest.Parse(name, data)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// ExampleTrace returns the jobs per minute of two working days, with a burst every four hours.
func ExampleTrace() *trace.Trace {
	const minutesPerDay = 24 * 60
	series := trace.Series{Name: "jobs"}
	for minute := range 2 * minutesPerDay {
		hour, jobs := float64(minute%minutesPerDay)/60, 0.0
		if hour > 6 && hour < 20 {
			jobs = 200 * math.Sin((hour-6)/14*math.Pi)
		}
		if since := minute % 240; since >= 120 && since < 128 {
			jobs += 120
		}
		series.Samples = append(series.Samples, trace.Sample{At: time.Duration(minute) * time.Minute, Value: math.Round(jobs)})
	}
	monday := time.Date(2026, time.January, 5, 0, 0, 0, 0, time.UTC)
	return &trace.Trace{Start: monday, Length: 2 * minutesPerDay * time.Minute, Series: []trace.Series{series}}
}
