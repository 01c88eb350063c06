package redissource

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
	"unique"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/tlsconfig"
)

// interval is how often a Redis server is read by default.
const interval = 5 * time.Second

// topology is how the servers behind the addresses work together. Its value is what
// it adds to the name of a trigger type.
type topology string

const (
	single   topology = ""
	cluster  topology = "-cluster"
	sentinel topology = "-sentinel"
)

// endpoint is a server with its credentials. It is kept behind a unique.Handle so that it is
// never printed.
type endpoint struct {
	topology           topology
	addresses          string // comma-separated
	database           int
	username, password string
	// For sentinel only.
	master                             string
	sentinelUsername, sentinelPassword string
	tls                                bool
	trust                              tlsconfig.Settings
	// name is for messages: addresses and database. id is name with a fingerprint of
	// everything else.
	name, id string
}

var (
	addressKey = metadata.Key{
		Name: "address", Auth: metadata.AuthBeforeEnv, Aliases: []string{"addresses"}, Format: "host:port, or several separated by commas",
		Meaning: "Server address, or the addresses of cluster nodes or sentinels. Standalone Redis uses the first.",
	}
	hostKey = metadata.Key{
		Name: "host", Auth: metadata.AuthAfterEnv, Aliases: []string{"hosts"}, Format: "a host name or IP address, or a comma-separated list with one per port",
		Meaning: "Server host. Use with port instead of address.",
	}
	portKey = metadata.Key{
		Name: "port", Auth: metadata.AuthAfterEnv, Aliases: []string{"ports"}, Format: "a port from 1 to 65535, or a comma-separated list with one per host",
		Meaning: "Server port. Use with host instead of address.",
	}
	databaseKey = metadata.Key{
		Name: "databaseIndex", Kind: metadata.Whole, Range: metadata.Range{Min: 0, Max: 1_000_000}, Default: "0",
		Meaning: "Database number.",
	}
	usernameKey = metadata.Key{Name: "username", Auth: metadata.AuthAfterEnv, Secret: true, Meaning: "ACL user. If unset, the default user."}
	passwordKey = metadata.Key{Name: "password", Auth: metadata.AuthAfterEnv, Secret: true, Meaning: "Redis password."}
	tlsKey      = metadata.Key{
		Name: "source.enableTLS", Kind: metadata.Flag, Default: "false",
		Meaning: "Connect to Redis over TLS.",
	}
	authTLSKey = metadata.Key{
		Name: "tls", Auth: metadata.AuthBeforeEnv, Format: "enable or disable",
		Meaning: "The TriggerAuthentication parameter that replaces source.enableTLS. Ignored in metadata.",
	}
	masterKey = metadata.Key{
		Name: "sentinelMaster", Auth: metadata.AuthBeforeEnv, Required: true,
		Meaning: "Name of the primary that the sentinels monitor.",
	}
	sentinelUsernameKey = metadata.Key{Name: "sentinelUsername", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "ACL user for the sentinels."}
	sentinelPasswordKey = metadata.Key{Name: "sentinelPassword", Auth: metadata.AuthBeforeEnv, Secret: true, Meaning: "Password for the sentinels."}

	// scalerTLSKey is KEDA's own: the connection from KEDA to this scaler.
	scalerTLSKey = metadata.Key{Name: "enableTLS", Kind: metadata.Flag}
)

// connectionKeys are the keys that say where the server is.
func connectionKeys(t topology) []metadata.Key {
	keys := []metadata.Key{
		addressKey, hostKey, portKey, databaseKey, usernameKey, passwordKey, tlsKey, authTLSKey,
		tlsconfig.InsecureKey, tlsconfig.CAKey, tlsconfig.CertKey, tlsconfig.KeyKey, tlsconfig.KeyPasswordKey,
	}
	if t == sentinel {
		keys = append(keys, masterKey, sentinelUsernameKey, sentinelPasswordKey)
	}
	return keys
}

// parseServer reads the connection keys.
func parseServer(m *metadata.Map, t topology) unique.Handle[endpoint] {
	s := endpoint{
		topology: t,
		database: int(m.Whole(databaseKey)),
		username: m.Text(usernameKey),
		password: m.Text(passwordKey),
		tls:      parseTLSEnabled(m),
		trust:    tlsconfig.Settings{CA: m.Text(tlsconfig.CAKey), Cert: m.Text(tlsconfig.CertKey), Key: tlsconfig.PrivateKey(m), Insecure: m.Flag(tlsconfig.InsecureKey)},
	}
	if s.trust.CA != "" && s.trust.Insecure { // as in KEDA
		m.Warn("source.unsafeSsl: certificate verification is off, so ca is ignored")
	}
	if s.tls {
		tlsconfig.WarnMisplaced(m)
	}
	if !s.tls && s.trust != (tlsconfig.Settings{Insecure: s.trust.Insecure}) {
		m.Warn("source.enableTLS: not set, so ca, cert and key are ignored")
	}
	s.trust.Validate(m)
	if t == sentinel {
		s.master, s.sentinelUsername, s.sentinelPassword = m.Text(masterKey), m.Text(sentinelUsernameKey), m.Text(sentinelPasswordKey)
	}
	if t == cluster && s.database != 0 {
		m.Warn("databaseIndex: ignored, a cluster has only database 0")
		s.database = 0
	}
	addresses := parseAddresses(m)
	if t == single && len(addresses) > 1 {
		m.Warn("%s: only the first of %d addresses is used; for a cluster set source to one of the cluster types", addressKey.Name, len(addresses))
		addresses = addresses[:1]
	}
	s.addresses = strings.Join(addresses, ",")
	s.name = fmt.Sprintf("%s/%d", s.addresses, s.database)
	if s.master != "" {
		s.name = fmt.Sprintf("%s at %s", s.master, s.name)
	}
	s.id = s.name + "#" + driver.Fingerprint(
		string(s.topology), s.username, s.password, s.sentinelUsername, s.sentinelPassword,
		strconv.FormatBool(s.tls), s.trust.Fingerprint())
	return unique.Make(s)
}

