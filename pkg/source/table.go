package source

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/companion"
	"github.com/dashpot-project/dashpot/pkg/source/internal/cron"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/externalmetric"
	"github.com/dashpot-project/dashpot/pkg/source/internal/hosted"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
	"github.com/dashpot-project/dashpot/pkg/source/internal/metricsapi"
	"github.com/dashpot-project/dashpot/pkg/source/internal/podusage"
	"github.com/dashpot-project/dashpot/pkg/source/internal/prometheus"
	"github.com/dashpot-project/dashpot/pkg/source/internal/redissource"
)

// Defaults of Options.
const (
	DefaultTimeout          = driver.DefaultTimeout
	DefaultMaxResponseBytes = driver.DefaultMaxResponseBytes
	DefaultMaxConnections   = driver.DefaultMaxConnections
)

// Options configure a Table. The zero value is ready to use.
type Options struct {
	// Timeout limits each read of a trigger that sets no timeout of its own.
	Timeout time.Duration
	// Idle is how long unused connections stay open. Default: 10 minutes, twice the longest
	// interval of a trigger.
	Idle time.Duration
	// Parsing is the number of HTTP responses parsed concurrently. Default: 4.
	Parsing int
	// MaxResponseBytes limits the decompressed size of a metrics-api response.
	MaxResponseBytes int64
	// MaxConnections limits the concurrent requests to one HTTP server.
	MaxConnections int
	// Addresses restricts where triggers may connect. Nil applies the defaults of package
	// egress, which deny loopback.
	Addresses *egress.Rules
	// Pods serves cpu and memory triggers. If nil, they are invalid.
	Pods Pods
	// Delegates serves external-metric triggers. If nil, they are invalid.
	Delegates Delegates
	// ScaledObjects serves companion triggers. If nil, they parse but cannot be read.
	ScaledObjects ScaledObjects
	// ScalerHost serves KEDA's other trigger types, such as rabbitmq. If nil, they are invalid.
	ScalerHost ScalerHost
	// Endpoints lists the ready endpoints of a Service as URL hosts. If nil, triggers that set
	// aggregateFromKubeServiceEndpoints are invalid.
	Endpoints func(ctx context.Context, namespace, service, port string) ([]string, error)
}

// Pods measures the resource usage of pods.
type Pods interface {
	// Measure returns a workload's pods and one reading per Resource or ContainerResource
	// metric. An empty selector selects the scale target's pods. The caller sets the
	// workload's Scale. Pods that could not be listed are an error, never an empty list.
	Measure(ctx context.Context, of scaling.Scope, selector string, metrics []algorithm.Metric) (algorithm.Workload, []algorithm.Reading, error)
}

// Delegates are other external metrics servers.
type Delegates interface {
	// Names lists the delegates in order.
	Names() []string
	// Read returns the items of one metric. It applies its own timeout, and its errors name
	// the delegate.
	Read(ctx context.Context, delegate, namespace, metric string, selector labels.Selector) ([]resource.Quantity, error)
}

// ScaledObjects reads the metrics that KEDA serves for a ScaledObject.
type ScaledObjects interface {
	// Siblings returns at least one metric, and none of a companion trigger.
	Siblings(namespace, name string) ([]scaling.Sibling, error)
	// ReadSibling returns the items of one metric.
	ReadSibling(ctx context.Context, namespace, name, metric string) ([]resource.Quantity, error)
}

// ScalerHost runs KEDA's built-in scalers. Package scalerhost implements it.
type ScalerHost interface {
	// Read returns a trigger's value, target and activity. Its errors contain no credentials.
	Read(ctx context.Context, namespace string, trigger map[string]string) (scaling.Outcome, error)
	// Close is called when the Table closes.
	Close()
}

// Table holds all trigger types and their connections. It is safe for concurrent use.
type Table struct{ registry driver.Registry }

// New returns a Table of all trigger types. Close releases its connections.
func New(o Options) *Table {
	config := driver.Config{
		Timeout: o.Timeout, Idle: o.Idle, Parsing: o.Parsing, Addresses: o.Addresses,
		MaxResponseBytes: o.MaxResponseBytes, MaxConnections: o.MaxConnections,
	}.WithDefaults()
	t, client := &Table{}, httpsource.NewClient(config)
	redissource.Register(&t.registry, config)
	prometheus.Register(&t.registry, client)
	metricsapi.Register(&t.registry, client, o.Endpoints)
	cron.Register(&t.registry)
	podusage.Register(&t.registry, config, o.Pods)
	externalmetric.Register(&t.registry, config, o.Delegates)
	companion.Register(&t.registry, config, o.ScaledObjects)
	hosted.Register(&t.registry, config, o.ScalerHost)
	return t
}

// Close closes all connections. Later reads fail.
func (t *Table) Close() { t.registry.Close() }

// Types lists the trigger types that Dashpot reads itself, by their KEDA names. Keys and
// Parse also accept those of the scaler host, which are too many to list in an error.
func (t *Table) Types() []string { return slices.DeleteFunc(t.registry.Types(), hosted.Has) }

// Keys describes the metadata of a trigger type. It returns nil for an unknown type.
func (t *Table) Keys(triggerType string) []metadata.Key { return t.registry.Keys(triggerType) }

// Parse returns a trigger, the metric name that KEDA would give it and its default interval.
// It reports problems to m; a trigger with problems must not be read.
func (t *Table) Parse(triggerType string, m *metadata.Map) (scaling.Trigger, string, time.Duration) {
	return t.registry.Parse(triggerType, m)
}

// Read runs queries that have the same Server. It returns by the end of the context or of the
// queries' timeout. Each error names its query.
func (t *Table) Read(ctx context.Context, queries []scaling.Query) []scaling.Outcome {
	return t.registry.Read(ctx, queries)
}
