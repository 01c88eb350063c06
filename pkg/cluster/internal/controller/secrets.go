package controller

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/kubernetes"
)

// secretTimeout ends one attempt to get a Secret.
const secretTimeout = 5 * time.Second

// secrets are the Secrets that one object references.
type secrets struct {
	// entries are their contents, by name.
	entries map[string]map[string][]byte
	// missing has, by name, the errors that a user must fix.
	missing map[string]string
	// failed has the transient errors. entries then keeps the last known contents.
	failed error
}

// complete reports whether every Secret is either known or definitely missing.
func (s secrets) complete(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool {
		return s.entries[name] == nil && s.missing[name] == ""
	})
}

// getSecrets reads Secrets by name, which needs no permission to list them. last has the
// contents to use after a transient error.
func getSecrets(ctx context.Context, client kubernetes.Interface, namespace string, names []string, last map[string]map[string][]byte) secrets {
	found := secrets{entries: map[string]map[string][]byte{}, missing: map[string]string{}}
	for _, name := range names {
		entries, err := getSecret(ctx, client, namespace, name)
		switch {
		case err == nil:
			found.entries[name] = entries
		case errors.As(err, new(missingSecretError)):
			found.missing[name] = err.Error()
		default:
			found.failed = errors.Join(found.failed, fmt.Errorf("get Secret %s/%s: %w", namespace, name, err))
			if known := last[name]; known != nil {
				found.entries[name] = known
			}
		}
	}
	return found
}

// missingSecretError is an error that a user must fix.
type missingSecretError string

func (e missingSecretError) Error() string { return string(e) }

// getSecret gets the entries of one Secret; they are not nil.
func getSecret(ctx context.Context, client kubernetes.Interface, namespace, name string) (map[string][]byte, error) {
	if problems := validation.IsDNS1123Subdomain(name); len(problems) > 0 {
		return nil, missingSecretError(fmt.Sprintf("%q is not a valid Secret name: %s", name, strings.Join(problems, ", ")))
	}
	secret, err := client.CoreV1().Secrets(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return nil, missingSecretError(fmt.Sprintf("Secret %s/%s not found", namespace, name))
	case apierrors.IsForbidden(err):
		return nil, missingSecretError(fmt.Sprintf("Secret %s/%s is forbidden: add %s to the chart value rbac.secretNamespaces", namespace, name, namespace))
	case err != nil:
		return nil, err
	case secret.Data == nil:
		return map[string][]byte{}, nil
	}
	return secret.Data, nil
}
