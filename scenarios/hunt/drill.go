package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
)

// drillKinds has the kind of fault or operation that corresponds to each kind of trial of a drill, and what it takes from the budget.
var drillKinds = map[drill.TrialKind]struct {
	name  string
	takes plans.Class
}{
	drill.NodeLoss:   {"node crash", plans.OneNode},
	drill.ZoneLoss:   {"zone outage", plans.OneZone},
	drill.LeaderLoss: {"control-plane host crash", plans.OneHost},
	drill.Drain:      {timeline.Drain, plans.OneNode},
	drill.RollOut:    {timeline.RollOut, plans.Nothing},
}

// drillClasses has the classes of a drill's findings. Other findings have the class that they have in a trial.
var drillClasses = map[reports.Code]findings.Class{
	drill.CodeDrainBlocked: findings.Step, drill.CodeAllReplicasLost: findings.Expectation, drill.CodeMajorityLost: findings.Expectation,
	drill.CodeDependencyDown: findings.Expectation,
}

// drill does a drill of an application. Random plans cannot replace it: their faults end, and they may miss the one node that matters.
func (o *Outcome) drill(ctx context.Context, s *scenarios.Scenario) error {
	g := o.Hunt.ground
	if !g.Application {
		return nil
	}
	if o.options.Split == nil && !o.Hunt.mine(1) {
		o.Notes = append(o.Notes, findings.Skipped("drill-in-other-shard", "", "not tried: the trials of a drill, which shard 1/%d does",
			o.options.Shards))
		return nil
	}
	o.options.Progress(Drilling, o)
	options := drill.Options{Seed: o.Survey.Seed, Repeat: o.options.Commands.Drill, Batch: batch.Options{Jobs: 1, Split: o.options.Split}, Skip: func(kind drill.TrialKind) bool {
		return g.Excludes(drillKinds[kind].name) || kind == drill.LeaderLoss && g.SparesHosts()
	}}
	options.Accept = o.options.Accept
	if p, ok := o.options.Runner.(Parallel); ok {
		options.Batch.Jobs = p.Size
	}
	result, err := drill.Run(batch.InStage(ctx, "the drill"), s, options)
	if err != nil {
		err = fmt.Errorf("the drill: %w", err)
	}
	if result != nil {
		o.addDrill(result, err)
	}
	return err
}

// addDrill takes in the result of a drill. err is what has cut it short, if anything.
func (o *Outcome) addDrill(result *drill.Result, err error) {
	o.Drilled, o.drillHarms = result.Trials, result.Sheet().Harms
	o.noteOutages(result)
	for _, n := range result.Notes {
		if n.Code == drill.CodeAllReplicasLost { // See noteOutages.
			continue
		}
		if slices.ContainsFunc(o.Notes, func(known reports.Note) bool { return known.Code == n.Code && known.Subject == n.Subject }) {
			o.Notes = append(o.Notes, n) // Tally merges them, and a prefix would count as another detail.
			continue
		}
		n.Message = "the drill: " + n.Message
		o.Notes = append(o.Notes, n)
	}
	for _, f := range result.Findings {
		if err != nil && f.Code == reports.CodeStopped { // The error fails the hunt, and is not the application's.
			o.Notes = append(o.Notes, findings.Skipped(f.Code, "", "%s", f.Message))
			continue
		}
		o.addDrillFinding(result, f)
	}
	o.Hunt.dropRepeats()
}

func (o *Outcome) addDrillFinding(result *drill.Result, f *reports.Tallied) {
	if f.Code == drill.CodeNothingTried {
		o.Notes = append(o.Notes, findings.Skipped(f.Code, "", "the drill: %s", f.Message))
		return
	}
	found := o.foundByDrill(f, result.TrialOf(f))
	for _, trial := range result.TrialsOf(f) { // A cause is excused only if all its trials are.
		other := o.foundByDrill(f, trial)
		if other.Excuse == "" {
			found = other
		}
		if other.Excuse == "" || other.Excuse == reports.AcceptedByUser {
			o.Hunt.drilled = append(o.Hunt.drilled, drillFinding{&f.Finding, trial})
		}
	}
	if o.Findings = append(o.Findings, found); found.Excuse != "" {
		return
	}
	text, effect := f.String(), f.String()
	if i := slices.IndexFunc(result.Causes, func(c *drill.Cause) bool {
		return f.Cause != nil && c.ID == f.Cause.Subject && !c.Warning && !c.Accepted
	}); i >= 0 {
		text, effect = result.Causes[i].Text, result.Causes[i].Effect
	}
	if len(o.drillCauses) == 0 {
		o.drillReason = effect
	} else if text != effect {
		text += "; " + effect
	}
	text += " (the drill; the bug is " + whoseTexts[found.Whose] + ")"
	o.drillCauses = append(o.drillCauses, sheet.Finding{Text: text, Place: f.Place.String()})
}

// noteOutages records the workloads whose only replica was away in a trial of the drill. That is no finding if it comes back.
func (o *Outcome) noteOutages(result *drill.Result) {
	var longest *drill.Outcome
	name, down := "", 0
	for _, w := range result.Workloads {
		wasDown := false
		for i := range w.Outcomes {
			if t := &w.Outcomes[i]; w.Replicas == 1 && t.Lowest == 0 && t.Recovered && !t.Unavoidable {
				if wasDown = true; longest == nil || t.RecoverySeconds > longest.RecoverySeconds {
					longest, name = t, w.Name
				}
			}
		}
		if wasDown {
			down++
		}
	}
	if longest == nil {
		return
	}
	o.Outage = fmt.Sprintf("%s was down for %v in the drill", name, timeline.Seconds(longest.RecoverySeconds).Round(time.Second))
	message := fmt.Sprintf("%s (%s), which is no failure because it has only one replica", o.Outage, longest.Trial)
	if down > 1 {
		message += "; the same happened to " + units.Count(down-1, "other workload")
	}
	o.Notes = append(o.Notes, reports.Note{Kind: reports.Remark, Code: codeDownInDrill, Subject: name, Message: message})
}

// foundByDrill applies the hunt's budget and filters to a finding of the drill.
func (o *Outcome) foundByDrill(t *reports.Tallied, trial drill.TrialKind) *Found {
	f, g, kind := &Found{Tallied: *t, Title: t.String(), drilled: true}, o.Hunt.ground, drillKinds[trial]
	f.Whose = findings.Whose(findings.Of(&t.Finding), false)
	class := cmp.Or(drillClasses[t.Code], findings.ClassOf(&t.Finding))
	switch beyond := g.Exceeds(kind.takes, timeline.Span{}, o.Hunt.budget); {
	case f.Excuse != "":
	case o.options.filters(class) && (class != findings.Expectation || o.options.filters(findings.ClassOf(&t.Finding))),
		g.Ignores(kind.name):
		f.Excuse = reports.Filtered
	case beyond != "" && !findings.IsBug(class):
		f.Excuse, f.Beyond = reports.BeyondBudget, beyond
	}
	return f
}

// codeDownInDrill is the code of the note about Outcome.Outage.
const codeDownInDrill reports.Code = "down-in-drill"
