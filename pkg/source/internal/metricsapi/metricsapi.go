// Package metricsapi implements the metrics-api trigger: a number in a JSON, XML, YAML or
// Prometheus text response.
package metricsapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"
	"unique"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
	"github.com/dashpot-project/dashpot/pkg/source/internal/httpsource"
)

// metricsAPIInterval matches the HPA sync period.
const metricsAPIInterval = 15 * time.Second

var (
	apiURLKey = metadata.Key{
		Name: "url", Required: true, Format: "a URL such as http://shop:8080/stats?queue=jobs",
		Meaning: "URL to GET. Credentials in it are used for basic authentication. The query string is never logged.",
	}
	valueLocationKey = metadata.Key{
		Name: "valueLocation", Required: true,
		Format: "a GJSON path such as queues.0.length for json, a path such as queues.0.length for yaml and xml, " +
			`or a selector such as jobs{queue="a"} for prometheus`,
		Meaning: "Location of the value in the response.",
	}
	formatKey = metadata.Key{
		Name: "format", Choices: []string{formatJSON, formatXML, formatYAML, formatPrometheus}, Default: formatJSON,
		Meaning: "Format of the response.",
	}
	targetValueKey           = driver.RequiredTargetKey("targetValue", "value")
	activationTargetValueKey = driver.ActivationKey("activationTargetValue")
	aggregateKey             = metadata.Key{
		Name: "aggregateFromKubeServiceEndpoints", Kind: metadata.Flag, Default: "false",
		Meaning: "Query each ready endpoint of the Service in url, whose host must start with service.namespace.",
	}
	aggregationTypeKey = metadata.Key{
		Name: "aggregationType", Choices: []string{"average", "sum", "max", "min"}, Default: "average",
		Meaning: "How to combine the values of the endpoints.",
	}
)

// Register adds the trigger type.
func Register(r *driver.Registry, client *httpsource.Client, endpoints Endpoints) {
	httpsource.Register[apiQuery](r, client, driver.Type{
		Name: "metrics-api",
		Keys: append([]metadata.Key{
			apiURLKey, valueLocationKey, formatKey, targetValueKey, activationTargetValueKey, httpsource.TimeoutKey,
		}, append(httpsource.APIKeys(), aggregateKey, aggregationTypeKey)...),
		Interval: metricsAPIInterval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			query := parseAPIQuery(m, client, endpoints)
			return scaling.Trigger{
				Costly:     true,
				Target:     driver.Target(m, targetValueKey),
				Activation: driver.Number(m, activationTargetValueKey),
				Query:      query,
			}, "metric-api-" + query.location // as KEDA spells it
		},
	})
}

type apiQuery struct {
	request          httpsource.Request
	format, location string
	// service is nil unless endpoints are aggregated.
	service  *service
	maxBytes int64
	name, id string
}

// Server is distinct per query, so that a slow query delays no other.
func (q apiQuery) Server() string { return q.id }

// String names the query, as in "metrics-api queues.0.length at http://shop:8080/stats".
// Of parameters it has a mark that tells them apart.
func (q apiQuery) String() string { return q.name }

// ReadTimeout is the time that a read may take.
func (q apiQuery) ReadTimeout() time.Duration { return q.request.Budget() }

// Fetch implements httpsource.Query.
func (q apiQuery) Fetch(ctx context.Context, client *httpsource.Client) scaling.Outcome {
	if q.service != nil {
		return q.aggregate(ctx, client)
	}
	return client.Get(ctx, q.request, q.decode)
}

const (
	// maxLocation is the longest valueLocation in bytes.
	maxLocation = 512
	// maxModifiers is how many modifiers of GJSON it may have.
	maxModifiers = 3
)

// multipath is a component of a path of GJSON that makes a new document of several others.
var multipath = regexp.MustCompile(`(^|[.|])[\[{]`)

