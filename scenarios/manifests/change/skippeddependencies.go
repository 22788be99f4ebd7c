package change

import (
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// newLibrary returns the names of the skipped dependencies if only the present version of the chart uses a template that it does not
// define. Otherwise it returns "".
func (v *Versions) newLibrary() string {
	if !v.HasOld() || v.earlier.in.Given.Chart == nil {
		return ""
	}
	return v.present.in.Given.LackedLibrary
}

// withoutUserOf returns options that leave out a chart which needs a skipped dependency. It is left out of both versions, so that its
// old objects do not seem to be deleted.
func withoutUserOf(o manifests.Options, dependency string) manifests.Options {
	reason := o.Chart + " needs a template that it does not define, and its dependency " + dependency + " " + diff.IsSkipped
	o.Variant.Holds = manifests.Holds{
		Unbuilt: []string{o.Chart},
		Group:   manifests.Group{Files: append(folders.Record{o.Chart}, o.Values...).Resolved(), Unapplied: reason},
		Notes:   []reports.Note{{Kind: reports.Skipped, Code: CodeSetAside, Subject: reason, Message: "set aside, because " + reason}},
	}
	return o
}

// newDependencyFor returns a skipped dependency that the change adds to a chart, and that may create an object, or "".
func (v *Versions) newDependencyFor(ref reports.Ref) string {
	old, present := v.earlier.inputs().Given.Chart, v.present.in.Given.Chart
	if old == nil || present == nil || ref.Namespace != "" && ref.Namespace != present.Request.Namespace {
		return ""
	}
	for _, dependency := range present.Request.Without {
		if !slices.Contains(old.Request.Without, dependency) {
			return dependency
		}
	}
	return ""
}

// keepsFromDependencies reports whether an edit of Chart.yaml or of values changes nothing that a dependency gets. c may be nil.
func keepsFromDependencies(c *manifests.ChartRendering, e diff.Edit) bool {
	switch {
	case c == nil || e.Old == nil || e.Present == nil:
		return false
	case outfile.Resolved(e.Path) == outfile.Resolved(filepath.Join(c.Request.Chart, "Chart.yaml")):
		return chartfiles.KeepsDependencies(e.Old, e.Present)
	}
	return indexOfValues(c, e.Path) >= 0 && chartfiles.Open(c.Read, c.Request.Chart).KeepsValuesOfDependencies(e.Old, e.Present)
}
