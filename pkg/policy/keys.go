package policy

import (
	"strconv"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// maxCount is the largest number of replicas, pods or percent in a policy. It keeps sums of
// counts far from overflow.
const maxCount = 1_000_000

const day = 24 * 60 * 60

var (
	sourceKey = metadata.Key{
		Name: "source", Required: true,
		Meaning: "The metric source, named like the KEDA trigger type.",
	}
	behaviorKey = metadata.Key{
		Name: "behavior", Kind: metadata.Mapping, Fields: []metadata.Key{scaleUpKey, scaleDownKey},
		Meaning: "Stabilization windows, scaling policies and tolerances in autoscaling/v2 format, applied by Dashpot. {} selects all defaults. If absent, the HPA's own behavior applies.",
	}
	cooldownKey = metadata.Key{
		Name: "cooldownPeriod", Kind: metadata.Seconds, Range: metadata.Range{Min: 0, Max: 30 * day}, Default: "300",
		Meaning: "How long to wait after the trigger was last active before scaling to zero. Requires behavior.",
	}
	intervalKey = metadata.Key{
		Name: "interval", Kind: metadata.Seconds, Range: metadata.Range{Min: 1, Max: 300},
		Meaning: "How long a metric value is cached. The default depends on the source: 5 for Redis, 15 for Prometheus.",
	}
	minKey = metadata.Key{
		Name: "minReplicaCount", Kind: metadata.Whole, Range: metadata.Range{Min: 0, Max: maxCount},
		Meaning: "Raises the ScaledObject's minReplicaCount. Requires behavior.",
	}
	maxKey = metadata.Key{
		Name: "maxReplicaCount", Kind: metadata.Whole, Range: metadata.Range{Min: 1, Max: maxCount},
		Meaning: "Lowers the ScaledObject's maxReplicaCount. Requires behavior.",
	}
	metricNameKey = metadata.Key{
		Name:    "metricName",
		Format:  "a name without control characters (each of / . : % ( ) becomes a dash)",
		Meaning: "The metric name in the HPA. Defaults to the name that KEDA's scaler uses, such as redis-LIST.",
	}
	fallbackKey = metadata.Key{
		Name: "fallback", Kind: metadata.Mapping, Fields: []metadata.Key{afterKey, replicasKey, fallbackBehaviorKey},
		Meaning: "The replica count to use while the source keeps failing.",
	}
	metricKey = metadata.Key{
		Name: "metric", Format: "the name of a StabilizedMetric in the ScaledObject's namespace",
		Meaning: "Use the triggers and behavior of this StabilizedMetric. Can be combined only with metricName.",
	}
	shadowKey = metadata.Key{
		Name: "shadow", Kind: metadata.Flag, Default: "false",
		Meaning: "Dry run: report what behavior would decide, but pass the metric value through unchanged.",
	}
)

// The entries of behavior. Their defaults are those of the API server.
var (
	scaleUpKey = metadata.Key{
		Name: "scaleUp", Kind: metadata.Mapping, Fields: ruleKeys(0, "[{type: Pods, value: 4, periodSeconds: 15}, {type: Percent, value: 100, periodSeconds: 15}]"),
		Meaning: "Rules for scaling up.",
	}
	scaleDownKey = metadata.Key{
		Name: "scaleDown", Kind: metadata.Mapping, Fields: ruleKeys(300, "[{type: Percent, value: 100, periodSeconds: 15}]"),
		Meaning: "Rules for scaling down.",
	}
	selectKey = metadata.Key{
		Name:    "selectPolicy",
		Choices: []string{string(algorithm.SelectMax), string(algorithm.SelectMin), string(algorithm.SelectDisabled)},
		Default: string(algorithm.SelectMax),
		Meaning: "Use the scaling policy that allows the largest or the smallest change, or disable scaling in this direction.",
	}
	toleranceKey = metadata.Key{
		Name: "tolerance", Format: "a number or quantity from 0 to 1000000, such as 0.1 or 100m", Default: "0.1",
		Meaning: "The fraction by which the metric value may differ from the target without scaling.",
	}
	typeKey = metadata.Key{
		Name: "type", Choices: []string{string(algorithm.PodsPolicy), string(algorithm.PercentPolicy)}, Required: true,
		Meaning: "The unit of value.",
	}
	valueKey = metadata.Key{
		Name: "value", Kind: metadata.Whole, Range: metadata.Range{Min: 1, Max: maxCount}, Required: true,
		Meaning: "The largest change per period, in pods or in percent of the replicas at the start of the period.",
	}
	periodKey = metadata.Key{
		Name: "periodSeconds", Kind: metadata.Whole, Range: metadata.Range{Min: 1, Max: 1800}, Required: true,
		Meaning: "The period's length in seconds.",
	}
)

// The entries of fallback.
var (
	afterKey = metadata.Key{
		Name: "after", Kind: metadata.Seconds, Range: metadata.Range{Min: 1, Max: day}, Required: true,
		Meaning: "How long the source must fail before the fallback applies.",
	}
	replicasKey = metadata.Key{
		Name: "replicas", Kind: metadata.Whole, Range: metadata.Range{Min: 0, Max: maxCount}, Required: true,
		Meaning: "The desired replicas during the fallback.",
	}
	fallbackBehaviorKey = metadata.Key{
		Name: "behavior", Choices: []string{fallbackRaises, fallbackStatic}, Default: fallbackRaises,
		Meaning: "Whether the fallback can only scale up (currentReplicasIfHigher) or also down (static).",
	}
)

// KEDA's words for the two fallbacks that there are.
const (
	fallbackRaises = "currentReplicasIfHigher"
	fallbackStatic = "static"
)

// Keys are Dashpot's own keys in a trigger's metadata.
func Keys() []metadata.Key {
	return []metadata.Key{
		sourceKey, behaviorKey, cooldownKey, intervalKey, minKey, maxKey, metricNameKey, fallbackKey, shadowKey, metricKey,
	}
}

// metricKeys are those of a StabilizedMetric.
func metricKeys() []metadata.Key {
	return []metadata.Key{behaviorKey, cooldownKey, intervalKey, minKey, maxKey, fallbackKey, shadowKey}
}

// kedaKeys are those that KEDA's external scaler reads itself, and passes on all
// the same.
func kedaKeys() []metadata.Key {
	return []metadata.Key{
		{Name: "scalerAddress"}, {Name: "enableTLS"}, {Name: "unsafeSsl"},
		{Name: "caCert"}, {Name: "tlsClientCert"}, {Name: "tlsClientKey"},
	}
}

// misplaced are keys of KEDA that are often written into a trigger's metadata,
// where KEDA ignores them too.
var (
	scaledObjectKeys = []metadata.Key{{Name: "pollingInterval"}, {Name: "idleReplicaCount"}, {Name: "initialCooldownPeriod"}}
	metricTypeKey    = metadata.Key{Name: "metricType"}
	// removedTypeKey is what metricType was called in the metadata of cpu and memory.
	removedTypeKey = metadata.Key{Name: "type"}
)

func windowKey(seconds int) metadata.Key {
	return metadata.Key{
		Name: "stabilizationWindowSeconds", Kind: metadata.Whole, Range: metadata.Range{Min: 0, Max: 3600}, Default: strconv.Itoa(seconds),
		Meaning: "How many seconds of past recommendations are considered. The one that scales least is used.",
	}
}

func policiesKey(fallback string) metadata.Key {
	return metadata.Key{
		Name: "policies", Kind: metadata.List, Default: fallback, Fields: []metadata.Key{typeKey, valueKey, periodKey},
		Meaning: "Scaling policies that limit the rate of change.",
	}
}

// ruleKeys are the entries of one direction.
func ruleKeys(window int, policies string) []metadata.Key {
	return []metadata.Key{windowKey(window), selectKey, policiesKey(policies), toleranceKey}
}
