package drill

import (
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// This file turns the mistakes that package lint finds into findings and warnings.

// reasonMistake is the reason of those findings.
const reasonMistake = "WrongSetting"

// lintInstallation applies the rules to a change that is installed on an empty cluster.
func (d *drill) lintInstallation(store *cluster.Store) {
	between, versions := lint.Between(nil, lint.Stored(store)), change.VersionsOf(d.scenario)
	between.Remaining = func(ref reports.Ref) change.Remaining { return versions.Remaining(ref, nil) }
	d.lint(between, versions)
}

// lintVersion applies the exact rules to manifests that are no change.
func (d *drill) lintVersion(store *cluster.Store) {
	if versions := change.VersionsOf(d.scenario); versions != nil {
		for _, m := range lint.CheckVersion(versions, store) {
			d.addMistake(m, appendNew([]reports.Ref{m.Object}, m.Others...), d.scenario.Places[m.Object])
		}
	}
}

// lint applies the rules to a change. versions may be nil.
func (d *drill) lint(between *lint.Change, versions *change.Versions) {
	between.Products, between.Shadowed = versions.ProductTable(), versions.Shadowed()
	if d.hasOldVersion() {
		between.Written = d.options.change.Written()
	}
	for _, m := range lint.Check(between) {
		if d.isInherited(m.Object) {
			continue
		}
		objects, place := appendNew([]reports.Ref{m.Object}, m.Others...), d.scenario.Places[m.Object]
		if c := d.options.change; c != nil {
			place = c.placeOf(objects...)
		}
		d.addMistake(m, objects, place)
	}
}

func (d *drill) addMistake(m lint.Mistake, objects []reports.Ref, place reports.Place) {
	name, text := nameOf(m.Object), "it "+m.Text
	if d.deploysChange() {
		text = "after the change " + text
	}
	subject := strings.TrimSpace(name + " " + m.Part)
	entry := d.options.Accept.naming(m.Object, func(entry *acceptance) string {
		if entry.Code != m.Rule.Code || entry.Part != m.Part {
			return ""
		}
		return entry.Object
	})
	verdict := d.excusedBy(entry)
	if m.Rule.Level == lint.Warn {
		n := reports.Note{
			Kind: reports.Remark, Code: m.Rule.Code, Subject: subject, Objects: objects, Place: place, Message: name + ": " + text,
		}
		if entry != nil {
			n.Kind, n.Message = reports.Accepted, n.Message+"; accepted: "+verdict.verdict
		}
		d.result.Notes = append(d.result.Notes, n)
		return
	}
	f := reports.Finding{
		Source: reports.SourceObject, Code: m.Rule.Code, Subject: subject, Object: name, Objects: objects, Place: place,
		Reason: reasonMistake, Message: text,
	}
	if entry == nil {
		f.Details = []string{entryLabel + ": " + entryForMistake(&f).String()}
		d.result.toAccept = appendNew(d.result.toAccept, entryForMistake(&f))
		d.result.Notes = append(d.result.Notes, d.options.Accept.spentNotes(m.Object)...)
	}
	d.addWeakness(verdict, f)
}

// entryForMistake returns the entry that accepts one finding of a rule, and no other.
func entryForMistake(f *reports.Finding) acceptance {
	object, part, _ := strings.Cut(f.Subject, " ")
	return acceptance{Code: f.Code, Object: object, Part: part}
}

// mistakeOnSheet also takes a warning that the project's levels have made a finding.
func mistakeOnSheet(f *reports.Tallied) sheet.Finding {
	found := sheet.Finding{Text: f.String(), Place: f.Place.String(), Facts: []sheet.Fact{entryForMistake(&f.Finding).fact()}}
	if f.Reason != reasonMistake {
		found.Text, found.Facts = f.Message, append(found.Facts, sheet.Fact{Label: "seen", Text: strings.Join(f.Details, "; ")})
	}
	return found
}
