package change

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// addFiles adds the rows of the changed files that a version has read. patches has the places where kustomizations may edit an object.
func (r *comparer) addFiles(edits []diff.Edit, patches map[reports.Ref][]reports.Place) {
	written := map[string][]reports.Ref{}
	for _, d := range slices.Concat(r.old.all, r.present.all) {
		file := outfile.Resolved(d.Place.File)
		written[file] = append(written[file], d.Ref)
	}
	origins := map[*diff.Object][]diff.Edit{}
	r.fields = references.FieldPlaces{}
	for _, e := range edits {
		for _, o := range r.addFile(e, written[outfile.Resolved(e.Path)]) {
			isKnown := slices.ContainsFunc(origins[o], func(other diff.Edit) bool { return other.Path == e.Path })
			if !isKnown && !wasListed(o, e) {
				origins[o] = append(origins[o], e)
			}
		}
	}
	for _, o := range r.Objects {
		if o.NotJudged == reasonGenerated {
			continue
		}
		if strings.Contains("/"+filepath.ToSlash(o.Place.File), "/templates/") || filepath.Base(o.Place.File) == "Chart.yaml" {
			r.placeInChart(o, origins[o])
		} else {
			o.Place = changedPlace(append([]reports.Place{o.Place}, patches[o.Ref]...), origins[o])
		}
	}
	for _, o := range r.Objects {
		_, configured := r.unitsOf(o.Ref)
		for _, other := range diff.Rows(r.Diff, configured...) {
			if len(origins[o]) > 0 && len(origins[other]) == 0 { // The values or patches of its unit have changed.
				other.Place = o.Place
				origins[other] = origins[o]
			}
		}
	}
}

// placeInChart chooses among the edits that may have changed an object of a chart. If none stands out, its template stays the place.
// The chart's own version changes along with everything, so it counts only if it is in a field that cannot change.
func (r *comparer) placeInChart(o *diff.Object, edits []diff.Edit) {
	isOnlyVersion := func(e diff.Edit) bool {
		return isChartFile(e) && chartfiles.KeepsAppVersion(e.Old, e.Present) && !diff.HasImmutableVersion(o)
	}
	isOwn := func(e diff.Edit) bool { return outfile.Resolved(e.Path) == outfile.Resolved(o.Place.File) }
	others := slices.DeleteFunc(slices.Clone(edits), isOnlyVersion)
	fields := diff.PlacesOfFields(o, others)
	r.fields[o.Ref] = fields
	isElsewhere := func(f references.FieldPlace) bool { return f.Place.File != fields[0].Place.File }
	switch {
	case len(others) == 0:
		o.Place = changedPlace([]reports.Place{o.Place}, edits)
	case slices.ContainsFunc(others, isOwn):
	case len(fields) > 0 && !slices.ContainsFunc(fields, isElsewhere):
		o.Place = fields[0].Place
	case len(others) == 1:
		o.Place = changedPlace([]reports.Place{o.Place}, others)
	}
}

// wasListed reports whether an edit is of the kustomization beside an added object, which has listed the object's file before.
// Something else has then added it.
func wasListed(o *diff.Object, e diff.Edit) bool {
	isBeside := diff.IsKustomization(e.Path) && filepath.Dir(outfile.Resolved(e.Path)) == filepath.Dir(outfile.Resolved(o.Place.File))
	name := filepath.Base(o.Place.File)
	return o.Action == diff.Added && isBeside && kustomize.LineOfEntry(e.Old, name) > 0 && kustomize.KeepsNames(e.Old, e.Present)
}

