package process

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"

	"github.com/dashpot-project/dashpot/internal/httpapi"
	"github.com/dashpot-project/dashpot/pkg/delegate"
	"github.com/dashpot-project/dashpot/pkg/egress"
)

// redisURLVariable holds the URL where a password must not be on the command line.
const redisURLVariable = "DASHPOT_REDIS_URL"

// kubeconfigVariable lists files for kubectl, and for a program without --kubeconfig.
const kubeconfigVariable = "KUBECONFIG"

// Options are what every program's command line asks for.
type Options struct {
	Connections
	HTTPAddress string
	// RedisURL is empty for the memory store.
	RedisURL string
	// Instance is empty for the cluster's own identity.
	Instance string
	// Kubeconfig lists files as the variable KUBECONFIG does; empty for the pod's
	// own service account, if there is one.
	Kubeconfig string
	// kubeconfigInherited: it is the variable's, not the flag's.
	kubeconfigInherited bool
	// Delegates are other servers of external metrics; nil for none.
	Delegates *delegate.Plan
	// Addresses are where triggers may lead to; nil for what is so by itself.
	Addresses *egress.Rules
	// Decisions is to whom the decisions are served.
	Decisions httpapi.Audience
	// MaxPolicies is how many policies the process takes on, MaxPerNamespace how many, and
	// how many streams, of one namespace; 0 for no limit of its own.
	MaxPolicies, MaxPerNamespace int
	// ForgetAfter is how long it remembers one that nobody asks about.
	ForgetAfter time.Duration
	History     HistoryOptions
	TLS         TLSOptions
	LogLevel    slog.Level
	LogFormat   string
	Version     bool
}

// Common are the options of a program whose own embed them.
func (o Options) Common() Options { return o }

// ConnectDelegates returns the other servers of external metrics. Those without credentials
// of their own get the cluster's, if there are any.
func (o Options) ConnectDelegates() (*delegate.Set, error) {
	if o.Delegates == nil {
		return o.Delegates.Connect(nil)
	}
	config, err := o.ClusterConfig()
	if err != nil && !errors.Is(err, rest.ErrNotInCluster) {
		return nil, err
	}
	return o.Delegates.Connect(config)
}

// Flags is a command line that is being read.
type Flags struct {
	*pflag.FlagSet
	common        *Options
	level         string
	delegates     []string
	delegatesFile string
	allow, deny   []string
	decisions     string
	tlsVersion    string
	problems      []error
}

// NewFlags returns the flags of a program, which print their help to out. Those that
// every program has go to common; server names what --tls-cert applies to.
func NewFlags(program, server string, common *Options, out io.Writer) *Flags {
	f := &Flags{FlagSet: pflag.NewFlagSet(program, pflag.ContinueOnError), common: common}
	f.SetOutput(out)
	f.SortFlags = false
	f.StringVar(&common.HTTPAddress, "http-address", ":8080", "listen address (HOST:PORT) for health probes, Prometheus metrics and the /v1 API")
	f.StringVar(&common.RedisURL, "redis-url", "", "URL of the Redis that stores scaling state (redis://, redis-sentinel:// or redis-cluster://; rediss for TLS); if empty, state is kept in memory, which supports only one pod; defaults to $"+redisURLVariable)
	f.addConnections(&common.Connections)
	f.StringVar(&common.Instance, "instance", "", "name that separates this cluster's state from other clusters in the same Redis; defaults to the UID of kube-system, or \"default\" without a cluster")
	f.StringVar(&common.Kubeconfig, "kubeconfig", "", "path to a kubeconfig file; defaults to $"+kubeconfigVariable+", then the pod's service account")
	f.StringArrayVar(&f.delegates, "delegate", nil, "another external metrics adapter to read from, as NAME=https://HOST[:PORT]; repeatable")
	f.StringVar(&f.delegatesFile, "delegates-file", "", "YAML file that lists other external metrics adapters with their TLS settings, tokens and routing rules")
	f.StringSliceVar(&f.allow, "allow-address", nil, "CIDR, IP or host pattern (10.0.0.0/8, 127.0.0.1, *.shop.svc, *) that triggers may connect to; overrides deny rules; repeatable")
	f.StringSliceVar(&f.deny, "deny-address", nil, "CIDR, IP or host pattern that triggers may not connect to; loopback, link-local and cloud metadata addresses are denied by default; repeatable")
	f.StringVar(&f.decisions, "decisions", string(httpapi.Local), "access to decisions, their history and the web page: local (loopback clients, such as kubectl port-forward), all or off")
	f.addHistory(&common.History)
	f.IntVar(&common.MaxPolicies, "max-policies", 200_000, "maximum number of policies (Dashpot triggers and StabilizedMetrics) tracked")
	f.IntVar(&common.MaxPerNamespace, "max-per-namespace", 0, "maximum number of policies, and of external-push streams, per namespace; 0 means no per-namespace limit")
	f.DurationVar(&common.ForgetAfter, "forget-after", time.Hour, "evict a policy from memory after this long without a request (10m to 720h; must exceed pollingInterval and the HPA sync period); also extends the expiry of its Redis key")
	f.StringVar(&common.TLS.Cert, "tls-cert", "", "PEM certificate file for "+server+"; reloaded when it changes")
	f.StringVar(&common.TLS.Key, "tls-key", "", "PEM private key file for --tls-cert")
	f.StringVar(&f.tlsVersion, "tls-min-version", tlsVersions[0], "minimum TLS version of the servers: "+strings.Join(tlsVersions, " or "))
	f.BoolVar(&common.TLS.HTTP, "http-tls", false, "also use --tls-cert for --http-address; no client certificate required")
	f.StringVar(&f.level, "log-level", "info", "log level: debug, info, warn or error")
	f.StringVar(&common.LogFormat, "log-format", "text", "log format: "+strings.Join(LogFormats(), " or "))
	f.BoolVar(&common.Version, "version", false, "print the version and exit")
	return f
}

