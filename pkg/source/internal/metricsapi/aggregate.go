package metricsapi

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unique"

	"golang.org/x/sync/errgroup"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
)

// Endpoints is source.Options.Endpoints.
type Endpoints func(ctx context.Context, namespace, service, port string) ([]string, error)

// service is a Service whose endpoints are queried one by one.
type service struct {
	endpoints                                  Endpoints
	scheme, namespace, name, port, aggregation string
}

// parseService returns nil unless the trigger aggregates. It then drops the query string from
// the address, as KEDA does.
func parseService(m *metadata.Map, address *url.URL, endpoints Endpoints) *service {
	if !m.Flag(aggregateKey) {
		driver.WarnUnused(m, "aggregateFromKubeServiceEndpoints is not true", aggregationTypeKey)
		return nil
	}
	host := strings.Split(address.Hostname(), ".")
	switch {
	case endpoints == nil:
		m.Conflict("%s: Dashpot has no Kubernetes connection to list endpoints", aggregateKey.Name)
		return nil
	case len(host) < 2 || host[1] == "":
		m.Conflict("%s: the host in url must start with service.namespace", aggregateKey.Name)
		return nil
	case address.RawQuery != "":
		m.Warn("url: the query string is not sent to the endpoints, as in KEDA")
		address.RawQuery = ""
	}
	return &service{endpoints, address.Scheme, host[1], host[0], address.Port(), m.Text(aggregationTypeKey)}
}

func (q apiQuery) aggregate(ctx context.Context, client *httpsource.Client) scaling.Outcome {
	s := q.service
	hosts, err := s.endpoints(ctx, s.namespace, s.name, s.port)
	if err != nil {
		return scaling.Outcome{Err: failure.Stable(err)}
	}
	if len(hosts) == 0 {
		return scaling.Outcome{Err: fmt.Errorf("%w: Service %s/%s has no ready endpoints", scaling.ErrNoData, s.namespace, s.name)}
	}
	outcomes := make([]scaling.Outcome, len(hosts))
	var group errgroup.Group
	group.SetLimit(16)
	for i, host := range hosts {
		group.Go(func() error {
			request, server := q.request, q.request.Server.Value()
			server.Base = s.scheme + "://" + host
			request.Server = unique.Make(server)
			outcomes[i] = client.Get(ctx, request, q.decode)
			return ctx.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return scaling.Outcome{Err: failure.NoResponse(err)}
	}
	return combine(outcomes, s.aggregation)
}

// combine skips failed endpoints, as KEDA does.
func combine(outcomes []scaling.Outcome, aggregation string) scaling.Outcome {
	var values []float64
	var result scaling.Outcome
	for _, o := range outcomes {
		if o.Err != nil {
			result.Note = "some endpoints failed and are not counted: " + o.Err.Error()
			continue
		}
		values = append(values, o.Value)
		result.Value += o.Value
	}
	switch {
	case len(values) == 0:
		return scaling.Outcome{Err: fmt.Errorf("all endpoints failed: %w", outcomes[0].Err)}
	case aggregation == "average":
		result.Value /= float64(len(values))
	case aggregation == "max":
		result.Value = slices.Max(values)
	case aggregation == "min":
		result.Value = slices.Min(values)
	}
	return result
}
