package hosted

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

type values = map[string]string

// unreachable panics on a read: parsing must not need the host.
type unreachable struct{ Host }

func parser(host Host) policy.Parser {
	r := &driver.Registry{}
	Register(r, sourcetest.Config(), host)
	return policy.Parser{Sources: r}
}

var jobs = values{"source": "rabbitmq", "host": "amqp://bob:one@mq.shop/", "queueName": "jobs", "mode": "QueueLength", "value": "5"}

func TestDisabledHostNamesTheChartValue(t *testing.T) {
	p := parser(nil).Parse(jobs)
	if p.Invalid == nil || !strings.Contains(p.Invalid.Error(), "scalerHost.enabled=true") || p.Metric != "rabbitmq-jobs" || p.Target != 1000 {
		t.Errorf("got %+v", p)
	}
}

func TestSecretSuppliesOnlyTheTypesParameters(t *testing.T) {
	// The RabbitMQ operator's Secret has a host that is not a URL.
	p := parser(unreachable{}).ParseMetric("jobs", nil,
		[]values{{"type": "rabbitmq", "host": "amqps://mq.shop", "queueName": "jobs", "unsafeSsl": "true", "activationValu": "1"}},
		[]values{{"host": "mq", "password": "pw\n", "unrelated": "x"}})
	want := values{"type": "rabbitmq", "auth.host": "amqps://mq.shop", "auth.password": "pw", "metadata.queueName": "jobs", "metadata.unsafeSsl": "true"}
	if got := p.Triggers[0].Query.(query).request; p.Invalid != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v", got, p.Invalid)
	}
	if len(p.Warnings) != 1 || !strings.Contains(p.Warnings[0], "did you mean activationValue?") {
		t.Errorf("warnings: %q", p.Warnings)
	}
}

func TestScaledObjectSuppliesAuthenticationAndEnvironment(t *testing.T) {
	p := parser(unreachable{}).ParseWithAuth(
		values{"source": "rabbitmq", "hostFromEnv": "amqps://mq.shop", "unsafeSsl": "true", "scalerAddress": "dashpot:9090"},
		metadata.Auth{Params: values{"password": "pw", "tlsClientKey": "KEDA's"}})
	want := values{"type": "rabbitmq", "auth.host": "amqps://mq.shop", "auth.password": "pw"}
	if got := p.Triggers[0].Query.(query).request; p.Invalid != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v", got, p.Invalid)
	}
}

func TestEditsKeepStateUnlessTheQueueChanges(t *testing.T) {
	p := parser(unreachable{})
	before := p.Parse(jobs).Triggers[0]
	if got := before.Query.String(); got != "rabbitmq jobs #8a9071a3" {
		t.Errorf("the state key changed to %q", got)
	}
	for _, c := range []struct {
		edit                 values
		sameState, sameValue bool
	}{
		{values{"host": "amqp://bob:two@mq.shop/"}, true, true},
		{values{"password": "two"}, true, true},
		{values{"value": "6"}, true, false},
		{values{"activationValue": "6"}, true, false},
		{values{"host": "amqp://bob:one@mq.shop/other"}, false, false},
		{values{"mode": "MessageRate"}, false, false},
	} {
		after := p.Parse(sourcetest.Merge(jobs, c.edit)).Triggers[0]
		if (after.Query.String() == before.Query.String()) != c.sameState || (after.ReadingID() == before.ReadingID()) != c.sameValue ||
			after.Query.Server() == before.Query.Server() {
			t.Errorf("%v: %s became %s", c.edit, before.ReadingID(), after.ReadingID())
		}
	}
}

func TestShortHostNameGetsAdvice(t *testing.T) {
	for host, want := range map[string]bool{"mq": true, "mq.other": false} {
		if err := withAdvice(errors.New("lookup "+host+": no such host"), "shop"); strings.Contains(err.Error(), "use mq.shop") != want {
			t.Error(err)
		}
	}
}

func FuzzPasswordDoesNotAffectTheName(f *testing.F) {
	p := parser(unreachable{})
	want := p.Parse(jobs).Triggers[0].ReadingID()
	f.Add("a@b/c?d#")
	f.Fuzz(func(t *testing.T, password string) {
		edited := sourcetest.Merge(jobs, values{"host": "amqp://bob:" + password + "@mq.shop/", "password": password})
		if got := p.Parse(edited).Triggers[0].ReadingID(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}
