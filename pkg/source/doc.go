// Package source reads metric values for triggers. A Table parses trigger metadata into
// queries and runs them.
//
// Each trigger type accepts the metadata of the KEDA scaler with the same name and is
// implemented by a package under internal. Its metadata.Keys drive both parsing and the
// reference documentation.
package source
