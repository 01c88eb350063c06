package fetch

import (
	"testing"
	"time"
)

func TestFailedReadIsReportedOnce(t *testing.T) {
	h := History{Unreported: 2}
	for i, ask := range []struct {
		at   time.Duration
		told bool
	}{{1, false}, {3, false}, {2, true}, {2, false}, {1, false}, {0, false}} {
		if told := h.Report(ask.at); told != ask.told {
			t.Errorf("question %d, of the read at %v: told %v", i+1, ask.at, told)
		}
	}
}
