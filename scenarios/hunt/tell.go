package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pmezard/go-difflib/difflib"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// Tell explains why a trial fails. It runs the trial again, with a log, and uses r for inevitability. It makes no experiments. repeat is
// the command that runs the trial. The story contains neither the values of Secrets nor the free text of objects.
func Tell(ctx context.Context, r trials.Runner, t *trials.Trial, f *findings.Finding, repeat string) (*story.Story, error) {
	q := inquiry{Trial: t, Finding: f}
	if err := q.Tell(ctx, repeat); err != nil {
		return nil, err
	}
	return q.Story, q.AddChances(ctx, r)
}

// inquiry repeats a trial to find the cause and the story of its finding.
type inquiry struct {
	Trial   *trials.Trial
	Finding *findings.Finding
	// Needed are the IDs of the steps without which the failure is gone.
	Needed []string
	// Experiments allows runs that confirm the cause and try fixes.
	Experiments bool

	// The method tell sets the other fields. Cause may be nil.
	Story *story.Story
	Cause *reports.RootCause
	// LostWrites are those without which the failure is gone.
	LostWrites []string
	scenario   *scenarios.Scenario
	// boot is the time before the first step.
	boot time.Duration
	// floods says that the trial creates pods without end, and so cannot be run to its end.
	floods bool
}

func (q *inquiry) Tell(ctx context.Context, repeat string) (err error) {
	t, f := q.Trial, q.Finding
	if q.scenario, err = trials.Decode(t); err != nil {
		return err
	}
	q.Story = &story.Story{
		Title: f.String(), Message: f.Message, Object: f.Object, Scenario: t.Scenario, Seed: t.Seed, Repeat: repeat,
		Planted: scenarios.Planted(q.scenario.Spec.Bugs),
	}
	redactStory(q.Story, trials.SecretsOf(t.Scenario).Redact)
	if f.Class == findings.Crash || f.Class == findings.Livelock {
		return nil // There is nothing to look at but the message.
	}
	_, q.floods = findings.FloodAt(f)
	if f.Class == findings.Outage && t.Origin.Replay == "" { // f may have the time of a run with other steps.
		again := t.Run(ctx)
		q.floods = again.Flooded
		if i := slices.IndexFunc(trials.FindingsOf(again), f.Same); i >= 0 {
			q.Finding = trials.FindingsOf(again)[i]
		}
	}
	return q.follow(ctx)
}

// follow runs the trial with a log up to its failure, and fills in the story.
func (q *inquiry) follow(ctx context.Context) error {
	t, f, told := q.Trial, q.Finding, q.Story
	var log runlog.Recorder
	run, err := scenarios.Start(q.scenario, scenarios.Options{Seed: t.Seed, Configure: log.Configure, Replay: t.Origin.Replay})
	if err != nil {
		return err
	}
	defer run.Close()
	outages, changed, deeds := followOutages(run), followBreakingChange(run, f), followDeeds(run)
	moment, err := momentOf(run, f)
	if err != nil {
		return err
	}
	if err := log.Follow(ctx, run, moment); err != nil {
		return err
	}
	told.At = run.Now()
	q.boot = run.Simulation().Now().Duration() - told.At
	objects := concerned(run.Cluster().Store(), f, *changed)
	after := texts(run.Cluster().Store(), objects)
	report := run.Report()
	told.Timeline, told.Saturated = eventsOf(q.scenario, report, told.At, outages.events()), report.Saturated()
	told.Printed = report.Printed
	moveToWrites(told.Timeline, q.scenario, report)
	d := newDiagnosis(cmp.Or(q.wholeReport(ctx), report), f, triggersIn(t, told.Timeline), q.Needed)
	d.rare = trials.RareEvents(t)
	d.added = t.Origin.Added
	q.tryKeepingWrites(ctx, d, run.Cluster().Containers().PowerLosses())
	q.setCause(d)
	events := &teller{log: &log, cluster: run.Cluster(), objects: objects, finding: f, end: told.At, deeds: deeds}
	if f.Class != findings.Promise && len(*changed) == 0 { // Otherwise the run ended at once.
		events.wrong = stillWrong(report, f)
	}
	told.Causes = events.tell(d.trail(), told.Timeline)
	for i := range told.Causes {
		told.Causes[i].Text = report.NameSteps(told.Causes[i].Text)
	}
	err = q.addChanges(ctx, lastStep(report, told.At), objects, after)
	redactStory(told, run.Redactor()) // It also knows the Secrets in other files.
	return err
}

