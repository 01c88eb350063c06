package simulate

import (
	"strconv"
	"strings"
)

// scaler has the metadata keys of a trigger type's thresholds.
type scaler struct {
	target string
	// byDefault is 0 if the target is required.
	byDefault  float64
	activation string
	// counts is empty if it depends on a query or on the application.
	counts Counts
	// fractions is true if KEDA accepts a target such as 2.5.
	fractions bool
}

const (
	formulaType        = "scalingModifiers"
	jobQueueActivation = "activationJobs"
)

var jobQueue = scaler{"jobsPerReplica", 5, jobQueueActivation, WaitingAndRunning, true}

// scalers has the common trigger types of KEDA 2.21, and Dashpot's own.
var scalers = map[string]scaler{
	"activemq":         {"targetQueueSize", 10, "activationTargetQueueSize", "", false},
	"apache-kafka":     {"lagThreshold", 10, "activationLagThreshold", WaitingAndRunning, false},
	"artemis-queue":    {"queueLength", 10, "activationQueueLength", "", false},
	"aws-cloudwatch":   {"targetMetricValue", 0, "activationTargetMetricValue", "", true},
	"aws-sqs-queue":    {"queueLength", 5, "activationQueueLength", WaitingAndRunning, false},
	"azure-eventhub":   {"unprocessedEventThreshold", 64, "activationUnprocessedEventThreshold", "", false},
	"azure-monitor":    {"targetValue", 0, "activationTargetValue", "", true},
	"azure-pipelines":  {"targetPipelinesQueueLength", 1, "activationTargetPipelinesQueueLength", WaitingAndRunning, false},
	"azure-queue":      {"queueLength", 5, "activationQueueLength", WaitingAndRunning, false},
	"azure-servicebus": {"messageCount", 5, "activationMessageCount", WaitingAndRunning, false},
	"datadog":          {"queryValue", 0, "activationQueryValue", "", true},
	"elasticsearch":    {"targetValue", 0, "activationTargetValue", "", true},
	"gcp-cloudtasks":   {"value", 100, "activationValue", "", true},
	"gcp-pubsub":       {"value", 10, "activationValue", WaitingAndRunning, true},
	"gcp-stackdriver":  {"targetValue", 5, "activationTargetValue", "", true},
	"github-runner":    {"targetWorkflowQueueLength", 1, "", WaitingAndRunning, false},
	"ibmmq":            {"queueDepth", 20, "activationQueueDepth", "", false},
	"kafka":            {"lagThreshold", 10, "activationLagThreshold", WaitingAndRunning, false},
	"loki":             {"threshold", 0, "activationThreshold", "", true},
	"metrics-api":      {"targetValue", 0, "activationTargetValue", "", true},
	"mongodb":          {"queryValue", 0, "activationQueryValue", "", true},
	"mssql":            {"targetValue", 0, "activationTargetValue", "", true},
	"mysql":            {"queryValue", 0, "activationQueryValue", "", true},
	"nats-jetstream":   {"lagThreshold", 10, "activationLagThreshold", WaitingAndRunning, false},
	"new-relic":        {"threshold", 0, "activationThreshold", "", true},
	"postgresql":       {"targetQueryValue", 0, "activationTargetQueryValue", "", true},
	"prometheus":       {"threshold", 0, "activationThreshold", "", true},
	"pulsar":           {"msgBacklogThreshold", 10, "activationMsgBacklogThreshold", WaitingAndRunning, false},
	"rabbitmq":         {"value", 0, "activationValue", "", true},
	"redis":            {"listLength", 5, "activationListLength", Waiting, false},
	"redis-streams":    {"streamLength", 5, "activationLagCount", WaitingAndRunning, false},
	"temporal":         {"targetQueueSize", 5, "activationTargetQueueSize", "", false},

	"asynq": jobQueue, "bullmq": jobQueue, "celery": jobQueue, "rq": jobQueue, "sidekiq": jobQueue,
	"external-metric": {"targetValue", 0, "activationTargetValue", "", true},
	formulaType:       {"target", 0, "activationTarget", "", true},
}

// scalerOf returns the zero value for an unknown type.
func scalerOf(kind string, metadata map[string]string) scaler {
	if strings.HasPrefix(kind, "redis-") {
		kind = strings.NewReplacer("-cluster", "", "-sentinel", "").Replace(kind)
	}
	s := scalers[kind]
	is := func(key, value string) bool { return strings.EqualFold(strings.TrimSpace(metadata[key]), value) }
	switch {
	case kind == "rabbitmq":
		s.counts = rabbitCounts(metadata)
		if !is("queueLength", "") || is("mode", "") && is("value", "") { // the deprecated form
			s.target, s.byDefault = "queueLength", 20
		}
	case kind == "redis-streams" && !is("consumerGroup", ""):
		s.target, s.counts = "pendingEntriesCount", Running
		if lag, _ := strconv.ParseFloat(metadata["lagCount"], 64); lag != 0 {
			s.target, s.counts = "lagCount", Waiting
		}
	case kind == "datadog" && !is("targetValue", ""):
		s.target, s.activation = "targetValue", "activationTargetValue"
	case kind == "gcp-pubsub" && !is("mode", "") && !is("mode", "SubscriptionSize"):
		s.counts = ""
	case is("scaleOnInFlight", "false"), is("queueLengthStrategy", "visibleonly"):
		s.counts = Waiting
	}
	return s
}

// rabbitCounts depends on the protocol: only the HTTP API reports unacknowledged messages.
func rabbitCounts(metadata map[string]string) Counts {
	protocol := metadata["protocol"]
	if protocol == "" || protocol == "auto" {
		protocol = metadata["host"]
	}
	excluded, _ := strconv.ParseBool(metadata["excludeUnacknowledged"])
	switch mode := metadata["mode"]; {
	case mode == "MessageRate":
		return Rate
	case mode != "" && mode != "QueueLength":
		return ""
	case excluded, strings.HasPrefix(protocol, "amqp"):
		return Waiting
	case strings.HasPrefix(protocol, "http"):
		return WaitingAndRunning
	}
	return "" // the host is in a Secret
}
