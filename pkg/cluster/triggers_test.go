package cluster

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
)

const (
	jobsList   = `listName: jobs, address: "ADDRESS"`
	namedAuth  = "name: auth"
	fromSecret = "secretTargetRef: [{parameter: password, name: queue, key: pass}]"
	fromConfig = "\nconfigMapTargetRef: [{parameter: address, name: queue, key: server}]"
)

var errForbidden = apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("RBAC"))

func TestTriggerAuthentication(t *testing.T) {
	const (
		clusterAuth = "name: auth, kind: ClusterTriggerAuthentication"
		ownPassword = jobsList + ", password: hunter2"
		forMTLS     = "secretTargetRef: [{parameter: tlsClientKey, name: queue, key: pass}]"
	)
	q := startQueue(t)
	// A case without wantErr reads 12.
	for name, test := range map[string]struct{ kind, auth, ref, metadata, forbidden, wantErr string }{
		"password in a Secret":          {auth: fromSecret},
		"address in a ConfigMap":        {auth: fromSecret + fromConfig, metadata: "listName: jobs"},
		"env from a Secret key":         {auth: "env: [{parameter: password, name: PASS}]"},
		"envFrom":                       {auth: "env: [{parameter: password, name: Q_pass}, {parameter: address, name: server}]", metadata: "listName: jobs"},
		"dependent env needs no Secret": {auth: "env: [{parameter: password, name: JOINED}]", forbidden: "secrets"},
		"env of a named container":      {auth: "env: [{parameter: password, name: HALF, containerName: sidecar}]"},
		"env of a ScaledJob":            {kind: "ScaledJob", auth: "env: [{parameter: password, name: PASS}]", forbidden: "deployments"},
		"a Secret overrides env":        {auth: fromSecret + "\nenv: [{parameter: password, name: HALF}]"},
		"cluster scope":                 {auth: strings.Replace(fromSecret, "queue", "global", 1), ref: clusterAuth},
		"mTLS only, without Secrets":    {auth: forMTLS, metadata: ownPassword, forbidden: "secrets"},
		"mTLS only, with older RBAC":    {auth: forMTLS, metadata: ownPassword, forbidden: "*"},
		"mTLS from Vault":               {auth: fromSecret + "\nhashiCorpVault: {secrets: [{parameter: caCert}]}"},
		"leftover reference":            {auth: fromSecret, metadata: ownPassword, forbidden: "secrets"},

		"Secret forbidden":                {auth: fromSecret, forbidden: "secrets", wantErr: "add shop to the chart value rbac.secretNamespaces"},
		"reference forbidden":             {auth: fromSecret, forbidden: "*", wantErr: "get on triggerauthentications.keda.sh"},
		"Secret outside KEDA's namespace": {auth: fromSecret, ref: clusterAuth, wantErr: "Secret keda/queue not found"},
		"missing key":                     {auth: strings.Replace(fromSecret, "key: pass", "key: typo", 1), wantErr: `key "typo" not found`},
		"missing address":                 {auth: fromSecret, metadata: "listName: jobs", wantErr: "address"},
		"wrong password":                  {auth: "env: [{parameter: password, name: HALF}]", wantErr: "password"},
		"password used as address":        {auth: "env: [{parameter: address, name: PASS}]", metadata: "listName: jobs", wantErr: "address"},
		"Vault":                           {auth: "hashiCorpVault: {secrets: [{parameter: password}]}", wantErr: "hashiCorpVault is not supported"},
		"pod identity":                    {auth: "podIdentity: {provider: aws}", wantErr: "podIdentity is not supported"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				metadata := cmp.Or(test.metadata, jobsList)
				s := newScaler(t, q, cmp.Or(test.kind, "ScaledObject"), test.auth, redisTrigger(metadata, cmp.Or(test.ref, namedAuth)))
				s.failGets(test.forbidden, errForbidden)
				if test.wantErr != "" {
					s.want(metadata, test.wantErr, `TriggerAuthentication "auth"`)
					return
				}
				s.want(metadata, "value 12")
				spec, _ := s.service.GetMetricSpec(t.Context(), s.request(metadata))
				if got := spec.GetMetricSpecs()[0]; got.GetMetricName() != "redis-jobs" || got.GetTargetSizeFloat() != 5 {
					t.Errorf("metric spec %v", got)
				}
			})
		})
	}
}

