//go:build e2e

// Package e2e tests two scaler processes with a real API server, HPA controller, KEDA and
// Redis. The scenarios share one control plane and run in parallel, each with its own
// namespace and queue.
package e2e

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/test/e2e/cluster"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/podusage"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// environment is what all scenarios share.
type environment struct {
	cluster *cluster.Cluster
	usage   *podusage.Server
	scaler  string // path of the scaler's binary
	pair    *pair
}

// pair is two replicas of the scaler over one Redis.
type pair struct {
	*cluster.Scalers
	state *redistest.Server
}

var env environment

func TestMain(m *testing.M) {
	scenario.Main(cluster.Options{}, []string{"scaler"}, func(ctx context.Context, c *cluster.Cluster, dir string) (int, error) {
		usage, err := podusage.Serve(ctx, c)
		if err != nil {
			return 0, err
		}
		defer usage.Close()
		env = environment{cluster: c, usage: usage, scaler: filepath.Join(dir, "scaler")}
		if env.pair, err = startPair(ctx); err != nil {
			return 0, err
		}
		defer env.pair.stop()
		return m.Run(), nil
	})
}

// startPair starts a Redis for the shared state and two scaler replicas.
func startPair(ctx context.Context) (*pair, error) {
	state, err := redistest.Launch() //nolint:contextcheck // a server's start is bounded by itself
	if err != nil {
		return nil, err
	}
	p := &pair{state: state}
	p.Scalers, err = env.cluster.StartScalers(ctx, env.scaler, 2, func(_ int, grpcAddr, httpAddr string) []string {
		return []string{
			"--grpc-address=" + grpcAddr, "--http-address=" + httpAddr, "--redis-url=" + state.URL(), scenario.RedisTimeout,
			"--kubeconfig=" + env.cluster.Kubeconfig(), "--observe=on",
		}
	})
	if err != nil {
		state.Stop()
		return nil, fmt.Errorf("start two scalers: %w", err)
	}
	return p, nil
}

func (p *pair) stop() {
	p.Stop()
	p.state.Stop()
}

// ownPair is a pair for a scenario that ill-treats it.
func ownPair(t *testing.T) *pair {
	t.Helper()
	p, err := startPair(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.stop)
	return p
}

// killBoth kills both replicas at once and starts them again a second later.
func (p *pair) killBoth(t *testing.T) {
	t.Helper()
	p.Kill(0)
	p.Kill(1)
	time.Sleep(time.Second)
	for i := range 2 {
		if err := p.Restart(t.Context(), i); err != nil {
			t.Fatal(err)
		}
	}
}

func TestScenarios(t *testing.T) {
	scenarios := map[string]func(*testing.T){
		"push activates between polls":   testPushActivates,
		"pass-through as KEDA's own":     testPassThroughAsKEDA,
		"exact count and both cooldowns": testExactCount,
		"one pod per 15s":                testOnePodPer15s,
		"examples apply":                 testExamplesApply,
		"bounds within the tolerance":    testBoundsWithinTolerance,
		"parity: TriggerAuthentication":  asKEDA(testTriggerAuthentication),
		"parity: metricType Value":       asKEDA(testMetricTypeValue),
		"parity: ScaledJob":              asKEDA(testScaledJob),
	}
	if env.cluster.Binaries.Oldest {
		runAll(t, 2*time.Second, scenarios)
		return
	}
	maps.Copy(scenarios, map[string]func(*testing.T){
		"one pod per 15s, replicas killed":   testOnePodPer15sKilled,
		"dip inside the window":              testDip,
		"dip inside the window, killed":      testDipKilled,
		"source hangs, polled every second":  testSourceHangs,
		"bad metadata at 0":                  testBadMetadataAtZero,
		"bad metadata at 4":                  testBadMetadataAtFour,
		"two triggers, listLength edited":    testTwoTriggersEdited,
		"pass-through and stabilised":        testModesSwitched,
		"new object over running pods":       testAdopted,
		"FLUSHALL wakes nothing":             testFlushAll,
		"objects made again":                 testObjectsMadeAgain,
		"objects made again, scalers killed": testObjectsMadeAgainKilled,
		"explain: holds, and the past":       testExplainHolds,
		"explain: a scale-down":              testExplainScaleDown,
		"explain: outside Dashpot":           testExplainOutside,
		"two prometheus queries":             testTwoPromQueries,
		"companion":                          testCompanion,
		"planted secrets":                    testPlantedSecrets,
		"a password that changes":            testPasswordChanges,
		"mutual TLS":                         testMutualTLS,
		"command line":                       testCommandLine,
		"simulate":                           testSimulate,
		"job queue":                          testJobQueue,
		"certificates rotate":                testRotation,
		"parity: fallback":                   asKEDA(testFallback),
		"parity: read-only Redis user":       asKEDA(testReadOnlyUser),
		"parity: 4-second source":            asKEDA(testSlowSource),
	})
	runAll(t, 2*time.Second, scenarios)
	if scenario.Full() {
		runAll(t, 15*time.Second, map[string]func(*testing.T){
			"one pod per 15s":            testOnePodPer15s,
			"source hangs":               testSourceHangs,
			"pass-through as KEDA's own": testPassThroughAsKEDA,
		})
	}
}

// TestTriggerKeys creates some 300 ScaledObjects, so it runs after the scenarios, whose
// replica histories depend on a responsive API server.
func TestTriggerKeys(t *testing.T) {
	runAll(t, 4*time.Second, map[string]func(*testing.T){
		"prometheus as KEDA's own":     testPrometheusAsKEDA,
		"metrics-api as KEDA's own":    testMetricsAPIAsKEDA,
		"cron as KEDA's own":           testCronAsKEDA,
		"cpu and memory as KEDA's own": testUsageAsKEDA,
	})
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
