package brokers

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func TestKafka(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "jobs"), kfake.EnableSASL(), kfake.Superuser("PLAIN", "shop", "for-tests"))
	check(t, err)
	defer cluster.Close()
	address := cluster.ListenAddrs()[0]
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.SASL(plain.Auth{User: "shop", Pass: "for-tests"}.AsMechanism()))
	check(t, err)
	defer client.Close()
	for range 30 {
		check(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "jobs", Value: []byte("job")}).FirstErr())
	}

	r := newRig(t,
		values{"type": "kafka", "bootstrapServers": address, "topic": "jobs", "consumerGroup": "worker", "lagThreshold": "20", "sasl": "plaintext"},
		values{"username": "shop", "password": "for-tests"})
	for _, committed := range []int64{13, 30} {
		var offsets kadm.Offsets
		offsets.AddOffset("jobs", 0, committed, -1)
		check(t, kadm.NewClient(client).CommitAllOffsets(t.Context(), "worker", offsets))
		r.await(float64(30-committed), 20, committed < 30)
	}
	r.secret["password"] = wrongPassword
	r.expectError("kafka client")
}
