// Package decision turns a Policy, an Observation of the cluster, metric values and the
// stored scaling state (a Record) into a replica count.
//
// The package is pure: it has no clock, lock or network access, and equal inputs give
// equal results. Step makes one decision, and Explain describes it to a user. Package
// scaling adds the I/O.
package decision
