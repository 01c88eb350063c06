package hosted

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// These classify parameters for a query's name. The name is a state key, so changing them
// discards the scaling state of existing triggers.
var (
	// subjects are shown in the name.
	subjects = []string{"queueName", "queueURL", "topic", "stream"}
	// locations identify the server, although they may come from a Secret.
	locations = []string{"host", "port", "vhostName", "dbName", "awsRegion", "account", "accountID", "natsServerMonitoringEndpoint"}
	// tuning matches those that can be edited without changing the name.
	tuning = regexp.MustCompile(`^(activation.*|target.*|.*[tT]hreshold|value|queueLength|messageCount|timeout|podIdentity|identityOwner|source\..*)$`)
)

type query struct {
	*settings
	namespace string
}

type settings struct {
	request                   map[string]string
	name, detail, fingerprint string
	timeout                   time.Duration
}

// parseQuery also returns the default metric name.
func parseQuery(triggerType string, parameters []parameter, m *metadata.Map) (q query, metric string) {
	request, words := map[string]string{"type": triggerType}, []string{triggerType}
	var identity, tuned []string
	for _, p := range parameters {
		name, value := p.key.Name, m.Text(p.key)
		if value == "" {
			continue
		}
		if !utf8.ValidString(value) {
			m.Conflict("%s: binary values are not supported; use a text credential, such as a password or PEM", name)
		}
		request[p.field] = value
		switch {
		case slices.Contains(locations, name):
			identity = append(identity, name, withoutCredentials(value))
		case p.key.Secret:
		case tuning.MatchString(name):
			tuned = append(tuned, name, value)
		default:
			identity = append(identity, name, value)
			if slices.Contains(subjects, name) {
				subject := withoutCredentials(value)
				words = append(words, failure.OneLine(subject[strings.LastIndex(subject, "/")+1:]))
			}
		}
	}
	name := strings.Join(words, " ") + " #" + driver.Mark(identity...)
	return query{settings: &settings{
		request: request, name: name, detail: name + "/" + driver.Mark(tuned...),
		fingerprint: driver.Fingerprint(fmt.Sprintf("%q", request)),
	}}, strings.Join(words, "-")
}

func withoutCredentials(address string) string {
	address, _, _ = strings.Cut(address[strings.LastIndex(address, "@")+1:], "?")
	return address
}

// Server is distinct per trigger, so that a hung scaler delays no other.
func (q query) Server() string { return "scaler " + q.fingerprint + " in " + q.namespace }

// String names the query, such as "rabbitmq jobs #5f0c1e2a".
func (q query) String() string { return q.name }

// Asks changes with the thresholds too, because a cached value includes target and activity.
func (q query) Asks() string { return q.detail }

// ReadTimeout is the time that a read may take.
func (q query) ReadTimeout() time.Duration { return q.timeout }

// In keeps namespaces from sharing a scaler.
func (q query) In(s scaling.Scope) scaling.Query {
	q.namespace = s.Namespace
	return q
}
