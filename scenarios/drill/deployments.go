package drill

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/transition"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/usage"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// This file has the deployments whose harm is a defect: going back after a change, installing it without the old version, and
// deploying the same manifests again.

// The codes of those defects.
const (
	codeGoingBackFails reports.Code = "going-back-fails"
	codeNextFails      reports.Code = "next-deployment-fails"
	codeReplicasReset  reports.Code = "replicas-reset"
	codeInstallation   reports.Code = "installation-fails"
)

// deployed is what a deployment has done.
type deployed struct {
	// began is false if the run has failed before it.
	began    bool
	findings []reports.Finding
	gaps     []transition.Gap
	resets   []transition.Reset
	used     *usage.Record
}

// deploy runs the scenario of a change on the drill's cluster.
func (d *drill) deploy(ctx context.Context, c *change.Change) (deployed, error) {
	return batch.Promptly(ctx, func(ctx context.Context) (deployed, error) {
		return guarded(d, c.Scenario, 0, func(run *scenarios.Execution) (result deployed, err error) {
			if result.began, err = runUntilDeployment(ctx, run, c.Scenario); !result.began {
				return result, err
			}
			record := transition.Watch(run.Cluster())
			result.used = usage.Watch(run.Cluster())
			report, err := run.Finish(ctx)
			if err != nil || ctx.Err() != nil {
				return result, cmp.Or(err, context.Cause(ctx))
			}
			result.findings = slices.DeleteFunc(report.Findings(), func(f reports.Finding) bool { return f.Undecided || d.hasLike(&f) })
			result.gaps, result.resets = gapsIn(record, c), resetsIn(record, c)
			return result, nil
		})
	})
}

// hasLike reports whether the drill, or the one that it is compared with, has a finding too.
func (d *drill) hasLike(f *reports.Finding) bool {
	all := d.tally.Findings
	if d.options.Baseline != nil {
		all = slices.Concat(all, d.options.Baseline.Findings)
	}
	return slices.ContainsFunc(all, func(known *reports.Tallied) bool { return isSameFinding(&known.Finding, f) })
}

// gapsIn leaves out the Services that a stub has replaced, because their new pods are not known, and the gaps that a hook has left
// before the change too.
func gapsIn(record *transition.Record, c *change.Change) []transition.Gap {
	return slices.DeleteFunc(record.Gaps(), func(gap transition.Gap) bool {
		return slices.Contains(c.OfSkipped, gap.Service) || !gap.Lasts && gap.Reason == transition.Pods && c.AreOldHooks(gap.Workloads)
	})
}

func resetsIn(record *transition.Record, c *change.Change) []transition.Reset {
	isKept := func(r transition.Reset) bool { return slices.Contains(c.KeepReplicas, r.Workload) }
	return slices.DeleteFunc(record.Resets(c.WithoutReplicas), isKept)
}

// defects returns a note for the first finding, and one for each gap. what names the deployment.
func (result deployed) defects(code reports.Code, what string) (notes []reports.Note) {
	if len(result.findings) > 0 {
		return []reports.Note{failureNote(&result.findings[0], code, what)}
	}
	for _, gap := range result.gaps {
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: code, Subject: gap.Service.String(), Objects: []reports.Ref{gap.Service},
			Message: fmt.Sprintf("%s leaves %s %s; it %s", what, nameOf(gap.Service), describeGap(gap), explainGap(gap)),
		})
	}
	return notes
}

// stepAndCommand matches what precedes the API server's answer in the text of a step that has failed.
var stepAndCommand = regexp.MustCompile(`^.*?\bkubectl [^:]*: (error when \w+ "STDIN": )?`)

func failureNote(f *reports.Finding, code reports.Code, what string) reports.Note {
	cause := api.Deref(f.Cause, reports.RootCause{})
	n := reports.Note{Kind: reports.Remark, Code: code, Objects: f.Objects}
	if cause.Object != (reports.Ref{}) {
		n.Objects = appendNew([]reports.Ref{cause.Object}, f.Objects...)
	}
	text := stepAndCommand.ReplaceAllString(cmp.Or(cause.Text, f.String()), "") //wording:allow It only shortens the text.
	n.Subject, n.Message = text, what+" fails; "+text
	if len(n.Objects) > 0 {
		n.Subject, n.Message = fmt.Sprint(f.Code, " ", n.Objects[0]), fmt.Sprintf("%s fails for %s; %s", what, nameOf(n.Objects[0]), text)
	}
	return n
}

func resetNote(r transition.Reset) reports.Note {
	const text = "deploying %s takes replicas from its autoscaler; it sets them from %d to %d against %s%s"
	subject := nameOf(r.Workload)
	advice := "; " + sheet.NotTried + ": remove spec.replicas"
	if r.ToDefault {
		subject += " once"
		advice = ", because spec.replicas is removed; " + sheet.NotTried + ": first let the autoscaler alone own that field"
	}
	return reports.Note{
		Kind: reports.Remark, Code: codeReplicasReset, Subject: subject, Objects: []reports.Ref{r.Workload, r.Autoscaler},
		Message: fmt.Sprintf(text, nameOf(r.Workload), r.From, r.To, nameOf(r.Autoscaler), advice),
	}
}

// tryDeployments follows the trials.
func (d *drill) tryDeployments(ctx context.Context) error {
	if d.skipsRedeploying {
		if slices.ContainsFunc(d.rows.Objects, func(row *diff.Object) bool { return row.Action != diff.Changed }) {
			return d.installAlone(ctx) // An object that is added or deleted can break the order of an installation.
		}
		return nil
	}
	for _, try := range []func(context.Context) error{d.goBack, d.installAlone, d.deployAgain} {
		if err := try(ctx); err != nil {
			return err
		}
	}
	return nil
}

