package report

import (
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// The reasons of our Events.
const (
	reasonInvalidPolicy = "InvalidPolicy"
	reasonHeld          = "Held"
	reasonResumed       = "Resumed"
)

// maxMessage limits an Event's message, in bytes. Errors quote user input of any length.
const maxMessage = 4096

// notice is a metric's problem. The zero value means healthy.
type notice struct{ reason, text string }

func (n notice) healthy() bool { return n.reason == "" }

// same reports whether two notices describe one problem. Only the text of a validation error
// counts: that of a failed read changes with every source port.
func (n notice) same(other notice) bool {
	return n.reason == other.reason && (n.reason != reasonInvalidPolicy || n.text == other.text)
}

// noticeOf finds a decision's problem. ok is false for errors that KEDA receives and reports
// in its own Events.
func noticeOf(d *scaling.Decision) (n notice, ok bool) {
	switch {
	case errors.Is(d.Held, scaling.ErrBadPolicy):
		return notice{reasonInvalidPolicy, oneLine(d.Held)}, true
	case errors.Is(d.Err, scaling.ErrBadPolicy):
		return notice{reasonInvalidPolicy, oneLine(d.Err)}, true
	case d.Native || d.Key.Kind == scaling.KindStabilizedMetric:
		return nativeNoticeOf(d)
	case d.Companion.NotApplicable():
		return firstOf(d, badCondition{"ScalingActive", false}), true
	case d.Held != nil && d.Companion != 0:
		return notice{reasonHeld, d.Why()}, true
	case d.Held != nil:
		return notice{reasonHeld, fmt.Sprintf("held at %d replicas: %s", d.Replicas, oneLine(d.Held))}, true
	case d.Err != nil:
		return notice{}, false
	case d.Fallback:
		return notice{reasonHeld, d.Why()}, true
	case len(d.HPA.Owners.Names) > 0: // KEDA does not list the competing HPAs
		return firstOf(d, badCondition{"SharedTarget", true}), true
	}
	return notice{}, true
}

// nativeNoticeOf returns the worst condition of a StabilizedMetric. Transient conditions
// (SwallowedByTolerance) and those of Dashpot itself (Degraded) appear only in the status. A
// metric that no HPA uses yet is normal and gets no Event.
func nativeNoticeOf(d *scaling.Decision) (n notice, ok bool) {
	if errors.Is(d.Err, scaling.ErrUnobserved) || canceled(d) {
		return notice{}, false
	}
	return firstOf(d, badCondition{"AmbiguousTarget", true}, badCondition{"ScalingActive", false}, badCondition{"ScaledToZero", true},
		badCondition{"SharedTarget", true}, badCondition{"CannotWake", true}, badCondition{"HPANotTransparent", true}), true
}

// badCondition is a condition type and the status that indicates a problem.
type badCondition struct {
	kind   string
	status bool
}

// firstOf returns the first of the conditions that a decision has.
func firstOf(d *scaling.Decision, candidates ...badCondition) notice {
	conditions := scaling.Explain(*d).Conditions
	for _, bad := range candidates {
		for _, c := range conditions {
			if c.Type == bad.kind && c.Status == bad.status {
				return notice{c.Reason, c.Message}
			}
		}
	}
	return notice{}
}

// oneLine joins the parts of a joined error.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// event is the type, reason and message of a notice.
func (n notice) event(metric string) (kind, reason, message string) {
	if n.healthy() {
		return corev1.EventTypeNormal, reasonResumed, "metric " + metric + ": scaling has resumed"
	}
	return corev1.EventTypeWarning, n.reason, truncate("metric "+metric+": "+n.text, maxMessage)
}
