package jobqueue

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// Node is a node and what is free on it.
type Node struct {
	// Object is nil while only pods of the node are known. A Round has no such nodes.
	Object *corev1.Node

	name    string
	empty   room
	rooms   [horizons]room
	members []*member
	visit   int // the last update of a space that looked at it
	rank    int // its index among the sorted nodes, while they have vacancies
	// diverged is true if the future room may differ from the present one.
	diverged bool
}

// FreeGPUs returns the free thousandths of each GPU. The list must not be modified.
func (n *Node) FreeGPUs() []int64 { return n.rooms[present].gpus }

// Holds returns how many pods like a job's first member fit on the node now.
func (n *Node) Holds(j *Job) int { return int(n.count(j.shape, present)) }

func (n *Node) count(s *shape, h horizon) int64 {
	if count := n.rooms[h].count(s); count > 0 && s.accepts(n.Object) {
		return count
	}
	return 0
}

func (n *Node) seatFor(s *shape, h horizon) seat {
	return seat{n, s, gpu.Choose(n.rooms[h].gpus, s.gpu)}
}

// nodes is the account of all nodes.
type nodes struct {
	byName   map[string]*Node
	sorted   []*Node
	capacity total
	// version increases with each change of a room, and freed is the last version that may have made room.
	version, freed [future]int64
	// sets counts the changes of the nodes' objects.
	sets int64
	// gained has the nodes of the last of so many gains of room, and visits counts the updates of spaces.
	gained        []*Node
	gains, visits int
	// vacancies is nil from a change of the nodes' objects until the next search.
	vacancies vacancies
	diverged  []*Node
}

func byName(a, b *Node) int { return cmp.Compare(a.name, b.name) }

func (all *nodes) named(name string) *Node {
	if all.byName[name] == nil {
		all.byName[name] = &Node{name: name}
	}
	return all.byName[name]
}

// set replaces a node's object. nil removes the node.
func (all *nodes) set(n *Node, object *corev1.Node, symbols *framework.Symbols) {
	all.capacity.add(n.empty.amounts, int64(len(n.empty.gpus))*gpu.Whole, -1)
	all.sorted = remove(all.sorted, n, byName)
	n.Object, n.empty = object, room{}
	if object != nil {
		_, gpus := gpu.CountOf(object.Status.Allocatable)
		n.empty.amounts, n.empty.pods = symbols.Vector(object.Status.Allocatable)
		n.empty.gpus = slices.Repeat([]int64{gpu.Whole}, gpus)
		all.capacity.add(n.empty.amounts, int64(gpus)*gpu.Whole, 1)
		all.sorted = insert(all.sorted, n, byName)
	}
	all.sets++
	all.vacancies = nil
	all.diverge(n)
	all.gain(n)
	for h := range future {
		n.rooms[h].set(&n.empty)
		all.changed(h, 1)
	}
	for _, m := range n.members {
		if m.gpus != nil {
			all.add(m, -1)
		}
	}
	for _, m := range n.members {
		if m.gpus == nil { // The pod may have been seen before the node's GPUs.
			m.seat = n.seatFor(m.shape, present)
			all.add(m, -1)
		}
	}
}

// add frees a pod's seat, or with sign -1 takes it.
func (all *nodes) add(m *member, sign int64) {
	m.add(present, sign)
	all.changed(present, sign)
	all.diverge(m.node)
	if all.vacancies != nil && m.node.Object != nil {
		all.vacancies.update(m.node)
	}
	if sign > 0 {
		all.gain(m.node)
	}
	if m.endless && m.stage == bound {
		m.add(eventual, sign)
		all.changed(eventual, sign)
	}
}

func (all *nodes) changed(h horizon, sign int64) {
	if all.version[h]++; sign > 0 {
		all.freed[h] = all.version[h]
	}
}

// diverge records a change of a node's present or future room.
func (all *nodes) diverge(n *Node) {
	if !n.diverged {
		n.diverged = true
		all.diverged = append(all.diverged, n)
	}
}

