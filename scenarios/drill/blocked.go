package drill

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// reasonBlocked marks the findings about units that Flux or Argo CD does not apply.
const reasonBlocked = "UnitNotReady"

// judgeUnits reports the units that the change keeps from becoming ready, also if the old version could not be installed.
func (d *drill) judgeUnits() {
	versions := change.VersionsOf(d.scenario)
	if d.hasOldVersion() {
		versions = d.options.change.versions
	}
	for _, b := range versions.Blocked() {
		name, problem := nameOf(b.Units[0]), b.Text
		if b.Field != "" {
			problem = b.Field + ": " + problem
		}
		d.tally.Findings = append(d.tally.Findings, &reports.Tallied{
			Repeat: d.options.Repeat, Seeds: []uint64{d.options.Seed},
			Finding: reports.Finding{
				Source: reports.SourceObject, Code: CodeHarmedByChange, Reason: reasonBlocked, Subject: name, Object: name,
				Objects: b.Units, Place: b.Place, Message: "the change keeps it from syncing; " + problem,
			},
		})
	}
}

// judgeBlockingFiles counts the files with those mistakes as judged.
func (r *Result) judgeBlockingFiles() {
	for _, f := range r.Findings {
		for _, row := range r.Diff.Files {
			if (f.Reason == reasonBlocked || f.Reason == reasonMistake) && f.Place.File == row.Path {
				row.NotJudged = ""
			}
		}
	}
}

func blockedOnSheet(f *reports.Tallied) sheet.Finding {
	found := sheet.Finding{Text: f.String(), Place: f.Place.String()}
	for _, ref := range f.Objects[1:] {
		found.Affects = append(found.Affects, nameOf(ref))
	}
	return found
}
