package process

import (
	"log/slog"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/dashpot-project/dashpot/pkg/scalerhost"
	"github.com/dashpot-project/dashpot/pkg/source"
	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
)

// Connections configures access to the state store, the sources and the Kubernetes API.
type Connections struct {
	RedisTimeout, RedisConnectTimeout time.Duration
	RedisTLS                          redisstore.TLSOptions

	SourceTimeout          time.Duration
	SourceMaxResponseBytes int64
	SourceMaxConnections   int

	// ScalerHost is the address of the scaler host, or empty.
	ScalerHost, ScalerHostTLSDir string

	// WatchNamespaces is empty to watch all namespaces.
	WatchNamespaces []string
}

// StoreOptions returns the options of the Redis state store.
func (o Options) StoreOptions(instance string, log *slog.Logger) redisstore.Options {
	return redisstore.Options{Instance: instance, Timeout: o.RedisTimeout, ConnectTimeout: o.RedisConnectTimeout, TLS: o.RedisTLS, Logger: log}
}

// SourceOptions returns the source options that come from flags.
func (o Options) SourceOptions() source.Options {
	options := source.Options{
		Addresses: o.Addresses, Timeout: o.SourceTimeout,
		MaxResponseBytes: o.SourceMaxResponseBytes, MaxConnections: o.SourceMaxConnections,
	}
	if o.ScalerHost != "" {
		options.ScalerHost = scalerhost.New(o.ScalerHost, o.ScalerHostTLSDir)
	}
	return options
}

func (f *Flags) addConnections(c *Connections) {
	f.DurationVar(&c.RedisTimeout, "redis-timeout", redisstore.DefaultTimeout, "timeout of one round trip to the state store")
	f.DurationVar(&c.RedisConnectTimeout, "redis-connect-timeout", redisstore.DefaultConnectTimeout, "timeout for connecting to the state store")
	f.StringVar(&c.RedisTLS.CAFile, "redis-tls-ca", "", "PEM CA bundle for verifying the state store; defaults to the system CAs")
	f.StringVar(&c.RedisTLS.CertFile, "redis-tls-cert", "", "PEM client certificate file for the state store")
	f.StringVar(&c.RedisTLS.KeyFile, "redis-tls-key", "", "PEM private key file for --redis-tls-cert")
	f.StringVar(&c.RedisTLS.ServerName, "redis-tls-server-name", "", "name expected in the state store's certificate, if it differs from the host")
	f.DurationVar(&c.SourceTimeout, "source-timeout", source.DefaultTimeout, "timeout of a source read, unless the trigger sets its own")
	f.Int64Var(&c.SourceMaxResponseBytes, "source-max-response-bytes", source.DefaultMaxResponseBytes, "maximum size of a response from an HTTP source")
	f.IntVar(&c.SourceMaxConnections, "source-max-connections", source.DefaultMaxConnections, "maximum number of concurrent requests to one HTTP source")
	f.StringVar(&c.ScalerHost, "scaler-host", "", "address (HOST:PORT) of the scaler host, which reads rabbitmq, kafka and other KEDA trigger types")
	f.StringVar(&c.ScalerHostTLSDir, "scaler-host-tls-dir", "", "directory with tls.crt, tls.key and ca.crt for mutual TLS with --scaler-host")
	f.StringSliceVar(&c.WatchNamespaces, "watch-namespace", nil, "watch only this namespace, which saves memory in large clusters; repeatable; defaults to all namespaces")
}

func (f *Flags) checkConnections(o *Options) {
	if o.SourceTimeout <= 0 {
		f.Problem("--source-timeout is %v; it must be positive", o.SourceTimeout)
	}
	if o.SourceMaxResponseBytes <= 0 {
		f.Problem("--source-max-response-bytes is %d; it must be positive", o.SourceMaxResponseBytes)
	}
	f.CheckCount("source-max-connections", o.SourceMaxConnections)
	if (o.ScalerHost == "") != (o.ScalerHostTLSDir == "") {
		f.Problem("--scaler-host is %q and --scaler-host-tls-dir is %q; both must be set, or neither", o.ScalerHost, o.ScalerHostTLSDir)
	} else if o.ScalerHost != "" {
		f.CheckAddress("scaler-host", o.ScalerHost)
	}
	o.WatchNamespaces = slices.Compact(slices.Sorted(slices.Values(o.WatchNamespaces)))
	for _, namespace := range o.WatchNamespaces {
		f.CheckNamespace("watch-namespace", namespace)
	}
	// Opening a store validates its settings without connecting.
	records, err := OpenRecords(o.RedisURL, o.StoreOptions("check", nil))
	if err == nil {
		err = records.Close()
	}
	if err != nil {
		f.Problem("--redis-url: %w", err)
	}
}

// CheckNamespace reports an invalid namespace name.
func (f *Flags) CheckNamespace(flag, name string) {
	if len(validation.IsDNS1123Label(name)) > 0 {
		f.Problem("--%s is %q; it must be the name of a namespace: up to 63 lowercase letters, digits or '-', starting and ending with a letter or digit", flag, name)
	}
}
