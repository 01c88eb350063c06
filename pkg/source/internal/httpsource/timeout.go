package httpsource

import (
	"strconv"
	"time"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// maxTimeout equals the longest interval of a trigger.
const maxTimeout = 5 * time.Minute

// TimeoutKey is read by ParseTimeout.
var TimeoutKey = metadata.Key{
	Name: "timeout", Format: "a duration such as 2s, or a whole number of milliseconds",
	Meaning: "Request timeout, up to 5m. Defaults to --source-timeout (3s).",
}

// ParseTimeout reads TimeoutKey. As in KEDA, a bare number is milliseconds and 0 is the
// default.
func (c *Client) ParseTimeout(m *metadata.Map) time.Duration {
	text := m.Text(TimeoutKey)
	if text == "" {
		return c.config.Timeout
	}
	timeout, err := time.ParseDuration(text)
	if err != nil {
		var milliseconds uint64
		milliseconds, err = strconv.ParseUint(text, 10, 31)
		timeout = time.Duration(milliseconds) * time.Millisecond
		if err == nil && timeout > 0 && timeout < 100*time.Millisecond {
			m.Warn("timeout: %s is a number of milliseconds, as in KEDA; for seconds write %ss", text, text)
		}
	}
	switch {
	case err != nil || timeout < 0:
		m.Problem(TimeoutKey, "")
	case timeout > maxTimeout:
		m.Warn("timeout: %s exceeds the limit; using %v", text, maxTimeout)
		return maxTimeout
	case timeout > 0:
		return timeout
	}
	return c.config.Timeout
}
