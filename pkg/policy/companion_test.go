package policy_test

import (
	"strings"
	"testing"
)

func TestCompanionKeys(t *testing.T) {
	for _, tt := range []struct {
		keys            values
		suffix, warning string
	}{
		{},
		{keys: values{"shadow": "true"}},
		{keys: values{"metricName": "trial"}, suffix: "-trial"},
		{keys: values{"behavior": "scaleDown: {stabilizationWindowSeconds: 60}", "cooldownPeriod": "60"}},
		{keys: values{"behavior": "scaleUp: {stabilizationWindowSeconds: 60}"}, warning: "behavior.scaleUp"},
		{keys: values{"behavior": "{}", "minReplicaCount": "3"}, warning: "minReplicaCount"},
		{keys: values{"fallback": "{after: 60, replicas: 3}"}, warning: "fallback"},
	} {
		p := good(t, with(values{"source": "scaledobject"}, tt.keys))
		if !p.Companion || p.Metric != "dashpot-companion"+tt.suffix || p.Record != p.Metric || p.Target != 1000 {
			t.Errorf("%v: got %+v", tt.keys, p)
		}
		if p.Min != nil || p.Fallback != nil || p.Stabilised() && p.Behavior.ScaleUp.Window != 0 {
			t.Errorf("%v: an ignored key has an effect: %+v", tt.keys, p)
		}
		if key, _, _ := strings.Cut(strings.Join(p.Warnings, "\n"), ":"); key != tt.warning {
			t.Errorf("%v: warnings %q, want one about %q", tt.keys, p.Warnings, tt.warning)
		}
	}
}

func TestStabilizedMetricRejectsCompanion(t *testing.T) {
	p := newParser(t).ParseMetric("jobs", nil, []values{{"type": "scaledobject"}}, []values{nil})
	if p.Invalid == nil || !strings.Contains(p.Invalid.Error(), "use external-metric") {
		t.Errorf("got %v", p.Invalid)
	}
}
