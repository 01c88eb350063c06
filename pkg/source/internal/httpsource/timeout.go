package httpsource

import (
	"strconv"
	"time"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// TimeoutKey is read by ParseTimeout.
var TimeoutKey = metadata.Key{
	Name: "timeout", Format: "a duration such as 2s, or a whole number of milliseconds",
	Meaning: "How long a request may take, 3s at most, which is also the default.",
}

// ParseTimeout reads TimeoutKey. As in KEDA, a bare number is milliseconds and 0 is the
// default.
func (c *Client) ParseTimeout(m *metadata.Map) time.Duration {
	longest := c.config.Timeout
	text := m.Text(TimeoutKey)
	if text == "" {
		return longest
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
	case timeout > longest:
		m.Warn("timeout: %s is longer than any read may take; %v is what counts", text, longest)
	case timeout > 0:
		return timeout
	}
	return longest
}
