package drill

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/diffsheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// CodeDestroyed is the code of the finding that a change deletes data, or something that remaining objects need.
const CodeDestroyed reports.Code = "destroyed-by-change"

func (c *changeRun) remaining(deleted reports.Ref) change.Remaining {
	return cmp.Or(c.versions, change.VersionsOf(c.Scenario)).Remaining(deleted, c.Changed)
}

// placeOf returns a place in a changed file for the first of some objects that the change touches, or else for the first of all.
func (c *changeRun) placeOf(objects ...reports.Ref) reports.Place {
	isTouched := func(ref reports.Ref) bool { return slices.Contains(c.Changed, ref) || slices.Contains(c.Removed, ref) }
	return c.Scenario.Places[objects[max(slices.IndexFunc(objects, isTouched), 0)]]
}

// judgeDeletions reports what the change has destroyed and what the rules find, also if it has not become ready.
// before has the objects that it began with.
func (d *drill) judgeDeletions(before []api.Object, store *cluster.Store) {
	c := d.options.change
	between := lint.Between(before, lint.Stored(store))
	between.Intended, between.Remaining = d.givenUp(), c.remaining
	for _, loss := range between.Losses() {
		if c.IsDeletedByEachUpgrade(loss.Object) {
			continue
		}
		if doubt := c.DoubtAbout(loss.Object); doubt != "" {
			loss.Text += "; " + doubt
		}
		d.addLoss(loss, c.placeOf(append([]reports.Ref{loss.Object}, loss.Others...)...))
	}
	for _, loss := range between.Endangered(c.Endangered) {
		d.addLoss(loss, c.placeOf(loss.Others...))
	}
	for _, one := range c.Displaced() {
		loss := lint.Loss{Object: one.Workload, Others: []reports.Ref{one.Unit}, Text: "it, because " + one.Why}
		d.addLoss(loss, c.placeOf(one.Unit))
	}
	for _, w := range c.Withdrawals() {
		d.addLoss(lint.Loss{Object: w.Object, Others: w.Users, Text: w.Text}, c.placeOf(w.Object))
	}
	d.lint(between, cmp.Or(c.versions, change.VersionsOf(c.Scenario)))
	for _, ref := range c.Recreated {
		if entry := d.options.Accept.recreating(ref); entry != nil {
			d.addWeakness(d.excusedBy(entry), destructionOf(ref, "it is deleted and created again"))
		}
	}
}

func destructionOf(ref reports.Ref, text string) reports.Finding {
	return reports.Finding{
		Source: reports.SourceObject, Code: CodeDestroyed, Subject: ref.String(), Object: nameOf(ref), Objects: []reports.Ref{ref},
		Message: text,
	}
}

func (d *drill) addLoss(loss lint.Loss, place reports.Place) {
	f := destructionOf(loss.Object, "the change deletes "+loss.Text)
	f.Objects, f.Place = append(f.Objects, loss.Others...), place
	entry := d.options.Accept.deleting(loss.Object)
	if entry == nil {
		wanted := acceptance{Deleted: loss.Object.String()}
		f.Details = []string{entryLabel + ": " + wanted.String()}
		d.result.toAccept = append(d.result.toAccept, wanted)
		d.result.Notes = append(d.result.Notes, d.options.Accept.spentNotes(loss.Object)...)
	}
	d.addWeakness(d.excusedBy(entry), f)
}

// repeatsALoss reports whether a note is about lost data that has a finding.
func (r *Result) repeatsALoss(n reports.Note) bool {
	isAboutData := n.Code == change.CodeClaimDeleted || n.Code == change.CodeClaimsLeft
	return isAboutData && slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool {
		return f.Code == CodeDestroyed && slices.Contains(f.Objects, n.Objects[0])
	})
}

const entryLabel = "if that is intended, add to accept"

func (a acceptance) fact() sheet.Fact {
	return sheet.Fact{Label: entryLabel, Text: a.String(), Command: true}
}

func lossOnSheet(f *reports.Tallied) sheet.Finding {
	return sheet.Finding{Text: f.String(), Place: f.Place.String(), Facts: []sheet.Fact{acceptance{Deleted: f.Subject}.fact()}}
}

// addDestruction adds the drill's own findings, and entries for refused objects, to the sheet of a first run that has failed.
func (r *Result) addDestruction(s *sheet.Sheet) {
	for _, entry := range r.toAccept {
		if entry.Recreated != "" && len(s.Findings) > 0 {
			fact := entry.fact()
			fact.Label = "if you delete it first, add to accept"
			s.Findings[0].Facts = slices.Concat(diffsheet.FixedFields(r.Diff, entry.Recreated), []sheet.Fact{fact}, s.Findings[0].Facts)
		}
	}
	var losses []sheet.Finding
	for _, f := range r.failing() {
		switch {
		case f.Code == CodeDestroyed:
			losses = append(losses, lossOnSheet(f))
		case f.Reason == reasonBlocked:
			losses = append(losses, blockedOnSheet(f))
		case f.Reason == reasonMistake:
			s.Findings = append(s.Findings, mistakeOnSheet(f))
		case f.Code == CodeServiceCutOff:
			s.Findings = append(s.Findings, cutOffOnSheet(f))
		}
	}
	if len(losses) > 0 {
		s.Reason = losses[0].Text
	}
	s.Findings = append(losses, s.Findings...)
}

// Removal judges the deletion of a target that only the old version has. Nothing is run, so it uses only Seed, Repeat and Accept.
func Removal(t *change.Target, o Options) (*Result, error) {
	removal, err := change.RemovalOf(t)
	if err != nil {
		return nil, err
	}
	d, err := newDrill(&scenarios.Scenario{}, o)
	if err != nil {
		return nil, err
	}
	deletion := lint.OfRemoval(removal)
	for _, loss := range deletion.Losses() {
		d.addLoss(loss, removal.Places[loss.Object])
	}
	for _, m := range lint.Check(deletion) { // Other targets may still name the deleted objects.
		d.addMistake(m, append([]reports.Ref{m.Object}, m.Others...), removal.Places[cmp.Or(m.Others...)])
	}
	d.noteUnused()
	r := d.result
	r.name, r.Findings, r.Workloads = t.Name, d.tally.Findings, []*Workload{}
	r.Change = &Change{From: t.Old.Name, Removed: removal.Deleted}
	r.Diff, r.places = removal.Rows.Diff, removal.Places
	r.settleRows()
	r.setPlaces()
	return r, nil
}
