package foreign

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/built"
)

// BuildRequest says what Build builds.
type BuildRequest struct {
	// Folder is where the go command runs. By default it is the current one. Package and Output are relative to it.
	Folder string
	// Package is a main package, such as ./cmd or ./cmd/main.go.
	Package string
	// Output is the file for the program.
	Output string
	// Flags are further flags of go build, such as -tags or -ldflags.
	Flags []string
	// Meter makes the program count its instructions and allocations, which then take simulated time. It needs amd64.
	Meter bool
	// Log gets the progress and the compiler's messages. If it is nil, those messages are in the error.
	Log io.Writer
}

// Build does what "fauxkube build" does: it builds an unchanged main package, in its own module, as a program for [RegisterProgram]. It
// needs Linux and the go command of Go 1.27. With another version, the error matches [errors.ErrUnsupported].
// The first build takes minutes, and later ones use Go's cache.
func Build(ctx context.Context, r BuildRequest) error { return built.Build(ctx, built.Request(r)) }

// RegisterProgram makes each container of an image run a file from [Build], in every simulation of the process.
// The image is a repository without a tag, or its last elements: "team/operator" stands for example.com/team/operator:v1 too.
// It is an error if the image is registered already, or if the file was not built for this simulator and machine.
func RegisterProgram(image, file string) error {
	if err := built.Check(file); err != nil {
		return err
	}
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	registry.Lock()
	defer registry.Unlock()
	switch {
	case image == "" || strings.ContainsAny(image[strings.LastIndexByte(image, '/')+1:], ":@"):
		return fmt.Errorf("image %q: want a repository without tag and digest", image)
	case registry.programs[image] != "":
		return fmt.Errorf("image %q is registered twice", image)
	case registry.programs == nil:
		registry.programs = map[string]string{}
	}
	registry.images, registry.programs[image] = append(registry.images, image), file
	return nil
}

// ProgramFile returns the absolute path of the file that is registered for an image, or nothing.
func ProgramFile(image string) string {
	registry.Lock()
	defer registry.Unlock()
	return registry.programs[image]
}