// goBack undoes a change that has not failed by itself.
func (d *drill) goBack(ctx context.Context) error {
	c := d.options.change
	if c == nil || c.Back == nil || len(c.Moved) > 0 || slices.ContainsFunc(d.tally.Findings, isHarmOfChange) {
		return nil
	}
	back, err := c.Back(d.restLimit())
	if err == nil && back != nil {
		err = planning.Check(back.Scenario)
	}
	if err != nil {
		d.result.leaveOut("going back", layout.OneLine(err.Error()))
	}
	if err != nil || back == nil {
		return nil
	}
	result, err := d.deploy(ctx, back)
	d.result.Change.WentBack = result.began
	d.result.Notes = append(d.result.Notes, result.defects(codeGoingBackFails, "going back")...)
	return err
}

// installAlone deploys the new version of a change on an empty cluster, as the drill without an old version would.
func (d *drill) installAlone(ctx context.Context) error {
	const what = "a new installation"
	if !d.hasOldVersion() || d.hasFailed() { // It would be likely to fail for the same cause.
		return nil
	}
	if len(d.options.change.Moved) > 0 { // It would need the other target.
		return nil
	}
	c, err := d.options.change.versions.Alone(d.options.change.plain)
	if err == nil {
		err = planning.Check(c.Scenario)
	}
	if err != nil {
		d.result.leaveOut(what, layout.OneLine(err.Error()))
		return nil
	}
	result, err := d.deploy(ctx, c)
	if len(result.findings) > 0 {
		d.result.Notes = append(d.result.Notes, failureNote(&result.findings[0], codeInstallation, what))
	} else if err == nil && result.began {
		result.used.JudgeInstalled(d.result.Diff.Objects)
	}
	return err
}

// deployAgain adds the defects that only a second deployment shows. Those that the old version has too are known.
func (d *drill) deployAgain(ctx context.Context) error {
	o := &d.options
	if !o.DeployAgain || d.isImported() || d.result.PartlyReady != nil || o.Skip != nil && o.Skip(RollOut) {
		return nil
	}
	plain, versions := d.scenario, change.VersionsOf(d.scenario)
	if o.change != nil {
		plain, versions = o.change.plain, o.change.versions
	}
	notes, err := d.secondDeployment(ctx, plain, versions, d.finishedRollOuts())
	notes = slices.DeleteFunc(notes, func(n reports.Note) bool { return findNote(d.result.Notes, &n) != nil })
	d.result.Notes = slices.Concat(notes, d.result.Notes)
	if err != nil || o.change == nil || !slices.ContainsFunc(d.result.Notes, isOfSecondDeployment) {
		return err
	}
	old := o.change.before
	notes, err = old.secondDeployment(ctx, old.scenario, change.VersionsOf(old.scenario), d.finishedRollOuts())
	old.result.Notes = append(old.result.Notes, notes...)
	return err
}

func isOfSecondDeployment(n reports.Note) bool {
	return n.Code == codeNextFails || n.Code == codeReplicasReset
}

// finishedRollOuts returns the workloads that a trial has restarted without lasting harm. The others have their findings.
func (d *drill) finishedRollOuts() (all []reports.Ref) {
	for _, w := range d.inventory.workloads {
		victims := victimsOf(d.cluster.Trials, w.Name, RollOut)
		if slices.ContainsFunc(victims, func(v *Victim) bool { return v.Outcome.Target == w.Name && v.Outcome.Recovered }) {
			all = append(all, w.ref)
		}
	}
	return all
}

// secondDeployment returns its defects. versions may be nil.
func (d *drill) secondDeployment(
	ctx context.Context, s *scenarios.Scenario, versions *change.Versions, rolling []reports.Ref,
) ([]reports.Note, error) {
	const what = "the next deployment"
	if versions == nil {
		return nil, nil
	}
	c, busy, err := versions.Again(s, rolling, d.restLimit())
	if err == nil {
		err = planning.Check(c.Scenario)
	}
	if err != nil {
		d.result.leaveOut(what, layout.OneLine(err.Error()))
		return nil, nil
	}
	result, err := d.deploy(ctx, c)
	if err == nil && !result.began {
		d.result.leaveOut(what, "the first one fails when autoscalers keep a further replica")
	}
	result.findings = slices.DeleteFunc(result.findings, func(f reports.Finding) bool { return !d.isOfDeploying(&f, rolling, busy) })
	notes := result.defects(codeNextFails, what)
	for _, r := range result.resets {
		notes = append(notes, resetNote(r))
	}
	return notes, err
}

// isOfDeploying reports whether a finding is due to the second deployment. It is not if a workload's restart fails too, or if the
// workload was given a further replica.
func (d *drill) isOfDeploying(f *reports.Finding, rolling, busy []reports.Ref) bool {
	if f.Source == reports.SourceStep && f.Reason != reports.ReasonTimedOut {
		return true
	}
	return !slices.ContainsFunc(objectsAndCause(f), func(ref reports.Ref) bool {
		w := d.inventory.find(ref)
		return w != nil && !w.finite && (!slices.Contains(rolling, ref) || slices.Contains(busy, ref))
	})
}

func objectsAndCause(f *reports.Finding) []reports.Ref {
	return append(slices.Clone(f.Objects), api.Deref(f.Cause, reports.RootCause{}).Object)
}
