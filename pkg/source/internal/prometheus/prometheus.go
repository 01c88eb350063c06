// Package prometheus implements the prometheus trigger: the value of a PromQL query.
package prometheus

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"time"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
)

// prometheusInterval matches the HPA sync period, because queries can be expensive.
const prometheusInterval = 15 * time.Second

var (
	serverAddressKey = metadata.Key{
		Name: "serverAddress", Required: true, Format: "a URL such as http://prometheus:9090, with an optional path prefix",
		Meaning: "Prometheus URL. Credentials in it are used for basic authentication.",
	}
	queryKey = metadata.Key{
		Name: "query", Required: true, Format: "a PromQL query that returns one value",
		Meaning: "Query to run. It must return an instant vector with at most one series.",
	}
	thresholdKey           = driver.RequiredTargetKey("threshold", "query value")
	activationThresholdKey = driver.ActivationKey("activationThreshold")
	namespaceKey           = metadata.Key{
		Name:    "namespace",
		Meaning: "Sent as the namespace parameter, which OpenShift's Thanos Querier requires.",
	}
	queryParametersKey = metadata.Key{
		Name: "queryParameters", Format: "name=value, or several separated by commas",
		Meaning: "Extra query parameters. They appear in logs, so put secrets in headers.",
	}
	ignoreNullValuesKey = metadata.Key{
		Name: "ignoreNullValues", Kind: metadata.Flag, Default: "true",
		Meaning: "Treat an empty result, null, NaN and infinity as 0. If false, they are errors.",
	}
)

// Register adds the trigger type.
func Register(r *driver.Registry, client *httpsource.Client) {
	httpsource.Register[promQuery](r, client, driver.Type{
		Name: "prometheus",
		Keys: append([]metadata.Key{
			serverAddressKey, queryKey, thresholdKey, activationThresholdKey, ignoreNullValuesKey,
			namespaceKey, queryParametersKey, httpsource.TimeoutKey,
		}, httpsource.ServerKeys()...),
		Interval: prometheusInterval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			return scaling.Trigger{
				Costly:     true,
				Target:     driver.Target(m, thresholdKey),
				Activation: driver.Number(m, activationThresholdKey),
				Query:      parsePromQuery(m, client),
			}, "prometheus"
		},
	})
}

type promQuery struct {
	request    httpsource.Request
	ignoreNull bool
	name, id   string
}

// Server is distinct per query, so that a slow query delays no other.
func (q promQuery) Server() string { return q.id }

// String names the query, as in "prometheus sum(up) at http://prometheus:9090". It does
// not say by which credentials, but it tells tenants apart.
func (q promQuery) String() string { return q.name }

// ReadTimeout is the time that a read may take.
func (q promQuery) ReadTimeout() time.Duration { return q.request.Budget() }

// Fetch implements httpsource.Query.
func (q promQuery) Fetch(ctx context.Context, client *httpsource.Client) scaling.Outcome {
	return client.Get(ctx, q.request, q.decode)
}

// parsePromQuery reads all but the thresholds. The time of the query is left to the
// server, whose clock is that of its samples.
func parsePromQuery(m *metadata.Map, client *httpsource.Client) promQuery {
	q := promQuery{
		request:    httpsource.Request{Server: httpsource.ParseServer(m, serverAddressKey), Timeout: client.ParseTimeout(m)},
		ignoreNull: m.Flag(ignoreNullValuesKey),
	}
	query, namespace := m.Text(queryKey), m.Text(namespaceKey)
	parameters, extra := parseParameters(m), ""
	if len(parameters) > 0 {
		extra = " with " + failure.OneLine(m.Text(queryParametersKey))
	}
	if namespace != "" {
		parameters.Set("namespace", namespace)
		extra = " in namespace " + failure.OneLine(namespace) + extra
	}
	parameters.Set("query", query)
	q.request.Path = unique.Make("/api/v1/query?" + parameters.Encode())
	server := q.request.Server.Value()
	q.name = "prometheus " + failure.OneLine(query) + extra + tenant(server) + " at " + server.Base
	q.id = fmt.Sprintf("prometheus %s %s %t %v", server.ID, q.request.Path.Value(), q.ignoreNull, q.request.Timeout)
	return q
}

// tenant distinguishes the tenants of Mimir and Thanos in the state key without naming them.
func tenant(server httpsource.Server) string {
	header := server.Header()
	mimir, thanos := header.Get("X-Scope-Orgid"), header.Get("Thanos-Tenant")
	if mimir == "" && thanos == "" {
		return ""
	}
	return " of tenant #" + driver.Mark(mimir, thanos)
}

// parseParameters reads name=value,name=value. Of two with one name the last counts.
func parseParameters(m *metadata.Map) url.Values {
	parameters := url.Values{}
	for _, entry := range driver.SplitList(m.Text(queryParametersKey)) {
		name, value, found := strings.Cut(entry, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if !found || name == "" {
			m.Problem(queryParametersKey, "")
			return url.Values{}
		}
		parameters.Set(name, value)
	}
	return parameters
}
