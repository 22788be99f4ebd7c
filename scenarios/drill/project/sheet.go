package project

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/diffsheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// part is a target that was drilled, with the sheet of its own result.
type part struct {
	*Outcome
	sheet *sheet.Sheet
}

// Sheet returns the result for people, with the drawings of a page if that is wanted. There is a sheet even if there is an error.
func (r *Result) Sheet(withDrawings bool) (*sheet.Sheet, error) {
	parts, err := r.parts(withDrawings)
	s := &sheet.Sheet{Status: wording.Status(r.Verdict), Findings: findingsOf(parts), Notes: notesOf(parts)}
	r.summarize(s, parts)
	s.Harms = harmsOf(parts)
	r.leveling.Mention(s)
	wording.AddNotes(s, r.Notes...)
	s.Sections = []sheet.Section{r.table(parts)}
	for _, p := range parts {
		p.addSections(s)
	}
	if len(parts) > 0 {
		s.Extent = r.extent(parts)
	}
	if r.Verdict == reports.Failed {
		hint := "to accept a weakness or to add stubs, use the fields accept and stubs of " + r.File + "; see help project"
		s.Next = []sheet.Fact{{Label: "hint", Text: hint}}
	}
	for _, f := range r.Findings {
		s.Findings = append(s.Findings, sheet.Finding{Text: f.Message, Place: f.Place.String(), Details: f.Details})
	}
	if r.Diff != nil {
		diffsheet.Summarize(s, r.Diff, r.Repeat)
		s.Sections = append(s.Sections, diffsheet.FileSection(r.Diff))
	}
	return s, err
}

// parts returns the worst targets first.
func (r *Result) parts(withDrawings bool) (all []part, err error) {
	for _, verdict := range []reports.Verdict{reports.Failed, reports.NotSeen, reports.Held} {
		for _, o := range r.Targets {
			if !o.Unchanged && o.Verdict == verdict {
				own, drawErr := o.sheet(withDrawings)
				all, err = append(all, part{o, own}), errors.Join(err, drawErr)
			}
		}
	}
	return all, err
}

func (o *Outcome) sheet(withDrawings bool) (s *sheet.Sheet, err error) {
	s = &sheet.Sheet{Reason: "nothing was tried"}
	if o.Drill != nil && withDrawings {
		s, err = o.Drill.Page()
	}
	if o.Drill != nil && (s == nil || !withDrawings) {
		s = o.Drill.Sheet()
	}
	if o.Drill != nil {
		o.addLeveled(s)
	}
	if o.Problem != nil && o.Drill == nil && o.Problem.Place.File != "" {
		s.Reason = filepath.Base(o.Problem.Place.File) + " has an error, so nothing was tried"
	}
	if o.Problem != nil {
		text := strings.NewReplacer(":\n", ": ", "\n\n", "; ", "\n", "; ").Replace(o.Problem.Message)
		s.Findings = append(s.Findings, sheet.Finding{Text: text, Place: o.Problem.Place.String()})
	}
	return s, err
}

// addLeveled adds the warnings that levels ask for, and the entries that accept inactive kinds.
func (o *Outcome) addLeveled(s *sheet.Sheet) {
	o.levels.Warn(s)
	for _, f := range o.Drill.Findings {
		if f.Excuse == excuseLowered {
			s.Notes = append(s.Notes, sheet.Note{Code: string(f.Code), Text: f.String(), Warning: true, Place: f.Place.String()})
		}
	}
	for _, kind := range o.Drill.Inactive {
		if len(s.Findings) > 0 {
			entry := fmt.Sprintf("- {inactive: %s, reason: %s}", kind, reasonPlaceholder)
			s.Findings[0].Facts = append(s.Findings[0].Facts, sheet.Fact{Label: "entry for accept", Text: entry, Command: true})
		}
	}
}

