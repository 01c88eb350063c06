//go:build e2e

package native_test

import (
	"testing"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/dashpot-project/dashpot/internal/rabbittest"
	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

const rabbitMQManifest = `
apiVersion: v1
kind: Secret
metadata: {name: rabbitmq}
stringData: {host: "{{.}}"}
---
apiVersion: dashpot.dev/v1alpha1
kind: StabilizedMetric
metadata: {name: jobs}
spec:
  interval: 1
  cooldownPeriod: 3
  triggers:
  - type: rabbitmq
    metadata: {queueName: jobs, mode: QueueLength, value: "5"}
    secretRef: {name: rabbitmq}
  behavior: {` + jumpUp + ", " + jumpDown + "}"

// testRabbitMQ scales from zero and back, and checks that outages of the scaler host and of
// the broker hold the replica count for longer than the cooldown.
func testRabbitMQ(t *testing.T) {
	scalerhosttest.WriteCertificates(t, env.scalerHostTLS)
	host := scalerhosttest.Start(t, env.scalerHost, env.scalerHostTLS)
	broker := rabbittest.Start(t)
	broker.SetLength(t, jobs, 0)
	w := newWorkload(t, 1)
	w.manifest(rabbitMQManifest, broker.URL())
	w.scale(transparent())
	w.Await(0, time.Minute)
	r := w.Record()
	awaitFailure := func(text string) {
		w.awaitHPA(scenario.Worker, autoscalingv2.ScalingActive, corev1.ConditionFalse, "FailedGetExternalMetric", text)
	}

	broker.SetLength(t, jobs, 40)
	w.Await(8, time.Minute)
	host.Kill()
	broker.SetLength(t, jobs, 0)
	awaitFailure("the scaler host is unavailable")
	w.Steady(r, 5*hpaSync, 0, 8)

	scalerhosttest.Start(t, env.scalerHost, env.scalerHostTLS)
	w.Await(0, time.Minute)
	broker.SetLength(t, jobs, 40)
	w.Await(8, time.Minute)
	r = w.Record()
	broker.Stop()
	awaitFailure("connection to RabbitMQ")
	w.Steady(r, 5*hpaSync, 8)
}
