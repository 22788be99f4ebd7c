package baseline

import (
	"errors"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Edit is a part of a change that can be undone.
type Edit struct {
	Place reports.Place
	// Field names what has changed, and Change says how, as in "was added".
	Field, Change string
}

// Rerun repeats the later runs of a scenario with some edits undone, which it gets by their indices. It returns ErrInvalid if the result is
// no valid scenario. Any other error ends the search in that scenario.
type Rerun func(later []*reports.Report, undone []int) ([]*reports.Report, error)

// CanUndo reports whether a scenario is still valid with some edits undone. It runs nothing.
type CanUndo func(later []*reports.Report, undone []int) bool

// ErrInvalid says that some edits cannot be undone without others.
var ErrInvalid = errors.New("the edits depend on others")

// symptom is a regression of a metric. Without a Change, it is that the runs of the scenario no longer hold.
type symptom struct{ changeIn }

// culprit is some edits with the symptoms that go away if they are undone. The most important symptom is the first.
type culprit struct {
	edits []Edit
	// undone are the indices of edits.
	undone   []int
	symptoms []symptom
}

// HasSymptoms reports whether Blame has anything to explain.
func (r *Result) HasSymptoms() bool {
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return len(s.symptoms()) > 0 })
}

// Blame looks for the edits that have made something worse. Each culprit becomes one finding, in place of those of its symptoms.
// Blame changes no verdict.
func (r *Result) Blame(edits []Edit, canUndo CanUndo, rerun Rerun) {
	// The search begins where the evidence is best. The other scenarios then try the culprits that it has found.
	worse := slices.DeleteFunc(slices.Clone(r.Scenarios), func(s *Scenario) bool { return len(s.symptoms()) == 0 })
	slices.SortStableFunc(worse, func(a, b *Scenario) int { return importantFirst(a.symptoms()[0], b.symptoms()[0]) })
	for _, s := range worse {
		b := &blaming{Result: r, rerun: rerun, scenario: s, open: s.symptoms()}
		for _, known := range r.culprits {
			if len(b.open) == 0 {
				break
			}
			if after, _ := b.without(known.undone); after != nil { // After an error, there is no result.
				b.explain(known, after)
			}
		}
		for len(b.open) > 0 {
			undone, after := b.narrow(undoable(s, len(edits), canUndo))
			if after == nil {
				break
			}
			b.explain(r.culpritOf(edits, undone), after)
		}
	}
	for _, c := range r.culprits {
		slices.SortStableFunc(c.symptoms, importantFirst)
	}
	slices.SortStableFunc(r.culprits, func(a, b *culprit) int { return importantFirst(a.symptoms[0], b.symptoms[0]) })
}

// undoable returns all edits if they can be undone together. Otherwise it leaves out those that cannot be undone alone, such as the new
// name of a file in a kustomization.
func undoable(s *Scenario, edits int, canUndo CanUndo) []int {
	all := make([]int, edits)
	for i := range all {
		all[i] = i
	}
	if canUndo(s.later, all) {
		return all
	}
	return slices.DeleteFunc(all, func(i int) bool { return !canUndo(s.later, []int{i}) })
}

// culpritOf returns the culprit with some edits, and adds it if it is new.
func (r *Result) culpritOf(edits []Edit, undone []int) *culprit {
	if i := slices.IndexFunc(r.culprits, func(c *culprit) bool { return slices.Equal(c.undone, undone) }); i >= 0 {
		return r.culprits[i]
	}
	c := &culprit{undone: undone}
	for _, i := range undone {
		c.edits = append(c.edits, edits[i])
	}
	r.culprits = append(r.culprits, c)
	return c
}

// blaming is the search in one scenario.
type blaming struct {
	*Result
	rerun    Rerun
	scenario *Scenario
	// open are the symptoms without a culprit, the most important first.
	open []symptom
}

