package main

// Why a goal is missed, and what would reach it: for the page, which shows it only while
// that is so. The shares are of the scaler's CPU, from profiles (-profiles).
const (
	missedInMemory = "What is ours in the CPU of an answer is a fifth of the process: the evaluation 10 %, the deadline and its timer 5 %, counting 2 %, and finding the policy of the metadata; and a part of the 9 % that the collector takes. Both decode the request's metadata (11 %) and grow the goroutine's stack on the way to the handler (15 %). " +
		"First to try: goroutines that stay, for unary calls alone: push streams would keep the workers of `grpc.NumStreamWorkers` for ever."
	missedInRedis = "Beside a GET a load is a script, which takes Redis twice as long. In the scaler go-redis takes 22 % as it does in the baseline, the breaker and the deadline around it 6 %, and the rest is the evaluation and the deadline of the call. " +
		"First to try: the deadline of the store as that of the connection, in place of a context with a timer for each command; and one HGET with a TIME in one transaction in place of a script, which would have to reach one node of a Cluster."
	missedTenThousand = "The baseline says how fast the machine is: where an empty handler took 0.33 cores, commit b10055a2 met the goal with 0.77 cores, 149 MiB and a p99 of 5.07 ms. Callers, scaler and Redis share the cores, and calls that wait for one are the p99, and a part of the memory is the stacks of those that wait. What is alive on the heap is 3 to 4 KiB for each policy. " +
		"First to try: a machine whose cores are not shared with the caller; then what getmetrics-redis names, and reading the records of calls that arrive together in one pipeline."
	missedIdleStreams = "The reads go out in pipelines of 500; what is not go-redis is above all the heap of times, 12 % in `Watcher.tend`. First to try: a ring of the 20 slots of an interval instead of a heap, for streams that are read at every turn of it."
	missedPoke        = "The median is some milliseconds: a poke waits for the machine, not for Dashpot. What lies between it and the answer is one read, one load and one swap, each a round trip to Redis."
	missedPush        = "The wait for the next read is at most the interval; what is over it is the read, a load, a swap, and waiting for the machine."
	missedAdapter     = "The API server's library takes most of a request, and KEDA's adapter pays for it too: TLS (11 % to write, 6 % to read), authorization (7 %, two thirds of it to encode the question that its cache is asked by), authentication (6 %), the encoding of the list (8 %), and stacks that grow (7 %). A floor stands beside it in `test/native/throughput`: the same library over a provider that decides nothing. " +
		"First to try: a cache of permissions whose key need not be encoded, and a list that is written without the library's generic encoder."
)
