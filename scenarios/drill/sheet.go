package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the result for people. Page adds the drawings.
func (r *Result) Sheet() *sheet.Sheet {
	build := r.trialsSheet
	if r.NotReady != nil {
		build = r.notReadySheet
	}
	s := build()
	r.addRows(s)
	if r.isWithheld() {
		s.Reason, s.Also, s.Harms = reasonHidden, nil, nil
	}
	return s
}

// trialsSheet is the sheet of a drill whose first run has succeeded.
func (r *Result) trialsSheet() *sheet.Sheet {
	v := newOverview(r)
	s := &sheet.Sheet{Status: r.status(), Subject: r.name, Findings: r.sheetFindings(), Extent: r.extent()}
	v.summarize(s)
	r.withFirstRun(s)
	if r.unfinished {
		s.Lead("the drill did not finish")
	}
	s.Sections = slices.Concat([]sheet.Section{r.uncounted()}, v.tables(), []sheet.Section{r.fixSection()}, r.conclusions())
	r.addNotes(s)
	s.Harms = r.harms(s.Heading())
	if r.patchFolder != "" {
		s.Next = append(s.Next, sheet.Fact{Label: "wrote",
			Text: fmt.Sprintf("%s to the kustomize component %s", units.Count(len(r.patches), "change"), r.patchFolder)})
	} else if len(r.patches) > 0 {
		s.Next = append(s.Next, sheet.Fact{Label: "hint", Text: "--patches FOLDER writes the changes as a kustomize component"})
	}
	if len(r.toAccept) > 0 {
		entries := []string{"accept:"}
		for _, entry := range r.toAccept {
			entries = append(entries, entry.String())
		}
		const title = "To accept a known weakness, put it in a file for --accept, or in fauxkube.yaml"
		s.Sections = append(s.Sections, sheet.Section{Title: title, Shown: sheet.Folded, Code: strings.Join(entries, "\n")})
		s.Next = append(s.Next, sheet.Fact{Label: "hint", Text: "--accept FILE excuses known weaknesses; --verbose shows the entries for it"})
	}
	s.Sections = append(s.Sections, sheet.Section{Title: "To repeat this drill", Shown: sheet.InPage, Code: r.repeat})
	return s
}

// addNotes adds the notes about harm, and then those about what the trials leave out.
func (r *Result) addNotes(s *sheet.Sheet) {
	var harm []sheet.Note
	untried := r.notTried()
	others := slices.Clone(untried)
	for _, n := range r.Notes {
		// The trials judge the volumes of claims, but not the loss of a hostPath's data.
		unjudged := n.Code == CodeTiedVolume && len(n.Objects) > 0 && n.Objects[0].Kind != "PersistentVolumeClaim"
		switch {
		case r.repeatsACause(n), r.isFinding(&n):
		case r.causeOfNote(&n) != nil || n.Code == CodeMajorityLost:
			harm = append(harm, r.aboutHarm(n))
		case n.Code == CodeNotTried:
			if len(untried) == 0 || untried[0].Subject != n.Subject {
				s.Notes = append(s.Notes, sheet.Note{Code: string(n.Code), Text: n.Message})
			}
		case unjudged || !slices.ContainsFunc(sections(), func(s section) bool { return s.code == n.Code }):
			others = append(others, n)
		}
	}
	wording.AddNotesOfVerdict(s, r.Findings, others...)
	for i := range s.Notes {
		if n := &s.Notes[i]; n.Topic != "" {
			n.Topic = "left out"
		}
	}
	s.Notes = append(harm, s.Notes...)
}

// aboutHarm returns a note about what trials did as the sheet has it. Each cause has a line of its own, because it has its own fix.
func (r *Result) aboutHarm(n reports.Note) sheet.Note {
	var alone sheet.Sheet
	wording.AddNotes(&alone, n)
	shown := alone.Notes[0]
	shown.Code, shown.Topic = n.Subject, "harm"
	if c := r.causeOfNote(&n); c != nil {
		shown.Brief = c.Effect
	}
	return shown
}

// notTried returns one warning that names all that was not tried, or none. The reasons of several are details.
func (r *Result) notTried() []reports.Note {
	all := slices.DeleteFunc(slices.Clone(r.Notes), func(n reports.Note) bool {
		return n.Code != CodeNotTried || r.Trials > 0 && slices.Contains(r.routine, n.Subject)
	})
	if len(all) < 2 {
		return all
	}
	var names []string
	for _, n := range all {
		names = append(names, cmp.Or(r.briefly[n.Subject], n.Subject))
	}
	known := !slices.ContainsFunc(all, func(n reports.Note) bool { return !n.Known })
	return []reports.Note{{Code: CodeNotTried, Known: known, Message: "not tried: " + strings.Join(names, "; ")}}
}

