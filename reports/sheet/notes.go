package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/sim/sorting"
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
	// Brief names a defect in the first line, after "but".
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
	Defect           // a warning that stands before all others. The first line names the worst, unless it names a failure
	KnownDefect      // a detail that is counted with the extent
	Unchecked        // a warning that shares one line with those of this role and the next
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
	sorting.Stable(all, func(a, b Note) int { return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Rank, b.Rank)) })
	return all
}

// extent is Extent, with the number of known defects.
func (s *Sheet) extent() string {
	if n := len(s.withRole(KnownDefect)); n > 0 {
		return clauses(s.Extent, layout.Count(n, "known defect"))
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

// gaps returns the texts of the warnings that share one line.
func (s *Sheet) gaps() (texts []string) {
	for _, n := range s.withRole(Unchecked, Assumed) {
		texts = append(texts, n.Text)
	}
	return texts
}

// gapLine names as many codes of the gaps as fit a width, and counts the others. What was not checked gets the room first.
func (s *Sheet) gapLine(width int) string {
	unchecked, assumed := byCode(s.withRole(Unchecked)), byCode(s.withRole(Assumed))
	for n := len(unchecked) + len(assumed); ; n-- {
		line := clauses(codesOf("not checked", unchecked, n), codesOf("assumed", assumed, n-len(unchecked)))
		if n <= 1 || layout.Width(line) <= width {
			return layout.Cut(layout.OneLine(line), width)
		}
	}
}

// codesOf names at most n warnings after a label, and counts the others.
func codesOf(label string, all []warning, n int) string {
	if len(all) == 0 {
		return ""
	}
	if n <= 0 {
		return label + ": " + layout.Count(len(all), "thing")
	}
	var codes []string
	for _, w := range all[:min(n, len(all))] {
		codes = append(codes, w.code)
	}
	text := label + ": " + strings.Join(codes, ", ")
	if n < len(all) {
		text += fmt.Sprintf(" and %d more", len(all)-n)
	}
	return text
}
