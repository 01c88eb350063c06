package chart

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The API server drops insecureSkipTLSVerify: false, so Argo CD would stay OutOfSync.
func TestAPIServiceOmitsInsecureSkipTLSVerify(t *testing.T) {
	service := find(objects(t, renderSet(t, "native").Manifest), "APIService", "v1beta1.external.metrics.k8s.io")
	if _, found, _ := unstructured.NestedBool(service.Object, "spec", "insecureSkipTLSVerify"); found {
		t.Error("the APIService sets insecureSkipTLSVerify")
	}
}

func TestAdapterOnHostNetwork(t *testing.T) {
	deployment := find(objects(t, renderSet(t, "everything").Manifest), "Deployment", fullName("everything")+"-adapter")
	pod, _ := podTemplate(t, deployment)
	if !pod.Spec.HostNetwork || pod.Spec.DNSPolicy != corev1.DNSClusterFirstWithHostNet {
		t.Errorf("hostNetwork %t, dnsPolicy %q; want the host network with cluster DNS", pod.Spec.HostNetwork, pod.Spec.DNSPolicy)
	}
	container := pod.Spec.Containers[0]
	for _, want := range []string{"--https-address=:16443", "--http-address=:18080", "--decisions=off"} {
		if !slices.Contains(container.Args, want) {
			t.Errorf("args %q lack %s", container.Args, want)
		}
	}
	if ports := container.Ports; ports[0].ContainerPort != 16443 || ports[1].ContainerPort != 18080 {
		t.Errorf("ports %v do not match the args", ports)
	}
}

// Helm 4.2 ignores a parent chart's null for a key that has a default in the subchart.
func TestUmbrellaChartForcesNoUser(t *testing.T) {
	parent := t.TempDir()
	if err := os.CopyFS(filepath.Join(parent, "charts", "dashpot"), os.DirFS(chartDir)); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"Chart.yaml":  "{apiVersion: v2, name: platform, version: 1.0.0}",
		"values.yaml": "dashpot: {podSecurityContext: {runAsUser: null, runAsGroup: null}, adapter: {enabled: true, apiService: {takeOver: true}}}",
	} {
		if err := os.WriteFile(filepath.Join(parent, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{
		{"--set=dashpot.redis.url=redis://r"},
		{"--set=dashpot.redis.trial.enabled=true", "--api-versions=security.openshift.io/v1"},
	} {
		out, err := newHelm(t, os.DevNull).run(append([]string{"template", parent}, args...)...)
		if err != nil || strings.Contains(out, "runAsUser") || strings.Contains(out, "runAsGroup") || !strings.Contains(out, "runAsNonRoot: true") {
			t.Errorf("%q: error %v; want non-root pods without a fixed user or group:\n%s", args, err, out)
		}
	}
}

// Kubernetes 1.30 and the CRDs of KEDA 2.16 and 2.17 reject the field as unknown.
func TestExamplesOmitHPATolerance(t *testing.T) {
	files, err := filepath.Glob("../../examples/*/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	manifests := map[string]string{"NOTES.txt": exampleOf(renderSet(t, "defaults").Info.Notes)}
	for _, file := range files {
		manifests[file] = read(t, file)
	}
	paths := map[string]string{"ScaledObject": "spec.advanced.horizontalPodAutoscalerConfig.behavior", "HorizontalPodAutoscaler": "spec.behavior"}
	for file, manifest := range manifests {
		for _, o := range objects(t, manifest) {
			behavior, _, _ := unstructured.NestedMap(o.Object, strings.Split(paths[o.GetKind()], ".")...)
			for direction := range behavior {
				if _, found, _ := unstructured.NestedFieldNoCopy(behavior, direction, "tolerance"); found {
					t.Errorf("%s sets %s.tolerance", file, direction)
				}
			}
		}
	}
}
