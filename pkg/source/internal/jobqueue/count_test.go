package jobqueue

import (
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// FuzzReplies checks that a count ends after a bounded number of round trips, whatever the
// size of the backlog and the content of the keys.
func FuzzReplies(f *testing.F) {
	f.Add(uint32(1e9), `{"queue":"a","headers":{"eta":"2020-01-01T00:00:00Z"}}`, "1")
	f.Add(uint32(2), `[{},"topic","a.b"]`, "inf")
	f.Add(uint32(1), "3", `{"queues":["a","b"]}`)
	f.Fuzz(func(t *testing.T, number uint32, first, second string) {
		for _, framework := range Frameworks() {
			count := framework.Parse(metadata.New(map[string]string{"queueName": "a"})).Start(time.Unix(1.7e9, 0))
			rounds := 0
			for commands, _ := count.Next(); len(commands) > 0; commands, _ = count.Next() {
				if rounds++; rounds > 40 {
					t.Fatalf("%s: still reading: %v", framework.Name, commands)
				}
				replies := make([]*redis.Cmd, len(commands))
				for i, command := range commands {
					switch command[0] {
					case "lrange", "zrange", "zrangebyscore", "hmget", "hvals", "srandmember":
						replies[i] = redis.NewCmdResult([]any{first, second}, nil)
					default:
						replies[i] = redis.NewCmdResult(int64(number), nil)
					}
				}
				count.Receive(replies)
			}
			if r, err := count.Result(); err == nil && min(r.Waiting, r.Due) < 0 {
				t.Errorf("%s: got %+v", framework.Name, r)
			}
		}
	})
}
