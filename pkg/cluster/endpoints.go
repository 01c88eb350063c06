package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// ServiceEndpoints lists the ready endpoints of a Service as URL hosts, sorted. As in KEDA, a
// host includes the port only if its EndpointSlice lists that port.
func (c Clients) ServiceEndpoints(ctx context.Context, namespace, service, port string) ([]string, error) {
	selector, err := labels.ValidatedSelectorFromSet(labels.Set{discoveryv1.LabelServiceName: service})
	if err != nil {
		return nil, fmt.Errorf("invalid Service name: %w", err)
	}
	list, err := c.Kubernetes.DiscoveryV1().EndpointSlices(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector.String(), ResourceVersion: "0"})
	if err != nil {
		return nil, fmt.Errorf("list the EndpointSlices of Service %s/%s: %w", namespace, service, err)
	}
	hosts := map[string]string{}
	for _, slice := range list.Items {
		suffix := ""
		if slices.ContainsFunc(slice.Ports, func(p discoveryv1.EndpointPort) bool { return p.Port != nil && strconv.Itoa(int(*p.Port)) == port }) {
			suffix = ":" + port
		}
		for _, endpoint := range slice.Endpoints {
			if ready := endpoint.Conditions.Ready; ready != nil && !*ready {
				continue
			}
			for _, address := range endpoint.Addresses {
				if strings.Contains(address, ":") {
					address = "[" + address + "]"
				}
				hosts[address] = max(hosts[address], address+suffix) // prefer the slice that has the port
			}
		}
	}
	return slices.Sorted(maps.Values(hosts)), nil
}
