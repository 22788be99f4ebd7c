package expressions

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/interpreter"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// results are the values of a chain for each object alone, with one binding of its variables.
type results struct {
	memory *memory
	chain  *chain
	// parts are those of chain.bind.
	parts []any
	list  listCall
	log   *kindLog
	// logged is the number of the log's keys that have been applied, and clock is that of the memory at that time.
	logged, clock int
	// all are sorted by key. An object is left out if it has no effect on the value as long as it does not change itself.
	all []result
	// value is that of the chain, and read is what it was computed from.
	value ref.Val
	read  inputs
}

// result is the value of a chain for a list of one object.
type result struct {
	key    string
	object api.Object
	// read is what it was computed from besides the object.
	read inputs
	// item is what filter and map have made of the object.
	item ref.Val
	// outcome is no if the value is that for an empty list. It is valid only if current is true.
	outcome outcome
	current bool
}

// emptyWeight is the size of empty results, as a multiple of the size of one result.
const emptyWeight = 8

// begin lists the objects. It returns false if the arguments of the call fail, or changes of the kind are not announced.
func (r *results) begin(frame *interpreter.ExecutionFrame) bool {
	m := r.memory
	m.asked = listCall{}
	r.valueFor(frame, []api.Object{})
	r.list = m.asked
	if r.list.resource == nil || m.logOf(r.list.resource).bit == unannounced {
		return false
	}
	r.log = m.logOf(r.list.resource)
	r.logged, r.read = len(r.log.keys), unannounced
	objects := m.view.List(r.list.resource, r.list.namespace, r.list.selector)
	m.meter.charge(1 + len(objects)/objectsPerUnit)
	r.all = make([]result, len(objects))
	for i, o := range objects {
		key := api.KeyOf(o)
		r.all[i] = result{key: key, object: cmp.Or(r.log.objects[key], o)} // Inner chains know an object by the logged version.
	}
	m.weight += emptyWeight + len(r.all)
	return true
}

// valueFor evaluates the chain for a list of these objects. Its call of list comes before anything else that reads the cluster.
func (r *results) valueFor(frame *interpreter.ExecutionFrame, objects []api.Object) ref.Val {
	r.memory.meter.charge(1)
	r.memory.only = objects
	value := r.chain.InterpretableV2.Exec(frame)
	r.memory.only = nil
	return value
}

// evaluate returns the value of the chain for the whole list.
func (r *results) evaluate(frame *interpreter.ExecutionFrame) ref.Val {
	m := r.memory
	outer, length := m.read, len(r.all)
	if changed := m.changedSince(r.clock); changed&r.read != 0 {
		m.meter.charge((len(r.log.keys)-r.logged)/objectsPerUnit + len(r.all)/itemsPerUnit)
		r.expire(changed)
		r.value = r.combine(frame, r.refresh(frame))
		r.prune()
	}
	m.weight += len(r.all) - length
	m.read = outer | r.read
	return r.value
}

// expire marks the results whose object or other inputs have changed.
func (r *results) expire(changed inputs) {
	for i := range r.all {
		if r.all[i].read&changed != 0 {
			r.all[i].current = false
		}
	}
	for _, key := range r.log.keys[r.logged:] {
		o := r.log.objects[key]
		listed := selects(r.list.selector, o) && (r.list.namespace == "" || r.list.namespace == o.GetNamespace())
		at, known := slices.BinarySearchFunc(r.all, key, func(x result, key string) int { return strings.Compare(x.key, key) })
		switch {
		case listed && known:
			r.all[at] = result{key: key, object: o}
		case listed:
			r.all = slices.Insert(r.all, at, result{key: key, object: o})
		case known:
			r.all = slices.Delete(r.all, at, at+1)
		}
	}
	r.logged, r.clock = len(r.log.keys), r.memory.clock
}

// refresh evaluates the marked results in order, and counts the outcomes. Like CEL, it stops at the object that decides all or exists,
// or for which a map fails.
func (r *results) refresh(frame *interpreter.ExecutionFrame) (counts [failed + 1]int) {
	c := r.chain
	stopsEarly := len(c.links) == 1 && (c.function == operators.All || c.function == operators.Exists)
	r.read = r.log.bit
	for i := range r.all {
		x := &r.all[i]
		if !x.current {
			r.memory.read = 0
			x.outcome, x.item = c.outcomeOf(r.valueFor(frame, []api.Object{x.object}))
			x.read, x.current = r.memory.read, true
		}
		r.read |= x.read
		counts[x.outcome]++
		if stopsEarly && x.outcome == yes {
			counts[failed] = 0
			break
		}
		if c.stopsAtFailure && x.outcome == failed {
			break
		}
	}
	return counts
}

func (c *chain) outcomeOf(value ref.Val) (_ outcome, item ref.Val) {
	hasEffect := false
	switch v := value.(type) {
	case types.Bool:
		hasEffect = bool(v) != (c.function == operators.All)
	case types.Int:
		hasEffect = v > 0
	case traits.Lister:
		if lengthOf(v) > 0 {
			return yes, v.Get(types.IntZero)
		}
	default:
		return failed, nil
	}
	if hasEffect {
		return yes, nil
	}
	return no, nil
}

// combine returns the value of the chain. If it fails for an object, CEL decides whether that matters, and which error is reported.
func (r *results) combine(frame *interpreter.ExecutionFrame, counts [failed + 1]int) ref.Val {
	if counts[failed] > 0 {
		return r.valueFor(frame, r.objectsWithEffect())
	}
	switch r.chain.function {
	case operators.All:
		return types.Bool(counts[yes] == 0)
	case operators.Exists:
		return types.Bool(counts[yes] > 0)
	case operators.ExistsOne:
		return types.Bool(counts[yes] == 1)
	case size:
		return types.Int(counts[yes])
	}
	items := make([]ref.Val, 0, counts[yes])
	for _, x := range r.all {
		if x.outcome == yes {
			items = append(items, x.item)
		}
	}
	return types.NewRefValList(adapter{}, items)
}

func (r *results) objectsWithEffect() (objects []api.Object) {
	for _, x := range r.all {
		if x.outcome != no {
			objects = append(objects, x.object)
		}
	}
	return objects
}

// prune forgets the objects without effect, so that results take little memory where few objects match.
func (r *results) prune() {
	r.all = slices.DeleteFunc(r.all, func(x result) bool { return x.current && x.outcome == no && x.read == 0 })
	if cap(r.all) > 4*(len(r.all)+1) {
		r.all = append([]result(nil), r.all...)
	}
}
