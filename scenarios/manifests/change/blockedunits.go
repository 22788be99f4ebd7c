package change

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// blockage is the error that keeps a unit from applying its present version.
type blockage struct {
	Unit  *gitops.Unit
	Err   error
	Files EditedFiles
}

// Blocked is a mistake in a change that keeps Flux or Argo CD from applying some units.
type Blocked struct {
	// Units lack the same object, if there are several. Field and Text are about the first.
	Units       []reports.Ref
	Field, Text string
	Place       reports.Place
}

// Blocked returns the mistakes for which units keep their old objects. v may be nil.
func (v *Versions) Blocked() (all []Blocked) {
	if v == nil || v.earlier == nil || len(v.assumed.blocked) == 0 {
		return nil
	}
	rows, index := v.Rows(nil), map[gitops.Reference]int{}
	for _, b := range v.assumed.blocked {
		lacked := gitops.Lacked(b.Err)
		if i, isKnown := index[lacked]; isKnown && lacked.Name != "" {
			all[i].Units = append(all[i].Units, manifests.UnitRef(b.Unit))
			continue
		}
		index[lacked] = len(all)
		problem := &format.Error{What: b.Err.Error()}
		errors.As(b.Err, &problem)
		text := strings.TrimPrefix(problem.What, b.Unit.String()+": ") //wording:allow It only avoids repeating a name.
		all = append(all, Blocked{
			Units: []reports.Ref{manifests.UnitRef(b.Unit)}, Field: problem.Field, Text: layout.OneLine(text),
			Place: placeOfBlockage(b, problem, rows, b.Unit.Among(v.present.in.Units())),
		})
	}
	return all
}

// placeOfBlockage returns where the change has made the mistake. held is the unit with the files of both versions, or nil.
func placeOfBlockage(b blockage, problem *format.Error, rows *Rows, held *gitops.Unit) reports.Place {
	own := reports.Place{File: problem.File, Line: problem.Line}
	edit, isEdited := editAt(b.Files, own.File)
	if isEdited {
		own.Line = cmp.Or(lineOfField(b, edit, problem), diff.Line(edit))
		return own
	}
	project := manifests.Fields(b.Unit.UnstructuredContent()).At("spec").Text("project")
	for _, ref := range []gitops.Reference{gitops.Lacked(b.Err), {Kind: "AppProject", Name: project}, b.Unit.Reference()} {
		i := slices.IndexFunc(rows.Objects, func(o *diff.Object) bool { return o.Ref.Kind == ref.Kind && o.Ref.Name == ref.Name })
		if i >= 0 && rows.Objects[i].Place.File != "" {
			return rows.Objects[i].Place
		}
	}
	return changedPlace([]reports.Place{own}, editedAmong(b.Files, cmp.Or(held, b.Unit).Files))
}

// lineOfField also finds the field of a unit that kustomize has built, for which the error has only the start of its document.
func lineOfField(b blockage, edit diff.Edit, problem *format.Error) int {
	objects, _ := gitops.Parse(folders.File{Path: edit.Path, Data: edit.Present}, false) // A template is no YAML.
	for _, o := range objects {
		if o.Place.Line == problem.Line && o.GetKind() == b.Unit.GetKind() {
			exact, _ := errors.AsType[*format.Error](o.Problem(problem.Field, "")) // Problem returns no other type.
			return exact.Line
		}
	}
	return problem.Line
}
