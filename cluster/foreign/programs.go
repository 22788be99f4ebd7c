package foreign

import (
	"context"
	"path/filepath"

	"github.com/fauxkube/fauxkube/cluster/internal/built"
)

// BuildRequest says what Build builds.
type BuildRequest = built.Request

// Build does what "fauxkube build" does.
func Build(ctx context.Context, r BuildRequest) error { return built.Build(ctx, r) }

// RegisterProgram makes each container of an image run a file from Build, in every simulation of the process.
func RegisterProgram(image, file string) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	return add(Controller{Image: image}, file)
}

// ProgramFile returns the file that is registered for an image, or nothing.
func ProgramFile(image string) string {
	registry.Lock()
	defer registry.Unlock()
	return registry.programs[image]
}
