// Package companion implements the scaledobject source, which reads the metrics of a
// ScaledObject's other triggers from the external metrics API.
package companion

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/externalmetric"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// ScaledObjects is source.ScaledObjects.
type ScaledObjects interface {
	Siblings(namespace, name string) ([]scaling.Sibling, error)
	ReadSibling(ctx context.Context, namespace, name, metric string) ([]resource.Quantity, error)
}

// Register adds the scaledobject source. It parses without a cluster.
func Register(r *driver.Registry, config driver.Config, objects ScaledObjects) {
	// KEDA applies each trigger's own timeout, and retries once.
	q := query{timeout: max(config.Timeout, 30*time.Second)}
	driver.Register(r, reader{objects}.read, driver.Type{
		Name: scaling.CompanionSource, Keys: []metadata.Key{},
		Interval: 15 * time.Second, // the HPA sync period
		Parse: func(*metadata.Map) (scaling.Trigger, string) {
			return scaling.Trigger{Costly: true, Target: 1000, Query: q}, scaling.CompanionMetric
		},
	})
}

type query struct {
	scope   scaling.Scope
	timeout time.Duration
}

// Server is distinct per object, so that a slow trigger delays no other object.
func (q query) Server() string { return "ScaledObject " + q.scope.Namespace + "/" + q.scope.Name }

// String does not name the triggers, so that editing them keeps the scaling state.
func (query) String() string { return "the ScaledObject" }

// ReadTimeout is the time that a read may take.
func (q query) ReadTimeout() time.Duration { return q.timeout }

// In is the query of one object.
func (q query) In(s scaling.Scope) scaling.Query {
	q.scope = s
	return q
}

type reader struct{ objects ScaledObjects }

func (r reader) read(ctx context.Context, queries []query) ([]scaling.Outcome, error) {
	if r.objects == nil {
		return nil, errors.New("no access to a cluster")
	}
	scope := queries[0].scope
	siblings, err := r.objects.Siblings(scope.Namespace, scope.Name)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, queries[0].timeout)
	defer cancel()
	values := make([]scaling.Outcome, len(siblings))
	var wg sync.WaitGroup
	for i, sibling := range siblings {
		wg.Go(func() {
			items, err := r.objects.ReadSibling(ctx, scope.Namespace, scope.Name, sibling.Metric)
			if err == nil {
				values[i], err = externalmetric.Sum(items)
			}
			if err != nil {
				values[i].Err = fmt.Errorf("metric %s: %w", sibling.Metric, failure.Stable(err))
			} else if scope.Idle && values[i].Value > 0 {
				cancel() // activation need not wait for a slower trigger
			}
		})
	}
	wg.Wait()
	return slices.Repeat([]scaling.Outcome{highest(siblings, values, scope)}, len(queries)), nil
}

// highest returns the value and per-replica target of the sibling that needs the most
// replicas. One failure fails the read, unless another value activates an idle workload.
func highest(siblings []scaling.Sibling, values []scaling.Outcome, scope scaling.Scope) scaling.Outcome {
	var failed error
	var notes []string
	result, most, active := scaling.Outcome{Spec: scope.Spec}, -1.0, false
	for i, sibling := range siblings {
		if values[i].Err != nil {
			failed = cmp.Or(failed, values[i].Err)
			continue
		}
		value, kind := values[i].Value, "AverageValue"
		active = active || value > sibling.Activation
		if sibling.ValueType { // an upper estimate: the HPA multiplies by the ready pods
			value, kind = min(value*float64(max(1, scope.Spec)), driver.MaxTarget), "Value"
		}
		notes = append(notes, fmt.Sprintf("%s is %v (%s target %v)", sibling.Metric, values[i].Value, kind, sibling.Target))
		if needed := value / sibling.Target; needed > most {
			most, result.Value, result.Target = needed, value, algorithm.Milli(math.Round(sibling.Target*1000))
		}
	}
	if failed != nil && (!scope.Idle || result.Value == 0) {
		return scaling.Outcome{Err: failed}
	}
	result.Activity, result.Note = scaling.ActivityOf(active), failure.Truncate(strings.Join(notes, "; "))
	return result
}