func (r *Result) status() sheet.Status {
	decided := slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" && !f.Undecided })
	switch {
	case decided, r.Version == "" && r.Failed():
		return sheet.Failed
	case r.Failed(), r.unfinished:
		return sheet.Undecided
	}
	return sheet.Held
}

// notReadySheet is the sheet of the first run, with the reason why no trial has followed.
func (r *Result) notReadySheet() *sheet.Sheet {
	s, found := wording.RunSheet(r.withMarkedNotes(r.NotReady)), r.NotReady.Findings()
	why := "the application never became ready"
	switch {
	case len(r.Inactive) > 0:
		why = "no component handles some of the objects"
		s.Next = append(s.Next, sheet.Fact{Label: "to try the rest, add", Text: "--accept-inactive " + strings.Join(r.Inactive, ","), Command: true})
	case len(found) > 0 && found[0].Source == reports.SourceController:
		why = "a controller broke down"
		if slices.ContainsFunc(r.NotReady.Controllers, func(c reports.Controller) bool { return c.Plain }) {
			why = "a program failed"
		}
	case len(found) > 0 && found[0].Source == reports.SourcePromise:
		why = "a guarantee of the cluster was violated"
	case isOnlyIneffective(r.NotReady):
		why = "the application became ready, but some of its objects do not work"
		if r.changed {
			why = "with the change, some objects do not work"
		}
	case r.changed && found[0].Code == reports.CodeStepFailed && found[0].Reason != reports.ReasonTimedOut:
		why = "the change is refused"
	case r.changed:
		why = "the change never became ready"
	}
	if r.Change.hasOldVersion() { // The run's own sheet has all that the old version has done too.
		s.Subject, s.Sections, s.Notes = r.name, slices.DeleteFunc(s.Sections, isTableInTerminal), nil
		wording.AddNotesOfVerdict(s, r.Findings, r.Notes...)
	}
	if r.changed || r.Diff != nil {
		addStubs(s, found)
	}
	s.Status, s.Reason, s.Digest = r.status(), why+", so no fault was tried", ""
	s.Also = nil
	shortenRefusedValues(s)
	r.addDestruction(s)
	return s
}

func isNamespace(ref reports.Ref) bool { return ref.Kind == "Namespace" }

func isTableInTerminal(s sheet.Section) bool {
	return len(s.Table) > 0 && (s.Shown == sheet.Everywhere || s.Shown == sheet.AsText)
}

// withMarkedNotes returns a copy of a run's report in which the notes are known and accepted as they are in the result.
func (r *Result) withMarkedNotes(run *reports.Report) *reports.Report {
	marked := *run
	marked.NoteValues = slices.Clone(run.NoteValues)
	for i := range marked.NoteValues {
		n := &marked.NoteValues[i]
		if own := findNote(r.Notes, n); own != nil {
			n.Known, n.Kind = own.Known, own.Kind
		}
	}
	return &marked
}

func (r *Result) hasNote(is func(reports.Note) bool) bool { return slices.ContainsFunc(r.Notes, is) }

// failing returns the findings that have no excuse.
func (r *Result) failing() []*reports.Tallied {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f *reports.Tallied) bool { return f.Excuse != "" })
}

func (r *Result) extent() string {
	if r.Nodes == 0 && r.Diff != nil {
		return "nothing was simulated"
	}
	c, hosts, zones := cmp.Or(r.Cluster, &Cluster{}), 0, map[string]bool{}
	for _, n := range c.Nodes {
		if zones[n.Zone] = true; n.ControlPlane {
			hosts++
		}
	}
	text := units.Count(r.Trials, "trial") + " on " + units.Count(r.Nodes-hosts, "node")
	if hosts > 0 {
		text += " and " + units.Count(hosts, "control-plane host")
	}
	if delete(zones, ""); len(zones) > 1 {
		text += " in " + units.Count(len(zones), "zone")
	}
	if c.Covered > len(c.Trials) {
		text += fmt.Sprintf(" (%d with their equivalents)", c.Covered)
	}
	if r.FixTrials > 0 {
		text += fmt.Sprintf(", and %d with changes", r.FixTrials)
	}
	if n := r.Change.unaffected(); n > 0 {
		text += "; " + units.Count(n, "unaffected workload") + " not tried"
	}
	return text
}

// uncounted lists serious harm that fails nothing.
func (r *Result) uncounted() sheet.Section {
	var texts []string
	for _, f := range r.Findings {
		if f.Excuse != "" {
			texts = append(texts, strings.TrimSuffix("accepted: "+f.String()+": "+r.reasons[f], ": "))
		}
	}
	if r.Cluster != nil {
		texts = append(r.warnings(), texts...)
	}
	s := sheet.Section{Title: "Other harm"}
	for _, text := range texts {
		s.Lines = append(s.Lines, sheet.Line{Text: text, Status: sheet.Harmed})
	}
	return s
}
