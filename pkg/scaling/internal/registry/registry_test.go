package registry

import (
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

func TestLargePoliciesUseMoreQuota(t *testing.T) {
	m := New(10, 6)
	ask := func(namespace, record string, places int, let bool) {
		t.Helper()
		name := Name{decision.Ref{Namespace: namespace}, record}
		err := m.Admit(name, places)
		if (err == nil) != let {
			t.Errorf("%s/%s, %d places: %v", namespace, record, places, err)
		}
		if err == nil {
			m.Put(&decision.Decision{Key: decision.Key{Ref: name.Ref, Record: record}}, places, &decision.Decision{}, time.Time{})
		}
	}
	ask("shop", "jobs", 7, false) // a namespace has 6
	ask("shop", "jobs", 6, true)
	ask("shop", "mails", 1, false)
	ask("bank", "jobs", 5, false) // 4 are left
	ask("bank", "jobs", 4, true)
	ask("bank", "jobs", 5, false) // nor may one that is known grow
	ask("bank", "jobs", 4, true)
	ask("shop", "jobs", 3, true) // but shrink, which makes room
	ask("shop", "jobs", 2, true)
	ask("farm", "jobs", 5, false)
	ask("farm", "jobs", 3, true)
	ask("farm", "jobs", 4, true)
	m.Evict(time.Time{}.Add(1))
	ask("mill", "jobs", 6, true)
	ask("yard", "jobs", 4, true)
	if len(m.namespaces) != 2 || m.used != 10 {
		t.Errorf("%d places are taken, by namespace %v; want 10 of two", m.used, m.namespaces)
	}
}

func TestConcurrentAdmissionsRespectLimit(t *testing.T) {
	for name, m := range map[string]*Registry{"of all": New(1, 0), "of a namespace": New(9, 1)} {
		for _, record := range []string{"jobs", "mails"} {
			if err := m.Admit(Name{Record: record}, 1); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		for _, record := range []string{"jobs", "mails", "jobs"} {
			if got := m.Put(&decision.Decision{Key: decision.Key{Record: record}}, 1, &decision.Decision{}, time.Time{}); got != (record == "jobs") {
				t.Errorf("%s: %s is remembered: %v", name, record, got)
			}
		}
		if err := m.Admit(Name{Record: "jobs"}, 1); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestUnobservedPolicyCannotOutgrowQuota(t *testing.T) {
	m := New(10, 0)
	for _, c := range []struct {
		places int
		err    error
		want   bool
	}{{6, decision.ErrUnobserved, false}, {5, decision.ErrUnobserved, true}, {6, decision.ErrUnobserved, false}, {5, decision.ErrUnobserved, true}, {4, decision.ErrUnobserved, true}, {6, nil, true}, {6, decision.ErrUnobserved, true}} {
		if got := m.Put(&decision.Decision{Key: decision.Key{Record: "jobs"}, Err: c.err}, c.places, &decision.Decision{}, time.Time{}); got != c.want {
			t.Errorf("%d places, %v: remembered: %v", c.places, c.err, got)
		}
	}
}

func TestDroppingUnknownPolicyKeepsQuota(t *testing.T) {
	m := New(10, 2)
	name := func(metric string) Name {
		return Name{decision.Ref{Kind: decision.KindScaledObject, Namespace: "shop", Name: "worker"}, metric}
	}
	for _, metric := range []string{"a", "b"} {
		m.Put(&decision.Decision{Key: decision.Key{Ref: name(metric).Ref, Target: "apps/Deployment/worker", Record: metric}}, 1, &decision.Decision{}, time.Time{})
	}
	m.Delete(name("c"))
	if err := m.Admit(name("d"), 1); err == nil {
		t.Error("a third policy in a namespace that has room for two")
	}
}

func TestUnobservedQuotaRoundsDown(t *testing.T) {
	m := New(3, 0)
	for i, record := range []string{"jobs", "mails"} {
		if got := m.Put(&decision.Decision{Key: decision.Key{Record: record}, Err: decision.ErrUnobserved}, 1, &decision.Decision{}, time.Time{}); got != (i == 0) {
			t.Errorf("stranger %d is remembered: %v", i+1, got)
		}
	}
	if n := len(m.Since(time.Time{})); n != 1 {
		t.Errorf("%d are remembered, want 1", n)
	}
}

func TestNamespaceLimitOfOneIsEnforced(t *testing.T) {
	m := New(10, 1)
	name := func(namespace, record string) Name { return Name{decision.Ref{Namespace: namespace}, record} }
	m.Put(&decision.Decision{Key: decision.Key{Ref: decision.Ref{Namespace: "shop"}, Record: "jobs"}}, 1, &decision.Decision{}, time.Time{})
	if err := m.Admit(name("shop", "jobs"), 1); err != nil {
		t.Errorf("the one that it has: %v", err)
	}
	if err := m.Admit(name("shop", "mails"), 1); err == nil {
		t.Error("another of the same namespace is let in")
	}
	if err := m.Admit(name("bank", "mails"), 1); err != nil {
		t.Errorf("another namespace's: %v", err)
	}
}