// summarize sets the first lines.
func (r *Result) summarize(s *sheet.Sheet, parts []part) {
	if s.Reason = r.whyNotJudged(parts); s.Reason != "" {
		return
	}
	noun, worst := "target", parts[0]
	if r.From != "" {
		noun = "changed target"
	}
	switch all := units.Count(len(parts), noun); {
	case len(parts) == 1:
		s.Subject, s.Reason, s.Also, s.HarmFirst = worst.Name, worst.sheet.Reason, slices.Clone(worst.sheet.Also), worst.sheet.HarmFirst
	case worst.Verdict != reports.Held:
		alike := slices.DeleteFunc(slices.Clone(parts), func(p part) bool { return p.Verdict != worst.Verdict })
		s.Subject, s.Reason = worst.Name, worst.sheet.Reason
		s.Also = []string{fmt.Sprintf("%d of %s %s", len(alike), all, worst.Verdict)}
	case slices.ContainsFunc(parts, part.hasAccepted):
		s.Reason = "all " + all + " held, with weaknesses that are accepted"
	default:
		s.Reason = "all " + all + " held"
	}
	s.Reason = strings.TrimPrefix(s.Reason, s.Subject+": ") //wording:allow It only avoids naming a folder twice.
}

// whyNotJudged returns the reason of a result that the drills of its targets do not decide, or else "".
func (r *Result) whyNotJudged(parts []part) string {
	switch reservation := r.reservation(parts); {
	case len(r.Findings) > 0 && (len(parts) == 0 || parts[0].Verdict == reports.Held):
		return "changed files are not judged"
	case len(parts) > 0:
		return reservation
	case slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == codeUnlisted }):
		return "nothing was drilled, because what is new is in no target"
	case reservation != "":
		return reservation
	}
	return fmt.Sprintf("nothing differs from %s in %s, so nothing was drilled", r.From, units.Count(len(r.Targets), "target"))
}

// reservation returns the headline for a change that holds but is not wholly judged. It is empty if the only changed target has the same
// headline.
func (r *Result) reservation(parts []part) string {
	switch {
	case r.Diff == nil || r.Verdict != reports.Held || len(parts) == 1 && len(r.Diff.FileNotes()) == 0:
		return ""
	case r.Diff.JudgesNothing() && (len(parts) > 0 || r.Diff.Reservation() != ""):
		return "nothing of the change can be judged"
	}
	return r.Diff.Reservation()
}

func (p part) hasAccepted() bool {
	isAccepted := func(f *reports.Tallied) bool { return f.Excuse == reports.AcceptedByUser }
	return p.Drill != nil && slices.ContainsFunc(p.Drill.Findings, isAccepted)
}

func (r *Result) extent(parts []part) string {
	trials, unaffected := 0, 0
	for _, p := range parts {
		if p.Drill != nil {
			trials += p.Drill.Trials
		}
		if p.Drill != nil && p.Drill.Change != nil {
			unaffected += len(p.Drill.Change.Unaffected)
		}
	}
	text := units.Count(trials, "trial")
	if unaffected > 0 {
		text += ", " + units.Count(unaffected, "unaffected workload") + " not tried"
	}
	if unchanged := len(r.Targets) - len(parts); unchanged > 0 {
		text += ", " + units.Count(unchanged, "target") + " unchanged"
	}
	return text
}

// harmsOf returns the harms of all targets. The reason of the result includes that of the first target, unless several have all held.
func harmsOf(parts []part) (all []sheet.Harm) {
	for i, p := range parts {
		for _, h := range p.sheet.Harms {
			if len(parts) > 1 && (i > 0 || p.Verdict == reports.Held) {
				h.Text, h.InReason = "in "+p.Name+", "+h.Text, false
			}
			all = append(all, h)
		}
	}
	return all
}

// notesOf returns each note once. Unless all targets have it, it begins with the names of those that do.
func notesOf(parts []part) (all []sheet.Note) {
	names := map[sheet.Note][]string{}
	for _, p := range parts {
		for _, n := range p.sheet.Notes {
			if names[n] == nil {
				all = append(all, n)
			}
			names[n] = slices.Compact(append(names[n], p.Name))
		}
	}
	for i, n := range all {
		if len(names[n]) < len(parts) {
			all[i].Text = strings.Join(names[n], ", ") + ": " + n.Text
		}
	}
	return all
}

