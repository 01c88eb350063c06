//go:build e2e

// Package native_test tests two metrics adapter processes with a real API server, HPA
// controller and Redis, without KEDA. The scenarios share one control plane and run in
// parallel, each with its own namespace and queue.
package native_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/internal/redistest/child"
	"github.com/dashpot-project/dashpot/test/e2e/cluster"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/podusage"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// crds is the path of the StabilizedMetric's definition.
const crds = "../../charts/dashpot/crds/dashpot.dev_stabilizedmetrics.yaml"

// environment is what all scenarios share. There can be only one API of external
// metrics in a cluster, and so there is one pair of adapters.
type environment struct {
	cluster  *cluster.Cluster
	usage    *podusage.Server
	program  string // path of the adapter's binary
	adapters *cluster.Adapters
	state    *redistest.Server // the adapters' own
	// testRabbitMQ starts the scaler host at this address, and fills its TLS directory.
	scalerHost, scalerHostTLS string
}

var env environment

func TestMain(m *testing.M) {
	scenario.Main(cluster.Options{WithoutKEDA: true}, []string{"adapter"}, func(ctx context.Context, c *cluster.Cluster, dir string) (int, error) {
		state, err := redistest.Launch() //nolint:contextcheck // a server's start is bounded by itself
		if err != nil {
			return 0, err
		}
		defer state.Close()
		env = environment{cluster: c, program: filepath.Join(dir, "adapter"), state: state}
		if env.usage, err = podusage.Serve(ctx, c); err != nil {
			return 0, err
		}
		defer env.usage.Close()
		port, err := child.FreePort()
		if err != nil {
			return 0, err
		}
		env.scalerHost, env.scalerHostTLS = fmt.Sprint("127.0.0.1:", port), dir
		env.adapters, err = c.StartAdapters(ctx, cluster.AdapterOptions{
			Program: env.program, Replicas: 2, CRDs: crds,
			Args: []string{"--redis-url=" + state.URL(), "--scaler-host=" + env.scalerHost, "--scaler-host-tls-dir=" + dir, scenario.RedisTimeout},
		})
		if err != nil {
			return 0, fmt.Errorf("start two adapters: %w", err)
		}
		return m.Run(), checkPermissions()
	})
}

// checkPermissions wants that the adapters were never refused anything: what they may
// do is what they need.
func checkPermissions() error {
	for i := range env.adapters.Count() {
		name := env.adapters.LogName(i)
		text, err := env.cluster.Logs(name)
		if err != nil {
			return err
		}
		for line := range strings.Lines(text) {
			if strings.Contains(line, "forbidden") {
				return fmt.Errorf("%s lacks a permission: %s", name, line)
			}
		}
	}
	return nil
}

// TestSync2s runs the scenarios that need a quick HPA controller, TestSync15s those
// that claim Kubernetes' default. Each first sets the controller's period.
func TestSync2s(t *testing.T) {
	scenarios := map[string]func(*testing.T){
		"0 to 8 to 0":                  testGlide,
		"a person scales to zero":      testZeroByHand,
		"the HPA forgets its zero":     testConditionLost,
		"percent-only HPA cannot wake": testCannotWake,
		"two targets on one metric":    testAmbiguousTarget,
		"unknown metric":               testUnknownMetric,
		"garbage beside a good metric": testGarbage,
		"JSON and protobuf":            testEncodings,
		"no data is an error":          testNoData,
		"status writes are limited":    testStatusRate,
		"objects made again":           testObjectsMadeAgain,
		"examples apply":               testExamplesApply,
		"the Redis example runs":       testExampleRuns,
		"CPU as a plain HPA":           testBesideNative,
		"CPU of three Deployments":     testThreeAsOne,
	}
	if scenario.Full() { // builds the scaler host
		scenarios["RabbitMQ"] = testRabbitMQ
	}
	runAll(t, 2*time.Second, scenarios)
}

// TestDisturbed runs the scenarios that ill-treat the adapters and their Redis, which
// everybody shares.
func TestDisturbed(t *testing.T) {
	runAll(t, 2*time.Second, map[string]func(*testing.T){
		"0 to 8 to 0, everything restarted":   testGlideDisturbed,
		"objects made again, adapters killed": testObjectsMadeAgainKilled,
	})
	t.Run("leader killed", testLeaderKilled)
	t.Run("HPA controller may not read", testForbidden)
}

func TestSync15s(t *testing.T) {
	scenarios := map[string]func(*testing.T){"random HPAs land where decided": testLanding}
	if scenario.Full() {
		scenarios["0 to 8 to 0"] = testGlide
		scenarios["a person scales to zero"] = testZeroByHand
		scenarios["the HPA forgets its zero"] = testConditionLost
	}
	runAll(t, 15*time.Second, scenarios)
}

func runAll(t *testing.T, sync time.Duration, scenarios map[string]func(*testing.T)) {
	if err := env.cluster.SetHPASync(t.Context(), sync); err != nil {
		t.Fatal(err)
	}
	hpaSync = sync
	scenario.Together(t, scenarios)
}

// hpaSync is the period of the HPA controller of the running scenarios.
var hpaSync time.Duration