// addFile returns the rows that a file may have changed. written are the objects that are written in it.
func (r *comparer) addFile(e diff.Edit, written []reports.Ref) []*diff.Object {
	path := outfile.Resolved(e.Path)
	readers := slices.DeleteFunc(slices.Concat(r.present.groups, r.old.groups), func(g manifests.Group) bool { return !g.Files.Has(path) })
	if e.Present == nil && e.Row(false) != nil {
		readers = append(readers, r.repairedBeside(path)...)
	}
	alone := e.Row(true)
	if alone == nil || len(readers)+len(written) == 0 {
		return nil
	}
	rows := diff.Rows(r.Diff, written...)
	mayConfigure := alone.NotJudged != "" && (len(written) == 0 || diff.IsKustomization(path) || isChartFile(e))
	if mayConfigure {
		for _, g := range readers {
			rows = append(rows, diff.Rows(r.Diff, g.Objects...)...)
		}
	}
	chart := r.present.given.Chart
	if mayConfigure && chart != nil && templateNameIn(chart, path) == "" && indexOfValues(chart, path) < 0 && !isChartFile(e) {
		rows = slices.DeleteFunc(rows, diff.HasOnlyNewVersion) // Templates and values have checks of their own.
	}
	held := slices.IndexFunc(r.present.groups, func(g manifests.Group) bool { return g.Unapplied != "" && g.Files.Has(path) })
	if held >= 0 && (mayConfigure || alone.NotJudged != "" && len(rows) == 0) {
		r.Files = append(r.Files, &diff.File{Path: e.Path, NotJudged: r.present.groups[held].Unapplied})
		return rows
	}
	if reason := whySkipped(r.mayConfigure(readers, e)); mayConfigure && reason != "" && templateNameIn(chart, path) == "" {
		if r.present.given.IsChartLeftOut {
			reason = "its chart cannot be rendered, because a dependency " + diff.IsSkipped
		}
		r.Files = append(r.Files, &diff.File{Path: e.Path, NotJudged: reason})
		return rows
	}
	if e.Old != nil && alone.NotJudged != "" && slices.ContainsFunc(readers, r.isRepaired) {
		r.Files = append(r.Files, &diff.File{Path: e.Path, NotJudged: oldUnitUnread})
		return rows
	}
	if len(rows) > 0 {
		alone = diff.NewFile(e.Path, rows)
	} else if r.dropsFlawed(e) {
		alone.NotJudged = "it drops a missing or unreadable file, which was already left out of the old version here"
	}
	if name := templateNameIn(chart, path); name != "" {
		diff.SetUnrendered(alone, unrenderedParts(chart, name, e, r.old.given.Chart))
	} else if indexOfValues(chart, path) >= 0 && e.Old != nil {
		diff.SetUnrendered(alone, unreadValues(chart, e))
	}
	r.Files = append(r.Files, alone)
	return rows
}

const oldUnitUnread = "the old objects are not known, so their update or deletion is not tested"

// isRepaired reports whether only the old version sets a group's unit aside. The cluster may still have objects of an even older one.
func (r *comparer) isRepaired(g manifests.Group) bool {
	if g.Unit == nil || g.Unit.SetAside {
		return false
	}
	old := g.Unit.Among(r.old.units())
	return old != nil && old.SetAside
}

// repairedBeside returns the repaired groups that read the folder of a deleted file. Their old version may have read that file.
func (r *comparer) repairedBeside(deleted string) []manifests.Group {
	isBeside := func(path string) bool { return filepath.Dir(path) == filepath.Dir(deleted) }
	return slices.DeleteFunc(slices.Clone(r.present.groups), func(g manifests.Group) bool {
		return !r.isRepaired(g) || !slices.ContainsFunc(g.Files, isBeside)
	})
}

func (r *comparer) dropsFlawed(e diff.Edit) bool {
	return slices.ContainsFunc(r.old.flawed, func(file string) bool { return unlists(e, filepath.Base(file)) })
}

// addUnblocked adds rows for the objects below a kustomization that the change repairs. Its old version could not deploy them.
func (r *comparer) addUnblocked(edits []diff.Edit) {
	for _, e := range edits {
		if !diff.IsKustomization(e.Path) || e.Present == nil || !r.dropsFlawed(e) {
			continue
		}
		folder := folders.Record{filepath.Dir(e.Path)}.Resolved()
		for _, d := range r.present.all[:r.present.installed] {
			if d.Place.File != "" && folder.Has(outfile.Resolved(d.Place.File)) && len(diff.Rows(r.Diff, d.Ref)) == 0 {
				r.Objects = append(r.Objects, &diff.Object{Ref: d.Ref, Action: diff.Added, Place: d.Place})
			}
		}
	}
}

const partSkipped = "it may configure a chart or a base that " + diff.IsSkipped

// mayConfigure returns the groups without those whose skipped parts an edit cannot reach.
func (r *comparer) mayConfigure(readers []manifests.Group, e diff.Edit) []manifests.Group {
	isLocal := diff.IsKustomization(e.Path) && e.Old != nil && r.read != nil && kustomize.EditsOnlyLocalObjects(r.read, e.Path, e.Old)
	return slices.DeleteFunc(slices.Clone(readers), func(g manifests.Group) bool {
		switch {
		case g.Unit != nil:
			isWhole := diff.IsKustomization(e.Path) && g.Unit.HasWholeKustomizations() || isLocal && g.Unit.LacksOnlyBases()
			return isWhole && !g.Unit.LacksParameters()
		case len(r.present.given.LeftOut)+len(r.old.given.LeftOut) > 0:
			return isLocal
		}
		return keepsFromDependencies(r.present.given.Chart, e)
	})
}

