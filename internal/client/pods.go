package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
)

// The labels and default namespace of the Helm chart.
const (
	nameLabel        = "app.kubernetes.io/name"
	releaseLabel     = "app.kubernetes.io/instance"
	componentLabel   = "app.kubernetes.io/component"
	selector         = componentLabel + " in (scaler,adapter)"
	defaultNamespace = "dashpot"
)

// Installation selects a Helm release of Dashpot. An empty field matches all.
type Installation struct {
	Namespace, Release string
}

// pod is a Dashpot pod.
type pod struct {
	Installation
	name, component string
	created         metav1.Time
	port            int32
	tls, ready      bool
}

func (p pod) String() string { return "pod " + p.Namespace + "/" + p.name }

type cluster struct {
	config *rest.Config
	pods   dynamic.NamespaceableResourceInterface
}

// ForCluster returns a client for the one installation that matches.
func ForCluster(ctx context.Context, config *rest.Config, want Installation) (*Client, error) {
	// The typed client would link every Kubernetes API group into the command.
	api, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create the Kubernetes client: %w", err)
	}
	c := cluster{config, api.Resource(corev1.SchemeGroupVersion.WithResource("pods"))}
	pods, err := c.find(ctx, want)
	if err != nil {
		return nil, err
	}
	client, installation := &Client{}, pods[0].Installation
	for _, name := range []string{"scaler", "adapter"} {
		if !slices.ContainsFunc(pods, func(p pod) bool { return p.component == name }) {
			continue
		}
		client.components = append(client.components, &component{
			current: c.choose(pods, name, ""),
			next: func(ctx context.Context, failed string) (*endpoint, error) {
				return c.next(ctx, installation, name, failed)
			},
		})
	}
	return client, nil
}

// find returns the pods of exactly one installation.
func (c cluster) find(ctx context.Context, want Installation) ([]pod, error) {
	pods, err := c.list(ctx, want)
	if want.Namespace == "" && apierrors.IsForbidden(err) {
		want.Namespace = defaultNamespace
		pods, err = c.list(ctx, want)
	}
	switch {
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("%w\nYou need list on pods and create on pods/portforward in Dashpot's namespace. If that is not %s, set --dashpot-namespace", err, want.Namespace)
	case err != nil:
		return nil, err
	case len(pods) == 0:
		where := "the cluster"
		if want.Namespace != "" {
			where = "namespace " + want.Namespace
		}
		if want.Release != "" {
			where += " for release " + want.Release
		}
		return nil, fmt.Errorf("no Dashpot pods found in %s; check --context and --dashpot-namespace, or give Dashpot's URL with --server", where)
	}
	var choices []string
	for _, p := range pods {
		choices = append(choices, fmt.Sprintf("\n  --dashpot-namespace=%s --dashpot-release=%s", p.Namespace, p.Release))
	}
	slices.Sort(choices)
	if choices = slices.Compact(choices); len(choices) > 1 {
		return nil, fmt.Errorf("found %d Dashpot installations; choose one with:%s", len(choices), strings.Join(choices, ""))
	}
	return pods, nil
}

func (c cluster) next(ctx context.Context, installation Installation, component, failed string) (*endpoint, error) {
	pods, err := c.list(ctx, installation)
	if err != nil {
		return nil, err
	}
	if e := c.choose(pods, component, failed); e != nil {
		return e, nil
	}
	return nil, fmt.Errorf("no Dashpot %s pod is ready; see kubectl get pods -n %s", component, installation.Namespace)
}

// choose returns the first ready pod of a component after the failed one, or nil.
func (c cluster) choose(pods []pod, component, failed string) *endpoint {
	pods = slices.DeleteFunc(slices.Clone(pods), func(p pod) bool { return p.component != component || !p.ready })
	if len(pods) == 0 {
		return nil
	}
	i := slices.IndexFunc(pods, func(p pod) bool { return p.String() == failed })
	return forwardTo(c.config, pods[(i+1)%len(pods)])
}

// list returns the newest pods first, because a rollout keeps those.
func (c cluster) list(ctx context.Context, want Installation) ([]pod, error) {
	list, err := c.pods.Namespace(want.Namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, fmt.Errorf("find Dashpot's pods: %w", err)
	}
	var pods []pod
	for _, item := range list.Items {
		var object corev1.Pod
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &object); err != nil {
			return nil, fmt.Errorf("decode pod %s: %w", item.GetName(), err)
		}
		if p, ok := dashpotPod(&object); ok && (want.Release == "" || want.Release == p.Release) {
			pods = append(pods, p)
		}
	}
	slices.SortFunc(pods, func(a, b pod) int { return cmp.Or(b.created.Compare(a.created.Time), cmp.Compare(a.name, b.name)) })
	return pods, nil
}

func dashpotPod(object *corev1.Pod) (pod, bool) {
	p := pod{
		Installation: Installation{object.Namespace, object.Labels[releaseLabel]},
		name:         object.Name, component: object.Labels[componentLabel], created: object.CreationTimestamp,
	}
	p.ready = object.DeletionTimestamp == nil && slices.ContainsFunc(object.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
	for _, container := range object.Spec.Containers {
		// The chart's nameOverride changes the label, but the chart always sets this flag.
		ours := object.Labels[nameLabel] == "dashpot" || slices.ContainsFunc(container.Args, func(arg string) bool {
			return strings.HasPrefix(arg, "--max-policies=")
		})
		i := slices.IndexFunc(container.Ports, func(port corev1.ContainerPort) bool { return port.Name == "http" })
		if ours && i >= 0 && container.Name == p.component {
			p.port = container.Ports[i].ContainerPort
			p.tls = slices.Contains(container.Args, "--http-tls") || slices.Contains(container.Args, "--http-tls=true")
			return p, true
		}
	}
	return p, false
}
