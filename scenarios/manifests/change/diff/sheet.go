package diff

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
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
	case len(gapFacts(d))+len(newWorkloads(d))+len(newSecretSources(d)) > 0:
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

// Summarize adds the counts and the names of deleted and restarted objects to a sheet. If nothing is judged, the sheet no longer holds.
// command is the one that has given the result.
func (d *Diff) Summarize(s *sheet.Sheet, command string) {
	var facts []sheet.Fact
	add := func(label string, names []string) {
		if len(names) > 0 {
			facts = append(facts, sheet.Fact{Label: label, Text: format.Abridge(names)})
		}
	}
	add("deleted", namesOf(d.Objects, func(o *Object) bool { return o.Action == Deleted }))
	add("moved, assumed to stay in the same cluster", namesOf(d.Objects, func(o *Object) bool { return o.Action == Moved }))
	add("restarted", namesOf(d.Objects, func(o *Object) bool { return o.Restarted }))
	add("images from another registry or owner, assumed to exist", movedImages(d))
	add("new, and not tested with the real programs", newWorkloads(d))
	add("new, and not tested with the real store, key or issuer", newSecretSources(d))
	facts = append(facts, gapFacts(d)...)
	add("not judged, and only a version label differs", namesOf(unjudged(d.Objects), hasOnlyVersionLabels))
	if hasSkipped(d) && command != "" && !slices.Contains(strings.Fields(command), "--download") {
		facts = append(facts, sheet.Fact{Label: "to judge the skipped sources", Text: command + " --download", Command: true, Whole: true})
	}
	s.Next = append(facts, s.Next...)
	s.Extent = strings.Trim(extent(d)+"; "+s.Extent, "; ")
	if s.Status == sheet.Held && d.JudgesNothing() {
		s.Status = sheet.Done
	}
	for i := range s.Notes {
		// A terminal shortens the warnings of one code to the first. That is right only beside a failure, which needs the room.
		if n := &s.Notes[i]; n.Code == string(CodeNotJudged) && s.Status != sheet.Failed {
			n.Code += " " + n.Text
		}
	}
}

func hasSkipped(d *Diff) bool {
	needsSource := func(o *Object) bool {
		return strings.HasSuffix(o.NotJudged, IsSkipped) || strings.Contains(o.NotJudged, "only a skipped source could create")
	}
	return slices.ContainsFunc(d.Objects, needsSource) ||
		slices.ContainsFunc(d.Files, func(f *File) bool { return strings.HasSuffix(f.NotJudged, IsSkipped) })
}

func extent(d *Diff) string {
	c := Count(d)
	var parts []string
	if len(d.Objects) > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", c.ObjectsJudged, units.Count(len(d.Objects), "changed object")))
	}
	if len(d.Files) > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", c.FilesJudged, units.Count(len(d.Files), "file")))
	}
	if len(parts) == 0 {
		return ""
	}
	return "judged " + strings.Join(parts, " and ")
}

// ObjectSection lists the objects with their changed fields.
func ObjectSection(d *Diff) sheet.Section {
	s := sheet.Section{Title: "Changed objects", Shown: sheet.Verbose}
	for _, o := range d.Objects {
		action := string(o.Action)
		if o.Restarted {
			action += " and restarted"
		}
		text := fmt.Sprintf("%s: %s; %s", o.Ref, action, state(o.NotJudged))
		if len(o.Untested) > 0 {
			text += "; not tested: " + format.Abridge(o.Untested)
		}
		s.Lines = append(s.Lines, sheet.Line{Text: text, Details: fieldLines(o)})
	}
	return s
}

// mostFields limits the fields of an object in a sheet, since a definition can have thousands. JSON has all.
const mostFields = 30

func fieldLines(o *Object) (lines []string) {
	for _, f := range o.Fields[:min(len(o.Fields), mostFields)] {
		lines = append(lines, fmt.Sprintf("%s: %s → %s", f.Path, cmp.Or(f.Old, "(not set)"), cmp.Or(f.New, "(not set)")))
	}
	if rest := len(o.Fields) - mostFields; rest > 0 {
		lines = append(lines, "and "+units.Count(rest, "more field"))
	}
	return lines
}

// FileSection lists the files.
func (d *Diff) FileSection() sheet.Section {
	s := sheet.Section{Title: "Changed files", Shown: sheet.Folded}
	for _, f := range d.Files {
		s.Lines = append(s.Lines, sheet.Line{Text: f.Path + ": " + state(f.NotJudged)})
	}
	return s
}

func state(reason string) string {
	if reason == "" {
		return "judged"
	}
	return "not judged, because " + reason
}

var isFixedInStatefulSet = regexp.MustCompile(`^spec\.(selector|serviceName|podManagementPolicy|volumeClaimTemplates)`).MatchString

// FixedFields names the changed fields for which the update of a StatefulSet is refused, because the API server does not. d may be nil.
func FixedFields(d *Diff, object string) []sheet.Fact {
	var paths []string
	for _, o := range cmp.Or(d, &Diff{}).Objects {
		for _, f := range o.Fields {
			if o.Ref.Kind == api.StatefulSets.Kind && o.Ref.String() == object && isFixedInStatefulSet(f.Path) {
				paths = appendNew(paths, f.Path)
			}
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return []sheet.Fact{{Label: "changed in " + object, Text: format.Abridge(paths)}}
}
