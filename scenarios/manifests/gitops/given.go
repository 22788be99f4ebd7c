package gitops

import (
	"cmp"
	"errors"
	"path/filepath"

	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
)

// Given downloads the remote parts of a chart or kustomization that the user deploys without Argo CD or Flux.
type Given struct {
	Path  string
	parts remoteParts
}

// NewGiven needs an environment with a Downloader, except for Dependencies.
func NewGiven(path string, e Environment) *Given {
	e.allowsInput = nil // There is no unit that could be left out.
	f := &follower{Environment: e, needs: map[string]need{}}
	f.downloads = downloads{from: e.Downloader, read: e.Read, warnings: &f.warnings}
	u := &Unit{Object: newObject(path, nil)}
	root, _ := f.checkout(u)
	t := &tree{root: cmp.Or(root, filepath.Join(path, "..")), disk: e.Read}
	return &Given{Path: path, parts: remoteParts{follower: f, unit: u, tree: t}}
}

// Dependencies returns the fields Subcharts and Without of the chart.
func (g *Given) Dependencies() (subcharts, without []string, err error) {
	p, c := g.parts, Chart{Path: filepath.Clean(g.Path)}
	err = p.addDependencies(p.unit, p.tree, &c, readChartFile(p.tree, c.Path))
	return c.Subcharts, c.Without, g.finish(err)
}

// Build returns the objects of the kustomization.
func (g *Given) Build(w *kustomize.Warnings) ([]byte, error) {
	p := g.parts
	data, leftOut, err := buildRoot(p.Options, p, p.Read, w, g.Path)
	for _, what := range leftOut {
		_ = p.leaveOut(p.unit, what, false)
	}
	return data, g.finish(err)
}

func (g *Given) finish(err error) error {
	p := g.parts
	for _, what := range p.unit.leftOut {
		p.warnings.add(CodeSkipped, "left out of "+g.Path+" because of skipped sources", what)
	}
	p.warnings.report(p.Note)
	return errors.Join(err, p.needsError())
}

// IsPartial reports whether something is left out.
func (g *Given) IsPartial() bool { return g.parts.unit.Skipped }

// Withheld returns the sources that the Downloader has refused.
func (g *Given) Withheld() []Withheld { return g.parts.unit.Withheld }

// Downloaded returns the addresses of the others.
func (g *Given) Downloaded() (addresses []string) {
	for _, d := range g.parts.downloads.fetched {
		addresses = append(addresses, d.address)
	}
	return addresses
}

// StandIn returns a document that stands for the unknown objects of a source when two versions are compared.
func (g *Given) StandIn(w Withheld) Object {
	return newObject(g.Path, fields{"kind": "Source", "metadata": fields{"name": w.Address}})
}
