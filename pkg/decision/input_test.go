package decision

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestIncompleteInputIsAnError(t *testing.T) {
	for field, change := range map[string]change{
		"Policy":   func(in *Input) { in.Policy = nil },
		"Query":    func(in *Input) { in.Policy.Triggers[0].Query = nil },
		"Target":   func(in *Input) { in.Policy.Triggers[0].Target = 0 },
		"ScaleUp":  func(in *Input) { in.Policy.Behavior.ScaleUp = algorithm.Rules{} },
		"Outcomes": both(beside(1), fresh(1)),
		"Bounds":   bounded(0, 0),
	} {
		in := ordinary()
		change(&in)
		r := Step(in)
		if !errors.Is(r.Decision.Err, ErrBadInput) || !strings.Contains(Explain(r.Decision).Error, field) || r.Changed || !reflect.DeepEqual(r.Record, in.Record) {
			t.Errorf("%s: error %v, changed %v", field, r.Decision.Err, r.Changed)
		}
	}
}