// wholeReport returns the report that the command run gives for the trial. It returns nil if the run with the log says as much.
func (q *inquiry) wholeReport(ctx context.Context) *reports.Report {
	if !q.isAboutManifests() || q.floods || !q.Experiments && q.Finding.Class != findings.Outage {
		return nil
	}
	report, err := batch.Guard(trials.Label(q.Trial), func(func(*sim.Simulation)) (*reports.Report, error) {
		return scenarios.Run(ctx, q.scenario, scenarios.Options{Seed: q.Trial.Seed, Trail: true, NoExperiments: !q.Experiments})
	})
	if err != nil { // That must not cost the finding.
		q.Story.Notes = append(q.Story.Notes, "No experiments were made: "+trials.SecretsOf(q.Trial.Scenario).Redact(err.Error()))
		return nil
	}
	for _, n := range report.AllNotes() {
		if n.Code == reports.CodeNotTraced {
			q.Story.Notes = append(q.Story.Notes, n.Message)
		}
	}
	if findingIn(report, q.Finding) == nil {
		return nil
	}
	return report
}

// isAboutManifests reports whether the origin can be expected in the scenario, and not in the code of Kubernetes or of a controller.
func (q *inquiry) isAboutManifests() bool {
	return q.Finding.Class != findings.Promise && !q.Trial.Controllers
}

func (q *inquiry) setCause(d *diagnosis) {
	q.Cause = d.Cause()
	q.Story.Answer = d.answer()
	q.Story.Cause = d.Sentence()
	shown := d.Sheet()
	if !q.isAboutManifests() {
		shown = belowTitle(shown)
	}
	q.Story.Diagnosis = &shown
}

// addChanges adds how objects have changed since a moment. after has their texts at the failure.
func (q *inquiry) addChanges(ctx context.Context, from time.Duration, objects []object, after []string) error {
	before, err := textsAt(ctx, q.scenario, q.Trial, from, objects)
	if err != nil {
		return err
	}
	for i, o := range objects {
		if lines := difference(before[i], after[i]); len(lines) > 0 {
			q.Story.Changes = append(q.Story.Changes, story.Change{Object: o.String(), From: from, Lines: lines})
		}
	}
	return nil
}

// AddChances adds when the failure became inevitable. A controller's deeds say that, and each further run could wait 20 minutes for its
// end state.
func (q *inquiry) AddChances(ctx context.Context, r trials.Runner) (err error) {
	if q.floods || q.Trial.Origin.Replay != "" || slices.Contains([]findings.Class{
		findings.Crash, findings.Livelock, findings.Controller,
	}, q.Finding.Class) {
		return nil
	}
	q.Story.Chances, err = inevitability(ctx, r, q.Trial, q.Finding, q.boot, q.Story.At)
	return err
}

// momentOf returns the moment at which the story of a finding ends. A run goes on after an outage or a client's failure.
func momentOf(run *scenarios.Execution, f *findings.Finding) (scenarios.Moment, error) {
	if at, isFlood := findings.FloodAt(f); isFlood {
		return scenarios.At(at + time.Millisecond), nil
	}
	goesOn := f.Class == findings.Outage || findings.Reported(f).Code == reports.CodeProgramFailed
	if at := findings.Reported(f).At; goesOn && at != nil {
		return scenarios.At(explain.JustAfter(timeline.Seconds(*at))), nil
	}
	return run.Moment("failure")
}