func TestRequestCannotRedirectCredentials(t *testing.T) {
	q := startQueue(t)
	other := startQueue(t)
	other.do(t, "DEL jobs", "CONFIG RESETSTAT")
	elsewhere := strconv.Quote(other.Options().Addr)
	synctest.Test(t, func(t *testing.T) {
		s := newScaler(t, q, "ScaledObject", fromSecret, redisTrigger(jobsList, namedAuth))
		for _, changed := range []string{"listName: jobs, address: " + elsewhere, "listName: jobs", jobsList + ", hostFromEnv: localhost"} {
			s.want(changed, "matches no trigger")
		}
		if n := s.secretReads(); n != 0 {
			t.Errorf("%d Secret reads for requests that match no trigger", n)
		}
		s = newScaler(t, q, "ScaledObject", fromSecret, redisTrigger("listName: jobs, addressFromEnv: SERVER", namedAuth))
		s.want("listName: jobs, addressFromEnv: "+elsewhere, "value 12")
	})
	if stats := other.Info(t.Context(), "stats").Val(); !strings.Contains(stats, "total_connections_received:0") {
		t.Errorf("the server named in the request was contacted:\n%s", stats)
	}
}

func TestCredentialsFollowRotationAndRevocation(t *testing.T) {
	q := startQueue(t)
	synctest.Test(t, func(t *testing.T) {
		s := newScaler(t, q, "ScaledObject", fromSecret, redisTrigger(jobsList, namedAuth))
		s.setPassword("old")
		s.want(jobsList, "password")
		s.setPassword("hunter2")
		for range 5 {
			clustertest.Advance(10 * time.Second)
			s.want(jobsList, "value 12")
		}
		if n := s.secretReads(); n != 2 {
			t.Errorf("%d Secret reads, want the first and one after the failure", n)
		}
		s.failGets("*", apierrors.NewServiceUnavailable("outage"))
		clustertest.Advance(10 * time.Minute)
		s.want(jobsList, "value 12")

		s = newScaler(t, q, "ScaledObject", fromSecret, redisTrigger(jobsList, namedAuth))
		s.want(jobsList, "value 12")
		s.failGets("secrets", errForbidden)
		clustertest.Advance(time.Minute)
		s.want(jobsList, "rbac.secretNamespaces")
	})
}

func TestPushStreamUsesCredentialsUntilTheyChange(t *testing.T) {
	q := startQueue(t)
	synctest.Test(t, func(t *testing.T) {
		s := newScaler(t, q, "ScaledObject", fromSecret, redisTrigger(jobsList, namedAuth))
		stream, ended := &pushStream{t: t}, make(chan error, 1)
		go func() { ended <- s.service.StreamIsActive(s.request(jobsList), stream) }()
		clustertest.Advance(90 * time.Second)
		if stream.sent.Load() == 0 || len(ended) != 0 {
			t.Fatalf("%d activations, %d ended streams", stream.sent.Load(), len(ended))
		}
		s.setPassword("rotated")
		clustertest.Advance(70 * time.Second)
		if len(ended) == 0 || <-ended != nil {
			t.Error("the stream did not end cleanly after the rotation")
		}
	})
}

func TestSimilarTriggersAreToldApart(t *testing.T) {
	q := startQueue(t)
	synctest.Test(t, func(t *testing.T) {
		s := newScaler(t, q, "ScaledObject", fromSecret+fromConfig, redisTrigger("listNameFromEnv: JOBS", namedAuth), redisTrigger("listNameFromEnv: MAILS", namedAuth))
		s.want("listNameFromEnv: jobs", "value 12")
		s.want("listNameFromEnv: mails", "value 7")
		s = newScaler(t, q, "ScaledObject", fromSecret, redisTrigger(jobsList, namedAuth), redisTrigger(jobsList, "name: other"))
		s.want(jobsList, "give each a different metricName")
	})
}

// The first trigger keeps the state key that it has when it is alone.
func TestTriggersWithOneMetricNameHaveSeparateState(t *testing.T) {
	const list = `address: "ADDRESS", password: hunter2, metricName: leftover, listName: `
	q := startQueue(t)
	synctest.Test(t, func(t *testing.T) {
		s := newScaler(t, q, "ScaledObject", "{}", redisTrigger(list+"jobs", ""), redisTrigger(list+"mails", ""))
		s.want(list+"mails", "value 7")
		s.want(list+"jobs", "value 12")
		var keys []string
		for _, d := range s.evaluator.Current() {
			keys = append(keys, d.Key.Record)
		}
		slices.Sort(keys)
		if want := []string{"leftover", "leftover/redis list mails at " + s.address + "/0"}; !slices.Equal(keys, want) {
			t.Errorf("state keys %q, want %q", keys, want)
		}
	})
}
