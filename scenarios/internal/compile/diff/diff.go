// Package diff has a row for each object and each file that a change adds, edits or deletes. A row is either judged, or not judged for
// a reason.
//
// Package manifests makes the rows from two versions, and gives the reasons that are known before a run. A drill adds those that its
// run shows. Resolve then decides the rows that only matter through others, such as files and the objects of Flux and Argo CD.
package diff

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Action says what a change does with an object.
type Action string

// Values of Action.
const (
	Added   Action = "added"
	Changed Action = "changed"
	Deleted Action = "deleted"
	Moved   Action = "moved"   // to or from another target or unit
	Dropped Action = "dropped" // from the manifests; the simulation does not delete it
)

// Reasons that several packages give.
const (
	ForApplication = "only the application reads the changed values"
	NoObject       = "it changes no object, as far as Fauxkube can read it"
	OnlyInstalled  = "this deployment does not write it"
	NotRead        = "no target reads it"
)

// IsSkipped ends each reason that a download may remove.
const IsSkipped = "is skipped"

// Diff has the rows of a change.
type Diff struct {
	// From names the old version.
	From    string    `json:"from"`
	Objects []*Object `json:"objects,omitempty"`
	Files   []*File   `json:"files,omitempty"`
}

// Object is the row of an object.
type Object struct {
	Ref    reports.Ref   `json:"object"`
	Action Action        `json:"action"`
	Place  reports.Place `json:"place,omitzero"`
	// Fields is empty unless both versions have the object, possibly with another hash in its name.
	Fields []Field `json:"fields,omitempty"`
	// Restarted says that the change has replaced pods of the object.
	Restarted bool `json:"restarted,omitempty"`
	// NotJudged is the reason, or empty if the object is judged.
	NotJudged string `json:"notJudged,omitempty"`

	// isWorkload is set only for an object that is added.
	isWorkload bool
	// through are rows that the object configures. It is judged if one of them is.
	through []*Object
}

// File is the row of a file.
type File struct {
	Path string `json:"path"`
	// NotJudged is the reason, or empty if the file is judged.
	NotJudged string `json:"notJudged,omitempty"`

	// through are the rows that the file may have changed.
	through []*Object
}

// Counts has the numbers of rows.
type Counts struct {
	ObjectsJudged    int `json:"objectsJudged"`
	ObjectsNotJudged int `json:"objectsNotJudged"`
	FilesJudged      int `json:"filesJudged"`
	FilesNotJudged   int `json:"filesNotJudged"`
}

// Count counts the rows.
func Count(d *Diff) Counts {
	c := Counts{ObjectsNotJudged: len(unjudged(d.Objects))}
	for _, f := range d.Files {
		if f.NotJudged != "" {
			c.FilesNotJudged++
		}
	}
	c.ObjectsJudged = len(d.Objects) - c.ObjectsNotJudged
	c.FilesJudged = len(d.Files) - c.FilesNotJudged
	return c
}

func isJudged(o *Object) bool { return o.NotJudged == "" }

func unjudged(all []*Object) []*Object { return slices.DeleteFunc(slices.Clone(all), isJudged) }

// Rows returns the rows of those objects that have one.
func Rows(d *Diff, refs ...reports.Ref) []*Object {
	return slices.DeleteFunc(slices.Clone(d.Objects), func(o *Object) bool { return !slices.Contains(refs, o.Ref) })
}

// JudgeThrough makes an object count as judged if one of the others is.
func JudgeThrough(o *Object, others []*Object) { o.through = append(o.through, others...) }

// NewFile returns the row of a file that may have changed some objects.
func NewFile(path string, objects []*Object) *File {
	return &File{Path: path, NotJudged: NoObject, through: objects}
}

// HasObjects reports whether rows of objects stand for a file.
func HasObjects(f *File) bool { return len(f.through) > 0 }

// Resolve decides the rows that depend on others.
func Resolve(d *Diff) {
	for progress := true; progress; {
		progress = false
		for _, o := range unjudged(d.Objects) {
			if slices.ContainsFunc(o.through, isJudged) {
				o.NotJudged = ""
				progress = true
			}
		}
	}
	for _, f := range d.Files {
		if slices.ContainsFunc(f.through, isJudged) {
			f.NotJudged = ""
		} else if HasObjects(f) {
			f.NotJudged = f.through[0].NotJudged
		}
	}
}

// Add adds the rows of another target. A file is judged if one target has judged it.
func (d *Diff) Add(other *Diff) {
	d.Objects = append(d.Objects, other.Objects...)
	for _, f := range other.Files {
		i := slices.IndexFunc(d.Files, func(known *File) bool { return known.Path == f.Path })
		switch {
		case i < 0:
			d.Files = append(d.Files, f)
		case f.NotJudged == NotRead, f.NotJudged == NoObject && d.Files[i].NotJudged != NotRead:
		case f.NotJudged == "", !HasObjects(d.Files[i]):
			d.Files[i] = f
		}
	}
}

// JudgesNothing reports whether no changed object is judged.
func (d *Diff) JudgesNothing() bool { return !slices.ContainsFunc(d.Objects, isJudged) }
