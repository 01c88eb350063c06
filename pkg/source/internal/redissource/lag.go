package redissource

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"golang.org/x/sync/errgroup"
)

// groupInfo is one entry of XINFO GROUPS.
type groupInfo struct {
	lastDelivered string
	lag           int64
	// reported is false before Redis 7.0, and after an unread entry was deleted.
	reported bool
}

// streamLag is the number of entries not yet delivered to a group. As in KEDA, a missing group
// lags by the whole stream.
var streamLag = &measure{title: "stream %s lag of group %s", start: func(q query) step {
	return step{command: []any{"xinfo", "groups", q.key}, next: func(reply *redis.Cmd) step {
		groups, err := reply.Slice()
		if redis.HasErrorPrefix(err, "no such key") {
			return finish(absent, nil)
		}
		group := findGroup(groups, q.group)
		reported := group != nil && group.reported
		if err != nil || (reported && group.lag == 0) {
			return finish(0, err)
		}
		return step{command: []any{"xlen", q.key}, next: func(reply *redis.Cmd) step {
			lag, err := reply.Int64()
			switch {
			case err != nil && reported: // KEDA's ACL need not allow XLEN
				return finish(group.lag, nil)
			case err != nil || lag == 0:
				return finish(0, err)
			case reported:
				lag = min(lag, group.lag)
			}
			return step{result: result{number: lag, unverified: group}}
		}}
	}}
}}

// findGroup replaces go-redis' XInfoGroups, which reads a missing lag field as 0.
func findGroup(groups []any, name string) *groupInfo {
	for _, group := range groups {
		pairs, ok := group.([]any)
		if !ok {
			continue
		}
		fields := map[string]any{}
		for i := 0; i+1 < len(pairs); i += 2 {
			if field, ok := pairs[i].(string); ok {
				fields[field] = pairs[i+1]
			}
		}
		if last, ok := fields["last-delivered-id"].(string); ok && fields["name"] == name {
			lag, reported := fields["lag"].(int64)
			return &groupInfo{lastDelivered: last, lag: lag, reported: reported && lag >= 0}
		}
	}
	return nil
}

// budget limits counting, because XRANGE transfers every entry that it counts.
type budget struct{ entries, bytes int64 }

var (
	// A reported lag is checked because many Redis releases keep counting deleted entries
	// (redis#13337, redis#13957), which would prevent scaling to zero.
	checkBudget = budget{entries: 100, bytes: 16 << 10}
	countBudget = budget{entries: 10_000, bytes: 1 << 20}
	pageBudget  = budget{entries: 1000, bytes: 256 << 10}

	errOverBudget = errors.New("too many entries to count")
)

const (
	// countPause is how long a stream is not counted after it exceeded its budget.
	countPause = 30 * time.Second
	upperBound = "upper bound: Redis reports no lag for this group and the backlog could not be counted, so the stream length is used"
)

// verifyLags corrects stream lags by counting. It uses no pipeline and half of the remaining
// time, so that a stream with huge entries cannot fail other queries.
func (c *connection) verifyLags(ctx context.Context, queries []query, results []result) {
	if !slices.ContainsFunc(results, func(r result) bool { return r.unverified != nil }) {
		return
	}
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, time.Until(deadline)/2)
	defer cancel()
	var group errgroup.Group
	group.SetLimit(4)
	for i, r := range results {
		if r.unverified != nil {
			group.Go(func() error {
				results[i] = c.verifyLag(ctx, queries[i], r)
				return nil
			})
		}
	}
	_ = group.Wait() // errors are in the results
}

func (c *connection) verifyLag(ctx context.Context, q query, estimate result) result {
	group, limit := estimate.unverified, checkBudget
	if !group.reported {
		limit, estimate.note = countBudget, upperBound
	}
	if until, _ := c.countPaused.Get(q); time.Now().Before(until) {
		return estimate
	}
	count, err := countAfter(ctx, c.conn, q.key, group.lastDelivered, limit)
	switch {
	case err == nil:
		return result{number: count}
	case count > 0, errors.Is(err, errLongReply), group.reported && !unreachable(err):
		c.countPaused.Put(q, time.Now().Add(countPause))
	case !group.reported: // there may be no backlog at all, so the bound must not activate the workload
		return result{err: q.server.Value().classify(err)}
	}
	return estimate
}

// countAfter counts the entries after an ID. Pages start with one entry and grow as far as the
// sizes seen so far allow.
func countAfter(ctx context.Context, conn redis.UniversalClient, key, id string, limit budget) (int64, error) {
	var count, largest int64
	for size := int64(1); size > 0; {
		page, err := conn.XRangeN(ctx, key, nextID(id), "+", size).Result()
		if count += int64(len(page)); err != nil || int64(len(page)) < size {
			return count, err
		}
		for _, entry := range page {
			n := entrySize(entry)
			id, largest, limit.bytes = entry.ID, max(largest, n, 1), limit.bytes-n
		}
		if limit.bytes < 0 {
			break
		}
		size = min(4*size, pageBudget.entries, limit.entries+1-count, 1+min(limit.bytes, pageBudget.bytes)/largest)
	}
	return count, errOverBudget
}

func entrySize(entry redis.XMessage) int64 {
	size := len(entry.ID)
	for field, value := range entry.Values {
		if text, ok := value.(string); ok {
			size += len(field) + len(text)
		}
	}
	return int64(size)
}

// nextID avoids an exclusive range where it can, because those need Redis 6.2.
func nextID(id string) string {
	millis, sequence, _ := strings.Cut(id, "-")
	n, err := strconv.ParseUint(sequence, 10, 63)
	if err != nil {
		return "(" + id
	}
	return millis + "-" + strconv.FormatUint(n+1, 10)
}
