package alone

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// nodes knows what runs where, independently of the scheduler's cache.
type nodes struct {
	byName  map[string]int
	free    []*policies.Node
	maxPods []int
	members [][]*member
	down    []bool
	// shapes has those of the active jobs.
	shapes map[shapeKey]*shape
	// lowest is at most the priority of any job so far.
	lowest int32
	// freed is a ring of the nodes of the last removals.
	freed                []int
	removals, placements int
	// Buffers of room and update.
	scratch    []int64
	candidates []int
}

func newNodes(all []*corev1.Node) *nodes {
	n := &nodes{byName: map[string]int{}, members: make([][]*member, len(all)), shapes: map[shapeKey]*shape{}, freed: make([]int, len(all))}
	n.down = make([]bool, len(all))
	for i, node := range all {
		has := node.Status.Allocatable
		_, gpus := gpu.CountOf(has)
		n.byName[node.Name], n.maxPods = i, append(n.maxPods, int(has.Pods().Value()))
		n.free = append(n.free, &policies.Node{
			Name: node.Name, CPULeft: has.Cpu().MilliValue(), MemoryLeft: has.Memory().Value(),
			GPULeft: slices.Repeat([]int64{gpu.Whole}, gpus), Model: gpu.ModelOf(node.Labels),
		})
	}
	return n
}

func podOf(each jobs.Resources) policies.Pod {
	r := each.GPURequest()
	return policies.Pod{CPUMilli: each.MilliCPU, MemoryBytes: each.MemoryBytes, GPUs: r.GPUs, GPUMilli: r.Milli, Models: r.Models}
}

// place gives a member the resources to which its pod was bound. It returns false if a kubelet would refuse the pod.
func (n *nodes) place(m *member, pod *corev1.Pod) bool {
	s := m.attempt.shape
	i, known := n.byName[pod.Spec.NodeName]
	if !known || n.down[i] || !n.free[i].Fits(&s.pod) || len(n.members[i]) >= n.maxPods[i] {
		return false
	}
	left := n.free[i].GPULeft
	gpus, err := gpu.Indexes(pod)
	if gpus == nil {
		gpus = gpu.Choose(left, s.each.GPURequest())
	}
	if err != nil || len(gpus) != s.pod.GPUs || slices.ContainsFunc(gpus, func(g int) bool { return g >= len(left) || left[g] < s.pod.GPUMilli }) {
		return false
	}
	m.bound, m.node, m.gpus = true, i, gpus
	n.free[i].Place(&s.pod, gpus)
	n.members[i] = append(n.members[i], m)
	n.placements++
	return true
}

func (n *nodes) remove(m *member) {
	n.free[m.node].Remove(&m.attempt.shape.pod, m.gpus)
	n.members[m.node] = slices.DeleteFunc(n.members[m.node], func(other *member) bool { return other == m })
	n.changed(m.node)
}

func (n *nodes) setDown(i int, down bool) {
	n.down[i] = down
	n.changed(i)
}

// changed has the shapes look at a node again.
func (n *nodes) changed(i int) {
	n.freed[n.removals%len(n.freed)] = i
	n.removals++
}

// room returns at most how many more members of a shape a node holds, if all of lower priority are preempted.
func (n *nodes) room(i int, s *shape) int {
	free, want := n.free[i], &s.pod
	room, cpu, memory := int64(n.maxPods[i]-len(n.members[i])), free.CPULeft, free.MemoryLeft
	n.scratch = append(n.scratch[:0], free.GPULeft...)
	for _, m := range n.members[i] {
		if s.priority == n.lowest {
			break
		}
		if other := m.attempt.shape; other.priority < s.priority {
			room, cpu, memory = room+1, cpu+other.pod.CPUMilli, memory+other.pod.MemoryBytes
			for _, g := range m.gpus {
				n.scratch[g] += other.pod.GPUMilli
			}
		}
	}
	if n.down[i] || cpu < want.CPUMilli || memory < want.MemoryBytes || !want.Accepts(free.Model) {
		return 0
	}
	if want.CPUMilli > 0 {
		room = min(room, cpu/want.CPUMilli)
	}
	if want.MemoryBytes > 0 {
		room = min(room, memory/want.MemoryBytes)
	}
	if want.GPUs > 0 {
		var shares int64
		for _, left := range n.scratch {
			if left >= want.GPUMilli {
				shares += left / want.GPUMilli
			}
		}
		room = min(room, shares/int64(want.GPUs))
	}
	return int(room)
}

type shapeKey struct {
	each     jobs.Resources
	priority int32
}

// shape is all that the built-in filters see of a member.
type shape struct {
	shapeKey
	pod   policies.Pod
	nodes *nodes
	users int
	// room is the sum of the room on the open nodes after so many removals and placements. The other nodes had none.
	room, removals, placements int
	open                       []int
}

// use returns the shape of a job's members, which must be released.
func (n *nodes) use(j *jobs.Job) *shape {
	key := shapeKey{j.Each, j.Priority}
	s := n.shapes[key]
	if s == nil {
		s = &shape{shapeKey: key, pod: podOf(j.Each), nodes: n, removals: -len(n.free)}
		n.shapes[key] = s
	}
	n.lowest = min(n.lowest, j.Priority)
	s.users++
	return s
}

func (n *nodes) release(s *shape) {
	if s.users--; s.users == 0 {
		delete(n.shapes, s.shapeKey)
	}
}

// update looks at the nodes that had room or have lost a member.
func (s *shape) update() {
	n := s.nodes
	if s.removals == n.removals && s.placements == n.placements {
		return
	}
	nodes := append(n.candidates[:0], s.open...)
	if n.removals-s.removals >= len(n.freed) {
		nodes = nodes[:0]
		for i := range n.free {
			nodes = append(nodes, i)
		}
	} else {
		for k := s.removals; k < n.removals; k++ {
			nodes = append(nodes, n.freed[k%len(n.freed)])
		}
		slices.Sort(nodes)
	}
	n.candidates = slices.Compact(nodes)
	s.room, s.open, s.removals, s.placements = 0, s.open[:0], n.removals, n.placements
	for _, i := range n.candidates {
		if room := n.room(i, s); room > 0 {
			s.room, s.open = s.room+room, append(s.open, i)
		}
	}
}

// demand implements queue.Demand.
type demand struct {
	shape   *shape
	members int
}

func (d demand) MayFit() bool {
	d.shape.update()
	return d.shape.room >= d.members
}
