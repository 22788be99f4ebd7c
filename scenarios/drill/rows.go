package drill

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/diffsheet"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/usage"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// withoutRun returns the result of a change that only concerns skipped sources, and nil for all others.
func withoutRun(s *scenarios.Scenario, o Options) *Result {
	rows, notes := change.VersionsOf(s).WithoutRun()
	if rows == nil || o.Batch.Split != nil {
		return nil
	}
	r := &Result{
		Version: Version, name: s.Metadata.Name, repeat: o.Repeat, places: s.Places,
		Findings: []*reports.Tallied{}, Notes: notes, Diff: rows.Diff, Change: &Change{From: rows.From},
	}
	for _, row := range rows.Objects {
		r.Change.Changed = append(r.Change.Changed, row.Ref)
	}
	return r
}

// watchRows follows the first run of a change. The function that it returns gives the result its rows.
func (d *drill) watchRows(run *scenarios.Execution) (finish func()) {
	var rows *change.Rows
	switch c := d.options.change; {
	case c == nil:
		rows = change.VersionsOf(d.scenario).Rows(nil)
	case c.versions == nil:
		rows = change.VersionsOf(d.scenario).Rows(c.Change)
	default:
		rows = c.versions.Rows(c.Change)
	}
	if rows == nil {
		return func() {}
	}
	used := usage.Watch(run.Cluster())
	return func() {
		used.Judge(rows)
		d.result.Diff = rows.Diff
		d.rows = rows
	}
}

// givenUp returns the objects that the change deletes, and those that it takes out of the manifests without pruning them.
func (d *drill) givenUp() []reports.Ref {
	all := slices.Clone(d.options.change.Removed)
	if d.result.Diff == nil {
		return all
	}
	for _, row := range d.result.Diff.Objects {
		if row.Action == diff.Dropped {
			all = append(all, row.Ref)
		}
	}
	return all
}

// settleRows counts the objects of findings as judged, and adds notes about the rows that are not.
func (r *Result) settleRows() {
	if r.Diff == nil {
		return
	}
	for _, f := range r.Findings {
		for _, row := range r.Diff.Objects {
			if !f.Undecided && f.Code != reports.CodeInactive && isAbout(&f.Finding, row) {
				row.NotJudged = ""
			}
		}
	}
	for _, row := range r.Diff.Objects {
		if r.hasNote(func(n reports.Note) bool { return n.Code == change.CodeHandover && n.Subject == row.Ref.String() }) {
			row.NotJudged = ""
		}
	}
	diff.Resolve(r.Diff)
	r.judgeBlockingFiles()
	if r.NotReady == nil { // Otherwise the reason for most rows is that the deployment has failed.
		r.Notes = slices.Concat(r.Notes, diff.ObjectNotes(r.Diff), r.Diff.FileNotes())
	}
}

func isAbout(f *reports.Finding, row *diff.Object) bool {
	isMissing := slices.ContainsFunc(f.Missing, func(m reports.Missing) bool { return m.Object == row.Ref })
	return isMissing || slices.Contains(f.Objects, row.Ref) || f.Cause != nil && f.Cause.Object == row.Ref
}

// addRows adds the account of a change to its sheet.
func (r *Result) addRows(s *sheet.Sheet) {
	if r.Diff == nil {
		return
	}
	diffsheet.Summarize(s, r.Diff, r.repeat)
	s.Sections = append([]sheet.Section{diffsheet.ObjectSection(r.Diff), diffsheet.FileSection(r.Diff)}, s.Sections...)
}

// whyNothingIsJudged is the reason for the status done.
func whyNothingIsJudged(r *Result) string {
	isWhole := !r.hasNote(func(n reports.Note) bool { return n.Code == change.CodeSetAside })
	if diff.IsEmpty(r.Diff) && isWhole {
		return "no object differs from " + r.Diff.From
	}
	return "nothing of the change can be judged"
}
