package dump

import "github.com/fauxkube/fauxkube/scenarios/format"

// Read reads a file or a folder. read returns the content of a path, as Scenario.Read does; if it is nil, paths are those of the disk.
// The error is a *ScenarioError or a *format.Error.
func Read(read func(path string) ([]byte, error), path string) (*Dump, error) {
	return nil, &format.Error{File: path, What: "dumps cannot be read yet"}
}
