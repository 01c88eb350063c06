package externalscaler

import (
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// maxKept is how large the metadata of a policy in the cache may be, keys and
	// values, in bytes; what is larger is parsed every time. A PromQL query of a page is
	// 4 KiB.
	maxKept = 64 << 10
	// entryCost is what a policy takes beside its metadata, roughly, and usualCost what it
	// takes in all with the 500 bytes of metadata that are usual.
	entryCost = 1 << 10
	usualCost = entryCost + 500
	// leastBudget is room for some of the largest, where few policies are taken on.
	leastBudget = 4 << 20
	// generation is how long one lasts that is never full. KEDA asks every 30 s.
	generation = 2 * time.Minute
)

// Cached returns a parser that parses each distinct metadata once, sized for most policies.
// Parsing would otherwise take half of a request's time. For 200,000 policies the cache
// takes 300 MB, and at most twice that if a client floods it.
func Cached(parser PolicyParser, most int) PolicyParser { return newPolicyCache(parser, most) }

// policyCache is keyed by the whole metadata, so no hash collision can mix up two triggers.
type policyCache struct {
	parser   PolicyParser
	policies *recent.Map[string, *scaling.Policy]
	parsing  singleflight.Group
}

func newPolicyCache(parser PolicyParser, most int) *policyCache {
	budget := max(leastBudget, most*usualCost)
	return &policyCache{parser: parser, policies: recent.NewBounded[string, *scaling.Policy](generation, budget, costOf)}
}

// Parse returns the policy of some metadata.
func (c *policyCache) Parse(metadata map[string]string) *scaling.Policy {
	if sizeOf(metadata) > maxKept {
		return c.parser.Parse(metadata)
	}
	var buffer [1 << 10]byte // keeps a typical key on the stack
	key := appendCanonical(buffer[:0], metadata)
	if policy, ok := recent.GetBytes(c.policies, key); ok {
		return policy
	}
	return c.parseOnce(string(key), metadata)
}

// parseOnce gives concurrent requests for one key the same policy.
func (c *policyCache) parseOnce(key string, metadata map[string]string) *scaling.Policy {
	result, _, _ := c.parsing.Do(key, func() (any, error) {
		policy, ok := c.policies.Get(key)
		if !ok {
			policy = c.parser.Parse(metadata)
			c.policies.Put(key, policy)
		}
		return policy, nil
	})
	policy, _ := result.(*scaling.Policy)
	return policy
}

// costOf estimates a policy's size in bytes. A long query is held three more times: parsed,
// in the state key and in the metric name.
func costOf(key string) int {
	return entryCost + len(key) + 3*max(0, len(key)-entryCost)
}

func sizeOf(metadata map[string]string) int {
	size := 0
	for key, value := range metadata {
		size += len(key) + len(value)
	}
	return size
}

// appendCanonical writes metadata as one text that is equal for equal maps only: keys
// in order, each text after its length, as in 4:list4:jobs.
func appendCanonical(text []byte, metadata map[string]string) []byte {
	keys := make([]string, 0, 16) // on the stack
	for key := range metadata {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	for _, key := range keys {
		for _, part := range [2]string{key, metadata[key]} {
			text = strconv.AppendInt(text, int64(len(part)), 10)
			text = append(text, ':')
			text = append(text, part...)
		}
	}
	return text
}
