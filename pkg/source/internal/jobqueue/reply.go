package jobqueue

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/redis/go-redis/v9"
)

// These methods record the first error in the Count and return zero values for it.

func (c *Count) integer(reply *redis.Cmd) int64 {
	n, err := reply.Int64()
	c.err = cmp.Or(c.err, err)
	return max(n, 0)
}

// texts returns "" for null, and flattens the pairs that RESP3 uses for scores.
func (c *Count) texts(reply *redis.Cmd) []string {
	items, err := reply.Slice()
	c.err = cmp.Or(c.err, err)
	return flatten(make([]string, 0, len(items)), items)
}

func flatten(texts []string, items []any) []string {
	for _, item := range items {
		switch item := item.(type) {
		case nil:
			texts = append(texts, "")
		case string:
			texts = append(texts, item)
		case []any:
			texts = flatten(texts, item)
		default:
			texts = append(texts, fmt.Sprint(item))
		}
	}
	return texts
}

type member struct {
	text  string
	score float64
}

// members reads a reply WITHSCORES.
func (c *Count) members(reply *redis.Cmd) []member {
	var members []member
	for texts := c.texts(reply); len(texts) >= 2; texts = texts[2:] {
		score, err := strconv.ParseFloat(texts[1], 64)
		c.err = cmp.Or(c.err, err)
		members = append(members, member{texts[0], score})
	}
	return members
}
