package report

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
)

// statusManager is the field manager of status writes.
const statusManager = "dashpot-status"

// statusWriter sends a JSON patch that tests the UID and replaces the whole status. Unlike an
// update it cannot conflict with a spec edit, unlike a merge patch it removes fields that
// became empty, and it never changes a recreated object.
type statusWriter struct {
	resource dynamic.NamespaceableResourceInterface
}

// write stores the desired status, or reports that the object has been deleted. It reads
// an unknown status first, to keep the transition times that a previous leader wrote.
func (w statusWriter) write(ctx context.Context, e *statusEntry, now time.Time) (deleted bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	e.failed, e.lastAttempt = false, now
	if e.stored == nil {
		object, err := w.resource.Namespace(e.ref.Namespace).Get(ctx, e.ref.Name, metav1.GetOptions{})
		switch {
		case apierrors.IsNotFound(err), err == nil && string(object.GetUID()) != e.uid:
			return true, nil
		case err != nil:
			return false, fmt.Errorf("read the status of %s/%s: %w", e.ref.Namespace, e.ref.Name, err)
		}
		stored := storedStatus(object)
		e.stored, e.lastAttempt = &stored, writtenAt(stored, now)
		if !e.due() {
			return false, nil
		}
	}
	next := withTransitionTimes(e.desired, *e.stored, now)
	e.stored, e.lastAttempt = &next, now
	switch err := w.patch(ctx, e, next); {
	case apierrors.IsNotFound(err):
		return true, nil
	case err != nil:
		e.stored = nil // the patch may have been applied, or the object recreated
		return false, fmt.Errorf("write the status of %s/%s: %w", e.ref.Namespace, e.ref.Name, err)
	}
	return false, nil
}

// writtenAt estimates when a status was written, allowing for clock skew.
func writtenAt(status v1alpha1.Status, now time.Time) time.Time {
	switch last := status.LastDecision; {
	case last == nil:
		return time.Time{}
	case last.Time.After(now):
		return now
	default:
		return last.Time.Time
	}
}

// storedStatus treats a malformed status as empty.
func storedStatus(object *unstructured.Unstructured) v1alpha1.Status {
	var status v1alpha1.Status
	fields, _ := object.Object["status"].(map[string]any)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &status); err != nil {
		return v1alpha1.Status{}
	}
	return status
}

func (w statusWriter) patch(ctx context.Context, e *statusEntry, status v1alpha1.Status) error {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	// "add" replaces an existing member.
	body, err := json.Marshal([]operation{{"test", "/metadata/uid", e.uid}, {"add", "/status", status}})
	if err != nil {
		return err
	}
	_, err = w.resource.Namespace(e.ref.Namespace).Patch(ctx, e.ref.Name, types.JSONPatchType, body,
		metav1.PatchOptions{FieldManager: statusManager}, "status")
	return err
}
