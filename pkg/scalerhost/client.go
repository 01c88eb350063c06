// Package scalerhost is the client of the scaler host, the optional program that runs KEDA's
// built-in scalers. The protocol is described in scalerhost/internal/host.
package scalerhost

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pb "github.com/kedacore/keda/v2/pkg/scalers/externalscaler"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Client implements source.ScalerHost. It is safe for concurrent use.
type Client struct {
	conn func() (*grpc.ClientConn, error)
}

// New returns a client that connects on first use. tlsDir holds tls.crt, tls.key and ca.crt,
// which are read for each connection: a problem with them fails only the hosted triggers.
func New(address, tlsDir string) *Client {
	return &Client{sync.OnceValues(func() (*grpc.ClientConn, error) { return connect(address, tlsDir) })}
}

func connect(address, tlsDir string) (*grpc.ClientConn, error) {
	retry := backoff.DefaultConfig
	retry.MaxDelay = 5 * time.Second // the default would prolong an outage by up to 2 minutes
	return grpc.NewClient("passthrough:///"+address,
		grpc.WithTransportCredentials(reloading{credentials.NewTLS(nil), tlsDir}),
		grpc.WithNoProxy(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: 10 * time.Second}),
		// A pod on a failed node does not close its connections.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 15 * time.Second, Timeout: 10 * time.Second, PermitWithoutStream: true}),
	)
}

// Close closes the connection.
func (c *Client) Close() {
	if conn, err := c.conn(); err == nil {
		_ = conn.Close()
	}
}

// Read returns a trigger's value, target and activity.
func (c *Client) Read(ctx context.Context, namespace string, trigger map[string]string) (scaling.Outcome, error) {
	conn, err := c.conn()
	if err != nil {
		return scaling.Outcome{}, fmt.Errorf("invalid --scaler-host: %w", err)
	}
	response, err := pb.NewExternalScalerClient(conn).GetMetrics(ctx, &pb.GetMetricsRequest{
		MetricName: "sample", ScaledObjectRef: &pb.ScaledObjectRef{Namespace: namespace, ScalerMetadata: trigger},
	})
	if err != nil {
		return scaling.Outcome{}, describe(status.Convert(err))
	}
	items := map[string]float64{}
	for _, item := range response.GetMetricValues() {
		items[item.GetMetricName()] = item.GetMetricValueFloat()
	}
	for _, name := range []string{"value", "target", "active"} {
		if _, ok := items[name]; !ok {
			return scaling.Outcome{}, fmt.Errorf("the response has no item %q; check that --scaler-host is the address of a scaler host", name)
		}
	}
	target, err := algorithm.NearestMilli(items["target"])
	if err != nil || target <= 0 {
		return scaling.Outcome{}, fmt.Errorf("the target %v is out of range; correct it in the trigger's metadata", items["target"])
	}
	return scaling.Outcome{Value: items["value"], Target: target, Activity: scaling.ActivityOf(items["active"] != 0)}, nil
}

func describe(s *status.Status) error {
	switch s.Code() {
	case codes.Unavailable:
		return fmt.Errorf("the scaler host is unavailable: %s; check its pods and its TLS Secret", s.Message())
	case codes.DeadlineExceeded:
		return errors.New("timed out; check the server, the scaler host and the chart value scalerHost.networkPolicy.egress, or raise --source-timeout")
	default:
		return errors.New(s.Message())
	}
}
