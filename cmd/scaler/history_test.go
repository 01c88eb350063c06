package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/internal/explain"
)

// awaitHistory waits until the store has the worker's decision.
func (s *scaler) awaitHistory() {
	s.t.Helper()
	until(s.t, "the decision is in the history", func() bool {
		var list explain.List
		_, body := s.request("GET", "/v1/workloads")
		return json.Unmarshal([]byte(body), &list) == nil && list.Total == 1 && list.Notice == ""
	})
	s.want("GET", "/v1/workloads/shop/worker/history", http.StatusOK, `"samples"`)
}

func TestHistoryOutlivesThePod(t *testing.T) {
	t.Parallel()
	server, jobs := queue(t)
	push(t, jobs, 37)
	first := startScaler(t, "--redis-url="+server.URL())
	ask(t, first.client(), worker(server, "behavior", unlimited, "maxReplicaCount", "6"))
	first.awaitHistory()
	_, want := first.request("GET", "/v1/workloads/shop/worker")
	first.end()

	second := startScaler(t, "--redis-url="+server.URL())
	second.client()
	if _, got := second.request("GET", "/v1/workloads/shop/worker"); got != want || !strings.Contains(got, "needs 8 replicas, but the maximum is 6") {
		t.Errorf("the new pod explains\n%s\nwant the maximum, as the old pod did:\n%s", got, want)
	}
	second.want("GET", "/ui/shop/worker", http.StatusOK, "the maximum is 6")
	second.want("GET", "/", http.StatusOK, "/ui/shop/worker")
	for path, want := range map[string]struct {
		status int
		text   string
	}{
		"/v1/workloads?search=JOBS+shop":                         {http.StatusOK, `"total": 1`},
		"/v1/workloads?namespace=other":                          {http.StatusOK, `"workloads": []`},
		"/v1/workloads?limit=-1":                                 {http.StatusBadRequest, "parameter limit"},
		"/v1/workloads/shop/other":                               {http.StatusNotFound, "check the namespace"},
		"/v1/workloads/shop/worker?kind=StabilizedMetric":        {http.StatusNotFound, "no decision found"},
		"/v1/workloads/shop/worker?kind=Deployment":              {http.StatusBadRequest, "parameter kind"},
		"/v1/workloads/shop/worker?at=2001-01-01T00:00:00+02:00": {http.StatusNotFound, "at 2000-12-31 22:00:00: its history starts at"},
		"/v1/workloads/shop/worker?at=yesterday":                 {http.StatusBadRequest, "parameter at"},
		"/v1/workloads/shop/worker?tz=Berlin":                    {http.StatusBadRequest, "parameter tz"},
	} {
		second.want("GET", path, want.status, want.text)
	}
}

func TestScalingWorksWithoutHistory(t *testing.T) {
	t.Parallel()
	for notice, flags := range map[string][]string{"grant +hgetall": nil, "--history is 0": {"--history=0"}} {
		server, admin := queue(t)
		setUser(t, admin, "dashpot", aclUser(t, "dashpot")...)
		push(t, admin, 37)
		s := startScaler(t, append(flags, "--redis-url=redis://dashpot:secret@"+server.Addr())...)
		client := s.client()
		until(t, "the notice says "+notice, func() bool {
			if _, value := ask(t, client, worker(server, "behavior", unlimited, "maxReplicaCount", "20")); value != 8 {
				t.Errorf("sends %v; want 8", value)
			}
			_, body := s.request("GET", "/v1/workloads/shop/worker")
			return strings.Contains(body, notice) && strings.Contains(body, `"decided": 8`)
		})
		s.end()
		if keys := admin.Keys(t.Context(), "dashpot:*").Val(); len(keys) != 1 {
			t.Errorf("keys %v; want only the scaling state", keys)
		}
	}
}

func TestDecisionsFlagCoversHistory(t *testing.T) {
	t.Parallel()
	s := startScaler(t, "--decisions=off")
	s.client()
	for _, path := range []string{"/v1/workloads", "/v1/workloads/shop/worker", "/v1/workloads/shop/worker/history", "/ui/", "/ui/shop/worker"} {
		s.want("GET", path, http.StatusForbidden, "--decisions is off")
	}
}
