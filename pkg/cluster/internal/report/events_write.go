package report

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// eventWriter writes Events to the API server.
type eventWriter struct {
	client    kubernetes.Interface
	component string
	reference func(scaling.Ref) corev1.ObjectReference
}

// write makes an Event of a notice.
func (w eventWriter) write(ctx context.Context, key eventKey, n notice, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	kind, reason, message := n.event(key.metric)
	object := w.reference(key.ref)
	at := metav1.NewTime(now)
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: object.Namespace, Name: eventName(object, key.metric, reason)},
		InvolvedObject: object,
		Type:           kind, Reason: reason, Message: message,
		Source:              corev1.EventSource{Component: w.component},
		ReportingController: w.component,
		FirstTimestamp:      at, LastTimestamp: at, Count: 1,
	}
	if err := w.put(ctx, event); err != nil {
		return fmt.Errorf("event %s about %s %s/%s: %w", reason, object.Kind, object.Namespace, object.Name, err)
	}
	return nil
}

// put creates an Event or increments its count. All Dashpot pods derive the same name, so a
// conflict or a recent identical Event means that another pod has written it. Deleted and
// terminating namespaces are skipped.
func (w eventWriter) put(ctx context.Context, event *corev1.Event) error {
	events := w.client.CoreV1().Events(event.Namespace)
	_, err := events.Create(ctx, event, metav1.CreateOptions{})
	switch {
	case apierrors.IsNotFound(err), apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return nil
	case !apierrors.IsAlreadyExists(err):
		return err
	}
	existing, err := events.Get(ctx, event.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if existing.Message == event.Message && event.LastTimestamp.Sub(existing.LastTimestamp.Time) < eventInterval {
		return nil
	}
	existing.Count++
	existing.Message, existing.LastTimestamp = event.Message, event.LastTimestamp
	if _, err := events.Update(ctx, existing, metav1.UpdateOptions{}); !apierrors.IsConflict(err) {
		return err
	}
	return nil
}

// eventName is the object's name and a hash of its UID, the metric and the reason.
func eventName(object corev1.ObjectReference, metric, reason string) string {
	parts := strings.Join([]string{string(object.UID), object.Kind, metric, reason}, "\x00")
	hash := sha256.Sum256([]byte(parts))
	name := object.Name[:min(len(object.Name), 200)]
	return fmt.Sprintf("%s.%x", strings.TrimRight(name, ".-"), hash[:8])
}
