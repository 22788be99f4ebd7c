//sim:allow environment the go command gets the user's environment

// Package built makes an unchanged main package a guest, by building it with an overlay of the standard library.
package built

import (
	"context"
	"go/version"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/internal/strict"
)

// Request says what to build.
type Request struct {
	// Folder is where the go command runs, Package is the main package, and Output the program's file.
	Folder, Package, Output string
	// Flags are passed to go build.
	Flags []string
	// Log gets what the go command prints.
	Log io.Writer
}

// unoptimised are generated packages. They take most of a build's time, and little of a run's.
var unoptimised = []string{
	"k8s.io/api/...", "k8s.io/client-go/applyconfigurations/...", "k8s.io/client-go/kubernetes/...", "k8s.io/client-go/informers/...",
	"k8s.io/client-go/listers/...",
}

// Build builds a program.
func Build(ctx context.Context, r Request) error {
	env, err := r.command(ctx, "env", "GOROOT", "GOVERSION").Output()
	if err != nil {
		return err
	}
	goroot, release, _ := strings.Cut(strings.TrimSpace(string(env)), "\n")
	main, err := r.command(ctx, slices.Concat([]string{"list", "-find", "-f", "{{.Dir}}"}, r.Flags, []string{r.Package})...).Output()
	if err != nil {
		return err
	}
	files, err := overlayFiles(goroot, version.Lang(release), strings.TrimSpace(string(main)))
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "fauxkube-build-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(folder) }() // The program is complete without it.
	overlay, err := strict.WriteOverlay(folder, files)
	if err != nil {
		return err
	}
	args := []string{"build", "-overlay", overlay, "-o", r.Output, "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-gcflags=all=-dwarf=false"}
	for _, packages := range unoptimised {
		args = append(args, "-gcflags="+packages+"=-dwarf=false -N -l")
	}
	return r.command(ctx, slices.Concat(args, r.Flags, []string{r.Package})...).Run()
}

func (r Request) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, "go", args...)
	c.Dir, c.Stderr, c.Env = r.Folder, r.Log, append(os.Environ(), "CGO_ENABLED=0")
	return c
}