// costly are the modifiers of GJSON whose result is some ten thousand times as long as a document
// of nested lists: by an indent of the path's own, or with each level once more. They stand where a
// component begins, which celery@digest does not.
var costly = regexp.MustCompile(`(^|[^\w-])@(pretty\b|dig\b|flatten:)`)

// checkLocation says why a valueLocation is none. Some paths of GJSON make documents that
// are larger than the one they are given: 14 bytes that double it, 20 times, a gigabyte of a
// kilobyte. A number needs none of them.
func checkLocation(format, location string) error {
	switch {
	case len(location) > maxLocation:
		return fmt.Errorf("it has %d bytes; at most %d are allowed", len(location), maxLocation)
	case format == formatPrometheus && location != "":
		_, err := parseSelector(location)
		return err
	case format == formatJSON && multipath.MatchString(location):
		return errors.New("[ and { may stand neither first nor after a . or |, not even in quotes: there they may make new documents")
	case format == formatJSON && costly.MatchString(location):
		return errors.New("@pretty, @dig and @flatten with an argument may make documents that are much larger than the answer")
	case format == formatJSON && strings.Count(location, "@") > maxModifiers:
		return fmt.Errorf("it has %d modifiers, which begin with @; at most %d are allowed", strings.Count(location, "@"), maxModifiers)
	}
	return nil
}

// parseAPIQuery reads all but the thresholds.
func parseAPIQuery(m *metadata.Map, client *httpsource.Client, endpoints Endpoints) apiQuery {
	address := httpsource.ParseURL(m, apiURLKey, true)
	format, location := m.Text(formatKey), m.Text(valueLocationKey)
	if err := checkLocation(format, location); err != nil {
		m.Problem(valueLocationKey, err.Error())
	}
	service := parseService(m, address, endpoints)
	shown, mark := address.EscapedPath(), ""
	if address.RawQuery != "" {
		mark = "?#" + driver.Mark(address.RawQuery)
	}
	request := httpsource.Request{Server: httpsource.ParseAPIServer(m, address), Timeout: client.ParseTimeout(m)}
	request.Path = unique.Make(address.RequestURI())
	if format == formatPrometheus {
		request.Filter = seriesFilter(location)
		if s, err := parseSelector(location); err == nil && s.inexact {
			m.Warn("valueLocation: !=, =~ and !~ are treated as =, as in KEDA")
		}
	}
	if service != nil {
		shown += " (" + service.aggregation + " of endpoints)"
	}
	server := request.Server.Value()
	return apiQuery{
		request: request, format: format, location: location, service: service, maxBytes: client.MaxResponseBytes(),
		name: "metrics-api " + failure.OneLine(location) + " at " + server.Base + shown + mark,
		id:   fmt.Sprintf("metrics-api %s %s %s %s %v", format, location, shown, server.ID, request.Timeout),
	}
}

// decode accepts only status 200, as KEDA does.
func (q apiQuery) decode(a httpsource.Response) scaling.Outcome {
	if a.Status != http.StatusOK {
		return scaling.Outcome{Err: a.StatusError(nil)}
	}
	if q.tooComplex(a.Body) {
		return scaling.Outcome{Err: errors.New("the response has too many elements for this format and valueLocation; raise --source-max-response-bytes")}
	}
	value, err := find(q.format, a, q.location)
	if err != nil {
		return scaling.Outcome{Err: err}
	}
	return numberIn(value)
}

// tooComplex bounds the memory of parsers that allocate per element. It estimates the number
// of elements from the punctuation. A plain GJSON path allocates nothing.
func (q apiQuery) tooComplex(body []byte) bool {
	var bytesPerElement int64
	switch {
	case q.format == formatXML, q.format == formatYAML:
		bytesPerElement = 400
	case q.format == formatJSON && strings.ContainsAny(q.location, "@#"):
		bytesPerElement = 50
	default:
		return false
	}
	elements := len(body) / 16
	for _, c := range []byte(",:-?[{<=") {
		elements += bytes.Count(body, []byte{c})
	}
	return int64(elements)*bytesPerElement > q.maxBytes
}
