package main

import (
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/dashpot-project/dashpot/internal/process"
)

// options are what a command line asks for. A value of parse is valid.
type options struct {
	process.Options
	httpsAddress string
	apiGroup     string
	// namespace and leaseName are those of the Lease of the replica that writes statuses
	// and Events.
	namespace, leaseName string
}

// parse reads a command line. Its error names every problem at once: the flag, its
// value and what is legal. --help prints the flags to out and is pflag.ErrHelp.
func parse(args []string, getenv func(string) string, out io.Writer) (options, error) {
	var o options
	flags := process.NewFlags("adapter", "the external metrics API", &o.Options, out)
	flags.StringVar(&o.httpsAddress, "https-address", ":6443", "listen address (HOST:PORT) of the external metrics API; uses a self-signed certificate unless --tls-cert is set")
	flags.StringVar(&o.apiGroup, "api-group", "external.metrics.k8s.io", "API group under which metrics are served")
	flags.StringVar(&o.namespace, "namespace", "", "namespace of the leader election Lease; defaults to $POD_NAMESPACE, then the service account's namespace, then \"default\"")
	flags.StringVar(&o.leaseName, "lease-name", "dashpot-adapter", "name of the leader election Lease; must be unique per adapter installation in a namespace")
	if err := flags.Read(args, getenv); err != nil {
		return options{}, err
	}
	if o.namespace == "" {
		o.namespace = ownNamespace(getenv)
	}
	flags.CheckAddress("https-address", o.httpsAddress)
	flags.CheckDistinct("https-address", o.httpsAddress)
	if found := validation.IsDNS1123Subdomain(o.apiGroup); len(found) > 0 || !strings.Contains(o.apiGroup, ".") {
		flags.Problem("--api-group is %q; it must be a DNS name of at least two parts, such as external.metrics.k8s.io", o.apiGroup)
	}
	flags.CheckNamespace("namespace", o.namespace)
	if found := validation.IsDNS1123Subdomain(o.leaseName); len(found) > 0 {
		flags.Problem("--lease-name is %q; it must be the name of a Lease: up to 253 lowercase letters, digits, '-' or '.', starting and ending with a letter or digit", o.leaseName)
	}
	return o, flags.Err()
}
