// Package chart tests charts/dashpot with Helm: rendering, validation and, with the e2e
// tag, installation on a real API server. It is a separate module to keep Helm out of
// Dashpot's dependencies.
package chart