// without compares an experiment with the old version. It returns nil if the edits cannot be undone.
func (b *blaming) without(undone []int) (*Scenario, error) {
	runs, err := b.rerun(b.scenario.later, undone)
	if errors.Is(err, ErrInvalid) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return Compare(b.scenario.earlier, runs, b.Threshold).Scenarios[0], nil
}

// explain gives a culprit the symptoms that are gone in the experiment without it.
func (b *blaming) explain(c *culprit, after *Scenario) {
	var open []symptom
	for _, x := range b.open {
		if x.isGoneIn(after) {
			c.symptoms = append(c.symptoms, x)
		} else {
			open = append(open, x)
		}
	}
	b.open = open
}

// narrow returns edits that remove the first open symptom if they are undone, and of which none can be spared. It also returns the
// comparison of that experiment with the old version, or nil if it has no result.
//
// It begins with all candidates, and leaves out ever smaller parts of them, as delta debugging does.
func (b *blaming) narrow(candidates []int) (undone []int, after *Scenario) {
	helps := func(experiment *Scenario) bool { return experiment != nil && b.open[0].isHalvedIn(experiment) }
	undone = candidates
	if after, _ = b.without(undone); len(undone) == 0 || !helps(after) { // After an error, there is no result.
		return nil, nil
	}
	for size := len(undone); size > 1; {
		size = (min(size, len(undone)) + 1) / 2
		for i := 0; i < len(undone) && len(undone) > size; {
			fewer := slices.Concat(undone[:i], undone[min(i+size, len(undone)):])
			compared, err := b.without(fewer)
			switch {
			case err != nil:
				return nil, nil
			case helps(compared):
				undone, after = fewer, compared
			default:
				i += size
			}
		}
	}
	return undone, after
}

// symptoms returns the failure only if every run that fails has held in the baseline. Other failures are older than the change.
func (s *Scenario) symptoms() (all []symptom) {
	failed := slices.DeleteFunc(slices.Clone(s.later), (*reports.Report).Held)
	if f := s.findingWith(codeFailedNow); f != nil && len(f.Seeds) == len(failed) {
		all = append(all, symptom{changeIn{nil, s}})
	}
	for _, c := range s.worse() {
		all = append(all, symptom{changeIn{c, s}})
	}
	slices.SortStableFunc(all, importantFirst)
	return all
}

func (s *Scenario) findingWith(code reports.Code) *reports.Tallied {
	if i := slices.IndexFunc(s.findings, func(f *reports.Tallied) bool { return f.Code == code }); i >= 0 {
		return s.findings[i]
	}
	return nil
}

// isHalvedIn reports whether an experiment has removed the symptom, and half of a metric's worsening. It takes that to accuse an edit,
// because any edit can move a metric from just above the threshold to just below.
func (x symptom) isHalvedIn(experiment *Scenario) bool {
	if isGone := x.isGoneIn(experiment); !isGone || x.Change == nil {
		return isGone
	}
	now := experiment.now(x.Change)
	return now == nil || !now.isWorse(now.Difference) || math.Abs(now.Difference) <= math.Abs(x.Difference)/2
}

// isGoneIn reports whether an experiment is without the symptom.
func (x symptom) isGoneIn(experiment *Scenario) bool {
	if x.Change == nil {
		return experiment.firstFailed() == nil
	}
	if slices.ContainsFunc(x.scenario.Seeds, func(seed uint64) bool { return !slices.Contains(experiment.Seeds, seed) }) {
		return false
	}
	now := experiment.now(x.Change)
	if now == nil {
		return slices.Contains(experiment.Equal, x.Name) || x.Optional
	}
	return !now.Regression && !now.Suspect
}

// importantFirst orders failures, the scenario's own measures, other figures of its steps and expectations, and then the rest.
func importantFirst(a, b symptom) int {
	if order := a.importance() - b.importance(); order != 0 || a.Change == nil {
		return order
	}
	return worstFirst(a.Change, b.Change)
}

func (x symptom) importance() int {
	if x.Change == nil {
		return 0
	}
	return 1 + slices.Index([]bool{x.IsMeasure, x.Declared, true}, true)
}
