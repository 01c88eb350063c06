//go:build e2e

package coexistence_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// getMetric requests NAMESPACE/METRIC from the first adapter.
func getMetric(ctx context.Context, client *http.Client, metric string) error {
	url := "https://" + env.adapters.HTTPSAddr(0) + "/apis/external.metrics.k8s.io/v1beta1/namespaces/" + metric
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+env.token)
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, body)
	}
	return err
}

// checkIsolation requests two metrics concurrently while KEDA's adapter fails. Every request
// for Dashpot's own metric succeeds, and every other one gets an error that names the delegate.
func checkIsolation(t *testing.T, fault, own, delegated string) {
	const callers, requests = 8, 10
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, ForceAttemptHTTP2: true}}
	defer client.CloseIdleConnections()
	var group sync.WaitGroup
	for range callers {
		group.Go(func() {
			for range requests {
				if err := getMetric(t.Context(), client, own); err != nil {
					t.Errorf("%s: Dashpot's metric: %v", fault, err)
				}
			}
		})
		group.Go(func() {
			for range requests {
				if err := getMetric(t.Context(), client, delegated); err == nil || !strings.Contains(err.Error(), "keda") {
					t.Errorf("%s: KEDA's metric: got %v, want an error that names the delegate", fault, err)
				}
			}
		})
	}
	group.Wait()
}
