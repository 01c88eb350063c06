package main

import (
	"io"
	"slices"
	"strings"

	"github.com/dashpot-project/dashpot/internal/process"
)

// observeModes are the values of --observe.
const (
	observeAuto = "auto"
	observeOn   = "on"
	observeOff  = "off"
)

// options are what a command line asks for. A value of parse is valid.
type options struct {
	process.Options
	grpcAddress   string
	observe       string
	maxStreams    int
	noTracking    bool
	reflection    bool
	kedaNamespace string
}

// parse reads a command line. Its error names every problem at once: the flag, its
// value and what is legal. --help prints the flags to out and is pflag.ErrHelp.
func parse(args []string, getenv func(string) string, out io.Writer) (options, error) {
	var o options
	flags := process.NewFlags("scaler", "the gRPC server", &o.Options, out)
	flags.StringVar(&o.grpcAddress, "grpc-address", ":9090", "listen address (HOST:PORT) of the gRPC server that KEDA calls")
	flags.StringVar(&o.observe, "observe", observeAuto, "read current replicas and HPAs from the Kubernetes API: on, off or auto (on if credentials are found)")
	flags.IntVar(&o.maxStreams, "max-streams", 50_000, "maximum number of open external-push streams; further workloads are activated by KEDA's polling")
	flags.StringVar(&o.kedaNamespace, "keda-namespace", "keda", "namespace of the Secrets and ConfigMaps that ClusterTriggerAuthentications refer to")
	flags.BoolVar(&o.noTracking, "disable-client-tracking", false, "poll inactive Redis triggers every second instead of using Redis client tracking")
	flags.BoolVar(&o.reflection, "grpc-reflection", false, "enable gRPC server reflection")
	flags.StringVar(&o.TLS.ClientCA, "tls-client-ca", "", "PEM CA bundle for verifying gRPC client certificates; enables mTLS")
	if err := flags.Read(args, getenv); err != nil {
		return options{}, err
	}
	flags.CheckAddress("grpc-address", o.grpcAddress)
	flags.CheckDistinct("grpc-address", o.grpcAddress)
	flags.CheckNamespace("keda-namespace", o.kedaNamespace)
	flags.CheckCount("max-streams", o.maxStreams)
	if modes := []string{observeAuto, observeOn, observeOff}; !slices.Contains(modes, o.observe) {
		flags.Problem("--observe is %q; it must be one of %s", o.observe, strings.Join(modes, ", "))
	}
	if o.TLS.ClientCA != "" && o.TLS.Cert == "" {
		flags.Problem("--tls-client-ca is %q without --tls-cert; mTLS also requires --tls-cert and --tls-key", o.TLS.ClientCA)
	}
	return o, flags.Err()
}
