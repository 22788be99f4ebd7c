package helm

import (
	"errors"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// confinement allows only some folders. A project's guard of inputs is one.
type confinement interface{ Allows(path string) error }

// openFolders is the confinement of a chart without a project. The paths are resolved.
type openFolders []string

var errOutside = errors.New("this link leads out of the repository, to which a chart is confined; --allow-files FOLDER opens a folder")

func (o openFolders) Allows(path string) error {
	if !outfile.IsWithin(o, path) {
		return errOutside
	}
	return nil
}

// confinementOf says where the links of a chart may lead: into its repository, the current one, and further folders. For a chart in no
// repository, its own folder and the current one stand for that.
func confinementOf(chart string, further []string) confinement {
	if guard, ok := inputs.CurrentGuard().(confinement); ok {
		return guard
	}
	place, current := outfile.Resolved(chart), outfile.Resolved(".")
	if link := outfile.RepositoryLink(chart); link != "" {
		place = filepath.Dir(link)
	}
	open := openFolders{place, current}
	if root := outfile.RepositoryOf(place); root != "" {
		open = openFolders{root}
	}
	if root := outfile.RepositoryOf(current); root != "" {
		open = append(open, root)
	}
	for _, folder := range further {
		open = append(open, outfile.Resolved(folder))
	}
	return open
}
