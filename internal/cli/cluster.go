package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
)

// clusterFlags are kubectl's connection flags.
type clusterFlags struct {
	clientcmd.ClientConfig
	overrides clientcmd.ConfigOverrides
}

func addClusterFlags(cmd *cobra.Command) *clusterFlags {
	return bindClusterFlags(cmd, clientcmd.FlagAPIServer)
}

// bindClusterFlags is addClusterFlags with another name for kubectl's --server.
func bindClusterFlags(cmd *cobra.Command, serverFlag string) *clusterFlags {
	c, rules := &clusterFlags{}, clientcmd.NewDefaultClientConfigLoadingRules()
	cmd.Flags().StringVar(&rules.ExplicitPath, clientcmd.RecommendedConfigPathFlag, "", "Path to the kubeconfig file")
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.LongName = serverFlag
	names.Timeout.Default, names.Timeout.Description = "30s", "Timeout of each API request; 0 disables it"
	clientcmd.BindOverrideFlags(&c.overrides, cmd.Flags(), names)
	c.ClientConfig = clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &c.overrides)
	return c
}

// keda returns a client for one of KEDA's kinds in the selected namespace.
func (c *clusterFlags) keda(kind string) (resource dynamic.ResourceInterface, namespace string, err error) {
	config, err := c.ClientConfig.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, "", errors.New("no cluster is configured; set --kubeconfig or KUBECONFIG, or read files with -f")
	}
	if err != nil {
		return nil, "", fmt.Errorf("load the kubeconfig: %w", err)
	}
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, "", fmt.Errorf("create the Kubernetes client: %w", err)
	}
	if !strings.HasPrefix(kind, "Cluster") {
		namespace, _, err = c.Namespace()
	}
	gvr := schema.GroupVersionResource{Group: "keda.sh", Version: "v1alpha1", Resource: strings.ToLower(kind) + "s"}
	return client.Resource(gvr).Namespace(namespace), namespace, err
}

// getKEDA returns an object without the fields that the API server sets.
func (c *clusterFlags) getKEDA(ctx context.Context, kind, name string) (*manifest.File, error) {
	resource, namespace, err := c.keda(kind)
	if err != nil {
		return nil, err
	}
	object, err := resource.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, fmt.Errorf("get %s %s in namespace %s: %w", kind, name, namespace, err)
	}
	delete(object.Object, "status")
	for _, field := range []string{"managedFields", "resourceVersion", "uid", "generation", "creationTimestamp"} {
		unstructured.RemoveNestedField(object.Object, "metadata", field)
	}
	unstructured.RemoveNestedField(object.Object, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration")
	if len(object.GetAnnotations()) == 0 {
		object.SetAnnotations(nil)
	}
	text, err := yaml.Marshal(object.Object)
	if err != nil {
		return nil, err
	}
	return manifest.Parse(name, text)
}

func (c *clusterFlags) completeScaledObjects(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	var names []string
	if resource, _, err := c.keda(manifest.KindScaledObject); err == nil {
		if list, err := resource.List(cmd.Context(), metav1.ListOptions{}); err == nil {
			for i := range list.Items {
				names = append(names, list.Items[i].GetName())
			}
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
