package binaries

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest/cache"
)

const (
	kedaPath  = "github.com/kedacore/keda/v2"
	stagesDir = "stages"
	crdsFile  = "keda-crds.yaml"
)

// stageFiles are the stages to run kwok with, below its kustomize/stage.
var stageFiles = []string{
	"node/fast/node-initialize.yaml",
	"pod/fast/pod-ready.yaml",
	"pod/fast/pod-complete.yaml",
	"pod/fast/pod-delete.yaml",
}

// program is a main package and the name of its executable.
type program struct{ name, pkg string }

// recipe describes one cached directory of programs.
type recipe struct {
	name      string
	module    string // directory of the go.mod that pins the sources
	programs  []program
	ldflags   string
	optimized bool
	manifests func(dir string) error // adds files to the directory; may be nil
}

func (r recipe) flags() []string {
	flags := []string{"-trimpath", "-buildvcs=false", "-mod=readonly", "-ldflags=-s -w" + r.ldflags}
	if r.optimized {
		return flags
	}
	// These equal QUICK in the Makefile, so that both share the build cache.
	return append(flags, "-gcflags=all=-l -dwarf=false", "-gcflags=std=")
}

// ensure returns the cached directory, which is named after everything that affects the build.
func (r recipe) ensure(ctx context.Context, logf Logf) (string, error) {
	hash := sha256.New()
	fmt.Fprintln(hash, runtime.GOOS, runtime.GOARCH, runtime.Version(), r.programs, r.flags())
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(r.module, name))
		if err != nil {
			return "", fmt.Errorf("build %s: %w", r.name, err)
		}
		hash.Write(content)
	}
	return cache.Dir("bin", fmt.Sprintf("%s_%x", r.name, hash.Sum(nil)[:6]), func(dir string) error {
		logf("building %s once: about 15 minutes on two cores. An interrupted build resumes", r.name)
		for _, p := range r.programs {
			start := time.Now()
			args := slices.Concat([]string{"build"}, r.flags(), []string{"-o", filepath.Join(dir, p.name), p.pkg})
			if _, err := output(ctx, r.module, "go", args...); err != nil {
				return err
			}
			logf("built %s in %s", p.name, time.Since(start).Round(time.Second))
		}
		if r.manifests == nil {
			return nil
		}
		return r.manifests(dir)
	})
}

// versionFlags make the linker state Kubernetes' version, as its own release
// build does: kwok refuses to talk to an API server that has none.
func versionFlags(version string) string {
	const variable = " -X k8s.io/component-base/version."
	major, rest, _ := strings.Cut(strings.TrimPrefix(version, "v"), ".")
	minor, _, _ := strings.Cut(rest, ".")
	return variable + "gitVersion=" + version + variable + "gitMajor=" + major + variable + "gitMinor=" + minor
}

// copyStages copies kwok's stages out of its module.
func copyStages(ctx context.Context, module, dir string) error {
	kwok, err := moduleField(ctx, module, "sigs.k8s.io/kwok", "Dir")
	if err != nil {
		return err
	}
	return os.CopyFS(filepath.Join(dir, stagesDir), os.DirFS(filepath.Join(kwok, "kustomize", "stage")))
}

// renderCRDs applies KEDA's patches to its CRDs, without which the API server
// does not accept them.
func renderCRDs(ctx context.Context, kubectl, module, dir string) error {
	keda, err := moduleField(ctx, module, kedaPath, "Dir")
	if err != nil {
		return err
	}
	crds, err := output(ctx, dir, kubectl, "kustomize", filepath.Join(keda, "config", "crd"))
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, crdsFile), []byte(crds), 0o644); err != nil {
		return fmt.Errorf("write KEDA's CRDs: %w", err)
	}
	return nil
}

// moduleField returns a field of "go list -m" for a dependency of the module in dir.
func moduleField(ctx context.Context, dir, dependency, field string) (string, error) {
	text, err := output(ctx, dir, "go", "list", "-mod=readonly", "-m", "-f", "{{."+field+"}}", dependency)
	return strings.TrimSpace(text), err
}

// output runs a program and returns what it prints.
func output(ctx context.Context, dir, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=off", "GOOS=", "GOARCH=", "GOFLAGS=", "CGO_ENABLED=0", "GOGC=400")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", filepath.Base(name), strings.Join(args, " "), err, stderr.String())
	}
	return string(stdout), nil
}
