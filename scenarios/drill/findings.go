package drill

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// The codes of a drill's findings. That of a Cause has its first workload as the object, and its first TrialKind as the reason.
const (
	CodeNotRecovered      reports.Code = "not-recovered"             // replicas find no room or are missing at the end, or a roll-out never finishes
	CodeDrainBlocked      reports.Code = "drain-blocked"             // a drain could not evict the workload's pods
	CodeAllReplicasLost   reports.Code = clients.CodeAllReplicasLost // none of several replicas could serve for a time
	CodeNothingTried      reports.Code = "nothing-tried"
	CodeSingleNode        reports.Code = "single-node"              // the loss of the only node takes all workloads down
	CodeSingleZone        reports.Code = "single-zone"              // the loss of the only zone takes all workloads down
	CodeUpgradeUnfinished reports.Code = "upgrade-unfinished"       // an upgrade could not replace all nodes of its pool
	CodeMajorityLost      reports.Code = clients.CodeMajorityLost   // one node or zone takes a majority that a workload needs
	CodeDependencyDown    reports.Code = clients.CodeDependencyDown // the only pod is lost that other workloads need
	CodeRequestsLost      reports.Code = "drill-lost-requests"      // a drain or a roll-out loses requests; a note unless Options.Strict is set
)

// CodeNotTried is the code of the notes that correspond to Result.NotTried.
const CodeNotTried reports.Code = "not-tried"

// Reasons for which every drill leaves something out. Their notes are shown as details.
const (
	runToCompletion      = "pods that run to completion have no availability to lose"
	boundToNodes         = "such pods belong to their nodes"
	externalControlPlane = "the control plane is external"
	hostsStay            = "hosts of the control plane are not upgraded"
)

// leaveOut records that something is not tried.
func (r *Result) leaveOut(what, why string) {
	if text := what + ": " + why; !slices.Contains(r.NotTried, text) {
		if r.NotTried = append(r.NotTried, text); slices.Contains([]string{runToCompletion, boundToNodes, externalControlPlane, hostsStay}, why) {
			r.routine = append(r.routine, what)
		}
		r.Notes = append(r.Notes, reports.Note{Kind: reports.Skipped, Code: CodeNotTried, Subject: what, Message: "not tried: " + text})
	}
}

// accept marks the workloads that match a pattern of spec.acceptUnready.
func (r *Result) accept(patterns []string) {
	for _, text := range patterns {
		pattern, err := judges.ParsePattern(text, nil)
		for _, w := range r.Workloads {
			w.accepted = w.accepted || err == nil && pattern.Matches(w.object) // The first run has checked the patterns.
		}
	}
}