func parseTLSEnabled(m *metadata.Map) bool {
	mode := m.AuthParameter(authTLSKey.Name)
	switch {
	case m.Has(tlsKey):
		return m.Flag(tlsKey)
	case mode == "enable", mode == "disable":
		return mode == "enable"
	case mode != "":
		m.Problem(authTLSKey, "")
	case m.Flag(scalerTLSKey):
		m.Warn("enableTLS: applies to the connection from KEDA to Dashpot; for the connection to Redis set source.enableTLS")
	default:
		driver.WarnUnused(m, "set it in a TriggerAuthentication, or set source.enableTLS", authTLSKey)
	}
	return false
}

// parseAddresses reads address, and host with port, which add to it.
func parseAddresses(m *metadata.Map) []string {
	addresses := driver.SplitList(m.Text(addressKey))
	hosts, ports := driver.SplitList(m.Text(hostKey)), driver.SplitList(m.Text(portKey))
	for _, address := range addresses {
		if host, port, err := net.SplitHostPort(address); err != nil || !driver.ValidPort(port) || !validHost(host) {
			m.Problem(hideCredentials(addressKey, m), "")
			return nil
		}
	}
	switch {
	case len(hosts) == 0 && len(ports) == 0 && len(addresses) == 0:
		m.Problem(addressKey, "or host and port together")
		return nil
	case len(hosts) == 0 && len(ports) > 0 && len(addresses) == 0:
		m.Problem(hostKey, "")
		return nil
	case len(ports) == 0 && len(hosts) > 0 && len(addresses) == 0:
		m.Problem(portKey, "")
		return nil
	case len(hosts) == 0 || len(ports) == 0:
		return addresses // as in KEDA, half a pair beside an address does nothing
	case slices.ContainsFunc(hosts, func(h string) bool { return !validHost(h) }):
		m.Problem(hideCredentials(hostKey, m), "")
		return nil
	case len(hosts) != len(ports):
		m.Problem(hostKey, fmt.Sprintf("%d hosts and %d ports", len(hosts), len(ports)))
		return nil
	case !slices.ContainsFunc(ports, func(p string) bool { return !driver.ValidPort(p) }):
		for i, host := range hosts {
			addresses = append(addresses, net.JoinHostPort(host, ports[i]))
		}
		return addresses
	}
	m.Problem(portKey, "")
	return nil
}

// validHost rejects socket paths, which go-redis would open, and embedded credentials.
func validHost(host string) bool { return !strings.ContainsAny(host, "@/") }

// hideCredentials marks a key as secret if its value may contain a password.
func hideCredentials(k metadata.Key, m *metadata.Map) metadata.Key {
	k.Secret = strings.Contains(m.Text(k), "@")
	return k
}

// connect makes a client. It does not touch the network yet.
func (s endpoint) connect(timeout time.Duration, dialer egress.Dialer) redis.UniversalClient {
	options := &redis.UniversalOptions{
		Addrs:    strings.Split(s.addresses, ","),
		DB:       s.database,
		Username: s.username, Password: s.password,
		MasterName:       s.master,
		SentinelUsername: s.sentinelUsername, SentinelPassword: s.sentinelPassword,
		IsClusterMode: s.topology == cluster,
		// RESP2 is what every server speaks, and it has no pushes to keep up with.
		Protocol: 2, DisableIdentity: true,
		// One attempt each: the breaker decides when to try again.
		MaxRetries: -1, DialerRetries: 1,
		// It dials whatever a sentinel or a node of a cluster names, too.
		Dialer:      s.dial(dialer),
		DialTimeout: timeout, ReadTimeout: timeout, WriteTimeout: timeout, PoolTimeout: timeout,
		ContextTimeoutEnabled: true,
		// A read takes well under a millisecond, so a few connections serve thousands
		// of policies. All reads are pipelines: they need no pool of their own.
		PoolSize: 8, PipelinePoolSize: -1,
		ReadBufferSize: 4096, WriteBufferSize: 4096,
		ConnMaxIdleTime: time.Minute,
	}
	return redis.NewUniversalClient(options)
}

// dial connects by a dialer, and with TLS where that is asked for.
func (s endpoint) dial(dialer egress.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	connect := dialer.DialContext
	if s.tls {
		connect = s.secure(dialer)
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := connect(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return boundReplies(conn), nil
	}
}

func (s endpoint) secure(dialer egress.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		plain, err := dialer.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		host, _, _ := net.SplitHostPort(address) // which has just been dialled
		config, err := s.trust.Config()
		if err != nil {
			_ = plain.Close()
			return nil, err
		}
		config.ServerName = host
		ctx, cancel := context.WithTimeout(ctx, dialer.Timeout)
		defer cancel()
		secure := tls.Client(plain, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			_ = plain.Close()
			return nil, err
		}
		return secure, nil
	}
}
