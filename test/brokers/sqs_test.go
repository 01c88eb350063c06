package brokers

import (
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/Admiral-Piett/goaws/app/router"

	"github.com/dashpot-project/dashpot/internal/scalerhosttest"
)

// newQueue creates an SQS queue on goaws. The function sends a message to it.
func newQueue(t *testing.T) (r *rig, send func()) {
	server := httptest.NewServer(router.New())
	t.Cleanup(server.Close)
	call := func(form url.Values) {
		response, err := http.PostForm(server.URL, form)
		check(t, err)
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Fatalf("%v: %s", form, response.Status)
		}
	}
	name := rand.Text() // goaws keeps its queues in a global
	queue := server.URL + "/100010001000/" + name
	call(url.Values{"Action": {"CreateQueue"}, "QueueName": {name}})
	r = newRig(t,
		values{"type": "aws-sqs-queue", "awsEndpoint": server.URL, "queueURL": queue, "awsRegion": "eu-west-1", "queueLength": "3"},
		values{"awsAccessKeyID": "dummy-id", "awsSecretAccessKey": "dummy-key"})
	return r, func() { call(url.Values{"Action": {"SendMessage"}, "QueueUrl": {queue}, "MessageBody": {"job"}}) }
}

func TestSQS(t *testing.T) {
	r, send := newQueue(t)
	r.await(0, 3, false)
	for range 7 {
		send()
	}
	r.await(7, 3, true)
	r.metadata["queueURL"] += "-missing"
	r.expectError("GetQueueAttributes")
}

func TestRestartAndCertificateRotation(t *testing.T) {
	r, _ := newQueue(t)
	r.await(0, 3, false)
	r.host.Kill()
	r.expectError("the scaler host is unavailable")
	scalerhosttest.WriteCertificates(t, r.tlsDir)
	scalerhosttest.Start(t, r.address, r.tlsDir)
	r.await(0, 3, false)

	scalerhosttest.WriteCertificates(t, r.tlsDir)
	r.connect(r.tlsDir)
	r.await(0, 3, false)

	// This client trusts the host, but has a certificate of another CA.
	other := t.TempDir()
	scalerhosttest.WriteCertificates(t, other)
	ca, err := os.ReadFile(filepath.Join(r.tlsDir, "ca.crt"))
	check(t, err)
	check(t, os.WriteFile(filepath.Join(other, "ca.crt"), ca, 0o600))
	r.connect(other)
	r.expectError("TLS Secret")
}
