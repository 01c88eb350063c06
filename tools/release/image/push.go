package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// reference names a program's image. The registry host is required, so that a typo cannot
// publish to Docker Hub.
func reference(registry, program, tag string) (name.Tag, error) {
	const example = "a host and optional path, such as REGISTRY=localhost:5001 or REGISTRY=ghcr.io/my-team"
	if registry == "" {
		return name.Tag{}, errors.New("no registry given; set " + example)
	}
	if strings.Contains(registry, "://") {
		return name.Tag{}, errors.New("the registry is a URL; set " + example)
	}
	text := strings.TrimRight(registry, "/") + "/" + program + ":" + tag
	ref, err := name.NewTag(text, name.StrictValidation)
	if err != nil {
		return name.Tag{}, fmt.Errorf("invalid image name %q: %w; check TAG, and set %s", text, err, example)
	}
	return ref, nil
}

// push uploads an image and returns its Helm values. They include the digest, because a node
// does not pull a tag that it already has.
func push(ctx context.Context, registry string, p program, tag string, index v1.ImageIndex) (string, error) {
	ref, err := reference(registry, p.name, tag)
	if err != nil {
		return "", err
	}
	if err := remote.WriteIndex(ref, index, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
		return "", fmt.Errorf("push %s: %w; check that the registry is reachable and that you are logged in (docker login %s)", ref, err, ref.RegistryStr())
	}
	digest, err := index.Digest()
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s:\n  image:\n    repository: %q\n    tag: \"%s@%s\"\n", cmp.Or(p.chartKey, p.name), ref.Context(), tag, digest), nil
}