func (r *Result) table(parts []part) sheet.Section {
	var rows [][]string
	for _, p := range parts {
		rows = append(rows, []string{p.Name, p.word(), p.sheet.Heading()})
	}
	for _, o := range r.Targets {
		if o.Unchanged {
			rows = append(rows, []string{o.Name, "unchanged", "not drilled"})
		}
	}
	s := sheet.Section{Table: sheet.Table([]string{"target", "verdict", "why"}, rows)}
	for i, p := range parts {
		s.Table[1+i][1].Status = cmp.Or(p.sheet.Tone(), wording.Status(p.Verdict))
	}
	switch {
	case len(parts) == 0:
		s.Shown = sheet.InPage
	case len(parts) == 1, r.From != "" && r.Verdict == reports.Held:
		s.Shown = sheet.Verbose
	}
	return s
}

func (p part) word() string {
	if p.Verdict == reports.Held && p.sheet.Status == sheet.Done {
		return string(sheet.Done)
	}
	return string(p.Verdict)
}

// addSections adds the target's own sections, folded except for its changed objects.
// The script of a page can serve only one map of a cluster.
func (p part) addSections(s *sheet.Sheet) {
	isSecondMap := s.Script != "" && p.sheet.Script != ""
	s.Style, s.Script = cmp.Or(s.Style, p.sheet.Style), cmp.Or(s.Script, p.sheet.Script)
	for i, section := range p.sheet.Sections {
		hasChangedObjects := i == slices.IndexFunc(p.sheet.Sections, isVerbose) && p.Drill.Diff != nil
		section.Title = strings.TrimSuffix(p.Name+": "+section.Title, ": ")
		if section.Shown != sheet.InPage && !hasChangedObjects {
			section.Shown = sheet.Folded
		}
		if section.HTML == "" || !isSecondMap {
			s.Sections = append(s.Sections, section)
		}
	}
}

func isVerbose(s sheet.Section) bool { return s.Shown == sheet.Verbose }

// briefLines is the most that a terminal shows of a change that holds.
const briefLines = 5

// Brief shortens the sheet for a terminal. If a change holds, the warnings that do not fit into briefLines are only counted. These always
// stay: defects, warnings about what was not judged or is given twice, warnings of rules, those about the project's file, and those
// that its levels ask for.
func (r *Result) Brief(whole *sheet.Sheet, screen sheet.Screen) *sheet.Sheet {
	if r.From == "" || r.Verdict != reports.Held || screen.Verbose || screen.Quiet {
		return whole
	}
	s, hidden := *whole, 0
	s.Notes = slices.Clone(whole.Notes)
	for i := len(s.Notes) - 1; i >= 0 && linesOf(&s, screen) > briefLines; i-- {
		if n := &s.Notes[i]; n.Warning && n.Role == sheet.Plain && !r.insistsOn(n.Code) {
			n.Warning = false
			hidden++
			s.Extent = whole.Extent + ", " + units.Count(hidden, "warning") + " not shown"
		}
	}
	return &s
}

func (r *Result) insistsOn(code string) bool {
	code, _, _ = strings.Cut(code, " ") // A sheet may add a text that keeps warnings apart.
	needed := []reports.Code{
		codeRemoved, codeUnlisted, "change-not-judged", "old-version-unused", "branch-behind", "input-not-at-hand", "set-aside",
		"target-left-out", "object-given-twice",
	}
	isAskedFor := slices.ContainsFunc(r.Targets, func(o *Outcome) bool { return o.levels[code] == Warn })
	return isAskedFor || lint.IsCode(reports.Code(code)) || slices.Contains(needed, reports.Code(code))
}

func linesOf(s *sheet.Sheet, screen sheet.Screen) int {
	var text strings.Builder
	_ = s.WriteTerminal(&text, screen) // A builder takes everything.
	return strings.Count(text.String(), "\n")
}
