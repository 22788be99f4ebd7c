// Package built makes an unchanged main package a guest, by building it with an overlay of the standard library.
//
// The overlay has the edits of package strict, the guest's packages, and one more file for the main package, which imports them. So the
// program's module needs nothing of Fauxkube, and may use any version of client-go.
//
// Files: toolchain.go (the go command), flags.go (its flags), mainpackage.go, overlay.go, marker.go (how a built program is recognised),
// failpoints.go and rewriter.go (sites of pingcap/failpoint), meter.go (the compiler that counts instructions), cgo.go and version.go.
package built

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/strict"
)

// Request says what to build: see foreign.BuildRequest.
type Request struct {
	Folder, Package, Output string
	Flags                   []string
	Meter                   bool
	Log                     io.Writer
}

// Build builds a program.
func Build(ctx context.Context, r Request) error {
	if err := r.check(); err != nil {
		return err
	}
	temporary, err := os.MkdirTemp("", "fauxkube-build-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temporary) }() // The program is complete without it.
	if err = r.build(ctx, temporary); err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func (r Request) check() error {
	if r.Package == "" || r.Package[0] == '-' || r.Output == "" {
		return errors.New("a build needs a main package, such as ./cmd, and a file for the program")
	}
	path := r.Output
	if !filepath.IsAbs(path) {
		path = filepath.Join(r.Folder, path)
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() || strings.HasSuffix(r.Output, "/") {
		return fmt.Errorf("%s is a folder: name a file for the program", r.Output)
	}
	return nil
}

func (r Request) build(ctx context.Context, temporary string) error {
	g, err := findGo(ctx, r.Folder, temporary)
	if err != nil {
		return err
	}
	if r.Meter {
		if err := g.checkMeter(r.Flags); err != nil {
			return err
		}
	}
	flags, err := buildFlags(g.GOFLAGS, r.Flags, r.Meter)
	if err != nil {
		return err
	}
	main, err := g.findMain(ctx, flags, r.Package)
	if err != nil {
		return g.blameCgo(ctx, err, flags, r.Package)
	}
	moduleFiles, err := g.leaveModuleCache(ctx, flags, main, temporary)
	if err != nil {
		return err
	}
	files, err := overlayFiles(g.GOROOT, main.Dir, r.Meter)
	if err != nil {
		return err
	}
	maps.Copy(files, moduleFiles)
	if err := g.addFailpoints(ctx, files, flags, r.Package); err != nil {
		return err
	}
	overlay, err := strict.WriteOverlay(temporary, files)
	if err != nil {
		return err
	}
	if r.Log != nil {
		_, _ = fmt.Fprintf(r.Log, "Building %s with %s. The first build takes a few minutes.\n", r.Package, g.GOVERSION) // A log that fails ends no build.
	}
	args := []string{"build", "-overlay", overlay, "-o", r.Output}
	if r.Meter {
		compiler, err := g.meteringCompiler(ctx, filepath.Join(temporary, "compiler"))
		if err != nil {
			return err
		}
		args = append(args, compiler)
	}
	args = slices.Concat(args, flags, []string{r.Package})
	if folder, name := filepath.Split(r.Package); strings.HasSuffix(name, ".go") && filepath.Base(main.Dir) != name {
		args = append(args, folder+addedFile) // The go command compiles only the named files.
	}
	if _, err = g.run(ctx, r.Log, args...); err != nil {
		return g.blameCgo(ctx, err, append(flags, "-deps", "-overlay", overlay), r.Package)
	}
	return nil
}
