package main

import (
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

func TestHelmValuesNameThePushedImage(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	host := server.Listener.Addr().String()
	index, digest, err := write(t.TempDir(), programs()[0], nil, []build{{os: "linux", arch: "amd64", binary: []byte("program")}})
	if err != nil {
		t.Fatal(err)
	}
	values, err := push(t.Context(), host+"/team/", programs()[0], "123", index)
	if err != nil {
		t.Fatal(err)
	}
	var repository, tag string
	fmt.Sscanf(values, "scaler:\n image:\n repository: %q\n tag: %q", &repository, &tag)
	if repository != host+"/team/scaler" || tag != "123@"+digest.String() {
		t.Fatalf("unexpected values:\n%s", values)
	}
	for _, tag := range []string{tag, "123"} {
		ref, _ := name.ParseReference(repository + ":" + tag)
		pulled, err := remote.Index(ref)
		if err == nil {
			err = validate.Index(pulled)
		}
		if err != nil {
			t.Errorf("pull %s: %v", ref, err)
		}
	}
}

func TestInvalidImageNamesAreRejected(t *testing.T) {
	for host, tag := range map[string]string{"": "v1", "team": "v1", "http://localhost:5001": "v1", "localhost:5001/Team": "v1", "localhost:5001": "v1+dirty"} {
		if ref, err := reference(host, "scaler", tag); err == nil || !strings.Contains(err.Error(), "REGISTRY=") {
			t.Errorf("reference(%q, %q) = %v, %v; want an error with an example", host, tag, ref, err)
		}
	}
}
