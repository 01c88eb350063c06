// Package externalmetric implements the external-metric trigger, which reads another external
// metrics server, such as KEDA's or prometheus-adapter.
package externalmetric

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// Delegates is source.Delegates.
type Delegates interface {
	Names() []string
	Read(ctx context.Context, delegate, namespace, metric string, selector labels.Selector) ([]resource.Quantity, error)
}

// How several items of one metric make a number.
const (
	combineSum = "sum"
	combineMax = "max"
	combineOne = "one"
)

var (
	delegateKey = metadata.Key{
		Name: "delegate", Format: "the name of a configured delegate",
		Meaning: "Delegate to query. Optional if only one is configured.",
	}
	externalNameKey = metadata.Key{
		Name: "externalMetricName", Required: true, Format: "an external metric name, such as s0-redis-jobs",
		Meaning: "Metric to read, in the namespace of the trigger's object.",
	}
	metricSelectorKey = metadata.Key{
		Name: "metricSelector", Format: "a label selector such as scaledobject.keda.sh/name=worker",
		Meaning: "Label selector to send. KEDA's metrics server requires one.",
	}
	combineKey = metadata.Key{
		Name: "combine", Choices: []string{combineSum, combineMax, combineOne}, Default: combineSum,
		Meaning: "How to combine several items: sum (as the HPA does), max, or one (several are an error).",
	}
	externalTargetKey     = driver.RequiredTargetKey("targetValue", "value")
	externalActivationKey = driver.ActivationKey("activationTargetValue")
)

// Register adds the external-metric trigger. Without delegates it is invalid.
func Register(r *driver.Registry, config driver.Config, delegates Delegates) {
	// Each delegate has its own timeout of up to 30 s, which must not be cut short.
	timeout := max(config.Timeout, 31*time.Second)
	driver.Register(r, external{delegates, timeout}.read, driver.Type{
		Name: "external-metric",
		Keys: []metadata.Key{
			delegateKey, externalNameKey, metricSelectorKey, combineKey, externalTargetKey, externalActivationKey,
		},
		Interval: 15 * time.Second, // the HPA sync period
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			q := parseExternal(m, delegates)
			q.timeout = timeout
			return scaling.Trigger{
				Costly:     true,
				Target:     driver.Target(m, externalTargetKey),
				Activation: driver.Number(m, externalActivationKey),
				Query:      q,
			}, "external-" + q.metric
		},
	})
}

// externalQuery is one metric of one delegate. Until it is bound by In, it cannot be read.
type externalQuery struct {
	delegate, metric string
	// selector is a label selector in its text; empty for everything.
	selector string
	combine  string
	name     string
	// id names what is asked, however it is combined.
	id        string
	namespace string
	timeout   time.Duration
}

var _ scaling.Scoped = externalQuery{}

// Server is distinct per metric, so that a slow metric delays no other.
func (q externalQuery) Server() string { return q.id + " in " + q.namespace }

// String names the query, such as "max of external metric jobs{app=shop} of delegate keda".
func (q externalQuery) String() string { return q.name }

// ReadTimeout is the time that a read may take.
func (q externalQuery) ReadTimeout() time.Duration { return q.timeout }

// In is the query of one workload.
func (q externalQuery) In(s scaling.Scope) scaling.Query {
	q.namespace = s.Namespace
	return q
}

func parseExternal(m *metadata.Map, delegates Delegates) externalQuery {
	q := externalQuery{
		delegate: parseDelegate(m, delegates), metric: m.Text(externalNameKey), combine: m.Text(combineKey),
	}
	if problems := content.IsPathSegmentName(q.metric); len(problems) > 0 {
		m.Problem(externalNameKey, problems[0])
	}
	of := ""
	if text := m.Text(metricSelectorKey); text != "" {
		selector, err := labels.Parse(text)
		if err != nil {
			m.Problem(metricSelectorKey, err.Error())
		} else {
			q.selector = selector.String() // however it is written, it is one question
			of = "{" + q.selector + "}"
		}
	}
	q.id = "external metric " + failure.OneLine(q.metric) + of + " of delegate " + q.delegate
	q.name = q.id
	if q.combine != combineSum {
		q.name = q.combine + " of " + q.id
	}
	return q
}

