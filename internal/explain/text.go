package explain

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// demand says how many replicas the deciding trigger needs.
func (s *situation) demand() string {
	if _, target, ok := s.usage(); ok {
		return fmt.Sprintf("a metric value of %s at a target of %s needs %s", number(s.Readings[s.Decider].Value), number(target), replicas(s.exact()))
	}
	return "the trigger needs " + replicas(max(0, s.Desired))
}

// setting names a field of the ScaledObject, or of a plain HPA.
func (s *situation) setting(keda, hpa string) string {
	if s.native() {
		return hpa + " of the HPA"
	}
	return keda + " of the ScaledObject"
}

// clock formats a time, with the date unless it is close.
func (s *situation) clock(t time.Time) string {
	if t.Sub(s.now).Abs() < 12*time.Hour {
		return t.In(s.loc).Format(time.TimeOnly)
	}
	return t.In(s.loc).Format(time.DateTime)
}

// clause makes an error message part of a sentence.
func clause(message string) string {
	return strings.TrimRight(strings.ReplaceAll(message, decision.ErrNotRead.Error()+": ", ""), ".")
}

func replicas(n int32) string {
	if n == 1 {
		return "1 replica"
	}
	return fmt.Sprintf("%d replicas", n)
}

// number rounds to the thousandths that the HPA computes with, unless that would give 0.
func number(value float64) string {
	if value != 0 && value < 0.001 {
		return strconv.FormatFloat(value, 'g', 2, 64)
	}
	return strconv.FormatFloat(math.Round(value*1000)/1000, 'f', -1, 64)
}

func percent(ratio float64) string { return number(math.Round(ratio*1000)/10) + "%" }
