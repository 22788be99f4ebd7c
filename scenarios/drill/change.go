package drill

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// Change is the part of a Result that only the drill of a change has.
type Change struct {
	// From names the old version. It is empty if that is an imported cluster, and so is Changed.
	From string `json:"from,omitempty"`
	// Changed are the objects that are new or differ, and Removed those that the change deletes.
	Changed []reports.Ref `json:"changed,omitempty"`
	Removed []reports.Ref `json:"removed,omitempty"`
	// WentBack is true if going back was tried. A note says if that has done harm.
	WentBack bool `json:"wentBack"`
	// Unaffected names the workloads that were not tried, because the change cannot affect them.
	Unaffected []string `json:"unaffected,omitempty"`
}

// changeRun is what a drill knows about the version before its scenario's deployment.
type changeRun struct {
	*change.Change
	// before is the drill without the change.
	before *drill
	// versions is nil unless they have an old one, and plain is their scenario.
	versions *change.Versions
	plain    *scenarios.Scenario
	// firstNotes are those of the first run without the change. Which of its trials run depends on the options.
	firstNotes []reports.Note
	// kept names what has findings in that run which nothing could assume away.
	kept []string
}

// begin returns the drill of a scenario. If that is of a change, the first run without the change has been done.
func begin(ctx context.Context, s *scenarios.Scenario, o Options) (*drill, error) {
	d, err := newDrill(s, o)
	versions := change.VersionsOf(s)
	if err != nil || d.options.Before == nil && !versions.HasOld() {
		return d, err
	}
	if o.Batch.Shard.Of > 1 {
		return nil, errors.New("the drill of a change cannot be split into shards with verdicts of their own, " +
			"because each trial is compared with all trials without the change: add --part FILE, and merge the parts")
	}
	if versions.HasOld() {
		return beginOverOld(ctx, s, versions.Recreating(o.Accept.recreates), o)
	}
	c := &changeRun{Change: &change.Change{Scenario: s}}
	if versions != nil {
		c.Change = versions.OnCluster(s)
	}
	if c.before, err = afterFirstRun(ctx, o.Before, o.sameTrials()); err != nil {
		return nil, err
	}
	if !c.before.isImported() {
		return nil, errors.New("the scenario has no imported cluster")
	}
	return c.drill(o)
}

func afterFirstRun(ctx context.Context, s *scenarios.Scenario, o Options) (*drill, error) {
	d, err := newDrill(s, o)
	if err != nil {
		return nil, err
	}
	return d, d.survey(ctx)
}

func (c *changeRun) drill(o Options) (*drill, error) {
	o.change, o.Before, o.Baseline = c, c.before.scenario, c.before.finish()
	c.firstNotes = slices.Concat(c.before.result.Notes, c.before.tally.Notes)
	return newDrill(c.Scenario, o)
}

// drillBefore returns the drill without the change, or nil if c is nil.
func (c *changeRun) drillBefore() *drill {
	if c == nil {
		return nil
	}
	return c.before
}

// hasOldVersion reports whether the drill's scenario installs an old version first.
func (d *drill) hasOldVersion() bool {
	return d.options.change != nil && d.options.change.versions != nil
}

// isInherited reports whether an object counts as new only because the old version cannot be built.
func (d *drill) isInherited(ref reports.Ref) bool {
	return d.hasOldVersion() && d.options.change.versions.Inherits(ref)
}

// restLimit is how long a later deployment waits for the drill's scenario to come to rest. Objects that are accepted never do.
func (d *drill) restLimit() time.Duration { return d.begins + pause }

// lastRest returns the step after which the last deployment of a scenario begins, or "".
func lastRest(s *scenarios.Scenario) string {
	for _, step := range slices.Backward(s.Spec.Steps) {
		if step.Role == format.RoleRest {
			return step.Name
		}
	}
	return ""
}

// runUntilDeployment stops before the last deployment of a scenario. It reports whether the run has come that far.
func runUntilDeployment(ctx context.Context, run *scenarios.Execution, s *scenarios.Scenario) (bool, error) {
	moment, err := scenarios.At(0), error(nil)
	if step := lastRest(s); step != "" {
		moment, err = run.Moment(step)
	}
	if err == nil {
		err = run.RunUntil(ctx, moment)
	}
	if err != nil && run.Ended() {
		return false, nil
	}
	return err == nil, err
}

// endOfSteps returns when the last step of a run has ended.
func endOfSteps(report *reports.Report) (end time.Duration) {
	for _, step := range report.Timeline {
		if step.Ended != nil {
			end = max(end, time.Duration(*step.Ended*float64(time.Second)))
		}
	}
	return end
}

// had reports whether a trial without the change has had a finding too. c may be nil.
func (c *changeRun) had(f *reports.Finding) bool {
	return c != nil && c.versions != nil && slices.ContainsFunc(c.before.tally.Findings, func(known *reports.Tallied) bool {
		return isSameFinding(&known.Finding, f)
	})
}

func isSameFinding(a, b *reports.Finding) bool {
	sameCause := a.Cause != nil && b.Cause != nil && a.Cause.Key() == b.Cause.Key()
	return a.Key() == b.Key() && (a.Object == b.Object || sameCause)
}

// markKnown marks the notes that the old version has too.
func (c *changeRun) markKnown(notes []reports.Note) {
	ofAllRuns := slices.Concat(c.before.result.Notes, c.before.tally.Notes)
	for i := range notes {
		if change.IsAboutComparison(notes[i]) {
			continue
		}
		n, old := &notes[i], c.firstNotes
		if n.IsDefect() {
			old = ofAllRuns
		}
		n.Known = n.Known || slices.ContainsFunc(old, func(other reports.Note) bool {
			if n.Code == "kinds-skipped" { // Rows name the changed objects of such kinds.
				return other.Code == n.Code
			}
			isNew := func(ref reports.Ref) bool { return !slices.Contains(other.Objects, ref) }
			isAlike := other.Subject == n.Subject || !n.IsDefect() && (len(n.Objects) > 0 || n.Kind == reports.Assumed)
			return other.Code == n.Code && isAlike && (n.IsDefect() && n.Subject != "" || !slices.ContainsFunc(n.Objects, isNew))
		})
	}
}

// unaffected counts the workloads that were not tried. c may be nil.
func (c *Change) unaffected() int {
	if c == nil {
		return 0
	}
	return len(c.Unaffected)
}

// hasOldVersion is false for a change of an imported cluster. c may be nil.
func (c *Change) hasOldVersion() bool { return c != nil && c.From != "" }

func (c *changeRun) describe() *Change {
	described := &Change{Changed: c.Changed, Removed: c.Removed}
	if c.versions != nil {
		described.From = c.versions.From
	}
	return described
}
