package cluster

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/triggerauth"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// KEDA's objects and annotations, version 2.21.
const (
	kedaGroup     = "keda.sh"
	kedaVersion   = "v1alpha1"
	kindScaledJob = "ScaledJob"

	pausedReplicasAnnotation = observed.PausedReplicas
	pausedAnnotation         = observed.Paused
	pausedScaleInAnnotation  = observed.PausedScaleIn
)

// scaledObject is what is used of a ScaledObject, with KEDA's defaults filled in.
type scaledObject struct {
	metav1.ObjectMeta
	// problem is why the rest could not be read; nil for every object that the
	// API server has validated.
	problem  error
	target   target
	bounds   algorithm.Bounds
	toZero   bool
	formula  bool // of scalingModifiers
	cooldown time.Duration
	hpaName  string
	fallback *decision.ObjectFallback
	// ownVersion is set if the object has a version label, which replaces KEDA's on the HPA.
	ownVersion bool
	// triggers are in the order of the spec: KEDA puts their index into the names
	// of the HPA's metrics.
	triggers  []trigger
	companion *companionObject
	stored    []triggerauth.Trigger
	// paused says in words which annotation has stopped KEDA; empty if none has.
	paused string
	// staysUp: paused-scale-in keeps what runs.
	staysUp  bool
	activity kedaActivity
}

// target is what a ScaledObject or an HPA scales.
type target struct {
	schema.GroupKind
	name string
}

// String is group/Kind/name, as apps/Deployment/worker.
func (t target) String() string {
	group := t.Group
	if group == "" {
		group = "core"
	}
	return group + "/" + t.Kind + "/" + t.name
}

// trigger is what is used of one trigger.
type trigger struct {
	// external: it is served by an external scaler, maybe by us.
	external bool
	// value: its metricType is Value.
	value bool
	// ofPods: it is of what pods use, which wakes nothing. shared: it follows a
	// StabilizedMetric, and what that is of is not known here.
	ofPods, shared bool
	// mayAccompany is true for a companion trigger, and if the source is not known here.
	mayAccompany bool
}

// manifest is the part of a ScaledObject's JSON that is read.
type manifest struct {
	Spec struct {
		ScaleTargetRef struct {
			APIVersion string `json:"apiVersion"`
			Kind       string `json:"kind"`
			Name       string `json:"name"`
		} `json:"scaleTargetRef"`
		Fallback         *fallbackManifest `json:"fallback"`
		PollingInterval  *int32            `json:"pollingInterval"`
		CooldownPeriod   *int32            `json:"cooldownPeriod"`
		IdleReplicaCount *int32            `json:"idleReplicaCount"`
		MinReplicaCount  *int32            `json:"minReplicaCount"`
		MaxReplicaCount  *int32            `json:"maxReplicaCount"`
		Advanced         struct {
			HorizontalPodAutoscalerConfig struct {
				Name string `json:"name"`
			} `json:"horizontalPodAutoscalerConfig"`
			ScalingModifiers struct {
				Formula string `json:"formula"`
			} `json:"scalingModifiers"`
		} `json:"advanced"`
		Triggers []struct {
			Type       string          `json:"type"`
			MetricType string          `json:"metricType"`
			Metadata   triggerManifest `json:"metadata"`
		} `json:"triggers"`
	} `json:"spec"`
	Status statusManifest `json:"status"`
}

type statusManifest struct {
	LastActiveTime   metav1.Time `json:"lastActiveTime"`
	TriggersActivity map[string]struct {
		IsActive bool `json:"isActive"`
	} `json:"triggersActivity"`
	Conditions []struct {
		Type   string `json:"type"`
		Status string `json:"status"`
		Reason string `json:"reason"`
	} `json:"conditions"`
}

// hpaSyncSeconds is the HPA controller's default sync period.
const hpaSyncSeconds = 15

type fallbackManifest struct {
	FailureThreshold int32  `json:"failureThreshold"`
	Replicas         int32  `json:"replicas"`
	Behavior         string `json:"behavior"`
}

// observed converts KEDA's count of failed requests to the time that they take.
func (f *fallbackManifest) observed(pollingSeconds int32) *decision.ObjectFallback {
	if f == nil || f.FailureThreshold < 0 || f.Replicas < 0 { // KEDA ignores negative values
		return nil
	}
	seconds := min(int64(f.FailureThreshold)*int64(min(pollingSeconds, hpaSyncSeconds)), math.MaxInt32)
	return &decision.ObjectFallback{After: time.Duration(seconds) * time.Second, Replicas: f.Replicas, Behavior: f.Behavior}
}

// triggerManifest is what of a trigger's metadata says which trigger of ours it is.
type triggerManifest struct {
	Source        string `json:"source"`
	SourceFromEnv string `json:"sourceFromEnv"`
	Metric        string `json:"metric"`
	MetricFromEnv string `json:"metricFromEnv"`
}

