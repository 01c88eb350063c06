package brokers

import (
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/internal/rabbittest"
)

func TestRabbitMQ(t *testing.T) {
	t.Parallel()
	broker := rabbittest.Start(t)
	r := newRig(t, values{"type": "rabbitmq", "queueName": "jobs", "mode": "QueueLength", "value": "2.5", "activationValue": "3"}, values{"host": broker.URL()})
	r.expectError("no queue 'jobs'")
	for _, length := range []int{37, 3, 0} {
		broker.SetLength(t, "jobs", length)
		r.await(float64(length), 2.5, length > 3)
	}

	r.secret["host"] = strings.Replace(broker.URL(), rabbittest.Password, wrongPassword+"/x", 1)
	r.expectError("invalid port")
	r.secret["host"] = strings.Replace(broker.URL(), rabbittest.Password, wrongPassword, 1)
	r.expectError("403")
	r.secret["username"], r.secret["password"] = rabbittest.User, rabbittest.Password
	r.await(0, 2.5, false)

	broker.Stop()
	r.expectError("connection refused")
}
