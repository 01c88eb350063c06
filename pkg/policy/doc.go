// Package policy parses a KEDA trigger's metadata, or the spec of a StabilizedMetric,
// into a scaling.Policy.
//
// [Keys] lists Dashpot's own keys, and [Sources] supplies those of each trigger type. The
// parser and the reference documentation use the same definitions.
package policy
