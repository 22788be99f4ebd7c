package expressions

import (
	"slices"

	"github.com/google/cel-go/common/types/ref"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// CountingView is a View on which an evaluation costs as much as has changed since the last one. For all, exists, exists_one and size
// over a list, it remembers the result for each object. Values and errors are those of an evaluation on the View itself.
//
// Changed must be called for every change that Program.TouchedBy reports, before the next evaluation.
type CountingView struct {
	View
	// Hides, if not nil, reports whether View.List leaves out an object that View.Get returns.
	Hides func(r *api.Resource, key string) bool

	tallies  []*tally
	memories []*memory
	// changes counts the calls of Changed.
	changes uint64
	// only, if not empty, is the result of any call of list while an aggregate is evaluated for one object.
	only []api.Object
}

// outcome is the value of an aggregate for one object.
type outcome uint8

const (
	no outcome = iota
	yes
	failed
)

// tally is the state of an aggregate.
type tally struct {
	aggregate *aggregate
	// outcomes has the objects of the list by key, and counts the number of each outcome.
	outcomes map[string]outcome
	counts   [failed + 1]int
	// changed are the keys whose outcomes may be out of date.
	changed []string
}

// spareChanges is how many more changes than objects a tally waits for an evaluation. It is then dropped.
const spareChanges = 1000

// Changed records that an object was created, changed or deleted. The key "" means all objects of the kind.
func (v *CountingView) Changed(r *api.Resource, key string) {
	v.changes++
	v.memories = slices.DeleteFunc(v.memories, func(m *memory) bool { return !m.noteChange(r, key) })
	v.tallies = slices.DeleteFunc(v.tallies, func(t *tally) bool {
		if t.aggregate.lookup.Resource != r {
			return false
		}
		t.changed = append(t.changed, key)
		return key == "" || len(t.changed) > len(t.outcomes)+spareChanges
	})
}

func (v *CountingView) hides(r *api.Resource, key string) bool {
	return v.Hides != nil && v.Hides(r, key)
}

// evalFromMemory evaluates an expression with what its earlier evaluations have left.
func (v *CountingView) evalFromMemory(e *evaluator, a activation) (ref.Val, error) {
	at := slices.IndexFunc(v.memories, func(m *memory) bool { return m.evaluator == e })
	if at < 0 {
		at = len(v.memories)
		v.memories = append(v.memories, &memory{view: v, evaluator: e, results: map[binding]*results{}, read: unannounced})
	}
	value, err := v.memories[at].eval(a)
	if value == nil { // The evaluation was cancelled in the middle of an update.
		v.memories = slices.Delete(v.memories, at, at+1)
	}
	return value, err
}

// tallyOf returns the current tally of an aggregate. evaluate evaluates the aggregate on the view.
func (v *CountingView) tallyOf(a *aggregate, evaluate func() outcome) *tally {
	var t *tally
	count := func(key string, o api.Object) {
		v.only = append(v.only, o)
		result := evaluate()
		v.only = v.only[:0]
		t.outcomes[key] = result
		t.counts[result]++
	}
	r := a.lookup.Resource
	at := slices.IndexFunc(v.tallies, func(t *tally) bool { return t.aggregate == a })
	if at < 0 {
		t = &tally{aggregate: a, outcomes: map[string]outcome{}}
		for _, o := range v.List(r, a.lookup.Namespace, a.selector) {
			count(api.KeyOf(o), o)
		}
		v.tallies = append(v.tallies, t)
		return t
	}
	t = v.tallies[at]
	for _, key := range t.changed {
		if old, known := t.outcomes[key]; known {
			t.counts[old]--
			delete(t.outcomes, key)
		}
		if o, exists := v.Get(r, key); exists && a.includes(o) && !v.hides(r, key) {
			count(key, o)
		}
	}
	t.changed = t.changed[:0]
	return t
}

// singleObject returns the list of one object for which an aggregate is being evaluated, if there is one.
func singleObject(v View) ([]api.Object, bool) {
	if counting, ok := v.(*CountingView); ok && len(counting.only) > 0 {
		return counting.only, true
	}
	return nil, false
}
