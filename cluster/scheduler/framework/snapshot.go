package framework

import "slices"

// Snapshot is the state of the cluster during a scheduling attempt. Between attempts, the cache updates it by copying
// the nodes that have changed.
type Snapshot struct {
	// Generation is the generation of the newest node in the snapshot.
	Generation int64
	// Order contains the slots of all nodes, alternating between zones.
	Order []int32

	// Nodes contains the nodes by slot; nil if the slot is unused.
	Nodes []*NodeInfo
	// The following columns contain the same numbers as Nodes, by slot, for use in hot loops.
	Allocatable   [][]int64 // by column, then slot
	Requested     [][]int64
	NonZeroCPU    []int64
	NonZeroMemory []int64
	PodCount      []int64
	AllowedPods   []int64
	ObjectVersion []int64

	// WithAffinity contains the nodes with pods that have inter-pod affinity or anti-affinity terms, in order.
	// WithRequiredAntiAffinity contains those with required anti-affinity terms.
	WithAffinity             []*NodeInfo
	WithRequiredAntiAffinity []*NodeInfo

	slots   map[string]int32
	names   []string // by slot
	changes changeLog[int32]
	pods    podIndex
	// place is the index in Order by slot, as of RebuildAffinityLists.
	place        []int32
	nodesVersion int64
	orderVersion int64
}

// NewSnapshot returns the snapshot of an empty cluster.
func NewSnapshot() *Snapshot { return &Snapshot{slots: map[string]int32{}} }

// Len returns the number of nodes.
func (s *Snapshot) Len() int { return len(s.Order) }

// Known returns the number of nodes in the snapshot, including deleted ones that have not been removed yet.
func (s *Snapshot) Known() int { return len(s.slots) }

// Node returns the node with a name, or nil.
func (s *Snapshot) Node(name string) *NodeInfo {
	if slot, ok := s.slots[name]; ok {
		return s.Nodes[slot]
	}
	return nil
}

// Name returns the name of the node in a slot. Unlike NodeInfo.Name, it does not read the node.
func (s *Snapshot) Name(slot int32) string { return s.names[slot] }

// EachNode visits all nodes in slot order.
func (s *Snapshot) EachNode(visit func(n *NodeInfo)) {
	for _, n := range s.Nodes {
		if n != nil {
			visit(n)
		}
	}
}

// Store copies a node into the snapshot. It returns the copy, whether the node is new, and whether the affinity lists
// must be rebuilt.
func (s *Snapshot) Store(n *NodeInfo) (stored *NodeInfo, isNew, affinityChanged bool) {
	s.grow(int(n.Slot)+1, max(len(n.Allocatable), len(n.Requested)))
	existing := s.Nodes[n.Slot]
	if existing == nil {
		existing, isNew = &NodeInfo{}, true
		s.Nodes[n.Slot] = existing
		s.slots[n.Node.Name], s.names[n.Slot] = n.Slot, n.Node.Name
	}
	affinityChanged = (len(existing.PodsWithAffinity) > 0) != (len(n.PodsWithAffinity) > 0) ||
		(len(existing.PodsWithRequiredAntiAffinity) > 0) != (len(n.PodsWithRequiredAntiAffinity) > 0)
	if isNew || existing.ObjectVersion != n.ObjectVersion {
		s.nodesVersion++
	}
	s.pods.replace(n.Slot, existing.Pods, n.Pods)
	n.CopyTo(existing)
	s.fillColumns(existing)
	s.changes.add(n.Slot)
	return existing, isNew, affinityChanged
}

// Drop removes a deleted node.
func (s *Snapshot) Drop(n *NodeInfo) {
	if stored := s.Nodes[n.Slot]; stored != nil {
		s.pods.replace(n.Slot, stored.Pods, nil)
	}
	s.nodesVersion++
	delete(s.slots, n.Node.Name)
	s.Nodes[n.Slot] = nil
	s.changes.add(n.Slot)
}

func (s *Snapshot) fillColumns(n *NodeInfo) {
	slot := n.Slot
	for column := range s.Allocatable {
		s.Allocatable[column][slot] = n.Allocatable.At(column)
		s.Requested[column][slot] = n.Requested.At(column)
	}
	s.NonZeroCPU[slot], s.NonZeroMemory[slot] = n.NonZeroCPU, n.NonZeroMemory
	s.PodCount[slot], s.AllowedPods[slot] = int64(len(n.Pods)), n.AllowedPods
	s.ObjectVersion[slot] = n.ObjectVersion
}

