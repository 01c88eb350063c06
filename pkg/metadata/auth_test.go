package metadata_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/metadata"
)

func TestAuthPrecedence(t *testing.T) {
	auth := metadata.Auth{Params: map[string]string{"hosts": "auth\n"}}
	for _, tt := range []struct {
		order       metadata.AuthOrder
		given, want string
	}{
		{metadata.NoAuth, "other", ""},
		{metadata.AuthBeforeEnv, "hosts", "metadata"},
		{metadata.AuthBeforeEnv, "hostFromEnv", "auth"},
		{metadata.AuthAfterEnv, "hostFromEnv", "metadata"},
		{metadata.AuthAfterEnv, "other", "auth"},
	} {
		m := metadata.NewWithAuth(map[string]string{tt.given: "metadata"}, auth)
		if got := m.Text(metadata.Key{Name: "host", Aliases: []string{"hosts"}, Auth: tt.order}); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestProblemsNameAuthAndHideItsValues(t *testing.T) {
	m := metadata.NewWithAuth(nil, metadata.Auth{Name: "TriggerAuthentication x", Params: map[string]string{"a": "hunter2"}})
	a := metadata.Key{Name: "a", Kind: metadata.Flag, Auth: metadata.AuthAfterEnv}
	b := metadata.Key{Name: "b", Kind: metadata.Flag, Auth: metadata.AuthAfterEnv, Required: true}
	m.Flag(a)
	m.Flag(b)
	const want = "a in TriggerAuthentication x: must be true or false; " +
		"b is missing from the metadata and TriggerAuthentication x: must be true or false"
	if got := fmt.Sprint(m.Err()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := metadata.AuthParameters([]metadata.Key{a, {Name: "c"}, b}); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("parameters: %v", got)
	}
}