// triggersIn returns the faults of a timeline, and the operations that the hunt has added.
func triggersIn(t *trials.Trial, events []story.Event) (triggers []story.Event) {
	for _, e := range events {
		if (e.Fault || slices.Contains(t.Origin.Added, e.Step)) && !trials.EndsItem(t, e.Step) {
			triggers = append(triggers, e)
		}
	}
	return triggers
}

// moveToWrites gives the faults that have waited for a controller's write or a failpoint the time at which they acted.
func moveToWrites(events []story.Event, s *scenarios.Scenario, report *reports.Report) {
	for i := range events {
		e := &events[i]
		waits := slices.ContainsFunc(s.Spec.Steps, func(step format.Step) bool {
			c, ok := step.Do.(steps.Chaos)
			return ok && step.Name == e.Step && (c.Kind == "ControllerChaos" || c.Kind == "FailpointChaos")
		})
		row := slices.IndexFunc(report.Timeline, func(row reports.Step) bool { return row.ID == e.Step && row.FaultActed != nil })
		if waits && row >= 0 {
			e.At = timeline.Seconds(*report.Timeline[row].FaultActed)
		}
	}
	slices.SortStableFunc(events, func(a, b story.Event) int { return int(a.At - b.At) })
}

// followBreakingChange returns where the objects will be whose change breaks an expectation. There are none for other findings, and if
// the expectation breaks because time passes.
func followBreakingChange(run *scenarios.Execution, f *findings.Finding) *[]object {
	var changed []object
	r := findings.Reported(f)
	if r.Code != reports.CodeExpectationViolated || r.At == nil {
		return &changed
	}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		if c.Revision == r.Revision && (run.Now()-timeline.Seconds(*r.At)).Abs() < time.Microsecond {
			for _, change := range c.Changes {
				changed = append(changed, object{change.Resource, change.Key})
			}
		}
	})
	return &changed
}

// stillWrong lists the objects that were not as desired when a run gave up waiting, with the reasons that Kubernetes gives.
func stillWrong(report *reports.Report, f *findings.Finding) []reports.Finding {
	return slices.DeleteFunc(report.Findings(), func(other reports.Finding) bool {
		return findings.ClassOf(&other) != findings.Unsettled || other.Object == f.Object
	})
}

// object names an object.
type object struct {
	resource *api.Resource
	key      string
}

func (o object) String() string { return o.resource.Singular + "/" + o.key }

// maxConcerned is how many of a finding's objects a story follows. Of more, such as the elements of a list, it follows one.
const maxConcerned = 3

// concerned lists the objects that a finding is about, those whose change caused it, and the witness of its cause.
func concerned(store *cluster.Store, f *findings.Finding, changed []object) (all []object) {
	add := func(o object) {
		if _, exists := store.Get(o.resource, o.key); (exists || f.Class == findings.Promise) && !slices.Contains(all, o) {
			all = append(all, o)
		}
	}
	refs := findings.Reported(f).Objects
	if len(refs) > maxConcerned && len(changed) > 0 {
		refs = nil
	} else if len(refs) > maxConcerned || len(refs) > 1 && f.Class == findings.Unsettled {
		refs = refs[:1]
	}
	addRefs := func(refs ...reports.Ref) {
		for _, ref := range refs {
			for _, r := range store.Resources() {
				if r.Kind == ref.Kind && r.Group == ref.Group {
					add(object{r, api.Key(ref.Namespace, ref.Name)})
					break
				}
			}
		}
	}
	addRefs(refs...)
	for _, o := range changed {
		add(o)
	}
	if cause := findings.Reported(f).Cause; cause != nil {
		addRefs(cause.Witness)
	}
	return all
}

