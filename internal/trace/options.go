package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
	_ "time/tzdata" // --time-zone also works without time zone files

	"github.com/prometheus/common/model"
	"github.com/spf13/pflag"
)

const (
	defaultSince = 7 * 24 * time.Hour
	// defaultStep is the HPA's sync period.
	defaultStep = 15 * time.Second
)

// Options say where a trace is and how to read it. The zero value of a field selects its default.
type Options struct {
	// File is a path, or "-" for standard input.
	File string

	Prometheus string
	Queries    []string
	Since      time.Duration
	Until      string
	Step       time.Duration
	TokenFile  string
	Headers    []string

	// Columns selects and orders the series.
	Columns      []string
	TimeColumn   string
	SeriesColumn string
	Events       bool
	DateOrder    string
	DecimalMark  string
	TimeUnit     string
	TimeZone     string
	MaxGap       time.Duration
}

// AddFlags registers the options as flags.
func (o *Options) AddFlags(f *pflag.FlagSet) {
	o.Since, o.Step = defaultSince, defaultStep
	f.StringVar(&o.File, "trace", "", "CSV, TSV or Prometheus JSON `file` with recorded load; - is standard input")
	f.StringVar(&o.Prometheus, "prometheus", "", "read the load from the Prometheus at this `URL`; may include user:password@")
	f.StringArrayVar(&o.Queries, "query", nil, "`PromQL` query that returns one series (repeatable)")
	f.Var((*model.Duration)(&o.Since), "since", "length of the range to read from Prometheus, such as 12h or 7d")
	f.StringVar(&o.Until, "until", "", "end of the range to read from Prometheus, as an RFC 3339 `time` (default now)")
	f.Var((*model.Duration)(&o.Step), "step", "interval of the samples read from Prometheus")
	f.StringVar(&o.TokenFile, "prometheus-token-file", "", "`file` with a bearer token for Prometheus")
	f.StringArrayVar(&o.Headers, "prometheus-header", nil, "`header` for Prometheus, such as 'X-Scope-OrgID: shop' (repeatable)")
	f.StringArrayVar(&o.Columns, "column", nil, "`name` or number of a column to use (repeatable; default all numeric columns)")
	f.StringVar(&o.TimeColumn, "time-column", "", "`name` or number of the column with the times")
	f.StringVar(&o.SeriesColumn, "series-column", "", "`name` or number of the column that says which series a row belongs to")
	f.BoolVar(&o.Events, "events", false, "read each row of the trace as one event, and ignore its values")
	f.StringVar(&o.DateOrder, "date-order", "", "`order` of dates such as 01/02/2024: dmy, mdy or ymd")
	f.StringVar(&o.DecimalMark, "decimal-mark", "", "decimal `mark` of numbers such as 1,234: point or comma")
	f.StringVar(&o.TimeUnit, "time-unit", "", "`unit` of times that are plain numbers: ns, us, ms, s, m, h, d or excel")
	f.StringVar(&o.TimeZone, "time-zone", "", "`zone` of times without an offset, such as Europe/Berlin (default UTC)")
	f.Var((*model.Duration)(&o.MaxGap), "max-gap",
		"longest time between samples that is not missing data (default 1.5 intervals; no limit for irregular samples)")
	f.Lookup("since").DefValue, f.Lookup("max-gap").DefValue = "7d", "0" // instead of "1w" and "0s"
}

// Given reports whether the user named a trace or Prometheus.
func (o *Options) Given() bool { return o.File != "" || o.Prometheus != "" || len(o.Queries) > 0 }

// Load reads the trace that the options name.
func (o *Options) Load(ctx context.Context, stdin io.Reader) (*Trace, error) {
	switch {
	case o.File != "" && o.Prometheus != "":
		return nil, errors.New("pass either --trace or --prometheus, not both")
	case o.Prometheus != "":
		return o.loadPrometheus(ctx)
	case len(o.Queries) > 0:
		return nil, errors.New("--query needs --prometheus URL")
	case o.File == "":
		return nil, errors.New("no trace: pass --trace FILE, or --prometheus URL with --query")
	case o.Until != "" || cmp.Or(o.Since, defaultSince) != defaultSince || cmp.Or(o.Step, defaultStep) != defaultStep:
		return nil, errors.New("--since, --until and --step need --prometheus: a --trace file is read whole")
	case o.File == "-":
		return Read(stdin, "standard input", *o)
	}
	file, err := os.Open(o.File)
	if err != nil {
		return nil, fmt.Errorf("--trace: %w", err)
	}
	defer file.Close() //nolint:errcheck // only read
	return Read(file, o.File, *o)
}

func (o *Options) validate() error {
	_, knownUnit := timeUnits[o.TimeUnit]
	switch {
	case !slices.Contains([]string{"", "dmy", "mdy", "ymd"}, o.DateOrder):
		return fmt.Errorf("--date-order is %q: use dmy, mdy or ymd", o.DateOrder)
	case !slices.Contains([]string{"", "point", "comma"}, o.DecimalMark):
		return fmt.Errorf("--decimal-mark is %q: use point or comma", o.DecimalMark)
	case o.TimeUnit != "" && o.TimeUnit != excelUnit && !knownUnit:
		return fmt.Errorf("--time-unit is %q: use ns, us, ms, s, m, h, d or excel", o.TimeUnit)
	case o.Events && (len(o.Columns) > 0 || o.SeriesColumn != ""):
		return errors.New("--events ignores all values: leave out --column and --series-column, or --events")
	}
	_, err := o.location()
	return err
}

func (o *Options) location() (*time.Location, error) {
	zone, err := time.LoadLocation(o.TimeZone)
	if err != nil {
		return nil, fmt.Errorf("--time-zone: %w: use a name such as Europe/Berlin, UTC or Local", err)
	}
	return zone, nil
}
