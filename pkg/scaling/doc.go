// Package scaling connects the pure step of package decision to the outside world.
//
// For each request, an Evaluator observes the workload, loads its scaling state, reads
// the triggers if the cached values are too old, decides, and stores the new state with
// compare-and-swap. It depends on three interfaces: Observer, Store and Source.
package scaling