// texts are objects as YAML without their free text, "" for those that don't exist.
func texts(store *cluster.Store, objects []object) []string {
	all := make([]string, len(objects))
	for i, named := range objects {
		o, ok := store.Get(named.resource, named.key)
		if !ok {
			continue
		}
		o = api.ShallowCopy(o)
		api.Meta(o).ManagedFields, api.Meta(o).ResourceVersion = nil, "" // They would fill the first lines of every difference.
		data, err := yaml.Marshal(freetext.Masked(o))
		if err != nil {
			panic(fmt.Sprintf("hunt: %v cannot be encoded: %v", named, err))
		}
		all[i] = string(data)
	}
	return all
}

// textsAt runs the trial once more, up to a moment.
func textsAt(ctx context.Context, s *scenarios.Scenario, t *trials.Trial, at time.Duration, objects []object) ([]string, error) {
	run, err := scenarios.Start(s, scenarios.Options{Seed: t.Seed, Replay: t.Origin.Replay})
	if err != nil {
		return nil, err
	}
	defer run.Close()
	if err := run.RunUntil(ctx, scenarios.At(at)); err != nil && !run.Ended() { // It may have ended before the first step.
		return nil, err
	}
	return texts(run.Cluster().Store(), objects), nil
}

// difference is the unified difference of two texts.
func difference(before, after string) []string {
	text, err := difflib.GetUnifiedDiffString(difflib.UnifiedDiff{A: difflib.SplitLines(before), B: difflib.SplitLines(after), Context: 2})
	if err != nil || text == "" {
		return nil
	}
	return strings.Split(strings.TrimRight(text, "\n"), "\n")
}

// lastStep is when the last step before a moment began, a second or more before it.
func lastStep(report *reports.Report, before time.Duration) time.Duration {
	last := time.Duration(0)
	for i := range report.Timeline {
		if s := report.Timeline[i].Started; s != nil && timeline.Seconds(*s) < before-time.Second {
			last = max(last, timeline.Seconds(*s))
		}
	}
	return last
}

// eventsOf lists the steps that had begun, the faults with their ends, and the outages of nodes.
func eventsOf(s *scenarios.Scenario, report *reports.Report, until time.Duration, outages []story.Event) (all []story.Event) {
	chaos := map[string]*fault.Fault{}
	checked := findings.ChecksIn(s, nil).Services
	for _, step := range timeline.ExpandedSteps(s) {
		if c, ok := step.Do.(steps.Chaos); ok {
			f, err := fault.Parse(s.File, "", (*format.Chaos)(&c))
			if err == nil {
				chaos[cmp.Or(step.Name, step.ID)] = f
			}
		}
	}
	for i := range report.Timeline {
		row := &report.Timeline[i]
		if i == 0 || row.Started == nil || timeline.Seconds(*row.Started) > until { // The first row is the boot.
			continue
		}
		e := story.Event{At: timeline.Seconds(*row.Started), Text: row.What, Step: row.ID}
		if service := checked[row.ID]; service != "" {
			e.Text = "check the addresses of service " + service
		}
		f, isFault := chaos[row.ID]
		switch {
		case isFault:
			e.Fault, e.Lasts = true, row.FaultLasts
			if row.Output != "" {
				e.Text = strings.Join(slices.Compact(strings.Split(row.Output, "\n")), ", ") //wording:allow It only omits repeated lines.
			}
			if row.OneWay != "" {
				e.Text += " (one-way: " + row.OneWay + ")"
			}
			if len(f.Resources()) > 0 {
				e.Text += "; only those of " + strings.Join(f.Resources(), ", ")
			}
			if f.Duration > 0 {
				e.Until = e.At + f.Duration
			}
		case row.Ended != nil:
			e.Until = timeline.Seconds(*row.Ended)
		}
		if e.Until-e.At < 10*time.Millisecond {
			e.Until = 0
		}
		all = append(all, e)
	}
	all = append(all, outages...)
	slices.SortStableFunc(all, func(a, b story.Event) int { return int(a.At - b.At) })
	return all
}
