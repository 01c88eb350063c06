package companion

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type responses map[string]string

func (responses) Siblings(_, _ string) ([]scaling.Sibling, error) {
	return []scaling.Sibling{{Metric: "jobs", Target: 5, Activation: 10}, {Metric: "lag", Target: 2, ValueType: true}}, nil
}

func (r responses) ReadSibling(ctx context.Context, _, _, metric string) (items []resource.Quantity, _ error) {
	switch r[metric] {
	case "fails":
		return nil, errors.New("down")
	case "hangs":
		<-ctx.Done()
		return nil, ctx.Err()
	}
	for item := range strings.FieldsSeq(r[metric]) {
		items = append(items, resource.MustParse(item))
	}
	return items, nil
}

func TestTheSiblingThatNeedsMostReplicasDecides(t *testing.T) {
	for _, tt := range []struct {
		jobs, lag     string
		replicas      int32
		needs         float64
		active, fails bool
	}{
		{jobs: "20 15", lag: "1", replicas: 4, needs: 7, active: true},
		{jobs: "20", lag: "3", replicas: 4, needs: 6, active: true},
		{jobs: "10", lag: "0", replicas: 4, needs: 2},
		{jobs: "20", lag: "fails", replicas: 4, fails: true},
		{jobs: "20", lag: "hangs", replicas: 4, fails: true},
		{jobs: "20", lag: "", replicas: 4, fails: true},
		{jobs: "20", lag: "hangs", needs: 4, active: true},
		{jobs: "0", lag: "fails", fails: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			start, q := time.Now(), query{scaling.Scope{Spec: tt.replicas, Idle: tt.replicas == 0}, time.Minute}
			outcomes, err := reader{responses{"jobs": tt.jobs, "lag": tt.lag}}.read(t.Context(), []query{q})
			if err != nil {
				t.Fatal(err)
			}
			got := outcomes[0]
			if tt.fails {
				if got.Err == nil || !strings.Contains(got.Err.Error(), "metric lag") {
					t.Errorf("%+v: got %+v", tt, got)
				}
			} else if got.Value/got.Target.Float() != tt.needs || got.Activity != scaling.ActivityOf(tt.active) || time.Since(start) > 0 {
				t.Errorf("%+v: got %+v after %v", tt, got, time.Since(start))
			}
		})
	}
}