// inactiveKinds lists the kinds of the objects that no component handles. It returns nil if the report has other findings.
func inactiveKinds(report *reports.Report) (kinds []string) {
	for _, f := range report.Findings() {
		if f.Code != reports.CodeInactive || len(f.Objects) == 0 || f.Reason == operators.Reason {
			return nil
		}
		if kind := f.Objects[0].Kind; !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// report adds the finding or the note for a cause, and its advice.
func (d *drill) report(c *Cause) {
	first := &c.weaknesses[0]
	f := reports.Finding{
		Source: reports.SourceObject, Code: first.code, Reason: reports.Reason(c.Trials[0]), Subject: c.Workloads[0], Object: c.Workloads[0],
		Message: effectOf(first, "it"), Details: []string{c.Text}, Cause: c.rootCause(),
	}
	for _, w := range c.weaknesses {
		if f.Objects = appendNew(f.Objects, w.workload.ref); w.fails() {
			d.suggest(w)
		}
	}
	for _, b := range first.workload.budgets {
		if c.Kind == CauseBudget {
			f.Objects = append(f.Objects, refs.Of(b))
		}
	}
	if isTotal(f.Code) {
		f.Subject, f.Object, f.Message = c.subject, placeOf(c.Trials[0])+" "+c.subject, "its loss takes "+units.Count(len(c.Workloads),
			"workload")+" down"
		c.Effect = fmt.Sprintf("the loss of the only %s takes %s down", placeOf(c.Trials[0]), someOf(c.Workloads))
	}
	d.advise(c)
	if c.Warning && !c.Accepted {
		d.result.Notes = append(d.result.Notes, noteOf(c, &f))
	} else if !c.Warning {
		for _, fact := range factsOf(c) {
			f.Details = append(f.Details, fact.Label+": "+fact.Text)
		}
		d.addWeakness(*first, f, slices.DeleteFunc(slices.Clone(c.Trials), func(kind TrialKind) bool { // Leave out trials that only warn.
			return !slices.ContainsFunc(c.weaknesses, func(w weakness) bool { return !w.warns && trialKinds[w.outcome.Trial] == kind })
		})...)
	}
}

// noteOf returns the note about a cause that only warns. f is the finding that it would have otherwise.
func noteOf(c *Cause, f *reports.Finding) reports.Note {
	n := reports.Note{
		Kind: reports.Remark, Class: reports.ClassDefect, Code: f.Code, Subject: c.ID, Objects: f.Objects, Message: warningOf(c),
	}
	if c.Kind == CauseEvictedTogether { // It only warns because the dump may lack the budget that prevents it.
		n.Class = reports.ClassRemark
	}
	return n
}

// advise sets the advice of a cause's workloads, and says if there is no change.
func (d *drill) advise(c *Cause) {
	c.Advice = adviceFor(c, d.inventory.autoscaled)
	for _, fix := range c.Fixes {
		w := d.inventory.workloads[d.inventory.index[fix.Workload]]
		w.Advice = appendNew(w.Advice, Advice{fix.Field, fix.action() + ". Tried in the " + fix.results()})
	}
	if w := c.weaknesses[0].workload; c.Advice != "" {
		w.Advice = append(w.Advice, Advice{string(c.Kind), c.Advice + ". Not tried"})
	}
	if d.result.triedFixes && !d.cluster.Compared && !c.Warning && !c.Accepted && len(c.Fixes) == 0 && c.Advice == "" {
		c.NoFix = cmp.Or(c.NoFix, "no change of these objects is known that would help")
	}
}

func isTotal(code reports.Code) bool { return code == CodeSingleNode || code == CodeSingleZone }

// addWeakness adds a finding with what the user's file says about it.
func (d *drill) addWeakness(w weakness, f reports.Finding, trials ...TrialKind) {
	added := d.tallied(f)
	if w.excused {
		added.Excuse = reports.AcceptedByUser
	}
	if w.verdict != "" {
		added.Details = append(added.Details, w.verdict)
	}
	d.tally.Findings, d.result.reasons[added], d.result.trials[added] = append(d.tally.Findings, added), w.verdict, trials
}

// add adds a finding of a run, unless another run had it too.
func (d *drill) add(f reports.Finding, trials ...TrialKind) {
	all := &d.tally.Findings
	i := slices.IndexFunc(*all, func(known *reports.Tallied) bool {
		sameCause := f.Cause != nil && known.Cause != nil && f.Cause.Key() == known.Cause.Key()
		return known.Key() == f.Key() && (known.Object == f.Object || sameCause)
	})
	if i < 0 {
		i, *all = len(*all), append(*all, d.tallied(f))
	}
	d.result.trials[(*all)[i]] = appendNew(d.result.trials[(*all)[i]], trials...)
}

func (d *drill) tallied(f reports.Finding) *reports.Tallied {
	return &reports.Tallied{Finding: f, Repeat: d.options.Repeat, Seeds: []uint64{d.options.Seed}}
}

// TrialsOf returns the kinds of trials that have one of the result's Findings. There are none for the first run, and after Parse.
func (r *Result) TrialsOf(f *reports.Tallied) []TrialKind { return r.trials[f] }

// TrialOf returns the first of TrialsOf, or "".
func (r *Result) TrialOf(f *reports.Tallied) TrialKind { return cmp.Or(r.trials[f]...) }
