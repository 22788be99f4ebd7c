// Package annotations writes findings and warnings for the tools that show them at their lines: as SARIF, and as workflow commands of
// GitHub Actions. Both formats are renderings of the list that Of returns.
package annotations

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// level is how serious an annotation is. Both formats use these words.
type level string

const (
	levelError   level = "error"
	levelWarning level = "warning"
)

// codeBadInput is the code of a finding whose related places are mistakes of their own.
const codeBadInput reports.Code = "bad-input"

// annotation is a finding, a warning or a mistake in the input.
type annotation struct {
	level level
	code  reports.Code
	// text begins with a sentence that can stand alone.
	text string
	// place and related have the paths of checkout.pathOf. place may be the zero value.
	place   reports.Place
	related []reports.RelatedPlace
	excuse  reports.Excuse
	// endedEarly says that the command has not checked everything.
	endedEarly bool
	// identity stays the same if lines move, and with other seeds.
	identity []string
	// cause is equal for the findings of a subject that have one cause. It is the zero value if that is unknown.
	cause cause
	// subject is empty unless there are several. others have the same at this place.
	subject string
	others  []string
}

type cause struct {
	subject string
	key     reports.CauseKey
}

// List is what a command has to say about files.
type List struct {
	build string
	all   []annotation
	// subject names the tally that is being added if there are several.
	subject  string
	checkout checkout
}

// Of returns the findings of a summary, and those of its warnings that have a place. Relative paths begin in the current folder.
func Of(s *reports.Summary) *List {
	l := &List{build: s.Build, checkout: currentCheckout()}
	for _, t := range s.Tallies {
		if len(s.Tallies) > 1 {
			l.subject = t.Name + ": "
		}
		for _, f := range withoutConsequences(t.Findings) {
			l.addFinding(t, f)
		}
		l.addWarnings(t.Name, t.Notes)
	}
	l.subject = ""
	l.addWarnings("", s.Notes)
	return l
}

// withoutConsequences leaves out the steps and expectations that a failure has left undecided.
func withoutConsequences(all []*reports.Tallied) []*reports.Tallied {
	if !slices.ContainsFunc(all, func(f *reports.Tallied) bool { return !f.Undecided && f.Excuse == "" }) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(f *reports.Tallied) bool { return f.Undecided && f.Source != reports.SourceRun })
}

func (l *List) addFinding(t *reports.Tally, f *reports.Tallied) {
	if f.Code == codeBadInput && len(f.Related) > 0 {
		for _, mistake := range f.Related {
			l.add(annotation{level: levelError, code: f.Code, text: mistake.Text, place: mistake.Place, endedEarly: true})
		}
		return
	}
	a := annotation{
		level: levelError, code: cmp.Or(f.Code, reports.Code(f.Source)), text: l.subject + textOf(f), excuse: f.Excuse,
		place: f.Place, related: f.Related, identity: []string{t.Name, string(f.Reason), f.Subject, lastingName(f.Objects)},
		endedEarly: f.Source == reports.SourceRun,
	}
	if f.Cause != nil {
		a.cause = cause{subject: t.Name, key: f.Cause.Key()}
	}
	if a.place.File == "" && isFile(t.File) {
		a.place = reports.Place{File: t.File, Line: 1}
	}
	l.add(a)
}

func (l *List) addWarnings(subject string, notes []reports.Note) {
	for _, n := range notes {
		isAccepted := n.Kind == reports.Accepted && n.Class != reports.ClassRemark // A finding with the level warn has that class.
		isWarning := n.Code.Level() == reports.Warning && !n.Known && n.Kind != reports.Assumed && !isAccepted
		if n.Place.File != "" && (n.IsDefect() || isWarning) {
			identity := []string{subject, lastingName(n.Objects)}
			l.add(annotation{level: levelWarning, code: n.Code, text: l.subject + n.Message, place: n.Place, identity: identity})
		}
	}
}

func (l *List) add(a annotation) {
	a.place.File, a.related = l.checkout.pathOf(a.place.File), slices.Clone(a.related)
	for i := range a.related {
		a.related[i].File = l.checkout.pathOf(a.related[i].File)
	}
	a.subject = strings.TrimSuffix(l.subject, ": ")
	l.all = append(l.all, a)
}

// mostDetails limits the lines of a finding's details, which can be a whole stack.
const mostDetails = 8

// textOf returns the cause of a finding, what was seen, and the command that repeats it.
func textOf(f *reports.Tallied) string {
	var lines []string
	if f.Cause.IsEstablished() {
		summary, chain := wording.CauseLines(f.Cause)
		lines = append([]string{summary}, chain...)
	}
	lines = append(lines, f.String())
	if f.Cause != nil && f.Cause.Basis == reports.OnlySeen {
		lines = append(lines, "recorded: "+f.Cause.Text)
	}
	for _, detail := range f.Details[:min(len(f.Details), mostDetails)] {
		if !slices.Contains(lines, detail) { //wording:allow It only avoids saying the same twice.
			lines = append(lines, detail)
		}
	}
	for _, fact := range wording.CauseFacts(f.Cause) {
		lines = append(lines, fact.Label+": "+fact.Text)
	}
	if advice := wording.UntriedAdvice(f.Cause); advice != "" {
		lines = append(lines, sheet.NotTried+": "+advice)
	}
	if f.Repeat != "" {
		lines = append(lines, "repeat with: "+f.Repeat)
	}
	return strings.Join(lines, "\n")
}

// lastingName returns the first of some objects. It leaves out the name if a controller may have made that up.
func lastingName(objects []reports.Ref) string {
	if len(objects) == 0 {
		return ""
	}
	first := objects[0]
	if first.Kind == "Pod" || first.Kind == "ReplicaSet" {
		first.Name = ""
	}
	return first.String()
}