// whySkipped returns the reason for a file that a skipped group reads, or "".
func whySkipped(readers []manifests.Group) (reason string) {
	for _, g := range readers {
		switch {
		case g.Unit != nil && g.Unit.LacksParameters():
			reason = "it may configure Applications of " + manifests.UnitRef(g.Unit).String() +
				", whose generator needs inputs from outside"
		case g.IsSkipped && (g.Unit == nil || !g.Unit.SetAside):
			return partSkipped
		}
	}
	return reason
}

func unlists(e diff.Edit, name string) bool {
	return bytes.Contains(e.Old, []byte(name)) && !bytes.Contains(e.Present, []byte(name))
}

// dropsEntry reports whether an edit removes a path that ends with a name.
func dropsEntry(e diff.Edit, name string) bool {
	return kustomize.HasPathTo(e.Old, name) && !kustomize.HasPathTo(e.Present, name)
}

// changedPlace returns the first of an object's places that is in a changed file, or else the edit that is most likely to matter.
func changedPlace(places []reports.Place, edits []diff.Edit) reports.Place {
	isDeleted := slices.ContainsFunc(edits, func(e diff.Edit) bool {
		return e.Present == nil && outfile.Resolved(e.Path) == outfile.Resolved(places[0].File)
	})
	edits = slices.DeleteFunc(slices.Clone(edits), func(e diff.Edit) bool { return e.Present == nil })
	for _, place := range places {
		if slices.ContainsFunc(edits, func(e diff.Edit) bool { return outfile.Resolved(e.Path) == outfile.Resolved(place.File) }) {
			return place
		}
	}
	for _, name := range []string{filepath.Base(places[0].File), filepath.Base(filepath.Dir(places[0].File))} {
		if i := slices.IndexFunc(edits, func(e diff.Edit) bool { return dropsEntry(e, name) }); i >= 0 {
			return reports.Place{File: edits[i].Path, Line: diff.Line(edits[i])}
		}
	}
	if len(edits) == 0 || isDeleted {
		return places[0]
	}
	last := edits[len(edits)-1] // Values sort after Chart.yaml, whose version changes along with everything.
	return reports.Place{File: last.Path, Line: diff.Line(last)}
}

// editsSkipped reports whether a file has changed that may configure something which is left out.
func editsSkipped(in *manifests.Version, edits []diff.Edit) bool {
	var files folders.Record
	if in.Given.IsPartial {
		files = slices.Clone(in.Given.Files)
	}
	for _, u := range in.Units() {
		if u.Skipped {
			files = append(files, u.Files...)
		}
	}
	files = files.Resolved()
	return slices.ContainsFunc(edits, func(e diff.Edit) bool {
		return files.Has(outfile.Resolved(e.Path)) && e.Row(true) != nil && !diff.HasSameData(e)
	})
}

// findEdits compares the files that the given inputs have read, for a caller that does not know which have changed.
func (v *Versions) findEdits(old OldVersion) (all []diff.Edit) {
	read, paths := v.present.scenario.Read, slices.Clone(v.present.in.Given.Files)
	if v.options.Chart != "" {
		paths = append(paths, filepath.Join(v.options.Chart, "values.yaml"))
	}
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		e := diff.Edit{Path: path}
		e.Old, _ = read(old.Path(path)) // It is nil for a new file.
		e.Present, _ = read(path)
		if !bytes.Equal(e.Old, e.Present) {
			all = append(all, e)
		}
	}
	return all
}

// addUnread adds the rows of the files below the given folders that no version has read.
func (r *comparer) addUnread(edits []diff.Edit, given folders.Record) {
	for _, e := range edits {
		hasRow := slices.ContainsFunc(r.Files, func(f *diff.File) bool { return f.Path == e.Path })
		if row := e.Row(false); row != nil && !hasRow && given.Has(outfile.Resolved(e.Path)) {
			r.Files = append(r.Files, row)
		}
	}
}

// placesOfChange returns places in which each changed object has that of its row.
func placesOfChange(places reports.Places, rows *Rows) reports.Places {
	places = maps.Clone(places)
	for _, o := range rows.Objects {
		if places != nil && o.Place.File != "" {
			places[o.Ref] = o.Place
		}
	}
	return places
}