// resetFuture makes the future room of each node equal to its present one.
func (all *nodes) resetFuture() {
	for _, n := range all.diverged {
		n.rooms[future].set(&n.rooms[present])
		n.diverged = false
	}
	all.diverged = all.diverged[:0]
}

// count returns how many pods of a shape have room. It stops when it has found enough.
func (all *nodes) count(s *shape, enough int64, h horizon) (pods int64) {
	for i := all.next(0, s, h); i < len(all.sorted); i = all.next(i+1, s, h) {
		pods += all.sorted[i].count(s, h)
		if pods >= enough {
			break
		}
	}
	return pods
}

// fits reports whether a job's pending members have room.
func (all *nodes) fits(j *Job, h horizon) bool {
	if !j.uniform {
		return len(all.plan(j, h, nil)) == len(j.pending)
	}
	return all.hold(j.shape, int64(len(j.pending)), h)
}

// hold reports whether a number of pods of a shape have room.
func (all *nodes) hold(s *shape, need int64, h horizon) bool {
	c := &s.counted[h]
	if c.version < all.freed[h] || c.version < all.version[h] && c.pods >= need || c.partial && c.pods < need {
		c.version, c.pods = all.version[h], all.count(s, need, h)
		c.partial = c.pods >= need
	}
	return c.pods >= need
}

// holdAtBest reports whether a job's equal members would have room if all pods were gone that end, or that they can preempt.
func (all *nodes) holdAtBest(j *Job) bool {
	need := int64(len(j.pending))
	for i := 0; i < len(all.sorted) && need > 0; i++ {
		n := all.sorted[i]
		all.diverge(n)
		n.rooms[future].set(&n.rooms[eventual])
		for _, m := range n.members {
			if m.endless && m.stage == bound && m.job != nil && m.job.priority < j.priority {
				m.add(future, 1)
			}
		}
		need -= n.count(j.shape, future)
	}
	return need <= 0
}

// plan finds the first seat for each of a job's pending members, until one has none. If allow is not nil, it can refuse seats.
func (all *nodes) plan(j *Job, h horizon, allow func(seat) bool) []seat {
	var seats []seat
	for i := 0; len(seats) < len(j.pending); {
		wanted := j.pending[len(seats)].shape
		i = all.next(i, wanted, h)
		if i >= len(all.sorted) {
			break
		}
		n := all.sorted[i]
		if n.count(wanted, h) == 0 {
			i++
			continue
		}
		s := n.seatFor(wanted, h)
		if allow != nil && !allow(s) {
			i++
			continue
		}
		s.add(h, -1)
		if seats = append(seats, s); len(seats) < len(j.pending) && j.pending[len(seats)].shape != wanted {
			i = 0
		}
	}
	for _, s := range seats {
		s.add(h, 1)
	}
	return seats
}

// planOn is like plan for the present, with a given node for each member.
func (all *nodes) planOn(j *Job, names []string) ([]seat, error) {
	var seats []seat
	defer func() {
		for _, s := range seats {
			s.add(present, 1)
		}
	}()
	for i, m := range j.pending {
		n := all.byName[names[i]]
		if n == nil || n.Object == nil {
			return nil, fmt.Errorf("job %s: there is no node %q", j.Job, names[i])
		}
		if n.count(m.shape, present) == 0 {
			return nil, fmt.Errorf("job %s does not fit on node %s", j.Job, n.name)
		}
		seats = append(seats, n.seatFor(m.shape, present))
		seats[i].add(present, -1)
	}
	return seats, nil
}

// insert adds an element to a sorted list.
func insert[T any](list []T, e T, order func(a, b T) int) []T {
	i, _ := slices.BinarySearchFunc(list, e, order)
	return slices.Insert(list, i, e)
}

// remove takes an element out of a sorted list, if it is there.
func remove[T comparable](list []T, e T, order func(a, b T) int) []T {
	if len(list) > 0 && list[0] == e {
		clear(list[:1])
		return list[1:]
	}
	if i, found := slices.BinarySearchFunc(list, e, order); found {
		return slices.Delete(list, i, i+1)
	}
	return list
}