// newScaledObject reads a ScaledObject. One that cannot be read is kept with its
// problem: failing here would stop the informer for all of them.
func newScaledObject(u *unstructured.Unstructured) *scaledObject {
	so := &scaledObject{ObjectMeta: informer.Identity(u), stored: triggerauth.TriggersOf(u)}
	var m manifest
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &m); err != nil {
		so.problem = fmt.Errorf("read ScaledObject %s/%s: %w", u.GetNamespace(), u.GetName(), err)
		return so
	}
	spec := m.Spec
	scaled, err := newTarget(spec.ScaleTargetRef.APIVersion, spec.ScaleTargetRef.Kind, spec.ScaleTargetRef.Name)
	if err != nil {
		so.problem = fmt.Errorf("read ScaledObject %s/%s: %w", u.GetNamespace(), u.GetName(), err)
		return so
	}
	so.target = scaled
	minimum := valueOr(spec.MinReplicaCount, 0)
	so.bounds = algorithm.Bounds{Min: max(1, minimum), Max: valueOr(spec.MaxReplicaCount, defaultMaxReplicas)}
	so.toZero = minimum == 0 || spec.IdleReplicaCount != nil
	so.formula = spec.Advanced.ScalingModifiers.Formula != ""
	so.cooldown = defaultCooldown
	if spec.CooldownPeriod != nil {
		so.cooldown = time.Duration(*spec.CooldownPeriod) * time.Second
	}
	so.hpaName = spec.Advanced.HorizontalPodAutoscalerConfig.Name
	if so.hpaName == "" {
		so.hpaName = "keda-hpa-" + so.Name
	}
	for _, t := range spec.Triggers {
		so.triggers = append(so.triggers, newTrigger(t.Type, t.MetricType, t.Metadata))
	}
	so.fallback = spec.Fallback.observed(valueOr(spec.PollingInterval, hpaSyncSeconds))
	_, so.ownVersion = u.GetLabels()[versionLabel]
	so.companion = newCompanionObject(u, so.triggers)
	so.paused = pausedBy(u.GetAnnotations())
	so.staysUp = isSet(u.GetAnnotations(), pausedScaleInAnnotation)
	so.activity = newKEDAActivity(&m, u.GetAnnotations())
	return so
}

func newTrigger(kind, metricType string, metadata triggerManifest) trigger {
	t := trigger{external: kind == "external" || kind == "external-push", value: metricType == "Value"}
	source := kind
	if t.external {
		source = strings.TrimSpace(metadata.Source)
		t.shared = strings.TrimSpace(metadata.Metric+metadata.MetricFromEnv) != ""
	}
	// What the environment of the scale target says is not known here. To take it for what
	// pods use keeps the workload awake.
	unknown := t.external && source == "" && metadata.SourceFromEnv != ""
	t.mayAccompany = source == decision.CompanionSource || unknown
	t.ofPods = !t.shared && (isOfPods(source) || unknown)
	return t
}

// isOfPods reports whether triggers of a type measure what pods use.
func isOfPods(triggerType string) bool { return triggerType == "cpu" || triggerType == "memory" }

func newTarget(apiVersion, kind, name string) (target, error) {
	group := "apps"
	if apiVersion != "" {
		version, err := schema.ParseGroupVersion(apiVersion)
		if err != nil {
			return target{}, fmt.Errorf("scaleTargetRef.apiVersion %q: %w", apiVersion, err)
		}
		group = version.Group
	}
	if kind == "" {
		kind = "Deployment"
	}
	return target{GroupKind: schema.GroupKind{Group: group, Kind: kind}, name: name}, nil
}

// pausedBy says which annotation stops KEDA. As in KEDA, paused-replicas wins.
func pausedBy(annotations map[string]string) string {
	if replicas, ok := annotations[pausedReplicasAnnotation]; ok {
		return fmt.Sprintf("KEDA is paused at %s replicas by the annotation %s", replicas, pausedReplicasAnnotation)
	}
	if !isSet(annotations, pausedAnnotation) {
		return ""
	}
	return "KEDA is paused by the annotation " + pausedAnnotation
}

// isSet reports whether an annotation is there and not false. As in KEDA, what is no
// boolean counts as true.
func isSet(annotations map[string]string, name string) bool {
	value, ok := annotations[name]
	set, err := strconv.ParseBool(value)
	return ok && (set || err != nil)
}

// isExternal reports whether a trigger is served by an external scaler, as far as its index
// in the name of an HPA's metric tells: after a reordering it may be none.
func (so *scaledObject) isExternal(index int) bool {
	return index >= len(so.triggers) || so.triggers[index].external
}

// servesValue reports whether the trigger of a metric has metricType Value. index
// is the trigger's, as the HPA names it; negative if the HPA does not ask for the
// metric. Then, or where the triggers have been reordered since, an only external
// trigger is the one.
func (so *scaledObject) servesValue(index int) bool {
	if index >= 0 && index < len(so.triggers) && so.triggers[index].external {
		return so.triggers[index].value
	}
	external, value := 0, false
	for _, t := range so.triggers {
		if t.external {
			external++
			value = t.value
		}
	}
	return external == 1 && value
}

// otherWakes reports whether a trigger of another kind than what pods use may wake the
// workload; asking is the index of the one that asks, as servesValue gets it. One
// that follows a StabilizedMetric counts only for a trigger that does not: what asks
// might itself be the only one, and nothing would ever wake the workload.
func (so *scaledObject) otherWakes(asking int) bool {
	countsShared := asking >= 0 && asking < len(so.triggers) && so.triggers[asking].ofPods
	return slices.ContainsFunc(so.triggers, func(t trigger) bool {
		return !t.ofPods && !t.mayAccompany && (!t.shared || countsShared)
	})
}

// scaledJob is what is used of a ScaledJob.
type scaledJob struct {
	metav1.ObjectMeta
	stored   []triggerauth.Trigger
	activity kedaActivity
}

func newScaledJob(u *unstructured.Unstructured) *scaledJob {
	job := &scaledJob{ObjectMeta: informer.Identity(u), stored: triggerauth.TriggersOf(u)}
	var m manifest // a ScaledJob has the same fields for this
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &m) == nil {
		job.activity = newKEDAActivity(&m, u.GetAnnotations())
	}
	return job
}

func valueOr(p *int32, otherwise int32) int32 {
	if p == nil {
		return otherwise
	}
	return *p
}
