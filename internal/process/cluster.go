package process

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// DefaultInstance is the instance of a process that knows no cluster.
const DefaultInstance = "default"

// ClusterConfig holds the credentials of the files that Kubeconfig lists, of which some
// may be missing but not all, or of the pod's service account if it lists none;
// rest.ErrNotInCluster if there is none either. The file in the home directory is not
// looked at: a program that somebody tries out must not write events to whatever cluster
// their kubectl is about.
func (o Options) ClusterConfig() (*rest.Config, error) {
	if o.Kubeconfig == "" {
		return rest.InClusterConfig()
	}
	files := filepath.SplitList(o.Kubeconfig)
	// Without any of them client-go would take the service account, and say nothing.
	if !slices.ContainsFunc(files, exists) {
		setting := "--kubeconfig"
		if o.kubeconfigInherited {
			setting = "$" + kubeconfigVariable
		}
		return nil, fmt.Errorf("%s is %q; no such file exists", setting, o.Kubeconfig)
	}
	rules := &clientcmd.ClientConfigLoadingRules{Precedence: files}
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("load kubeconfig %s: %w", o.Kubeconfig, err)
	}
	return config, nil
}

// exists is true for a file that cannot be read, too: why not is for its reader to say.
func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// ClusterIdentity names a cluster, as cluster.Clients does.
type ClusterIdentity interface {
	InstanceID(ctx context.Context) (string, error)
}

// Instance is what separates this cluster's records from others' in one Redis: what the
// options say, or the cluster's identity, for which it asks until the cluster answers:
// with a guess, the replicas would not meet. probes say meanwhile why the process is
// not ready, and so does log, once for each kind of refusal. cluster is nil if the process
// knows none. The error is the context's.
func Instance(ctx context.Context, o Options, cluster ClusterIdentity, probes *Probes, log *slog.Logger) (string, error) {
	switch {
	case o.Instance != "":
		return o.Instance, nil
	case cluster == nil, o.RedisURL == "": // nobody shares what is in memory
		return DefaultInstance, nil
	}
	last := metav1.StatusReason("none yet")
	for {
		id, err := cluster.InstanceID(ctx)
		if err == nil {
			return id, nil
		}
		if reason := apierrors.ReasonForError(err); reason != last && ctx.Err() == nil {
			last = reason
			log.Warn("not ready", "reason", "cluster: "+err.Error())
		}
		probes.Replace(Check{Name: "cluster", Test: func(context.Context) error { return err }})
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(time.Second):
		}
	}
}
