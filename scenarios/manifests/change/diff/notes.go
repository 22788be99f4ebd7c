package diff

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// CodeNotJudged is the code of the notes about rows that are not judged.
const CodeNotJudged reports.Code = "change-not-judged"

// MarshalJSON adds the counts.
func (d *Diff) MarshalJSON() ([]byte, error) {
	type plain Diff
	return json.Marshal(struct {
		Counts Counts `json:"counts"`
		*plain
	}{Count(d), (*plain)(d)})
}

// ObjectNotes returns a note for each reason why objects are not judged.
func ObjectNotes(d *Diff) (notes []reports.Note) {
	rest := slices.DeleteFunc(unjudged(d.Objects), hasOnlyVersionLabels)
	for len(rest) > 0 {
		first := rest[0]
		isAlike := func(o *Object) bool { return o.NotJudged == first.NotJudged && verbOf(o) == verbOf(first) }
		n := note(verbOf(first), namesOf(rest, isAlike), first.NotJudged, first.Place)
		for _, o := range rest {
			if isAlike(o) {
				n.Objects = append(n.Objects, o.Ref)
			}
		}
		notes = append(notes, n)
		rest = slices.DeleteFunc(rest, isAlike)
	}
	return notes
}

// FileNotes returns a note for each reason why files are not judged. It leaves out the files for which rows of objects stand.
func (d *Diff) FileNotes() (notes []reports.Note) {
	var reasons []string
	paths, places := map[string][]string{}, map[string]reports.Place{}
	for _, f := range d.Files {
		if f.NotJudged != "" && (!HasObjects(f) || len(f.unrendered) > 0) {
			reason := f.NotJudged
			if reason == NoObject && strings.Contains("/"+filepath.ToSlash(f.Path), "/templates/") {
				reason = "it changes no object with the values that were tried"
			}
			reasons = appendNew(reasons, reason)
			paths[reason] = append(paths[reason], f.Path)
			places[reason] = cmp.Or(places[reason], f.place())
		}
	}
	for _, reason := range reasons {
		notes = append(notes, note(Changed, leavingRoom(paths[reason]), reason, places[reason]))
	}
	return notes
}

// place returns the first line that is not rendered, or else the beginning.
func (f *File) place() reports.Place {
	if len(f.unrendered) > 0 {
		return reports.Place{File: f.Path, Line: f.unrendered[0]}
	}
	return reports.Place{File: f.Path, Line: 1}
}

func verbOf(o *Object) Action {
	if o.Action == Deleted || o.Action == Dropped {
		return o.Action
	}
	return Changed
}

func note(verb Action, names []string, reason string, place reports.Place) reports.Note {
	message := fmt.Sprintf("%s, but not judged: %s (%s)", verb, format.Abridge(names), reason)
	return reports.Note{Kind: reports.Skipped, Code: CodeNotJudged, Subject: names[0], Place: place, Message: message}
}

// leavingRoom lists fewer paths if they are long, so that a terminal does not cut the reason after them.
func leavingRoom(paths []string) []string {
	const mostPaths, mostColumns = 9, 200
	shown := min(len(paths), mostPaths)
	for shown > 1 && len(strings.Join(paths[:shown], ", ")) > mostColumns {
		shown--
	}
	if shown == len(paths) {
		return paths
	}
	return append(slices.Clone(paths[:shown]), "and "+strconv.Itoa(len(paths)-shown)+" more")
}

func appendNew(all []string, text string) []string {
	if slices.Contains(all, text) {
		return all
	}
	return append(all, text)
}

func namesOf(all []*Object, is func(*Object) bool) (names []string) {
	for _, o := range all {
		if is(o) {
			names = appendNew(names, o.Ref.String())
		}
	}
	return names
}

// Reservation says what a result that holds does not cover. It may be empty.
func (d *Diff) Reservation() string {
	switch {
	case len(ObjectNotes(d))+len(d.FileNotes()) > 0:
		return "a part of the change cannot be judged"
	case len(gapRemarks(d))+len(newWorkloads(d))+len(newSecretSources(d)) > 0:
		return "the application's new settings are not tested"
	case slices.ContainsFunc(d.Objects, hasNewImage):
		return "the drill passes, and assumes that the new images work"
	}
	return ""
}

// newWorkloads names the judged workloads that have no old version. All their settings are new.
func newWorkloads(d *Diff) []string {
	return namesOf(d.Objects, func(o *Object) bool { return o.isWorkload && o.Action == Added && isJudged(o) })
}

// newSecretSources names the judged objects from which an add-on makes a new Secret.
func newSecretSources(d *Diff) []string {
	kinds := []string{"ExternalSecret", "SealedSecret", "Certificate"}
	return namesOf(d.Objects, func(o *Object) bool { return slices.Contains(kinds, o.Ref.Kind) && o.Action == Added && isJudged(o) })
}

// hasNewImage reports whether a container gets an image. No registry is asked for it, and it does not run.
func hasNewImage(o *Object) bool {
	return slices.ContainsFunc(o.Fields, func(f Field) bool { return strings.HasSuffix(f.Path, "].image") && f.New != "" })
}

func ownerOf(image string) string { return image[:strings.LastIndex(image, "/")+1] }

// movedImages returns the new images that come from another registry or owner than the old ones.
func movedImages(d *Diff) (all []string) {
	for _, o := range d.Objects {
		for _, f := range o.Fields {
			isReplaced := strings.HasSuffix(f.Path, "].image") && f.Old != "" && f.New != ""
			if isReplaced && ownerOf(f.Old) != ownerOf(f.New) {
				all = appendNew(all, f.New)
			}
		}
	}
	return all
}

// Remark names the objects or values of a change that have something in common.
type Remark struct {
	Label, Text string
	// IsGap is true if Text has the untested values of objects that are judged.
	IsGap bool
}

// Remarks returns what a result says about a change: what is deleted, moved or restarted, and what is not tested.
func Remarks(d *Diff) (all []Remark) {
	add := func(label string, names []string) {
		if len(names) > 0 {
			all = append(all, Remark{Label: label, Text: format.Abridge(names)})
		}
	}
	add("deleted", namesOf(d.Objects, func(o *Object) bool { return o.Action == Deleted }))
	add("moved, assumed to stay in the same cluster", namesOf(d.Objects, func(o *Object) bool { return o.Action == Moved }))
	add("restarted", namesOf(d.Objects, func(o *Object) bool { return o.Restarted }))
	add("images from another registry or owner, assumed to exist", movedImages(d))
	add("new, and not tested with the real programs", newWorkloads(d))
	add("new, and not tested with the real store, key or issuer", newSecretSources(d))
	all = append(all, gapRemarks(d)...)
	add("not judged, and only a version label differs", namesOf(unjudged(d.Objects), hasOnlyVersionLabels))
	return all
}
