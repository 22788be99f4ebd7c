package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Note is a warning if the reader must see it, and otherwise a detail.
type Note struct {
	Code, Text string
	Warning    bool
	// Topic, if not empty, is equal for codes that describe one gap. A terminal prints their warnings as one.
	Topic string
	// Listing says that all lines of a warning but the first are for copying. A terminal neither wraps nor shortens them.
	Listing bool
	Role    Role
	// Brief is a short sentence that stands for a defect in the Summary, and for an assumption in the short form.
	Brief string
	// Rank orders the notes of one role, other than Plain. The lowest comes first.
	Rank int
	// Place is the file and line that a warning is about, or empty.
	Place string
}

// Role says how a note is shown.
type Role int

// Values of Role.
const (
	Plain       Role = iota
	Defect           // a warning that stands before all others. The Summary names the worst, unless it names a failure
	KnownDefect      // a detail that is counted with the extent
	Unchecked        // a warning of which the short form has only the Brief, as with the next role
	Assumed
)

// withRole returns the distinct notes of some roles, by role and then by rank.
func (s *Sheet) withRole(roles ...Role) (all []Note) {
	seen := map[Note]bool{}
	for _, n := range s.Notes {
		if slices.Contains(roles, n.Role) && !seen[n] {
			seen[n] = true
			all = append(all, n)
		}
	}
	slices.SortStableFunc(all, func(a, b Note) int { return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Rank, b.Rank)) })
	return all
}

// extent is Extent, with the number of known defects.
func (s *Sheet) extent() string {
	if n := len(s.withRole(KnownDefect)); n > 0 {
		return clauses(s.Extent, units.Count(n, "known defect"))
	}
	return s.Extent
}

// clauses joins the texts that are not empty.
func clauses(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
}

// warning has the distinct texts of one code.
type warning struct {
	Texts       []string
	code, topic string
	// continues is true if the warning before it has the same topic.
	continues bool
	listing   bool
}

// defects returns the defects by code, the worst first.
func (s *Sheet) defects() []warning { return byCode(s.withRole(Defect)) }

// warnings returns the plain warnings by code.
func (s *Sheet) warnings() []warning {
	return byCode(slices.DeleteFunc(s.withRole(Plain), func(n Note) bool { return !n.Warning }))
}

// byCode returns one warning for each code. Those of one topic follow each other.
func byCode(notes []Note) (all []warning) {
	for _, n := range notes {
		if i := slices.IndexFunc(all, func(w warning) bool { return w.code == n.Code }); i >= 0 {
			all[i].Texts = append(all[i].Texts, n.title())
			continue
		}
		w, at := warning{Texts: []string{n.title()}, code: n.Code, topic: n.Topic, listing: n.Listing}, len(all)
		for i := range all {
			if n.Topic != "" && all[i].topic == n.Topic {
				w.continues, at = true, i+1
			}
		}
		all = slices.Insert(all, at, w)
	}
	return all
}

// details returns the distinct texts of the notes that are no warnings.
func (s *Sheet) details() (all []string) {
	seen := map[string]bool{}
	for _, n := range s.Notes {
		if !n.Warning && !seen[n.Text] {
			seen[n.Text], all = true, append(all, n.Text)
		}
	}
	return all
}

// gaps returns the texts of the warnings about what was not checked, or was assumed.
func (s *Sheet) gaps() (texts []string) {
	for _, n := range s.withRole(Unchecked, Assumed) {
		texts = append(texts, n.Text)
	}
	return texts
}

// gapLines is the short form of the gaps. What was not checked can hide more than an assumption, so it may have more lines.
func (s *Sheet) gapLines(unchecked int) []string {
	return slices.Concat(briefs("not checked", s.withRole(Unchecked), unchecked), briefs("assumed", s.withRole(Assumed), 1))
}

// gapTitle is the title under which the gaps are folded.
func (s *Sheet) gapTitle() string { return clauses(s.gapLines(1)...) }

// briefs has a line for the first note of each of the first n codes. The last line counts the other notes.
func briefs(label string, notes []Note, n int) (lines []string) {
	shown := map[string]bool{}
	for _, note := range notes {
		if shown[note.Code] || len(lines) == n {
			continue
		}
		shown[note.Code] = true
		text := cmp.Or(note.Brief, note.Text)
		if !strings.HasPrefix(text, label) { //wording:allow It only avoids saying the same twice.
			text = label + ": " + text
		}
		lines = append(lines, text)
	}
	if rest := len(notes) - len(lines); rest > 0 {
		lines[len(lines)-1] += fmt.Sprintf(", and %d more", rest)
	}
	return lines
}
