// Command image builds the scaler and adapter images as OCI layouts, and optionally pushes them:
//
//	cd tools/release && go run ./image -platforms linux/amd64 -push -registry localhost:5001
//
// Builds are reproducible: the same commit and Go version give the same digest on any machine.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
)

type options struct {
	source, out, platforms string
	push, scalerHost       bool
	registry, tag          string
}

func main() {
	var o options
	flag.StringVar(&o.source, "source", "../..", "git checkout to build")
	flag.StringVar(&o.out, "out", "", "output directory; existing layouts are replaced (default bin/image in the checkout)")
	flag.StringVar(&o.platforms, "platforms", "linux/amd64,linux/arm64", "comma-separated platforms")
	flag.BoolVar(&o.push, "push", false, "push the images to -registry and print the Helm values")
	flag.StringVar(&o.registry, "registry", "", "registry host and optional path, such as ghcr.io/my-team")
	flag.StringVar(&o.tag, "tag", "", "tag to push (default: the commit)")
	flag.BoolVar(&o.scalerHost, "scaler-host", false, "also build the scaler host; run ./licenses -scaler-host first")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, o, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "image:", err)
		os.Exit(1)
	}
}

// run prints the directory, version and digest of each image or, when it pushes, the Helm values.
func run(ctx context.Context, o options, stdout, stderr io.Writer) error {
	if o.push { // report a bad name before minutes of compiling
		if _, err := reference(o.registry, "scaler", cmp.Or(o.tag, "COMMIT")); err != nil {
			return err
		}
	}
	root, err := filepath.Abs(o.source)
	if err != nil {
		return fmt.Errorf("find the checkout: %w", err)
	}
	out := cmp.Or(o.out, filepath.Join(root, "bin", "image"))
	selected := programs()
	if o.scalerHost {
		selected = append(selected, scalerHost)
	}
	var values []byte
	for _, p := range selected {
		base, err := baseFiles(root, p)
		if err != nil {
			return err
		}
		if o.push {
			fmt.Fprintf(stderr, "Building and pushing the %s image for %s\n", p.name, o.platforms)
		}
		builds, err := compileAll(ctx, root, p, strings.Split(o.platforms, ","), stderr)
		if err != nil {
			return err
		}
		dir := filepath.Join(out, p.name)
		index, digest, err := write(dir, p, base, builds)
		if err != nil {
			return fmt.Errorf("write the %s image: %w", p.name, err)
		}
		if !o.push {
			fmt.Fprintln(stdout, dir, builds[0].version, digest)
			continue
		}
		pushed, err := push(ctx, o.registry, p, cmp.Or(o.tag, builds[0].tag()), index)
		if err != nil {
			return err
		}
		values = append(values, pushed...)
	}
	if !o.push {
		return nil
	}
	path := filepath.Join(out, "values.yaml")
	fmt.Fprintf(stdout, "# Add to helm install or helm upgrade: -f %s\n%s", path, values)
	return os.WriteFile(path, values, 0o600)
}
