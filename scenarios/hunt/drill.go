package hunt

import (
	"cmp"
	"context"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// drillKinds has the kind of fault or operation that corresponds to each kind of trial of a drill, and what it takes from the budget.
var drillKinds = map[drill.TrialKind]struct {
	name  string
	takes class
}{
	drill.NodeLoss:   {"node crash", aNode},
	drill.ZoneLoss:   {"zone outage", aZone},
	drill.LeaderLoss: {"control-plane host crash", aHost},
	drill.Drain:      {drain, aNode},
	drill.RollOut:    {rollOut, nothing},
}

// drillClasses has the classes of a drill's findings. Other findings have the class that they have in a trial.
var drillClasses = map[reports.Code]Class{drill.CodeDrainBlocked: Step, drill.CodeAllReplicasLost: Expectation}

// drill does a drill of an application. Random plans cannot replace it: their faults end, and they may miss the one node that matters.
func (o *Outcome) drill(ctx context.Context, s *scenarios.Scenario) error {
	g := o.Hunt.ground
	if !g.application {
		return nil
	}
	if o.options.Split == nil && !o.Hunt.mine(1) {
		o.Notes = append(o.Notes, skipped("drill-in-other-shard", "", "not tried: the trials of a drill, which shard 1/%d does", o.options.Shards))
		return nil
	}
	o.options.Progress(Drilling, o)
	options := drill.Options{Seed: o.Survey.Seed, Repeat: o.options.Commands.Drill, Batch: batch.Options{Jobs: 1, Split: o.options.Split}, Skip: func(kind drill.TrialKind) bool {
		return g.excludes(drillKinds[kind].name) || kind == drill.LeaderLoss && g.sparesHosts()
	}}
	if p, ok := o.options.Runner.(Parallel); ok {
		options.Batch.Jobs = p.Size
	}
	result, err := drill.Run(ctx, s, options)
	if err != nil {
		err = fmt.Errorf("the drill: %w", err)
	}
	if result == nil {
		return err
	}
	o.Drilled = result.Trials
	for _, n := range result.Notes { // Tally drops those that the run without faults has too.
		n.Message = "the drill: " + n.Message
		o.Notes = append(o.Notes, n)
	}
	for _, f := range result.Findings {
		if f.Code == drill.CodeNothingTried {
			o.Notes = append(o.Notes, skipped(f.Code, "", "the drill: %s", f.Message))
		} else {
			o.Findings = append(o.Findings, o.foundByDrill(f, result.TrialOf(f)))
		}
	}
	return err
}

// foundByDrill applies the hunt's budget and filters to a finding of the drill.
func (o *Outcome) foundByDrill(t *reports.Tallied, trial drill.TrialKind) *Found {
	f, g, kind := &Found{Tallied: *t, Title: t.String()}, o.Hunt.ground, drillKinds[trial]
	class := cmp.Or(drillClasses[t.Code], classOf(&t.Finding))
	switch beyond := g.exceeds(kind.takes, span{}, o.Hunt.budget); {
	case f.Excuse != "":
	case o.options.filters(class), g.ignores(kind.name):
		f.Excuse = reports.Filtered
	case beyond != "" && !class.isBug():
		f.Excuse, f.Beyond = reports.BeyondBudget, beyond
	}
	return f
}
