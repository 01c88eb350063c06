package simulate

import (
	"math"
	"math/bits"
	"time"
)

// histogram gives percentiles in constant memory. They are at most 1% too high.
type histogram struct {
	total   int
	buckets []bucket
}

type bucket struct {
	count   int
	longest time.Duration
}

func (h *histogram) add(d time.Duration) {
	const precision = 7 // bits after the leading one
	n := uint64(max(d, 0))
	shift := max(0, bits.Len64(n)-precision-1)
	i := shift<<precision + int(n>>shift) //nolint:gosec // 8 bits
	if i >= len(h.buckets) {
		h.buckets = append(h.buckets, make([]bucket, i+1-len(h.buckets))...)
	}
	h.total++
	h.buckets[i].count++
	h.buckets[i].longest = max(h.buckets[i].longest, d)
}

// percentile returns a duration that this share of the values does not exceed.
func (h *histogram) percentile(share float64) time.Duration {
	rank := int(math.Ceil(share * float64(h.total)))
	for _, b := range h.buckets {
		if rank -= b.count; rank <= 0 {
			return b.longest
		}
	}
	return 0
}