// Problem notes what is wrong with a command line: the flag, its value and what is
// legal.
func (f *Flags) Problem(format string, args ...any) {
	f.problems = append(f.problems, fmt.Errorf(format, args...))
}

// Read reads a command line, with the environment where it is silent. Its error is
// about flags that there are not; it is pflag.ErrHelp when the help was asked for.
func (f *Flags) Read(args []string, getenv func(string) string) error {
	if err := f.Parse(args); err != nil {
		return err
	}
	o := f.common
	if !f.Changed("redis-url") {
		o.RedisURL = getenv(redisURLVariable)
	}
	if o.Kubeconfig == "" {
		o.Kubeconfig = getenv(kubeconfigVariable)
		o.kubeconfigInherited = o.Kubeconfig != ""
	}
	var err error
	if o.Delegates, err = delegate.NewPlan(f.delegates, f.delegatesFile); err != nil {
		f.problems = append(f.problems, err)
	}
	for _, flag := range []string{"allow-address", "deny-address"} { // such as from a variable that is not set
		if entries, _ := f.GetStringSlice(flag); f.Changed(flag) && len(entries) == 0 {
			f.Problem("--%s is empty; give it a value or omit the flag", flag)
		}
	}
	if o.Addresses, err = egress.Parse(f.allow, f.deny); err != nil {
		f.problems = append(f.problems, err)
	}
	if o.Decisions = httpapi.Audience(f.decisions); !slices.Contains(httpapi.Audiences(), f.decisions) {
		f.Problem("--decisions is %q; it must be one of %s", f.decisions, strings.Join(httpapi.Audiences(), ", "))
	}
	if o.LogLevel, err = ParseLevel(f.level); err != nil {
		f.Problem("--log-level is %q; it must be debug, info, warn or error", f.level)
	}
	if f.NArg() > 0 {
		f.Problem("argument %q is not a flag; positional arguments are not supported", f.Arg(0))
	}
	f.CheckAddress("http-address", o.HTTPAddress)
	f.CheckCount("max-policies", o.MaxPolicies)
	if o.MaxPerNamespace != 0 {
		f.CheckCount("max-per-namespace", o.MaxPerNamespace)
	}
	if o.ForgetAfter < 10*time.Minute || o.ForgetAfter > 30*24*time.Hour {
		f.Problem("--forget-after is %v; it must be from 10m to 720h", o.ForgetAfter)
	}
	if (o.TLS.Cert == "") != (o.TLS.Key == "") {
		f.Problem("--tls-cert is %q and --tls-key is %q; both must be set, or neither", o.TLS.Cert, o.TLS.Key)
	}
	var known bool
	if o.TLS.MinVersion, known = parseTLSVersion(f.tlsVersion); !known {
		f.Problem("--tls-min-version is %q; it must be %s", f.tlsVersion, strings.Join(tlsVersions, " or "))
	}
	if o.TLS.HTTP && o.TLS.Cert == "" {
		f.Problem("--http-tls is set without --tls-cert; set --tls-cert and --tls-key")
	}
	if formats := LogFormats(); !slices.Contains(formats, o.LogFormat) {
		f.Problem("--log-format is %q; it must be %s", o.LogFormat, strings.Join(formats, " or "))
	}
	f.checkHistory(o.History)
	f.checkConnections(o)
	return nil
}

// CheckAddress notes an address that nobody can listen on.
func (f *Flags) CheckAddress(flag, address string) {
	_, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	if err != nil {
		f.Problem("--%s is %q; it must be HOST:PORT or :PORT, with a port from 0 (any free port) to 65535", flag, address)
	}
}

// CheckCount notes a limit that lets nothing through, or more than an int32 counts.
func (f *Flags) CheckCount(flag string, count int) {
	if count < 1 || count > math.MaxInt32 {
		f.Problem("--%s is %d; it must be from 1 to %d", flag, count, math.MaxInt32)
	}
}

// CheckDistinct notes that two addresses are one.
func (f *Flags) CheckDistinct(flag, address string) {
	if address == f.common.HTTPAddress && !strings.HasSuffix(address, ":0") {
		f.Problem("--%s and --http-address are both %q; they must differ", flag, address)
	}
}

// Err is everything that is wrong with the command line, in a stable order.
func (f *Flags) Err() error {
	slices.SortFunc(f.problems, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(f.problems...)
}
