package prometheus

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/sourcetest"
)

func TestRedirectToAnotherHostDropsCredentials(t *testing.T) {
	target := sourcetest.Serve(t, func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(fmt.Sprint(r.Header), "hunter2") {
			t.Errorf("credentials were forwarded: %v", r.Header)
		}
		fmt.Fprint(w, vector(`"7"`))
	})
	origin := sourcetest.Serve(t, http.RedirectHandler(strings.Replace(target, "127.0.0.1", "localhost", 1), http.StatusFound).ServeHTTP)
	table := newTable(t)
	sourcetest.WantValue(t, table, promAt(t, table, origin, "hunter2", values{"authModes": "bearer", "token": "hunter2", "customHeaders": "X-Key=hunter2"}), 7)
}

func TestOAuthFromTriggerAuthentication(t *testing.T) {
	var issued atomic.Int32
	address := sourcetest.Serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch _, secret, _ := r.BasicAuth(); {
		case secret == "right" && r.FormValue("scope") == "a b" && r.FormValue("audience") == "metrics":
			issued.Add(1)
			fmt.Fprint(w, `{"access_token":"abc","expires_in":3600}`)
		case r.Header.Get("Authorization") == "Bearer abc":
			fmt.Fprint(w, vector(`"7"`))
		default:
			http.Error(w, "planted", http.StatusUnauthorized)
		}
	})
	table := newTable(t)
	with := func(secret string) scaling.Query {
		return sourcetest.QueryWithAuth(t, table, "prometheus", promql(values{"serverAddress": address}), values{
			"authModes": "oauth", "oauthTokenURI": address, "clientID": "me", "clientSecret": secret, "scope": "a, b", "endpointParams": "audience=metrics",
		})
	}
	for range 3 {
		sourcetest.WantValue(t, table, with("right"), 7)
	}
	if issued.Load() != 1 {
		t.Errorf("%d tokens were issued, want 1", issued.Load())
	}
	sourcetest.WantStableError(t, table, with("wrong"), "cannot get an OAuth token: status 401; check oauthTokenURI")
}
