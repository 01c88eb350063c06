// Package hosted implements the trigger types that the scaler host reads with KEDA's scalers.
package hosted

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// Host is source.ScalerHost.
type Host interface {
	Read(ctx context.Context, namespace string, trigger map[string]string) (scaling.Outcome, error)
	Close()
}

var errDisabled = errors.New("this type needs the scaler host; set the chart value scalerHost.enabled=true (--scaler-host)")

// Has reports whether a trigger type is hosted.
func Has(triggerType string) bool { return parametersByType()[triggerType] != nil }

// Register adds the hosted trigger types. Without a host they are invalid.
func Register(r *driver.Registry, config driver.Config, host Host) {
	var types []driver.Type
	for name, parameters := range parametersByType() {
		t := driver.Type{Name: name, Interval: 15 * time.Second}
		for _, p := range parameters {
			t.Keys = append(t.Keys, p.key)
		}
		t.Parse = func(m *metadata.Map) (scaling.Trigger, string) {
			if host == nil {
				m.Conflict("%s: %w", name, errDisabled)
			}
			q, metric := parseQuery(name, parameters, m)
			q.timeout = config.Timeout
			// Each read reports the real target, so the metric spec does not depend on the server.
			return scaling.Trigger{Query: q, Target: 1000, Costly: true}, metric
		}
		types = append(types, t)
	}
	driver.Register(r, reader{host}.read, types...)
	if host != nil {
		r.OnClose(host.Close)
	}
}

type reader struct{ host Host }

// read sends one request, because queries with the same Server are equal.
func (r reader) read(ctx context.Context, queries []query) ([]scaling.Outcome, error) {
	if r.host == nil {
		return nil, errDisabled
	}
	q := queries[0]
	ctx, cancel := context.WithTimeout(ctx, q.timeout)
	defer cancel()
	outcome, err := r.host.Read(ctx, q.namespace, q.request)
	if err != nil {
		return nil, withAdvice(failure.Stable(err), q.namespace)
	}
	return slices.Repeat([]scaling.Outcome{outcome}, len(queries)), nil
}

var shortName = regexp.MustCompile(`\blookup ([\w-]+): `)

func withAdvice(err error, namespace string) error {
	if match := shortName.FindStringSubmatch(err.Error()); match != nil {
		return fmt.Errorf("%w; short names resolve in Dashpot's namespace, so use %s.%s", err, match[1], namespace)
	}
	return err
}
