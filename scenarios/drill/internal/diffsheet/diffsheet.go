// Package diffsheet shows the difference between two versions of manifests in the sheet of a drill.
package diffsheet

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// Summarize adds the counts and the names of deleted and restarted objects to a sheet. If nothing is judged, the sheet no longer holds.
// command is the one that has given the result.
func Summarize(s *sheet.Sheet, d *diff.Diff, command string) {
	var facts []sheet.Fact
	for _, r := range diff.Remarks(d) {
		facts = append(facts, sheet.Fact{Label: r.Label, Text: r.Text, Whole: r.IsGap})
	}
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
		if n := &s.Notes[i]; n.Code == string(diff.CodeNotJudged) && s.Status != sheet.Failed {
			n.Code += " " + n.Text
		}
	}
}

func hasSkipped(d *diff.Diff) bool {
	needsSource := func(o *diff.Object) bool {
		return strings.HasSuffix(o.NotJudged, diff.IsSkipped) || strings.Contains(o.NotJudged, "only a skipped source could create")
	}
	return slices.ContainsFunc(d.Objects, needsSource) ||
		slices.ContainsFunc(d.Files, func(f *diff.File) bool { return strings.HasSuffix(f.NotJudged, diff.IsSkipped) })
}

func extent(d *diff.Diff) string {
	c := diff.Count(d)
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
func ObjectSection(d *diff.Diff) sheet.Section {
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

func fieldLines(o *diff.Object) (lines []string) {
	for _, f := range o.Fields[:min(len(o.Fields), mostFields)] {
		lines = append(lines, fmt.Sprintf("%s: %s → %s", f.Path, cmp.Or(f.Old, "(not set)"), cmp.Or(f.New, "(not set)")))
	}
	if rest := len(o.Fields) - mostFields; rest > 0 {
		lines = append(lines, "and "+units.Count(rest, "more field"))
	}
	return lines
}

// FileSection lists the files.
func FileSection(d *diff.Diff) sheet.Section {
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
func FixedFields(d *diff.Diff, object string) []sheet.Fact {
	var paths []string
	for _, o := range cmp.Or(d, &diff.Diff{}).Objects {
		for _, f := range o.Fields {
			isFixed := o.Ref.Kind == api.StatefulSets.Kind && o.Ref.String() == object && isFixedInStatefulSet(f.Path)
			if isFixed && !slices.Contains(paths, f.Path) {
				paths = append(paths, f.Path)
			}
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return []sheet.Fact{{Label: "changed in " + object, Text: format.Abridge(paths)}}
}
