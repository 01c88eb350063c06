package driver

import (
	"cmp"
	"time"

	"github.com/dashpot-project/dashpot/pkg/egress"
)

// Defaults of Config.
const (
	DefaultTimeout          = 3 * time.Second
	DefaultMaxResponseBytes = 64 << 20
	DefaultMaxConnections   = 32
)

// Config holds the settings that all sources share. See source.Options.
type Config struct {
	Timeout, Idle    time.Duration
	Parsing          int
	MaxResponseBytes int64
	MaxConnections   int
	Addresses        *egress.Rules
}

// WithDefaults fills in the fields that are zero.
func (c Config) WithDefaults() Config {
	c.Timeout = cmp.Or(c.Timeout, DefaultTimeout)
	c.MaxResponseBytes = cmp.Or(c.MaxResponseBytes, DefaultMaxResponseBytes)
	c.MaxConnections = cmp.Or(c.MaxConnections, DefaultMaxConnections)
	c.Idle = cmp.Or(c.Idle, 10*time.Minute)
	c.Parsing = cmp.Or(c.Parsing, 4)
	return c
}

// Dialer returns a dialer that enforces Addresses.
func (c Config) Dialer() egress.Dialer { return egress.Dialer{Rules: c.Addresses, Timeout: c.Timeout} }
