// Package brokers tests the hosted trigger types through Dashpot's parser and the real scaler
// host. It is a separate module, so that its servers are not dependencies of Dashpot.
package brokers

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest/child"
	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scalerhost"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source"
)

type values = map[string]string

// rig reads one trigger of a StabilizedMetric. Tests edit its metadata and Secret.
type rig struct {
	t                *testing.T
	metadata, secret values
	address, tlsDir  string
	host             *child.Process
	table            *source.Table
}

func newRig(t *testing.T, metadata, secret values) *rig {
	r := &rig{t: t, metadata: metadata, secret: secret, address: "127.0.0.1:" + freePort(t), tlsDir: t.TempDir()}
	scalerhosttest.WriteCertificates(t, r.tlsDir)
	r.host = scalerhosttest.Start(t, r.address, r.tlsDir)
	r.connect(r.tlsDir)
	return r
}

func (r *rig) connect(tlsDir string) {
	r.table = source.New(source.Options{ScalerHost: scalerhost.New(r.address, tlsDir), Timeout: time.Minute})
	r.t.Cleanup(r.table.Close)
}

func (r *rig) read() scaling.Outcome {
	r.t.Helper()
	p := policy.Parser{Sources: r.table}.ParseMetric("jobs", nil, []values{r.metadata}, []values{r.secret})
	if p.Invalid != nil || len(p.Warnings) > 0 {
		r.t.Fatal(p.Invalid, p.Warnings)
	}
	return r.table.Read(r.t.Context(), p.Queries(scaling.Ref{Namespace: "shop"}, &scaling.Observation{}))[0]
}

// await retries, because servers start and count messages asynchronously.
func (r *rig) await(value, target float64, active bool) {
	r.t.Helper()
	var got scaling.Outcome
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		got = r.read()
		if got.Err == nil && got.Value == value && got.Target.Float() == target && got.Activity == scaling.ActivityOf(active) {
			return
		}
	}
	r.t.Fatalf("got %+v; want value %v, target %v, active %v", got, value, target, active)
}

// wrongPassword must never appear in an error.
const wrongPassword = "hunter2"

func (r *rig) expectError(text string) {
	r.t.Helper()
	got := r.read()
	if got.Err == nil || !strings.Contains(got.Err.Error(), text) || strings.Contains(got.Err.Error(), wrongPassword) {
		r.t.Errorf("got %+v; want an error with %q and no password", got, text)
	}
	r.t.Log(got.Err)
}

func freePort(t *testing.T) string {
	port, err := child.FreePort()
	check(t, err)
	return strconv.Itoa(port)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
