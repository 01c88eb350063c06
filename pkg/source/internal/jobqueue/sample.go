package jobqueue

import "math"

// Limits on what one count reads from one key.
const (
	maxIDs         = 100
	maxSample      = 1000
	maxSampleBytes = 1 << 20
)

// sample counts jobs whose queue or due time only their payload shows.
type sample struct {
	total int64
	// load reads the payloads of the first n jobs.
	load func(n int64, tooLarge func(), then func(payloads []string))
	// classify returns the sum that a job belongs to, or nil.
	classify func(payload string) *int64
	// unknown is the sum for jobs that could not be examined.
	unknown *int64
}

// sample reads one payload to learn the size, then as many as fit the limits.
func (c *Count) sample(s sample) {
	if s.total == 0 {
		return
	}
	tooLarge := func() { *s.unknown += s.total }
	s.load(1, tooLarge, func(first []string) {
		n := min(s.total, maxSample)
		for _, payload := range first {
			n = min(n, maxSampleBytes/int64(len(payload)+1))
		}
		if n <= 1 {
			c.tally(s, 1, first)
			return
		}
		s.load(n, tooLarge, func(payloads []string) { c.tally(s, n, payloads) })
	})
}

func (c *Count) tally(s sample, examined int64, payloads []string) {
	found := map[*int64]int64{}
	for _, payload := range payloads {
		if payload == "" { // finished since it was listed
			continue
		}
		if sum := s.classify(payload); sum != nil {
			found[sum]++
		}
	}
	for sum, n := range found {
		*sum += c.extrapolate(n, examined, s.total)
	}
	if len(found) == 0 && examined < s.total { // a sample cannot prove that there is no job
		c.estimate = true
		*s.unknown++
	}
}

func (c *Count) extrapolate(found, examined, total int64) int64 {
	if examined >= total {
		return found
	}
	c.estimate = true
	return int64(math.Ceil(float64(found) * float64(total) / float64(examined)))
}
