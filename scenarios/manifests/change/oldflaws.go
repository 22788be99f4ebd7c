package change

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file writes the notes and doubts about what is set aside because it is already wrong in the old version.

// CodeSetAside is the code of the note that names what is left out of a drill, usually because it is already wrong in the old version.
const CodeSetAside reports.Code = "set-aside"

// doubtLeftOut keeps a change of unknown fields, or of a unit that is set aside, from counting as judged.
func doubtLeftOut(in *manifests.Version) {
	for _, f := range in.Flaws.Found() {
		if errors.As(f.Err, new(manifests.UnknownFieldError)) {
			addUnknownFields(in, f)
		} else if f.LeftOut != nil {
			in.Doubts = append(in.Doubts, manifests.Doubt{Ref: f.Ref, Reason: manifests.ReasonSetAside})
		}
	}
}

// ofUnknownFields is the suffix of the name of a document that stands for an object's unknown fields.
const ofUnknownFields = " (unknown fields)"

// addUnknownFields adds a document that stands for the unknown fields of an object, so that an edit of them gets a row. It holds only
// a digest, because their values may be secret.
func addUnknownFields(in *manifests.Version, f flaws.Flaw) {
	document := &unstructured.Unstructured{Object: map[string]any{"digest": fmt.Sprintf("%.6x", sha256.Sum256(f.LeftOut))}}
	document.SetKind(f.Ref.Kind)
	document.SetNamespace(f.Ref.Namespace)
	document.SetName(f.Ref.Name + ofUnknownFields)
	o := gitops.Object{Unstructured: document, File: f.File}
	in.Unapplied = append(in.Unapplied, manifests.UnappliedObject{Object: o, Reason: manifests.ReasonSetAside})
}

// mergeUnknownFields shows the removal of unknown fields as a change of their object.
func (r *comparer) mergeUnknownFields() {
	for _, o := range slices.Clone(r.Objects) {
		name, isOfFields := strings.CutSuffix(o.Ref.Name, ofUnknownFields)
		if !isOfFields || o.Action != diff.Dropped {
			continue
		}
		r.Objects = slices.DeleteFunc(r.Objects, func(other *diff.Object) bool { return other == o })
		for _, d := range r.present.all {
			if d.Ref.Kind == o.Ref.Kind && d.Ref.Namespace == o.Ref.Namespace && d.Ref.Name == name && len(diff.Rows(r.Diff, d.Ref)) == 0 {
				removed := []diff.Field{{Path: "unknown fields", Old: "set"}}
				r.Objects = append(r.Objects, &diff.Object{Ref: d.Ref, Action: diff.Changed, Place: d.Place, Fields: removed})
			}
		}
	}
}

// setAsideNotes returns one note about the flaws, or none. Kinds without a definition are no mistake.
func setAsideNotes(found []flaws.Flaw) []reports.Note {
	var texts []string
	for _, f := range found {
		if len(appendUndefined(nil, f.Err)) == 0 {
			texts = manifests.AppendNew(texts, describeFlaw(f))
		}
	}
	if len(texts) == 0 {
		return nil
	}
	message := "set aside, because the old version has the same problem: " + format.Abridge(texts)
	return []reports.Note{{Kind: reports.Skipped, Code: CodeSetAside, Message: message}}
}

// uncomparedNotes name the parts of the old version that cannot be read, although the next version can.
func uncomparedNotes(in *manifests.Version, next *manifests.Version, from string) (notes []reports.Note) {
	const text = "a part of the version of %s cannot be read, so its objects count as new: %s"
	remaining := flaws.SetOf(next.Flaws.Found())
	for _, f := range in.Flaws.Found() {
		isOfOneObject := slices.Contains(in.AsideObjects, f.Ref) || errors.As(f.Err, new(manifests.UnknownFieldError))
		if f.LeftOut != nil && !isOfOneObject && !remaining.Has(f) && !isHeld(next.Holds, f) {
			message := fmt.Sprintf(text, from, describeFlaw(f))
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: CodeOldVersionUnused, Subject: f.File, Message: message})
		}
	}
	return notes
}

// repairedNotes names the objects that only the old version sets aside. They are judged as new ones.
func repairedNotes(in *manifests.Version, next *manifests.Version) []reports.Note {
	n := reports.Note{Kind: reports.Skipped, Code: CodeOldVersionUnused, Subject: "repaired objects"}
	var names []string
	for _, o := range manifests.ObjectsIn(next.All()) {
		if slices.Contains(in.AsideObjects, manifests.RefOf(o)) {
			n.Objects = append(n.Objects, manifests.RefOf(o))
			names = append(names, manifests.RefOf(o).String())
		}
	}
	if len(names) == 0 {
		return nil
	}
	n.Message = "deployed as new, and not as an update, because the old version is refused: " + format.Abridge(names)
	return []reports.Note{n}
}

//wording:allow It only avoids repeating a name.
func describeFlaw(f flaws.Flaw) string {
	text := layout.OneLine(f.Err.Error())
	if errors.As(f.Err, new(manifests.UnknownFieldError)) {
		text = strings.ReplaceAll(text, " unknown field ", ", ")
	}
	if f.Ref.Name == "" || strings.Contains(text, references.Title(f.Ref)) {
		return text
	}
	if errors.As(f.Err, new(manifests.UnknownFieldError)) {
		return text + " of " + references.Title(f.Ref)
	}
	return references.Title(f.Ref) + " (" + text + ")"
}

// isAccountedFor reports whether something that is set aside in the old version explains why the present one lacks an object.
// It does if it is that object, or may create it, or has needed it and is repaired now.
func isAccountedFor(m reports.Missing, old *manifests.Version) bool {
	if old.Provided()[m.Object] {
		return false
	}
	wasDestination := func(u *gitops.Unit) bool { return u.SetAside && u.NamedNamespace() == m.Object.Name }
	if m.Object.Kind == api.Namespaces.Kind && slices.ContainsFunc(old.Units(), wasDestination) {
		return true
	}
	return slices.ContainsFunc(slices.Concat(old.Flaws.Found(), old.Refused), func(f flaws.Flaw) bool {
		isUser := func(user reports.Ref) bool { return user.Kind == f.Ref.Kind && user.Name == f.Ref.Name }
		switch {
		case errors.As(f.Err, new(manifests.UnknownFieldError)):
			return false
		case slices.Contains(old.AsideObjects, f.Ref):
			return f.Ref == m.Object || slices.ContainsFunc(m.NeededBy, isUser) && f.Names(m.Object.Name)
		}
		return f.Names(m.Object.Name)
	})
}
