package manifests

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// GivenInputs records the files, kustomizations and chart that the user named, as they were read. It does not include the sources
// of units.
type GivenInputs struct {
	// Plain are the files, and Generated the outputs of kustomize and helm.
	Plain, Generated []folders.File
	Files            folders.Record
	Namespace        string
	// IsPartial says that a part of them is left out.
	IsPartial bool
	// LeftOut are the skipped parts of kustomizations, and builtFrom has the file of each object that these build.
	LeftOut   []string
	builtFrom map[reports.Ref]string
	// Chart is nil unless a ChartRenderer has rendered a given chart.
	Chart *ChartRendering
	// IsChartLeftOut says that the chart fails without its dependencies. LackedLibrary names them if it misses a template.
	IsChartLeftOut bool
	LackedLibrary  string
	// isRead is set once all given inputs are read. Files that are read later are not recorded.
	isRead bool
}

// recording returns a Read that records the files of the inputs.
func (g *GivenInputs) recording(o Options) folders.Read {
	g.Namespace = o.Namespace
	for _, path := range append([]string{o.Chart}, o.Values...) {
		g.Files.Add(path)
	}
	read := o.Read
	if read == nil {
		read = folders.Disk
	}
	return func(path string) ([]byte, error) {
		data, err := read(path)
		if err == nil && !g.isRead {
			g.Files.Add(path)
		}
		return data, err
	}
}

// finishGiven records the given files and the output of the given kustomizations, which follows them in sources. Files that are
// read later are not recorded.
func (r *reader) finishGiven(sources []folders.File) {
	g := &r.Given
	plain := min(len(r.files), len(sources))
	g.Plain = slices.Clone(sources[:plain])
	g.Generated = append(g.Generated, sources[plain:]...)
	g.IsPartial = r.partial
	g.isRead = true
}

// Group is a set of objects together with the files that they are made from: those of one unit, or the given ones.
type Group struct {
	// Unit is nil for the given inputs.
	Unit      *gitops.Unit
	Files     folders.Record
	Objects   []reports.Ref
	IsSkipped bool
	// Unapplied says why edits of the files have no effect, if that is so.
	Unapplied string
}

// MayDownload reports whether an object may now come from a skipped remote part of a kustomization. Teams often replace their copy
// of another project's manifest with its URL. If next skips a new URL with the name of the object's file, the object is not known
// to be deleted.
func (g *GivenInputs) MayDownload(ref reports.Ref, next *GivenInputs) bool {
	file, isBuilt := g.builtFrom[ref]
	isOriginal := func(address string) bool { return hasName(address, file) }
	return isBuilt && slices.ContainsFunc(next.LeftOut, isOriginal) && !slices.ContainsFunc(g.LeftOut, isOriginal) && !g.hasClaimIn(file)
}

// hasClaimIn reports whether a file has a PersistentVolumeClaim. A similar name is not enough evidence to accept that its data may
// be lost.
func (g *GivenInputs) hasClaimIn(file string) bool {
	for ref, other := range g.builtFrom { //sim:unordered any of them will do
		if other == file && ref.Kind == api.PersistentVolumeClaims.Kind {
			return true
		}
	}
	return false
}

// hasName reports whether a part of an address is the name of a file. Extensions do not count.
func hasName(address, file string) bool {
	stem := func(name string) string { return strings.TrimSuffix(name, filepath.Ext(name)) }
	address, _, _ = strings.Cut(address, "?")
	return slices.ContainsFunc(strings.Split(address, "/")[1:], func(part string) bool { return stem(part) == stem(filepath.Base(file)) })
}
