// Package diff has a row for each object and each file that a change adds, edits or deletes. A row is either judged, or not judged for
// a reason.
//
// Package manifests makes the rows from two versions, and gives the reasons that are known before a run. A drill adds those that its
// run shows. Resolve then decides the rows that only matter through others, such as files and the objects of Flux and Argo CD.
package diff

import (
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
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
	NotSimulated   = "its kind is not simulated"
)

// IsSkipped ends each reason that a download may remove.
const IsSkipped = "is skipped"

// Diff has the rows of a change.
type Diff struct {
	// From names the old version.
	From    string    `json:"from"`
	Objects []*Object `json:"objects,omitempty"`
	Files   []*File   `json:"files,omitempty"`

	// hadHiddenEdits says that DropFiles has removed a file that may change an object in a way that no row shows.
	hadHiddenEdits bool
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
	// Untested names the changed values of a judged object whose effect no run shows.
	Untested []string `json:"untested,omitempty"`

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
	// isTemplate says that it is a template or has values of a given chart.
	// unrendered are then the edited lines that no target is known to render.
	isTemplate bool
	unrendered []int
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
	for _, o := range d.Objects {
		o.Untested = untestedOf(o)
	}
	for _, f := range d.Files {
		f.resolve()
	}
}

func (f *File) resolve() {
	switch {
	case len(f.unrendered) > 0:
		f.NotJudged = "no target is known to render its edit in " + describeLines(f.unrendered)
	case slices.ContainsFunc(f.through, isJudged):
		f.NotJudged = ""
	case HasObjects(f):
		f.NotJudged = f.through[0].NotJudged
	}
}

func describeLines(lines []int) string {
	var numbers []string
	for _, line := range slices.Sorted(slices.Values(lines)) {
		numbers = append(numbers, strconv.Itoa(line))
	}
	if len(lines) == 1 {
		return "line " + numbers[0]
	}
	return "lines " + format.Abridge(numbers)
}

// SetUnrendered gives the row of a chart's template or values the edited lines that are not known to be rendered.
func SetUnrendered(f *File, lines []int) {
	f.isTemplate = true
	f.unrendered = lines
	f.resolve()
}

// joined returns the row of a template that two targets have rendered.
func joined(a, b *File) *File {
	isRendered := func(line int) bool { return !slices.Contains(b.unrendered, line) }
	f := NewFile(a.Path, slices.Concat(a.through, b.through))
	SetUnrendered(f, slices.DeleteFunc(slices.Clone(a.unrendered), isRendered))
	return f
}

// Add adds the rows of another target. A file is judged if one target has judged it.
func (d *Diff) Add(other *Diff) {
	d.Objects = append(d.Objects, other.Objects...)
	for _, f := range other.Files {
		i := slices.IndexFunc(d.Files, func(known *File) bool { return known.Path == f.Path })
		switch {
		case i < 0:
			d.Files = append(d.Files, f)
		case f.isTemplate && d.Files[i].isTemplate:
			d.Files[i] = joined(d.Files[i], f)
		case f.NotJudged == NotRead, f.NotJudged == NoObject && d.Files[i].NotJudged != NotRead:
		case f.NotJudged == "", !HasObjects(d.Files[i]):
			d.Files[i] = f
		}
	}
}

// DropFiles removes the rows of files, after they were added to those of other targets.
func (d *Diff) DropFiles() {
	d.hadHiddenEdits = slices.ContainsFunc(d.Files, func(f *File) bool {
		return len(f.unrendered) == 0 && !slices.Contains([]string{"", NoObject, NotRead}, f.NotJudged)
	})
	d.Files = nil
}

// IsEmpty reports whether no object differs, and no file may change one.
func IsEmpty(d *Diff) bool { return len(d.Objects) == 0 && d.Reservation() == "" && !d.hadHiddenEdits }

// JudgesNothing reports whether no changed object is judged.
func (d *Diff) JudgesNothing() bool { return !slices.ContainsFunc(d.Objects, isJudged) }