func parseDelegate(m *metadata.Map, delegates Delegates) string {
	var names []string
	if delegates != nil {
		names = delegates.Names()
	}
	name := m.Text(delegateKey)
	switch {
	case len(names) == 0:
		m.Conflict("external-metric: no delegate is configured; start Dashpot with --delegate or --delegates-file")
	case name == "" && len(names) > 1:
		m.Problem(delegateKey, "one of "+strings.Join(names, ", "))
	case name == "":
		return names[0]
	case !slices.Contains(names, name):
		m.Problem(delegateKey, "one of "+strings.Join(names, ", "))
	}
	return name
}

type external struct {
	delegates Delegates
	timeout   time.Duration
}

// read sends one request: the queries differ only in how they combine its items.
func (e external) read(ctx context.Context, queries []externalQuery) ([]scaling.Outcome, error) {
	q := queries[0]
	switch {
	case e.delegates == nil:
		return nil, errors.New("no delegate is configured")
	case q.namespace == "":
		return nil, errors.New("the query has no namespace")
	}
	selector, err := labels.Parse(q.selector)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, e.timeout)
	defer cancel()
	values, err := e.delegates.Read(ctx, q.delegate, q.namespace, q.metric, selector)
	if err != nil {
		return nil, err
	}
	outcomes := make([]scaling.Outcome, len(queries))
	for i, q := range queries {
		if outcomes[i], err = combined(values, q.combine); err != nil {
			outcomes[i].Err = err
		}
	}
	return outcomes, nil
}

// Sum adds up the items of a metric, as the HPA does.
func Sum(values []resource.Quantity) (scaling.Outcome, error) { return combined(values, combineSum) }

// combined is the number that the items of a metric come to. Each is rounded up to
// thousandths, as an HPA does, and they add up exactly. As in KEDA, what is below 0
// counts as 0.
func combined(values []resource.Quantity, combine string) (scaling.Outcome, error) {
	if len(values) == 0 {
		return scaling.Outcome{}, fmt.Errorf("%w: the metric has no items", scaling.ErrNoData)
	}
	if combine == combineOne && len(values) > 1 {
		return scaling.Outcome{}, fmt.Errorf("%d items, but combine is one; narrow metricSelector or change combine", len(values))
	}
	var sum algorithm.Milli
	largest := -algorithm.MaxMilli
	for _, value := range values {
		milli, err := milliOf(value)
		if err != nil {
			return scaling.Outcome{}, err
		}
		sum, largest = sum+milli, max(largest, milli)
		if sum > algorithm.MaxMilli || sum < -algorithm.MaxMilli { // of 9e15, of which an int64 holds a thousand
			return scaling.Outcome{}, fmt.Errorf("the items add up to more than %v", algorithm.MaxMilli.Float())
		}
	}
	result := sum
	if combine == combineMax {
		result = largest
	}
	return driver.NonNegative(result.Float()), nil
}

// milliOf is a quantity in thousandths, rounded up.
func milliOf(value resource.Quantity) (algorithm.Milli, error) {
	most := resource.NewMilliQuantity(int64(algorithm.MaxMilli), resource.DecimalSI)
	least := resource.NewMilliQuantity(-int64(algorithm.MaxMilli), resource.DecimalSI)
	if value.Cmp(*most) > 0 || value.Cmp(*least) < 0 {
		return 0, fmt.Errorf("the item %s exceeds the largest metric value, %v", value.String(), algorithm.MaxMilli.Float())
	}
	return algorithm.Milli(value.MilliValue()), nil
}
