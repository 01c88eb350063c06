package triggerauth

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// Doubling every $ makes any text a literal, and deep nesting ends with an error.
func FuzzExpand(f *testing.F) {
	for _, text := range []string{"", "$", "$$(A)", "$(A", "$(A)$(A)", "$(B):$()", "\xff$(\n)"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		vars := slices.Repeat([]corev1.EnvVar{{Name: "A", Value: text}}, 100)
		if got, err := new(environment).expand(t.Context(), vars, strings.ReplaceAll(text, "$", "$$")); err != nil || got != text {
			t.Errorf("escaped %q expands to %q, %v", text, got, err)
		}
		got, err := new(environment).lookup(t.Context(), vars, "A")
		if len(got) > (maxReferences+1)*len(text) || strings.HasPrefix(text, "$(A)") && err == nil {
			t.Errorf("%q expands to %d bytes, %v", text, len(got), err)
		}
	})
}
