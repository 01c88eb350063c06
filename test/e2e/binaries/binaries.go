// Package binaries builds the control plane of the end-to-end tests from Go modules, without
// a container engine. The first run on a machine compiles for about half an hour on two
// cores. The programs are then kept in the user's cache directory.
package binaries

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// Set is where the programs are, with the manifests that belong to the same
// versions.
type Set struct {
	Etcd                  string
	KubeAPIServer         string
	KubeControllerManager string
	Kubectl               string
	Kwok                  string
	KedaOperator          string
	KedaAdapter           string

	// KwokStages are the files that make kwok's nodes and pods Ready at once.
	KwokStages []string
	// KedaCRDs is one file with KEDA's custom resource definitions.
	KedaCRDs string
	// Oldest is set for the oldest supported versions of Kubernetes and KEDA.
	Oldest bool
}

// Logf tells of progress; t.Logf and log.Printf are such functions.
type Logf func(format string, args ...any)

// variantVariable selects another control plane than the default one.
const variantVariable = "E2E_CONTROL_PLANE"

// Ensure returns the programs and builds those that are not cached. Of several processes,
// one builds and the others wait.
//
// With E2E_CONTROL_PLANE=optimized, KEDA is compiled with the compiler's defaults, which a
// fair benchmark needs. E2E_CONTROL_PLANE=oldest selects the oldest supported versions.
func Ensure(ctx context.Context, logf Logf) (Set, error) {
	variant := os.Getenv(variantVariable)
	if variant != "" && variant != "optimized" && variant != "oldest" {
		return Set{}, fmt.Errorf("unknown %s %q: use optimized or oldest, or leave it unset", variantVariable, variant)
	}
	root, err := modulesDir(ctx)
	if err != nil {
		return Set{}, err
	}
	var set Set
	if err := set.addKubernetes(ctx, logf, filepath.Join(root, "kubernetes")); err != nil {
		return Set{}, err
	}
	if variant == "oldest" {
		err = set.useOldest(ctx, logf)
	} else {
		err = set.addKEDA(ctx, logf, filepath.Join(root, "keda"), variant == "optimized")
	}
	return set, err
}

func (s *Set) addKubernetes(ctx context.Context, logf Logf, module string) error {
	version, err := moduleField(ctx, module, "k8s.io/kubernetes", "Version")
	if err != nil {
		return err
	}
	dir, err := recipe{
		name: "kubernetes", module: module, ldflags: versionFlags(version),
		programs: []program{
			{"etcd", "go.etcd.io/etcd/server/v3"},
			{"kube-apiserver", "k8s.io/kubernetes/cmd/kube-apiserver"},
			{"kube-controller-manager", "k8s.io/kubernetes/cmd/kube-controller-manager"},
			{"kubectl", "k8s.io/kubernetes/cmd/kubectl"},
			{"kwok", "sigs.k8s.io/kwok/cmd/kwok"},
		},
		manifests: func(dir string) error { return copyStages(ctx, module, dir) },
	}.ensure(ctx, logf)
	if err != nil {
		return err
	}
	s.Etcd = filepath.Join(dir, "etcd")
	s.KubeAPIServer = filepath.Join(dir, "kube-apiserver")
	s.KubeControllerManager = filepath.Join(dir, "kube-controller-manager")
	s.Kubectl = filepath.Join(dir, "kubectl")
	s.Kwok = filepath.Join(dir, "kwok")
	for _, file := range stageFiles {
		s.KwokStages = append(s.KwokStages, filepath.Join(dir, stagesDir, filepath.FromSlash(file)))
	}
	return nil
}

func (s *Set) addKEDA(ctx context.Context, logf Logf, module string, optimized bool) error {
	dir, err := recipe{
		name: "keda", module: module, optimized: optimized,
		programs:  []program{{"keda-adapter", kedaPath + "/cmd/adapter"}, {"keda-operator", kedaPath + "/cmd/operator"}},
		manifests: func(dir string) error { return renderCRDs(ctx, s.Kubectl, module, dir) },
	}.ensure(ctx, logf)
	if err != nil {
		return err
	}
	s.KedaOperator = filepath.Join(dir, "keda-operator")
	s.KedaAdapter = filepath.Join(dir, "keda-adapter")
	s.KedaCRDs = filepath.Join(dir, crdsFile)
	return nil
}

// PrometheusAdapter returns the path of prometheus-adapter and builds it if it is not cached.
func PrometheusAdapter(ctx context.Context, logf Logf) (string, error) {
	const name = "prometheus-adapter"
	root, err := modulesDir(ctx)
	if err != nil {
		return "", err
	}
	dir, err := recipe{
		name: name, module: filepath.Join(root, "prometheusadapter"),
		programs: []program{{name, "sigs.k8s.io/prometheus-adapter/cmd/adapter"}},
	}.ensure(ctx, logf)
	return filepath.Join(dir, name), err
}

// modulesDir is the directory of the modules that pin the programs' versions.
func modulesDir(ctx context.Context) (string, error) {
	root, err := moduleField(ctx, ".", "github.com/dashpot-project/dashpot", "Dir")
	return filepath.Join(root, "test", "e2e", "build"), err
}