func (s *Snapshot) grow(slots, columns int) {
	slots = max(slots, len(s.Nodes))
	for len(s.Allocatable) < columns {
		s.Allocatable = append(s.Allocatable, make([]int64, len(s.Nodes)))
		s.Requested = append(s.Requested, make([]int64, len(s.Nodes)))
	}
	if slots == len(s.Nodes) {
		return
	}
	more := slots - len(s.Nodes)
	s.Nodes = append(s.Nodes, make([]*NodeInfo, more)...)
	s.names = append(s.names, make([]string, more)...)
	s.place = append(s.place, make([]int32, more)...)
	zeros := make([]int64, more)
	for column := range s.Allocatable {
		s.Allocatable[column] = append(s.Allocatable[column], zeros...)
		s.Requested[column] = append(s.Requested[column], zeros...)
	}
	for _, column := range []*[]int64{&s.NonZeroCPU, &s.NonZeroMemory, &s.PodCount, &s.AllowedPods, &s.ObjectVersion} {
		*column = append(*column, zeros...)
	}
}

// RebuildAffinityLists recomputes the affinity lists. It must be called when Order has changed.
func (s *Snapshot) RebuildAffinityLists() {
	s.orderVersion++
	s.WithAffinity = s.WithAffinity[:0]
	s.WithRequiredAntiAffinity = s.WithRequiredAntiAffinity[:0]
	for i, slot := range s.Order {
		s.place[slot] = int32(i)
		n := s.Nodes[slot]
		if len(n.PodsWithAffinity) > 0 {
			s.WithAffinity = append(s.WithAffinity, n)
		}
		if len(n.PodsWithRequiredAntiAffinity) > 0 {
			s.WithRequiredAntiAffinity = append(s.WithRequiredAntiAffinity, n)
		}
	}
}

// UpdateAffinityLists is like RebuildAffinityLists if only the pods of this node have changed since.
func (s *Snapshot) UpdateAffinityLists(n *NodeInfo) {
	update := func(list []*NodeInfo, belongs bool) []*NodeInfo {
		i, there := slices.BinarySearchFunc(list, s.place[n.Slot], func(other *NodeInfo, place int32) int { return int(s.place[other.Slot] - place) })
		switch {
		case belongs && !there:
			return slices.Insert(list, i, n)
		case !belongs && there:
			return slices.Delete(list, i, i+1)
		}
		return list
	}
	s.WithAffinity = update(s.WithAffinity, len(n.PodsWithAffinity) > 0)
	s.WithRequiredAntiAffinity = update(s.WithRequiredAntiAffinity, len(n.PodsWithRequiredAntiAffinity) > 0)
}

// Place returns the index of a slot in Order.
func (s *Snapshot) Place(slot int32) int { return int(s.place[slot]) }

// OrderVersion increases when Order changes.
func (s *Snapshot) OrderVersion() int64 { return s.orderVersion }

// NodesVersion increases when a node is added or removed, or its ObjectVersion changes.
func (s *Snapshot) NodesVersion() int64 { return s.nodesVersion }

// Changes visits the slots that have changed since a position in the change log, and returns the current position. It
// returns false if position is 0 or too old; any slot may then have changed.
func (s *Snapshot) Changes(position uint64, visit func(slot int32)) (uint64, bool) {
	slots, next, complete := s.changes.since(position)
	for _, slot := range slots {
		visit(slot)
	}
	return next, complete
}

// changeLog records changes, oldest first.
type changeLog[T any] struct {
	entries []T
	dropped uint64 // the number of removed entries
}

// changeLogLimit is the maximum number of entries.
const changeLogLimit = 1 << 16

func (l *changeLog[T]) add(entry T) {
	if len(l.entries) == changeLogLimit {
		l.entries = slices.Delete(l.entries, 0, changeLogLimit/2)
		l.dropped += changeLogLimit / 2
	}
	l.entries = append(l.entries, entry)
}

// since returns the entries from a position on, and the position after them. The first entry has position 1.
func (l *changeLog[T]) since(position uint64) (entries []T, end uint64, complete bool) {
	first := l.dropped + 1
	end = first + uint64(len(l.entries))
	if position < first || position > end {
		return nil, end, false
	}
	return l.entries[position-first:], end, true
}
