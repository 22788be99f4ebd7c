package past

import (
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Step is a step that has begun.
type Step struct {
	ID string
	// Title is how sentences name it, such as "step deploy".
	Title string
	Fault bool
	// Writes says that it is of a kind that may write any object. Touched are those that it is known to have acted on or waited for.
	Writes  bool
	Touched []reports.Ref
	// Ended is Never while the step runs.
	Began, Ended sim.Time
}

// Never is the end of what has not ended.
const Never = sim.Time(math.MaxInt64)

// isComponent reports whether a user is a part of Kubernetes or a service account.
func isComponent(u *api.User) bool { return u != nil && strings.HasPrefix(u.Name, "system:") }

// Previous returns the version whose commit has led to the request that wrote another, or nil.
func (run *Run) Previous(v *Version) *Version {
	if v.Author == nil || v.Author.Cause == 0 {
		return nil
	}
	for c := run.Log.Entry(v.Author.Cause).Cause; c != 0; c = run.Log.Entry(c).Cause {
		if found := run.ByRevision[run.Log.Entry(c).Revision]; found != nil {
			return found
		}
	}
	return nil
}

// StepOf returns the step that has written a version, or nil if a component has. The version may be nil.
func (run *Run) StepOf(v *Version) *Step {
	if v == nil || v.Author == nil || v.Author.Cause == 0 || v.At < run.Began || isComponent(v.Author.User) {
		return nil
	}
	for c := run.Log.Entry(v.Author.Cause).Cause; c != 0 && run.Log.Entry(c).Revision == 0; c = run.Log.Entry(c).Cause {
		if i := slices.IndexFunc(run.Steps, func(s *Step) bool { return s.ID == run.steps[c] }); i >= 0 {
			return run.Steps[i]
		}
	}
	return run.onlyWriter(v)
}

// onlyWriter returns the step that alone can have written a version, or nil. The log does not lead to a step that has waited for an
// object, since that goes on because of the object's change.
func (run *Run) onlyWriter(v *Version) *Step {
	var writing, touching []*Step
	for _, s := range run.Steps {
		if v.At < s.Began || s.Ended < v.At {
			continue
		}
		if s.Writes {
			writing = append(writing, s)
		}
		if (s.Writes || s.Fault) && slices.Contains(s.Touched, RefOf(v.Of)) {
			touching = append(touching, s)
		}
	}
	switch {
	case len(touching) == 1:
		return touching[0]
	case len(writing) == 1:
		return writing[0]
	}
	return nil
}

// IsEdit reports whether a step has changed the spec of an object.
func (run *Run) IsEdit(v *Version) bool {
	return v.Old != nil && ChangesSpec(v) && run.StepOf(v) != nil
}
