package hunt

import (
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
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/freetext"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/explain"
	"github.com/fauxkube/fauxkube/scenarios/runlog"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Tell explains why a trial fails. It runs the trial again, with a log. repeat is the command that does the same. The story
// contains neither the values of Secrets nor the free text of objects.
func Tell(ctx context.Context, r Runner, t *Trial, f *Finding, repeat string) (*story.Story, error) {
	s, err := t.decode()
	if err != nil {
		return nil, err
	}
	told := &story.Story{Title: f.String(), Message: f.Message, Object: f.Object, Scenario: t.Scenario, Seed: t.Seed, Repeat: repeat, Planted: scenarios.Planted(s.Spec.Bugs)}
	redactStory(told, secretsOf(t.Scenario).Redact)
	if f.Class == Crash || f.Class == Livelock {
		return told, nil // There is nothing to look at but the message.
	}
	if f.Class == Outage && t.replay == "" { // f may have the time of a run with other steps.
		again := t.Run(ctx)
		all := append([]*Finding{again.Finding}, again.Later...)
		if i := slices.IndexFunc(all, f.Same); i >= 0 {
			f = all[i]
		}
	}
	var log runlog.Recorder
	run, err := scenarios.Start(s, scenarios.Options{Seed: t.Seed, Configure: log.Configure, Replay: t.replay})
	if err != nil {
		return nil, err
	}
	defer run.Close()
	outages, changed, deeds := followOutages(run), followBreakingChange(run, f), followDeeds(run)
	moment, err := momentOf(run, f)
	if err != nil {
		return nil, err
	}
	if err := log.Follow(ctx, run, moment); err != nil {
		return nil, err
	}
	told.At = run.Now()
	boot := run.Simulation().Now().Duration() - told.At
	objects := concerned(run.Cluster().Store(), f, *changed)
	after := texts(run.Cluster().Store(), objects)
	report := run.Report()
	told.Timeline, told.Saturated = timeline(s, report, told.At, outages.events()), report.Saturated()
	causes := &teller{log: &log, cluster: run.Cluster(), objects: objects, finding: f, end: told.At, byChange: len(*changed) > 0, deeds: deeds}
	if f.Class != Promise {
		causes.from = firstDisturbance(t, told.Timeline)
	}
	if f.Class != Promise && !causes.byChange { // Otherwise the run ended at once.
		causes.wrong = stillWrong(report, f)
	}
	moveToWrites(told.Timeline, s, report)
	told.Causes = causes.tell(told.Timeline)
	for i := range told.Causes {
		told.Causes[i].Text = report.NameSteps(told.Causes[i].Text)
	}
	told.Answer, told.Cause = answer(report, t, f, told.Timeline)
	from := lastStep(report, told.At)
	before, err := textsAt(ctx, s, t, from, objects)
	if err != nil {
		return nil, err
	}
	for i, o := range objects {
		if lines := difference(before[i], after[i]); len(lines) > 0 {
			told.Changes = append(told.Changes, story.Change{Object: o.String(), From: from, Lines: lines})
		}
	}
	redactStory(told, run.Redactor()) // It also knows the Secrets in other files.
	if _, isFlood := f.floodAt(); isFlood {
		return told, nil
	}
	if f.Class == Controller || t.replay != "" {
		return told, nil // The controller's deeds say when, and each further run could wait 20 minutes for its end state.
	}
	told.Chances, err = Inevitable(ctx, r, t, f, boot, told.At)
	return told, err
}

// momentOf returns the moment at which the story of a finding ends. A run goes on after an outage, and fails only at its end.
func momentOf(run *scenarios.Execution, f *Finding) (scenarios.Moment, error) {
	if at, isFlood := f.floodAt(); isFlood {
		return scenarios.At(at + time.Millisecond), nil
	}
	if at := f.reported().At; f.Class == Outage && at != nil {
		return scenarios.At(explain.JustAfter(seconds(*at))), nil
	}
	return run.Moment("failure")
}

// answer returns the value and the bound of a finding, if it has them, and its cause.
func answer(report *reports.Report, t *Trial, f *Finding, timeline []story.Event) (text, cause string) {
	all := report.Findings()
	if i := slices.IndexFunc(all, func(other reports.Finding) bool { return other.Key() == f.reported().Key() }); i >= 0 {
		if report.ReadingOf(&all[i]) != nil {
			text = report.AnswerTo(&all[i]).Text
		}
		c := all[i].Cause
		if c != nil && slices.ContainsFunc(timeline, func(e story.Event) bool {
			return e.Step == c.Step && t.disturbs(&e)
		}) && c.Origin != nil {
			return text, c.Text
		}
		if why := report.ExplanationOf(&all[i]); why.Established {
			cause = why.Text + "; "
		}
	}
	const named = 3
	var disturbances []string
	for _, e := range timeline {
		if t.disturbs(&e) {
			disturbances = append(disturbances, fmt.Sprintf("“%s” at %s", layout.Cut(layout.OneLine(e.Text), longestDisturbance), layout.Moment(e.At.Seconds())))
		}
	}
	switch {
	case len(disturbances) == 0 && len(report.Planted) > 0:
		return text, cause + "it broke without any fault, in a run with a planted bug"
	case len(disturbances) == 0:
		return text, cause + "it broke without any fault or added operation"
	}
	if more := len(disturbances) - named; more > 0 {
		disturbances = append(disturbances[:named], fmt.Sprintf("%d more", more))
	}
	return text, cause + "it broke after " + strings.Join(disturbances, " and ")
}

// longestDisturbance is the width at which a cause shortens the description of a fault.
const longestDisturbance = 160

// disturbs reports whether an event is a fault, or an operation that the hunt has added.
func (t *Trial) disturbs(e *story.Event) bool { return e.Fault || slices.Contains(t.added, e.Step) }

// firstDisturbance is when the first fault or operation began, 0 if there was none.
func firstDisturbance(t *Trial, timeline []story.Event) time.Duration {
	if i := slices.IndexFunc(timeline, func(e story.Event) bool { return t.disturbs(&e) }); i >= 0 {
		return timeline[i].At
	}
	return 0
}

// moveToWrites gives the faults that have waited for a controller's write or a failpoint the time at which they acted.
func moveToWrites(timeline []story.Event, s *scenarios.Scenario, report *reports.Report) {
	for i := range timeline {
		e := &timeline[i]
		waits := slices.ContainsFunc(s.Spec.Steps, func(step format.Step) bool {
			c, ok := step.Do.(scenarios.Chaos)
			return ok && step.Name == e.Step && (c.Kind == "ControllerChaos" || c.Kind == "FailpointChaos")
		})
		row := slices.IndexFunc(report.Timeline, func(row reports.Step) bool { return row.ID == e.Step && row.FaultActed != nil })
		if waits && row >= 0 {
			e.At = seconds(*report.Timeline[row].FaultActed)
		}
	}
	sorting.Stable(timeline, func(a, b story.Event) int { return int(a.At - b.At) })
}

// followBreakingChange returns where the objects will be whose change breaks an expectation. There are none for other findings, and if
// the expectation breaks because time passes.
func followBreakingChange(run *scenarios.Execution, f *Finding) *[]object {
	var changed []object
	r := f.reported()
	if r.Code != reports.CodeExpectationViolated || r.At == nil {
		return &changed
	}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		if c.Revision == r.Revision && (run.Now()-seconds(*r.At)).Abs() < time.Microsecond {
			for _, change := range c.Changes {
				changed = append(changed, object{change.Resource, change.Key})
			}
		}
	})
	return &changed
}

