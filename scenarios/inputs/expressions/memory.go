package expressions

import (
	"time"

	"github.com/google/cel-go/common/types/ref"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// inputs is the set of what a value was computed from. Each kind of a memory has a bit.
type inputs uint64

// unannounced stands for all that changes without a call of CountingView.Changed, such as the time.
const unannounced inputs = 1

// mostRemembered limits the weight of a memory to about 100 MB. A heavier one is dropped, and with it the results for deleted objects.
const mostRemembered = 1_000_000

// memory is what a CountingView keeps between the evaluations of an expression with nested loops. It is also the View of these
// evaluations, and records what they read.
type memory struct {
	view      *CountingView
	evaluator *evaluator
	kinds     []*kindLog
	results   map[binding]*results
	// weight counts the results and changes that it holds.
	weight int
	// clock counts the changes of fields that the expression reads.
	clock int

	// value and err are those of the last evaluation, and read is what it has read.
	value ref.Val
	err   error
	read  inputs

	// meter is that of the current evaluation.
	meter *meter
	// only, if not nil, is the result of the next call of List. asked is the last call that was answered so.
	only  []api.Object
	asked listCall
}

// listCall has the arguments of View.List.
type listCall struct {
	resource  *api.Resource
	namespace string
	selector  labels.Selector
}

// kindLog has the changes of a kind since an expression first read it.
type kindLog struct {
	resource *api.Resource
	bit      inputs
	// pending are the keys that have changed since the last evaluation.
	pending []string
	// keys has an item for each change of a field that is read, and changedAt is the clock at the last one.
	keys      []string
	changedAt int
	// objects has these objects as they were after their last such change, or nil if they are in no list.
	objects map[string]api.Object
}

// noteChange returns false if the memory must be dropped.
func (m *memory) noteChange(r *api.Resource, key string) bool {
	for _, k := range m.kinds {
		if k.resource == r {
			k.pending = append(k.pending, key)
			m.weight++
		}
	}
	return key != "" && m.weight <= mostRemembered
}

// eval returns the last value, unless something that it was computed from has changed.
func (m *memory) eval(a activation) (ref.Val, error) {
	before := m.clock
	for _, k := range m.kinds {
		m.logPending(k)
	}
	if m.read&m.changedSince(before) != 0 {
		a.view, m.meter, m.read = m, a.meter, 0
		m.value, _, m.err = m.evaluator.program.Eval(a)
	}
	return m.value, m.err
}

func (m *memory) logPending(k *kindLog) {
	for _, key := range k.pending {
		o, exists := m.view.Get(k.resource, key)
		if !exists || m.view.hides(k.resource, key) {
			o = nil
		}
		if m.evaluator.fields[k.resource].same(k.resource, k.objects[key], o) {
			m.weight--
			continue
		}
		m.clock++
		k.keys = append(k.keys, key)
		k.objects[key], k.changedAt = o, m.clock
	}
	k.pending = k.pending[:0]
}

func (m *memory) changedSince(clock int) inputs {
	changed := unannounced
	for _, k := range m.kinds {
		if k.changedAt > clock {
			changed |= k.bit
		}
	}
	return changed
}

func (m *memory) logOf(r *api.Resource) *kindLog {
	for _, k := range m.kinds {
		if k.resource == r {
			return k
		}
	}
	k := &kindLog{resource: r, bit: unannounced << (len(m.kinds) + 1), objects: map[string]api.Object{}}
	if k.bit == 0 || !r.Custom && r.Stored() != r { // Changes of built-in kinds are announced for the stored version.
		k.bit = unannounced
	}
	m.kinds = append(m.kinds, k)
	return k
}

// reading records an input, and returns the view that has it.
func (m *memory) reading(input inputs) *CountingView {
	m.read |= input
	return m.view
}

// List implements View.
func (m *memory) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	if only := m.only; only != nil {
		m.only, m.asked = nil, listCall{r, namespace, selector}
		return only
	}
	return m.reading(m.logOf(r).bit).List(r, namespace, selector)
}

// Get implements View.
func (m *memory) Get(r *api.Resource, key string) (api.Object, bool) {
	return m.reading(m.logOf(r).bit).Get(r, key)
}

// Metric implements View.
func (m *memory) Metric(name string, labels map[string]string) (float64, bool) {
	return m.reading(unannounced).Metric(name, labels)
}

// File implements View.
func (m *memory) File(claim, path string) (string, bool) {
	return m.reading(unannounced).File(claim, path)
}

// Requests implements View.
func (m *memory) Requests(step, since string) (*requests.Stats, bool) {
	return m.reading(unannounced).Requests(step, since)
}

// Now implements View.
func (m *memory) Now() time.Time { return m.reading(unannounced).Now() }

// Since implements View.
func (m *memory) Since(step string) (time.Duration, bool) { return m.reading(unannounced).Since(step) }

// Serving implements View.
func (m *memory) Serving(o api.Object) (int, bool) { return m.reading(unannounced).Serving(o) }
