package cli

import (
	"context"
	"path/filepath"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// targetLoader reads targets as a drill would, but downloads nothing.
func targetLoader(a *app, p *project.Project, read func([]string, manifests.Options) (manifests.Outline, error)) project.Loader {
	return func(t *project.Target) (manifests.Outline, error) {
		f := targetFlags(p, t, &drillFlags{})
		o, err := manifestOptions(a, &f.runFlags, new([]reports.Note))
		if err != nil {
			return manifests.Outline{}, err
		}
		o.AllowEmpty = true
		return read(f.manifests, o)
	}
}

// discoverTargets brings the targets of both versions up to date, if the project's file asks for that.
func (c *targetChanges) discoverTargets(ctx context.Context) {
	p, from := c.project, &c.flags.from
	if p.Discover == nil {
		return
	}
	root, _ := filepath.Rel(outfile.Resolved(p.Path(".")), outfile.Resolved(project.Root())) // One is below the other.
	oldPath := func(path string) string { return from.version.Path(p.Path(path)) }
	change := project.Change{
		Present: &project.Tree{Root: root, Path: p.Path, Load: targetLoader(c.app, p, manifests.ReadOutline)},
		Old:     &project.Tree{Root: root, Path: oldPath, Load: targetLoader(c.app, p, from.old().ReadOutline)},
	}
	for _, e := range from.edits {
		if e.Row(true) != nil {
			change.Edited = append(change.Edited, outfile.Resolved(e.Path), outfile.Resolved(from.version.Path(e.Path)))
		}
	}
	c.setAside = append(c.setAside, change.UpdateTargets(ctx, c.boundary, p, c.old)...)
}
