package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/dashpot-project/dashpot/internal/client"
	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/manifest"
)

const connectHelp = `

The command finds Dashpot's pods through the kubeconfig and port-forwards to
them. You need list on pods and create on pods/portforward in their namespace.`

// completionTimeout keeps an unreachable cluster from blocking the shell.
const completionTimeout = 10 * time.Second

// connectFlags say how to reach a running Dashpot.
type connectFlags struct {
	cluster      *clusterFlags
	installation client.Installation
	server       string
}

// addConnectFlags also completes the command's argument with workload names.
func addConnectFlags(cmd *cobra.Command) *connectFlags {
	c, flags := &connectFlags{}, cmd.Flags()
	flags.StringVar(&c.installation.Namespace, "dashpot-namespace", "", "`namespace` of Dashpot's pods (default: search all, or dashpot if that is forbidden)")
	flags.StringVar(&c.installation.Release, "dashpot-release", "", "Helm `release`, if the namespace has several installations")
	flags.StringVar(&c.server, "server", "", "`URL` of Dashpot's HTTP port, instead of a port-forward")
	c.cluster = bindClusterFlags(cmd, "api-server")
	cmd.MarkFlagsMutuallyExclusive("server", "dashpot-namespace")
	cmd.MarkFlagsMutuallyExclusive("server", "dashpot-release")
	cmd.ValidArgsFunction = c.completeWorkloads
	return c
}

func (c *connectFlags) connect(ctx context.Context) (*client.Client, error) {
	if c.server != "" {
		return c.direct()
	}
	config, err := c.cluster.ClientConfig.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster is configured; set --kubeconfig or KUBECONFIG, or give Dashpot's URL with --server")
	}
	if err != nil {
		return nil, fmt.Errorf("load the kubeconfig: %w", err)
	}
	return client.ForCluster(ctx, config, c.installation)
}

// direct uses kubectl's TLS flags for --server, but never the kubeconfig's credentials.
func (c *connectFlags) direct() (*client.Client, error) {
	timeout, err := clientcmd.ParseTimeout(c.cluster.overrides.Timeout)
	if err != nil {
		return nil, fmt.Errorf("--request-timeout: %w", err)
	}
	flags := c.cluster.overrides.ClusterInfo
	tlsConfig, err := rest.TLSConfigFor(&rest.Config{TLSClientConfig: rest.TLSClientConfig{
		CAFile: flags.CertificateAuthority, ServerName: flags.TLSServerName, Insecure: flags.InsecureSkipTLSVerify,
	}})
	if err != nil {
		return nil, fmt.Errorf("--certificate-authority: %w", err)
	}
	dashpot, err := client.ForURL(c.server, tlsConfig, timeout)
	if err != nil {
		return nil, fmt.Errorf("--server %w", err)
	}
	return dashpot, nil
}

// kinds maps the names that kubectl accepts, in the singular, to kinds.
var kinds = map[string]string{
	"scaledobject": manifest.KindScaledObject, "so": manifest.KindScaledObject,
	"scaledjob": manifest.KindScaledJob, "sj": manifest.KindScaledJob,
	"stabilizedmetric": manifest.KindStabilizedMetric, "smetric": manifest.KindStabilizedMetric,
}

// workload returns the selected namespace, and the NAME or KIND/NAME in args if there is one.
func (c *connectFlags) workload(args []string) (id explain.ID, err error) {
	id.Namespace, err = c.namespace()
	switch {
	case err != nil:
		return id, fmt.Errorf("load the kubeconfig: %w", err)
	case len(validation.IsDNS1123Label(id.Namespace)) > 0:
		return id, fmt.Errorf("%q is not a valid namespace; use lowercase letters, digits and '-'", id.Namespace)
	case len(args) > 1:
		return id, errors.New("give one workload, as NAME or KIND/NAME")
	case len(args) == 0:
		return id, nil
	}
	id.Name = args[0]
	if resource, name, ok := strings.Cut(id.Name, "/"); ok {
		if id.Kind, id.Name = kindOf(resource), name; id.Kind == "" {
			return id, fmt.Errorf("unknown kind %q; use scaledobject, scaledjob or stabilizedmetric, and -n for the namespace", resource)
		}
	}
	if len(validation.IsDNS1123Subdomain(id.Name)) > 0 {
		return id, fmt.Errorf("%q is not a valid name; use lowercase letters, digits, '-' and '.'", id.Name)
	}
	return id, nil
}

func (c *connectFlags) namespace() (string, error) {
	namespace, _, err := c.cluster.Namespace()
	if err == nil || (c.server == "" && !clientcmd.IsEmptyConfig(err)) {
		return namespace, err
	}
	// --server needs no kubeconfig, and its TLS flags may conflict with one.
	config, err := c.cluster.RawConfig()
	if current := config.Contexts[cmp.Or(c.cluster.overrides.CurrentContext, config.CurrentContext)]; current != nil {
		namespace = current.Namespace
	}
	return cmp.Or(namespace, metav1.NamespaceDefault), err
}

func kindOf(resource string) string {
	resource, _, _ = strings.Cut(strings.ToLower(resource), ".")
	return kinds[strings.TrimSuffix(resource, "s")]
}

func (c *connectFlags) completeWorkloads(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
	defer cancel()
	id, err := c.workload(nil)
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	list, _ := c.list(ctx, explain.Filter{Namespace: id.Namespace}) // a shell has no place for an error
	resource, _, withKind := strings.Cut(typed, "/")
	var names []string
	for _, w := range list.Workloads {
		if !withKind {
			names = append(names, printable(w.Name))
		} else if w.Kind == kindOf(resource) {
			names = append(names, resource+"/"+printable(w.Name))
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !strings.HasPrefix(name, typed) }), cobra.ShellCompDirectiveNoFileComp
}

func (c *connectFlags) list(ctx context.Context, filter explain.Filter) (explain.List, error) {
	dashpot, err := c.connect(ctx)
	if err != nil {
		return explain.List{}, err
	}
	defer dashpot.Close()
	return dashpot.List(ctx, filter)
}
