package shrink

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Shrunk is the smallest trial that was found, and how it was found.
type Shrunk struct {
	*trials.Trial
	Finding *findings.Finding
	// Runs counts the runs that it took.
	Runs int
	// Unsure says that the trial did not fail again as it was, so that nothing could be left out.
	Unsure bool
	// Unfinished says that shrinking stopped at its limit of runs.
	Unfinished bool
	// Failed is in how many Of further runs the trial failed. Both are 0 if its runs repeat; those of a real controller may not.
	Failed, Of int
}

// CountSteps counts the steps that are left, and the faults and operations among them.
func CountSteps(s *Shrunk) (steps, faults int) {
	scenario := trials.MustDecode(s.Trial)
	for _, step := range scenario.Spec.Steps {
		if trials.IsTrigger(s.Trial, &step) {
			faults++
		}
	}
	return len(scenario.Spec.Steps), faults
}

// Faults is how many faults and operations are left.
func (s *Shrunk) Faults() int {
	_, faults := CountSteps(s)
	return faults
}

// Triggers are the kinds of the hunt's faults and operations that are left.
func (s *Shrunk) Triggers() (kinds []string) {
	steps := trials.MustDecode(s.Trial).Spec.Steps
	for _, i := range s.Origin.Items {
		kind := i.Kind
		if kind == plans.KilledBehind && !slices.ContainsFunc(steps, func(s format.Step) bool { return s.Name == i.Step+timeline.ThenOf }) {
			kind = plans.FrozenWatch // The kill was not needed.
		}
		if slices.ContainsFunc(steps, i.Has) && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// AboutApplication reports whether the finding is about the user's objects and cluster, and not a bug of Kubernetes.
func (s *Shrunk) AboutApplication() bool {
	return len(trials.MustDecode(s.Trial).Spec.Bugs) == 0 && !findings.IsBug(s.Finding.Class)
}

// Unbudgeted are the kinds of the faults that are left and that no budget limits.
func (s *Shrunk) Unbudgeted() []string {
	return slices.DeleteFunc(s.Triggers(), func(kind string) bool {
		return !slices.ContainsFunc(plans.AllFaultKinds(), func(k plans.FaultKind) bool {
			return k.Name == kind && k.Takes == plans.Nothing
		})
	})
}

// Size says in words how much is left.
func (s *Shrunk) Size() string {
	steps, faults := CountSteps(s)
	if faults == 1 {
		return units.Count(steps, "step") + " with 1 fault or operation"
	}
	return fmt.Sprintf("%s with %d faults or operations", units.Count(steps, "step"), faults)
}

// FoundBy is how the files begin that a hunt writes.
const FoundBy = "# Found by fauxkube hunt: "

// File is the scenario as a file, which says what it shows.
func (s *Shrunk) File() string {
	return FileOf(s.Finding.String(), s.Scenario)
}

// FileOf returns a scenario with a comment that says what it shows, and whether it contains Secrets.
func FileOf(title, scenario string) string {
	return fileOf(title, scenario, "# This scenario contains Secrets. Check that their values are removed before you share it.\n")
}

// FileWithStandIns is FileOf for a scenario whose Secrets have made-up values.
func FileWithStandIns(title, scenario string) string {
	return fileOf(title, scenario, "# The values of its Secrets are replaced by made-up ones of the same length.\n")
}

func fileOf(title, scenario, aboutSecrets string) string {
	head := FoundBy + layout.OneLine(title) + "\n"
	if !trials.SecretsOf(scenario).Empty() {
		head += aboutSecrets
	}
	return head + scenario
}

// Shrinker looks for smaller trials with the same finding.
type Shrinker struct {
	ctx      context.Context
	runner   trials.Runner
	Want     *findings.Finding
	runs     int
	most     int
	best     *trials.Trial
	Scenario *scenarios.Scenario
	finding  *findings.Finding
	waiting  []string // steps of the best trial that had not begun when it failed
	// passed are the candidates that did not fail. Different changes often lead to the same one.
	passed map[string]bool
	// controls has the results of failsAnyway. Most candidates are equal without their faults.
	controls map[string]bool
	// uncontrolled says that the trial also fails in other ways, so that failsAnyway says nothing.
	uncontrolled bool
	// whole says that candidates are not cut off.
	whole bool
}

// mostRuns is how many runs shrinking takes at most.
const mostRuns = 500

// Shrink leaves out of a trial whatever its finding does not need: first faults and operations, then other steps, objects and
// machines, then it makes values simpler. The result is never larger, and has failed in the same way.
func Shrink(ctx context.Context, r trials.Runner, t *trials.Trial, want *findings.Finding) (*Shrunk, error) {
	if t.Controllers {
		return shrinkControllers(ctx, r, trials.Stating(t, want), want)
	}
	small, err := shrink(ctx, r, *t, want, false)
	if err != nil || small.Until == 0 {
		return small, err
	}
	small.Until = 0
	if result, err := trials.RunOne(ctx, r, small.Trial); err != nil || result.Finding.Same(want) {
		return small, err
	}
	return shrink(ctx, r, *t, want, true) // Something else fails after the cut-off, and is reported first.
}

func shrink(ctx context.Context, r trials.Runner, trial trials.Trial, want *findings.Finding, whole bool) (*Shrunk, error) {
	t := &trial
	scenario, err := trials.Decode(t)
	if err != nil {
		return nil, err
	}
	s := &Shrinker{
		ctx: ctx, runner: r, Want: want, best: t, Scenario: scenario, most: mostRuns, passed: map[string]bool{},
		controls: map[string]bool{}, whole: whole,
	}
	if scenario.Spec.Bugs != nil { // Perhaps the planted bugs have nothing to do with it.
		without := *scenario
		without.Spec.Bugs, without.Spec.AllHeartbeats, without.Source = nil, true, nil
		if _, err := s.try([]string{string(format.Encode(&without))}); err != nil {
			return nil, err
		}
	}
	if s.finding == nil {
		i, result, err := s.original(t)
		if err != nil || i < 0 {
			return &Shrunk{Trial: t, Finding: want, Runs: s.runs, Unsure: true}, err
		}
		if s.uncontrolled, err = s.failsAnyway(t); err != nil {
			return nil, err
		}
		s.keep(t, result)
	}
	for _, pass := range passes {
		if err := pass(s); err != nil {
			return nil, err
		}
	}
	return &Shrunk{Trial: s.best, Finding: s.finding, Runs: s.runs, Unfinished: s.runs >= s.most}, nil
}

// original is first for the trial that is to be shrunk, unless that has been sampled.
func (s *Shrinker) original(t *trials.Trial) (int, *trials.Result, error) {
	if t.Origin.Sampled != nil {
		return 0, t.Origin.Sampled.Failure, nil
	}
	return s.first([]string{t.Scenario})
}

// try runs candidates, and keeps the first of them that fails in the same way. It returns that candidate's index, or -1.
func (s *Shrinker) try(candidates []string) (int, error) {
	for from := 0; ; from++ {
		i, result, err := s.first(candidates[from:])
		if err != nil || i < 0 {
			return -1, err
		}
		from += i
		trial := *s.candidate(candidates[from])
		broken := false
		if !s.uncontrolled {
			if broken, err = s.failsAnyway(&trial); err != nil {
				return -1, err
			}
		}
		if !broken {
			s.keep(&trial, result)
			return from, nil
		}
	}
}

// first returns the first candidate that fails in the same way, or -1. Those after it don't count even if they ran, so that the outcome
// does not depend on the number of workers.
func (s *Shrinker) first(candidates []string) (int, *trials.Result, error) {
	var started []*trials.Trial
	next, found, results := 0, false, map[*trials.Trial]*trials.Result{}
	tries, tried := 1, 0
	if s.best.Origin.Sampled != nil {
		tries = s.best.Origin.Sampled.Tries()
	}
	err := s.runner.Run(s.ctx, func() *trials.Trial {
		for next < len(candidates) && s.passed[candidates[next]] {
			next++
		}
		if found || next == len(candidates) || s.runs+len(started) >= s.most {
			return nil
		}
		t := s.candidate(candidates[next])
		if started, tried = append(started, t), tried+1; tried == tries {
			next, tried = next+1, 0
		}
		return t
	}, func(t *trials.Trial, r *trials.Result) {
		results[t], found = r, found || s.accepts(r)
	})
	if err != nil {
		return -1, nil, err
	}
	for _, t := range started {
		if s.runs++; s.accepts(results[t]) {
			return slices.Index(candidates, t.Scenario), results[t], nil
		}
		s.passed[t.Scenario] = true
	}
	return -1, nil, nil
}

// accepts reports whether a candidate has the finding, and gives a client no more reason to give up than the best trial does.
func (s *Shrinker) accepts(r *trials.Result) bool {
	before := &s.best.Origin.Services
	isHarsher := r.Services.LeastDown() > max(before.LeastDown(), 1) || r.Services.LostSyncedData && !before.LostSyncedData
	return s.IsWanted(r.Finding) && (s.finding == nil || !isHarsher)
}

// IsWanted reports whether a finding, which may be nil, is the one that is being shrunk. That of an application must also keep its cause,
// since one expectation can fail for many reasons.
func (s *Shrinker) IsWanted(f *findings.Finding) bool {
	if !f.Same(s.Want) {
		return false
	}
	want, got := findings.Reported(s.Want).Cause, findings.Reported(f).Cause
	if !s.aboutApplication() || want == nil || got == nil || want.Kind == reports.CauseUntraced {
		return true
	}
	return got.Kind == want.Kind && (!want.Fault || got.Fault)
}

// failsAnyway reports whether a trial fails without what the hunt has added: the planted bugs, or else its faults and operations. What
// has been left out was then needed for the scenario to make sense.
func (s *Shrinker) failsAnyway(t *trials.Trial) (bool, error) {
	scenario := trials.MustDecode(t)
	spec := &scenario.Spec
	if len(spec.Bugs) > 0 {
		spec.Bugs, spec.AllHeartbeats = nil, spec.AllHeartbeats || spec.Bugs != nil
	} else {
		for i := len(spec.Steps) - 1; i >= 0; i-- {
			if i < len(spec.Steps) && slices.Contains(t.Origin.Added, spec.Steps[i].Name) {
				DropSteps(spec, i, i+1)
			}
		}
	}
	scenario.Source = nil
	control := *t
	control.Scenario = string(format.Encode(scenario))
	control.Until, control.Only = 0, nil // Cut off, a step could still be waiting. Whatever fails counts.
	s.runs++
	if fails, known := s.controls[control.Scenario]; known {
		return fails, nil
	}
	r, err := trials.RunOne(s.ctx, s.runner, &control)
	if err != nil {
		return false, err
	}
	fails := r.Invalid != "" || r.Pending || r.Finding != nil && r.Finding.Class != findings.Undecided
	s.controls[control.Scenario] = fails
	return fails, nil
}

// aboutApplication reports whether the finding is about the user's objects and cluster, and not a bug of Kubernetes. These must then stay
// as they are: with fewer replicas or nodes, or without a probe, the same expectation would fail for another reason.
func (s *Shrinker) aboutApplication() bool {
	return len(s.Scenario.Spec.Bugs) == 0 && !findings.IsBug(s.Want.Class)
}

func (s *Shrinker) keep(t *trials.Trial, r *trials.Result) {
	s.best, s.Scenario, s.finding, s.waiting = t, trials.MustDecode(t), r.Finding, r.Waiting
	t.Origin.Recording = r.Recording
	t.Origin.Services = r.Services
	if at := timeline.Seconds(r.FailedAt); at > 0 && !s.whole {
		t.Until = at + at/4 + time.Minute // Candidates that do not fail by then need not go on.
	}
}

// side is how many candidates are tried side by side, at least.
const side = 4

// passes are the ways to make a scenario smaller, in the order in which they are tried. Steps come again at the end: some can go only
// when others are simpler.
var passes = []func(*Shrinker) error{
	(*Shrinker).dropSteps, (*Shrinker).reaim, (*Shrinker).reseed, (*Shrinker).prune, (*Shrinker).simplify,
	(*Shrinker).dropSteps, (*Shrinker).dropWaiting,
}

// each tries changes until none of them helps. change returns the n-th change of a text, and false if there are fewer.
func (s *Shrinker) each(change func(text string, n int) (string, bool)) error {
	for n := 0; ; {
		var candidates []string
		for len(candidates) < side {
			text, ok := change(s.best.Scenario, n+len(candidates))
			if !ok {
				break
			}
			candidates = append(candidates, text)
		}
		if len(candidates) == 0 {
			return nil
		}
		i, err := s.try(candidates)
		switch {
		case err != nil:
			return err
		case i < 0:
			n += len(candidates)
		default:
			n += i // What comes next has taken the place of what has gone.
		}
		if s.runs >= s.most {
			return nil
		}
	}
}

// dropSteps leaves out steps: large parts first, then smaller ones, as delta debugging does.
func (s *Shrinker) dropSteps() error {
	for size := max(len(s.Scenario.Spec.Steps)/2, 1); size > 0; size /= 2 {
		for end := len(s.Scenario.Spec.Steps); end > 0; {
			var candidates []string
			for last := end; last > 0 && len(candidates) < side; last -= size {
				c := *s.Scenario
				c.Source = nil
				DropSteps(&c.Spec, max(last-size, 0), last)
				text := string(format.Encode(&c))
				if s.essentialSteps(&c.Spec) < s.essentialSteps(&s.Scenario.Spec) {
					s.passed[text] = true // It is not tried.
				}
				candidates = append(candidates, text)
			}
			i, err := s.try(candidates)
			if err != nil {
				return err
			}
			if i < 0 {
				end -= size * len(candidates)
			} else {
				end = min(end-size*(i+1), len(s.Scenario.Spec.Steps))
			}
		}
	}
	return nil
}

// essentialSteps counts the steps that make the user's application what it is when it fails. Waits are among them, because the
// steps after them would otherwise meet another state.
func (s *Shrinker) essentialSteps(spec *format.Spec) (n int) {
	for i := range spec.Steps {
		step := &spec.Steps[i]
		_, isFault := step.Do.(steps.Chaos)
		if s.aboutApplication() && !isFault && !timeline.IsRecheck(*step) && !slices.Contains(s.best.Origin.Added, step.Name) &&
			!slices.Contains(s.waiting, step.Name) {
			n++
		}
	}
	return n
}

// dropWaiting leaves out the steps that had not begun when the trial failed, also those that would have ended an operation.
func (s *Shrinker) dropWaiting() error {
	for _, name := range slices.Backward(s.waiting) {
		c := *s.Scenario
		c.Source = nil
		leaveOut(&c.Spec, func(_ int, step *format.Step) bool { return step.Name == name })
		if len(c.Spec.Steps) == len(s.Scenario.Spec.Steps) {
			continue // It went with another one.
		}
		if _, err := s.try([]string{string(format.Encode(&c))}); err != nil {
			return err
		}
	}
	return nil
}

// DropSteps leaves out some steps, and everything that refers to them. What ends an operation goes only with the operation.
func DropSteps(spec *format.Spec, from, to int) {
	all := spec.Steps
	leaveOut(spec, func(i int, step *format.Step) bool {
		ends := timeline.EndsOperation(step) && slices.ContainsFunc(all, func(s format.Step) bool { return s.Name == step.Undoes })
		return i >= from && i < to && !ends
	})
}

// leaveOut leaves out the chosen steps, and everything that refers to them.
func leaveOut(spec *format.Spec, chosen func(i int, step *format.Step) bool) {
	gone := map[string]bool{}
	var kept []format.Step
	for i, step := range spec.Steps {
		follows := gone[step.After.Step] || slices.ContainsFunc(step.Needs, func(name string) bool { return gone[name] })
		if chosen(i, &step) || follows || timeline.EndsOperation(&step) && gone[step.Undoes] {
			gone[step.Name] = step.Name != ""
			continue
		}
		kept = append(kept, step)
	}
	spec.Steps = kept
	spec.Expect = slices.DeleteFunc(slices.Clone(spec.Expect), func(e format.Expectation) bool {
		return gone[e.After.Step] || gone[e.From.Step] || gone[e.Until.Step]
	})
}
