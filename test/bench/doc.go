// Package bench measures the scaler binary over gRPC, with a real Redis and without a cluster.
// It needs Linux.
//
//	make bench BENCH=GetMetrics
//	make bench BENCH=GetMetrics ARGS=-against=/path/to/another/checkout
//	make soak ARGS=-short
//
// The output is Go's benchmark format, which benchstat can compare. A benchmark fails on a failed
// request, a wrong response, an extra Redis round trip or a leak. It does not fail on speed, which
// depends on the machine. With -short it runs at a twentieth of its size, as a smoke test.
package bench