// stillWrong lists the objects that were not as desired when a run gave up waiting, with the reasons that Kubernetes gives.
func stillWrong(report *reports.Report, f *Finding) []reports.Finding {
	return slices.DeleteFunc(report.Findings(), func(other reports.Finding) bool {
		return classOf(&other) != Unsettled || other.Object == f.Object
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
func concerned(store *cluster.Store, f *Finding, changed []object) (all []object) {
	add := func(o object) {
		if _, exists := store.Get(o.resource, o.key); (exists || f.Class == Promise) && !slices.Contains(all, o) {
			all = append(all, o)
		}
	}
	refs := f.reported().Objects
	if len(refs) > maxConcerned && len(changed) > 0 {
		refs = nil
	} else if len(refs) > maxConcerned || len(refs) > 1 && f.Class == Unsettled {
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
	if cause := f.reported().Cause; cause != nil {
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
func textsAt(ctx context.Context, s *scenarios.Scenario, t *Trial, at time.Duration, objects []object) ([]string, error) {
	run, err := scenarios.Start(s, scenarios.Options{Seed: t.Seed, Replay: t.replay})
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
		if s := report.Timeline[i].Started; s != nil && seconds(*s) < before-time.Second {
			last = max(last, seconds(*s))
		}
	}
	return last
}

// timeline lists the steps that had begun, the faults with their ends, and the outages of nodes.
func timeline(s *scenarios.Scenario, report *reports.Report, until time.Duration, outages []story.Event) (all []story.Event) {
	chaos := map[string]*fault.Fault{}
	for _, step := range s.Spec.Steps {
		if c, ok := step.Do.(scenarios.Chaos); ok {
			f, err := fault.Parse(s.File, "", (*format.Chaos)(&c))
			if err == nil {
				chaos[step.Name] = f
			}
		}
	}
	for i := range report.Timeline {
		row := &report.Timeline[i]
		if i == 0 || row.Started == nil || seconds(*row.Started) > until { // The first row is the boot.
			continue
		}
		e := story.Event{At: seconds(*row.Started), Text: row.What, Step: row.ID}
		f, isFault := chaos[row.ID]
		switch {
		case isFault:
			e.Fault, e.Lasts = true, row.FaultLasts
			if row.Output != "" {
				e.Text = strings.ReplaceAll(row.Output, "\n", ", ")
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
			e.Until = seconds(*row.Ended)
		}
		if e.Until-e.At < 10*time.Millisecond {
			e.Until = 0
		}
		all = append(all, e)
	}
	all = append(all, outages...)
	sorting.Stable(all, func(a, b story.Event) int { return int(a.At - b.At) })
	return all
}
