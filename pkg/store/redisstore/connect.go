package redisstore

import (
	"cmp"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// resp2 is the default protocol. With RESP3, go-redis checks for push messages before each
// response, which takes a tenth of a Load.
const resp2 = 2

// connect returns a client that sends each command once, within the timeouts and behind a
// circuit breaker. It does not dial.
func (t target) connect(options Options) redis.UniversalClient {
	switch {
	case t.sentinel != nil:
		return connectSentinel(*t.sentinel, options)
	case t.cluster != nil:
		return connectCluster(*t.cluster, options)
	default:
		return connectSingle(*t.single, options)
	}
}

func connectSingle(o redis.Options, options Options) *redis.Client {
	o.MaxRetries, o.DialerRetries, o.ContextTimeoutEnabled, o.DisableIdentity = -1, 1, true, true
	o.Protocol, o.PipelinePoolSize = cmp.Or(o.Protocol, resp2), -1
	o.DialTimeout, o.ReadTimeout = cmp.Or(o.DialTimeout, options.ConnectTimeout), options.Timeout
	o.MaintNotificationsConfig = noMaintenanceNotifications()
	if o.TLSConfig != nil {
		o.Dialer = tlsDialer{o.TLSConfig, options.TLS, []string{o.Addr}, o.DialTimeout}.dial
	}
	client := redis.NewClient(&o)
	addHooks(client)
	return client
}

func connectSentinel(o redis.FailoverOptions, options Options) *redis.Client {
	o.MaxRetries, o.DialerRetries, o.ContextTimeoutEnabled, o.DisableIdentity = -1, 1, true, true
	o.Protocol, o.PipelinePoolSize = cmp.Or(o.Protocol, resp2), -1
	o.DialTimeout, o.ReadTimeout = cmp.Or(o.DialTimeout, options.ConnectTimeout), options.Timeout
	if o.TLSConfig != nil {
		o.Dialer = tlsDialer{o.TLSConfig, options.TLS, o.SentinelAddrs, o.DialTimeout}.dial
	}
	client := redis.NewFailoverClient(&o)
	addHooks(client)
	return client
}

func connectCluster(o redis.ClusterOptions, options Options) *redis.ClusterClient {
	o.MaxRetries, o.DialerRetries, o.ContextTimeoutEnabled, o.DisableIdentity = -1, 1, true, true
	o.Protocol, o.PipelinePoolSize = cmp.Or(o.Protocol, resp2), -1
	o.DialTimeout, o.ReadTimeout = cmp.Or(o.DialTimeout, options.ConnectTimeout), options.Timeout
	// A failed primary sends no redirect, so only a reload finds its successor.
	o.ClusterStateReloadInterval = cmp.Or(o.ClusterStateReloadInterval, 5*time.Second)
	o.DisableRoutingPolicies = true // they need the COMMAND permission
	o.MaintNotificationsConfig = noMaintenanceNotifications()
	if o.TLSConfig != nil {
		o.Dialer = tlsDialer{o.TLSConfig, options.TLS, o.Addrs, o.DialTimeout}.dial
	}
	client := redis.NewClusterClient(&o)
	client.OnNewNode(addHooks)
	return client
}

func addHooks(server *redis.Client) {
	server.AddHook(newBreakerHook())
	server.AddHook(clockHook{server})
}

// noMaintenanceNotifications saves each new connection a command that few servers support.
func noMaintenanceNotifications() *maintnotifications.Config {
	return &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}
}
