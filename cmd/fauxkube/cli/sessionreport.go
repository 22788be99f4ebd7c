package cli

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// printOpening prints the findings and notes that a scenario had before clients connected. opening is nil if there was no scenario.
func (a *app) printOpening(opening *reports.Report) {
	if opening == nil {
		return
	}
	own := wording.RunSheet(opening)
	s := &sheet.Sheet{Status: own.Status, Subject: "before clients connected", Reason: own.Reason, Also: own.Also}
	s.Findings, s.Harms = wording.SheetFindings(opening, opening.Findings()), wording.Harms(opening)
	wording.AddNotes(s, opening.AllNotes()...)
	printInFull(a, s)
	fmt.Fprintln(a.out)
}

// printClosing prints the result of a session, without what the opening report had. It returns errFailed if the session has failed.
func (a *app) printClosing(opening, closing *reports.Report) error {
	s := sessionSheet(opening, closing)
	fmt.Fprintln(a.out)
	if printInFull(a, s); s.Status == sheet.Failed {
		return errFailed
	}
	return nil
}

// printInFull leaves nothing out, because a session cannot be run again to see more.
func printInFull(a *app, s *sheet.Sheet) {
	_ = s.WriteTerminal(a.out, a.layout(false, true)) // The screen keeps the error.
}

// failsSession reports whether a guarantee was violated or a real controller broke down. Other findings do not change the exit status,
// because clients may leave the cluster in any state.
func failsSession(f reports.Finding) bool {
	return f.Source == reports.SourcePromise || f.Source == reports.SourceController
}

// sessionSheet returns the result of a session, without the findings and notes of a report that was already shown. That may be nil.
func sessionSheet(shown, closing *reports.Report) *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Done, Subject: "session", Reason: "no guarantee was violated"}
	findings, notes := closing.Findings(), closing.AllNotes()
	if slices.ContainsFunc(findings, failsSession) {
		own := wording.RunSheet(closing)
		s.Status, s.Reason, s.Also = sheet.Failed, own.Reason, own.Also
	} else if len(findings) > 0 {
		s.Also = []string{"it ended with " + units.Count(len(findings), "other finding")}
	}
	if shown != nil {
		findings = findingsNotIn(shown, findings)
		known := shown.AllNotes()
		notes = slices.DeleteFunc(notes, func(n reports.Note) bool {
			return slices.ContainsFunc(known, func(k reports.Note) bool { return k.Message == n.Message }) //wording:allow The same text was already printed.
		})
	}
	s.Findings = wording.SheetFindings(closing, findings)
	for _, h := range wording.Harms(closing) {
		h.InReason = h.InReason && s.Status == sheet.Failed
		s.Harms = append(s.Harms, h)
	}
	wording.AddNotes(s, notes...)
	return s
}

// findingsNotIn removes the findings that a report has.
func findingsNotIn(r *reports.Report, findings []reports.Finding) []reports.Finding {
	known := r.Findings()
	return slices.DeleteFunc(findings, func(f reports.Finding) bool {
		return slices.ContainsFunc(known, func(k reports.Finding) bool { return k.Key() == f.Key() && k.Object == f.Object })
	})
}
