package binaries

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/dashpot-project/dashpot/internal/redistest/cache"
)

// The oldest supported versions.
const (
	oldestKubernetes = "1.30.3"
	oldestKEDA       = "v2.16.1"
)

// useOldest takes the API server and controller manager from conda-forge, and builds KEDA in
// its own module so that its replace directives apply. etcd, kwok and kubectl stay current.
func (s *Set) useOldest(ctx context.Context, logf Logf) error {
	logf("using Kubernetes %s and KEDA %s", oldestKubernetes, oldestKEDA)
	dir, err := cache.Dir("bin", "kubernetes-server-"+oldestKubernetes, func(dir string) error {
		_, err := output(ctx, dir, "micromamba", "create", "--yes", "--prefix", filepath.Join(dir, "env"),
			"--override-channels", "--channel", "conda-forge", "kubernetes-server="+oldestKubernetes)
		return err
	})
	if err != nil {
		return fmt.Errorf("install Kubernetes %s (needs micromamba on the PATH): %w", oldestKubernetes, err)
	}
	s.Oldest = true
	s.KubeAPIServer = filepath.Join(dir, "env", "bin", "kube-apiserver")
	s.KubeControllerManager = filepath.Join(dir, "env", "bin", "kube-controller-manager")

	const keda = kedaPath + "@" + oldestKEDA
	if _, err := output(ctx, dir, "go", "mod", "download", keda); err != nil {
		return err
	}
	module, err := moduleField(ctx, dir, keda, "Dir")
	if err != nil {
		return err
	}
	return s.addKEDA(ctx, logf, module, false)
}
