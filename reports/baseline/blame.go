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

// ErrInvalid says that some edits cannot be undone without others.
var ErrInvalid = errors.New("the edits depend on others")

// symptom is a regression of a metric. Without a Change, it is that the runs of the scenario no longer hold.
type symptom struct{ changeIn }

// culprit is some edits with the symptoms that go away if they are undone. The most important symptom is the first.
type culprit struct {
	edits    []Edit
	symptoms []symptom
}

// HasSymptoms reports whether Blame has anything to explain.
func (r *Result) HasSymptoms() bool {
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return len(s.symptoms()) > 0 })
}

// Blame looks for the edits that have made something worse. Each culprit becomes one finding, in place of those of its symptoms.
// Blame changes no verdict.
func (r *Result) Blame(edits []Edit, rerun Rerun) {
	for _, s := range r.Scenarios {
		for open := s.symptoms(); len(open) > 0; {
			undone, after := r.narrow(open[0], len(edits), rerun)
			if after == nil {
				break
			}
			var blamed []Edit
			for _, i := range undone {
				blamed = append(blamed, edits[i])
			}
			i := slices.IndexFunc(r.culprits, func(c *culprit) bool { return slices.Equal(c.edits, blamed) })
			if i < 0 {
				i, r.culprits = len(r.culprits), append(r.culprits, &culprit{edits: blamed})
			}
			stays := func(x symptom) bool { return !x.isGoneIn(after) }
			r.culprits[i].symptoms = append(r.culprits[i].symptoms, slices.DeleteFunc(slices.Clone(open), stays)...)
			open = slices.DeleteFunc(open, func(x symptom) bool { return x.isGoneIn(after) })
		}
	}
	for _, c := range r.culprits {
		slices.SortStableFunc(c.symptoms, importantFirst)
	}
	slices.SortStableFunc(r.culprits, func(a, b *culprit) int { return importantFirst(a.symptoms[0], b.symptoms[0]) })
}

// narrow returns edits that remove a symptom if they are undone, and of which none can be spared. It also returns the comparison of
// that experiment with the old version, or nil if it has no result.
//
// It begins with all edits, and leaves out ever smaller parts of them, as delta debugging does.
func (r *Result) narrow(x symptom, edits int, rerun Rerun) (undone []int, after *Scenario) {
	try := func(some []int) (*Scenario, error) {
		runs, err := rerun(x.scenario.later, some)
		if errors.Is(err, ErrInvalid) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		if compared := Compare(x.scenario.earlier, runs, r.Threshold).Scenarios[0]; x.isGoneIn(compared) {
			return compared, nil
		}
		return nil, nil
	}
	for i := range edits {
		undone = append(undone, i)
	}
	after, _ = try(undone) // After an error, there is no result.
	for size := edits; after != nil && size > 1; {
		size = (min(size, len(undone)) + 1) / 2
		for i := 0; i < len(undone) && len(undone) > size; {
			fewer := slices.Concat(undone[:i], undone[min(i+size, len(undone)):])
			compared, err := try(fewer)
			switch {
			case err != nil:
				return nil, nil
			case compared != nil:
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

// isGoneIn reports whether an experiment is without the symptom. A metric must also have lost half of its worsening, because any
// edit can move it from just above the threshold to just below.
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
	return !now.Regression && !now.Suspect && (!now.isWorse(now.Difference) || math.Abs(now.Difference) <= math.Abs(x.Difference)/2)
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
	isMeasure := slices.ContainsFunc(x.scenario.later[0].Measures, func(m reports.Measure) bool { return m.Metric == x.Name })
	return 1 + slices.Index([]bool{isMeasure, x.Declared, true}, true)
}
