package drill

import (
	"cmp"
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// This file installs the old version of a change, which is known to run in the user's cluster.

// mostAssumptions limits how often the old version is installed again. Each unit in a chain of dependencies can need another round.
const mostAssumptions = 25

// beginOverOld installs the old version. Only if nothing of it can be installed, the present version is drilled as a whole.
func beginOverOld(ctx context.Context, s *scenarios.Scenario, versions *change.Versions, o Options) (*drill, error) {
	c := &changeRun{versions: versions, plain: s}
	obstacle, err := c.installOld(ctx, o.sameTrials())
	if err != nil {
		return nil, err
	}
	o.GetFlags = nil // No other command deploys a change.
	if obstacle != "" {
		whole := *s
		whole.AddNote(change.OldVersionUnused(versions.From, obstacle))
		return newDrill(&whole, o)
	}
	if c.Change, err = c.versions.Change(s, c.before.restLimit()); err != nil {
		return nil, err
	}
	if len(c.kept) > 0 {
		message := "not counted, because the old version has them too: the findings about " + format.Abridge(c.kept)
		c.Scenario.AddNote(reports.Note{Kind: reports.Skipped, Code: change.CodeSetAside, Subject: "findings", Message: message})
	}
	return c.drill(o)
}

// installOld does the first run of the old version, with further assumptions until it holds. obstacle says why it does not.
func (c *changeRun) installOld(ctx context.Context, o Options) (obstacle string, _ error) {
	for round := 0; ; round++ {
		old, err := c.versions.Old(c.plain)
		if err == nil {
			err = planning.Check(old)
		}
		if flaws.IsOfEnvironment(err) {
			return "", err
		} else if err != nil {
			return err.Error(), nil
		}
		if c.before, err = afterFirstRun(ctx, old, o); err != nil {
			return "", err
		}
		failed := cmp.Or(c.before.enlargedRun, c.before.result.NotReady, c.before.result.PartlyReady)
		if failed == nil {
			return "", nil
		}
		next, err := c.versions.Assuming(old, failed.Findings())
		if next == nil || err != nil || round == mostAssumptions {
			return c.keepFindings(ctx, failed, o)
		}
		c.versions = next
	}
}

// keepFindings makes the findings of the old version's first run a part of the baseline, if all its steps have succeeded.
func (c *changeRun) keepFindings(ctx context.Context, failed *reports.Report, o Options) (obstacle string, err error) {
	findings := failed.Findings()
	if failed.Partial != "" || slices.ContainsFunc(findings, func(f reports.Finding) bool { return f.Source == reports.SourceStep }) {
		return firstSentence(findings[0].String()), nil
	}
	o.keepsFindings = true
	c.before, err = afterFirstRun(ctx, c.before.scenario, o)
	for _, f := range findings {
		c.kept = appendNew(c.kept, f.Object)
	}
	return "", err
}

// withFurtherAssumptions begins again while the first run of a change fails for something that the old version accounts for.
func (d *drill) withFurtherAssumptions(ctx context.Context, o Options) (*drill, error) {
	for round := 0; round < mostAssumptions && d.hasOldVersion() && d.result.NotReady != nil; round++ {
		c, findings := d.options.change, d.result.NotReady.Findings()
		next, err := c.versions.Excusing(c.before.scenario, findings)
		if more := d.notYetStaying(); next == nil && err == nil && len(more) > 0 {
			next = c.versions
			o.staying = slices.Concat(o.staying, more)
		}
		if next == nil && err == nil {
			next = c.versions.Tolerating(d.awaitVolumes, needsSameNode)
		}
		if next == nil && err == nil {
			next = c.versions.Tolerating(d.waitingJobs, needsNodeOfVolume)
		}
		if next == nil && err == nil {
			next = c.versions.ToleratingSuspended(findings)
		}
		if next == nil && err == nil {
			next = c.versions.ToleratingInherited(findings)
		}
		if next == nil && err == nil {
			next = c.versions.ToleratingRenamed(findings)
		}
		if next == nil && err == nil {
			next, err = c.assumingUpgrade(ctx, findings)
		}
		if next == nil || err != nil {
			return d, err
		}
		if d, err = beginOverOld(ctx, c.plain, next, o); err != nil {
			return nil, err
		}
		if err = d.survey(ctx); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// assumingUpgrade assumes away what also fails when the old version is deployed over itself, such as its hooks for upgrades.
// findings are those of the change. The result may be nil.
func (c *changeRun) assumingUpgrade(ctx context.Context, findings []reports.Finding) (*change.Versions, error) {
	old, refusesUnchanged := c.before, c.versions.RefusesUnchanged(findings)
	if !slices.ContainsFunc(findings, c.versions.MayBeOfUpgrade) && !refusesUnchanged {
		return nil, nil
	}
	var rolling []reports.Ref
	for _, w := range old.inventory.workloads {
		if refusesUnchanged && !w.finite { // Argo CD syncs nothing unless something differs.
			rolling = append(rolling, w.ref)
		}
	}
	upgrade, _, err := change.VersionsOf(old.scenario).Again(old.scenario, rolling, old.restLimit())
	if err != nil || planning.Check(upgrade.Scenario) != nil {
		return nil, nil //nolint:nilerr // Nothing further is known then.
	}
	result, err := old.deploy(ctx, upgrade)
	if err != nil {
		return nil, err
	}
	if next, err := c.versions.RefusingAgain(findings, result.findings); next != nil || err != nil {
		return next, err
	}
	return c.versions.AssumingUpgrade(result.findings)
}

// assumingOutside returns the scenario with which the drill of a change must begin again because it needs something outside, or nil.
func (d *drill) assumingOutside(s *scenarios.Scenario) (*scenarios.Scenario, error) {
	versions := change.VersionsOf(s)
	failed := cmp.Or(d.result.NotReady, d.result.PartlyReady)
	if failed == nil || !versions.IsChange() {
		return nil, nil
	}
	return versions.AssumingOutside(s, failed.Findings(), d.sharing)
}
