package externalscaler

import (
	"math"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// KEDA before 2.17 reads only the integer fields of a response. Later versions prefer the
// floats. The HPA rounds value/target up, so with a whole target, rounding the value up
// first gives the same count, except at the edge of the HPA's tolerance.

func roundUp(m algorithm.Milli) int64 {
	whole := int64(m / 1000)
	if m%1000 > 0 {
		whole++
	}
	return whole
}

// integerValue is a value for an HPA whose target was rounded up. With a cluster, the
// evaluator has observed that HPA and has already converted the value.
func (s *Service) integerValue(value, target algorithm.Milli) int64 {
	if s.metrics != nil || target%1000 == 0 {
		return roundUp(value)
	}
	return int64(min(math.Ceil(float64(value)*float64(roundUp(target))/float64(target)), algorithm.MaxMilli.Float()))
}
