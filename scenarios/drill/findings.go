package drill

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/internal/operators"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// The codes of a drill's findings. The first three have the workload as their object, and the TrialKind as their reason.
const (
	CodeNotRecovered      reports.Code = "not-recovered"     // replicas are missing at the end, or a roll-out never finishes
	CodeDrainBlocked      reports.Code = "drain-blocked"     // a drain could not evict the workload's pods
	CodeAllReplicasLost   reports.Code = "all-replicas-lost" // none of several replicas could serve for a time
	CodeNothingTried      reports.Code = "nothing-tried"
	CodeSingleNode        reports.Code = "single-node"        // the loss of the only node takes all workloads down
	CodeSingleZone        reports.Code = "single-zone"        // the loss of the only zone takes all workloads down
	CodeUpgradeUnfinished reports.Code = "upgrade-unfinished" // an upgrade could not replace all nodes of its pool
)

// CodeNotTried is the code of the notes that correspond to Result.NotTried.
const CodeNotTried reports.Code = "not-tried"

// leaveOut records that something is not tried.
func (r *Result) leaveOut(what, why string) {
	if text := what + ": " + why; !slices.Contains(r.NotTried, text) {
		r.NotTried = append(r.NotTried, text)
		r.Notes = append(r.Notes, reports.Note{Kind: reports.Skipped, Code: CodeNotTried, Subject: what, Message: "not tried: " + text})
	}
}

// accept marks the workloads that match a pattern of spec.acceptUnready.
func (r *Result) accept(patterns []string) {
	for _, text := range patterns {
		pattern, err := convergence.ParsePattern(text)
		for _, w := range r.Workloads {
			w.accepted = w.accepted || err == nil && pattern.Matches(w.object) // The first run has checked the patterns.
		}
	}
}

// codeOf returns the code of the finding for an outcome, or "" if the workload survived.
func (w *Workload) codeOf(o Outcome) reports.Code {
	switch {
	case o.Blocked:
		return CodeDrainBlocked
	case !o.Recovered:
		return CodeNotRecovered
	case o.Lowest == 0 && w.Replicas > 1 && o.Trial != webhookLoss:
		return CodeAllReplicasLost
	}
	return ""
}

// judge adds the findings and the advice for each workload.
func (d *drill) judge() {
	for _, w := range d.result.Workloads {
		w.advise()
		for i := range w.Outcomes {
			if o := &w.Outcomes[i]; w.codeOf(*o) != "" {
				found := weakness{workload: w, outcome: o, harm: harmsOf(*o, w.Replicas)[0]}
				if d.excuse(&found, false); found.verdict != "" {
					o.Accepted = found.reason
				}
				d.report(found, w.codeOf(*o))
			}
		}
	}
	if !d.result.partial {
		d.noteUnused()
	}
}

// report adds the finding for a weakness.
func (d *drill) report(w weakness, code reports.Code) {
	f := d.tallied(w.workload.finding(*w.outcome, code))
	if w.outcome.Worse {
		f.Details = append(f.Details, "before: "+w.outcome.Before)
	}
	d.addWeakness(w, f)
}

// addWeakness adds a finding with what the user's file says about it.
func (d *drill) addWeakness(w weakness, f reports.Tallied) {
	if w.verdict != "" {
		f.Details = append(f.Details, w.verdict)
	}
	if w.excused {
		f.Excuse = reports.AcceptedByUser
	}
	d.addOfTrial(w.outcome.Trial, f)
	added := d.tally.Findings[len(d.tally.Findings)-1]
	d.result.reasons[added], d.result.outcomes[added] = w.verdict, *w.outcome
}

func (w *Workload) finding(o Outcome, code reports.Code) reports.Finding {
	f := reports.Finding{
		Source: reports.SourceObject, Code: code, Reason: reports.Reason(trialKinds[o.Trial]), Subject: w.Name, Object: w.Name,
		Objects: []reports.Ref{w.ref},
	}
	switch f.Code {
	case CodeDrainBlocked:
		f.Message = fmt.Sprintf("blocks the drain of %s", o.Target)
		if o.Trial == poolUpgrade {
			f.Message = "blocks the upgrade of the pool " + o.Target
		}
		for _, budget := range w.budgets {
			f.Objects, f.Message = append(f.Objects, refs.Of(budget)), f.Message+"; the PodDisruptionBudget "+budget.Name+" selects its pods"
		}
	case CodeNotRecovered:
		f.Message = fmt.Sprintf("does not recover from %s (%s)", o.Trial, o.Target)
		if o.Trial == webhookLoss && o.cause.Webhook != "" && o.Lowest == 0 {
			f.Message = fmt.Sprintf("can lock the cluster out: once its pods are lost, the webhook %s refuses their replacements", o.cause.Webhook)
		}
	default:
		f.Message = fmt.Sprintf("loses all %d replicas at once in the trial %s (%s)", w.Replicas, o.Trial, o.Target)
		if w.Replicas == 1 {
			f.Message = fmt.Sprintf("loses its only replica in the trial %s (%s)", o.Trial, o.Target)
		}
	}
	if o.Reason != "" {
		f.Details = []string{o.Reason}
	} else if f.Code == CodeDrainBlocked {
		w.adviseOnBudgets(func(field, reason string, args ...any) {
			f.Details = append(f.Details, field+": "+fmt.Sprintf(reason, args...))
		})
	}
	return f
}

// addOfTrial adds a finding of a kind of trial. Equal findings of different kinds stay separate.
func (d *drill) addOfTrial(kind string, f reports.Tallied) {
	if d.byTrial[kind] == nil {
		d.byTrial[kind] = &reports.Tally{}
	}
	t := d.byTrial[kind]
	known := len(t.Findings)
	t.Add(f)
	for _, added := range t.Findings[known:] {
		d.tally.Findings, d.result.trials[added] = append(d.tally.Findings, added), trialKinds[kind]
	}
}

// TrialOf returns the kind of trial that has one of the result's Findings. It is empty for the first run, and after Parse.
func (r *Result) TrialOf(f *reports.Tallied) TrialKind { return r.trials[f] }

func (d *drill) add(f reports.Finding) { d.tally.Add(d.tallied(f)) }

func (d *drill) tallied(f reports.Finding) reports.Tallied {
	return reports.Tallied{Finding: f, Repeat: d.options.Repeat, Seeds: []uint64{d.options.Seed}}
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
