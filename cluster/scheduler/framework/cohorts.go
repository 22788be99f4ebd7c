package framework

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
)

// Cohort is a set of pods in a snapshot that selectors and affinity terms cannot tell apart: they have the same namespace, labels
// and inter-pod affinity, and either all or none of them are terminating. Plugins examine one pod in place of all.
type Cohort struct {
	// Example is a pod that is or was in the cohort.
	Example *PodInfo

	key   string
	slots map[int32]int32 // the number of pods on each node that has any
}

// Each visits the nodes that have pods of the cohort. The order differs from run to run, so visit may only add up.
func (c *Cohort) Each(visit func(slot, pods int32)) {
	for slot, pods := range c.slots { //sim:unordered callers only add up
		visit(slot, pods)
	}
}

// cohortKey returns what the pods of a cohort have in common. It is computed once.
func (p *PodInfo) cohortKey() string {
	if p.cohort != "" {
		return p.cohort
	}
	key := make([]byte, 1, 256)
	if p.Pod.DeletionTimestamp != nil {
		key[0] = 1
	}
	add := func(s string) { key = append(binary.AppendUvarint(key, uint64(len(s))), s...) }
	add(p.Pod.Namespace)
	key = binary.AppendUvarint(key, uint64(len(p.Pod.Labels)))
	names := slices.AppendSeq(make([]string, 0, 16), maps.Keys(p.Pod.Labels)) //sim:unordered sorted below
	slices.Sort(names)
	for _, name := range names {
		add(name)
		add(p.Pod.Labels[name])
	}
	if p.HasAffinity() {
		terms := *p.Pod.Spec.Affinity
		terms.NodeAffinity = nil
		encoded, _ := terms.Marshal() // Generated code, which cannot fail.
		key = append(key, encoded...)
	}
	p.cohort = string(key)
	return p.cohort
}

// Census counts the pods on a snapshot's nodes, and their inter-pod affinity terms by kind.
type Census struct {
	Pods, Terminating                                 int64
	RequiredAffinity, RequiredAntiAffinity, Preferred int64
}

func (c *Census) add(p *PodInfo, n int64) {
	c.Pods += n
	if p.Pod.DeletionTimestamp != nil {
		c.Terminating += n
	}
	c.RequiredAffinity += n * int64(len(p.RequiredAffinity))
	c.RequiredAntiAffinity += n * int64(len(p.RequiredAntiAffinity))
	c.Preferred += n * int64(len(p.PreferredAffinity)+len(p.PreferredAntiAffinity))
}

type cohortSet map[*Cohort]struct{}

type label struct{ key, value string }

// namespaceIndex contains the cohorts of a namespace.
type namespaceIndex struct {
	Census
	all     cohortSet
	byLabel map[label]cohortSet
	// byTerm has the cohorts by the labels that their affinity terms ask for.
	byTerm map[label]cohortSet
}

// podChange is a change of the number of a cohort's pods on a node.
type podChange struct {
	cohort     *Cohort
	slot, pods int32
}

// podIndex contains the cohorts of a snapshot.
type podIndex struct {
	Census
	cohorts    map[string]*Cohort
	namespaces map[string]*namespaceIndex
	changes    changeLog[podChange]
	pending    []difference
	// reaching are the cohorts with terms that can match pods of other namespaces.
	reaching cohortSet
	// priorities counts the pods of each priority, the lowest first.
	priorities []priorityCount
}

type priorityCount struct{ priority, pods int32 }

type difference struct {
	pod  *PodInfo
	pods int32
}

// replace records that a node has other pods than before. An update of a pod moves pods within the list, but mostly leaves the
// cohorts as they were.
func (x *podIndex) replace(slot int32, before, after []*PodInfo) {
	for i := range max(len(before), len(after)) {
		if i < len(before) && i < len(after) && before[i] == after[i] {
			continue
		}
		if i < len(before) {
			x.note(before[i], -1)
		}
		if i < len(after) {
			x.note(after[i], 1)
		}
	}
	for _, d := range x.pending {
		if d.pods != 0 {
			x.add(slot, d.pod, d.pods)
		}
	}
	clear(x.pending)
	x.pending = x.pending[:0]
}

func (x *podIndex) note(p *PodInfo, pods int32) {
	x.countPriority(p.priority, pods)
	key := p.cohortKey()
	for i := range x.pending {
		if x.pending[i].pod.cohort == key {
			x.pending[i].pods += pods
			return
		}
	}
	x.pending = append(x.pending, difference{p, pods})
}

func (x *podIndex) countPriority(priority, pods int32) {
	i, found := slices.BinarySearchFunc(x.priorities, priority, func(c priorityCount, p int32) int { return cmp.Compare(c.priority, p) })
	if !found {
		x.priorities = slices.Insert(x.priorities, i, priorityCount{priority: priority})
	}
	if x.priorities[i].pods += pods; x.priorities[i].pods == 0 {
		x.priorities = slices.Delete(x.priorities, i, i+1)
	}
}

// reachesOut reports whether a term of the pod can match a pod of another namespace.
func (p *PodInfo) reachesOut() bool {
	reaches := func(t AffinityTerm) bool {
		_, selects := t.NamespaceSelector.Requirements()
		return selects || slices.ContainsFunc(t.Namespaces, func(name string) bool { return name != p.Pod.Namespace })
	}
	prefers := func(t WeightedAffinityTerm) bool { return reaches(t.AffinityTerm) }
	return slices.ContainsFunc(p.RequiredAffinity, reaches) || slices.ContainsFunc(p.RequiredAntiAffinity, reaches) ||
		slices.ContainsFunc(p.PreferredAffinity, prefers) || slices.ContainsFunc(p.PreferredAntiAffinity, prefers)
}

func (x *podIndex) add(slot int32, p *PodInfo, pods int32) {
	c := x.cohorts[p.cohort]
	if c == nil {
		c = x.enter(p)
	}
	p.cohort = c.key // The pods share one string.
	x.Census.add(p, int64(pods))
	x.namespaces[p.Pod.Namespace].add(p, int64(pods))
	x.changes.add(podChange{c, slot, pods})
	if c.slots[slot] += pods; c.slots[slot] == 0 {
		delete(c.slots, slot)
	}
	if len(c.slots) == 0 {
		x.leave(c)
	}
}

func (x *podIndex) enter(p *PodInfo) *Cohort {
	if x.cohorts == nil {
		x.cohorts, x.namespaces, x.reaching = map[string]*Cohort{}, map[string]*namespaceIndex{}, cohortSet{}
	}
	c := &Cohort{Example: p, key: p.cohort, slots: map[int32]int32{}}
	x.cohorts[c.key] = c
	ns := x.namespaces[p.Pod.Namespace]
	if ns == nil {
		ns = &namespaceIndex{all: cohortSet{}, byLabel: map[label]cohortSet{}, byTerm: map[label]cohortSet{}}
		x.namespaces[p.Pod.Namespace] = ns
	}
	ns.all[c] = struct{}{}
	ns.addTerms(c)
	if p.reachesOut() {
		x.reaching[c] = struct{}{}
	}
	for key, value := range p.Pod.Labels { //sim:unordered fills sets
		l := label{key, value}
		if ns.byLabel[l] == nil {
			ns.byLabel[l] = cohortSet{}
		}
		ns.byLabel[l][c] = struct{}{}
	}
	return c
}

func (x *podIndex) leave(c *Cohort) {
	pod := c.Example.Pod
	ns := x.namespaces[pod.Namespace]
	delete(x.cohorts, c.key)
	delete(ns.all, c)
	ns.removeTerms(c)
	delete(x.reaching, c)
	for key, value := range pod.Labels { //sim:unordered empties sets
		l := label{key, value}
		if delete(ns.byLabel[l], c); len(ns.byLabel[l]) == 0 {
			delete(ns.byLabel, l)
		}
	}
	if len(ns.all) == 0 {
		delete(x.namespaces, pod.Namespace)
	}
}

// Census counts all pods.
func (s *Snapshot) Census() Census { return s.pods.Census }

// CensusOf counts the pods of a namespace.
func (s *Snapshot) CensusOf(namespace string) Census {
	if ns := s.pods.namespaces[namespace]; ns != nil {
		return ns.Census
	}
	return Census{}
}

// Cohorts returns the number of cohorts.
func (s *Snapshot) Cohorts() int { return len(s.pods.cohorts) }

// EachCohort visits all cohorts. The order differs from run to run, so visit may only add up.
func (s *Snapshot) EachCohort(visit func(*Cohort)) {
	for _, c := range s.pods.cohorts { //sim:unordered callers only add up
		visit(c)
	}
}

// HasPodBelow reports whether any node has a pod with a lower priority.
func (s *Snapshot) HasPodBelow(priority int32) bool {
	return len(s.pods.priorities) > 0 && s.pods.priorities[0].priority < priority
}

// EachCandidate is like EachCohort for a namespace, but leaves out most cohorts that the selector does not match.
func (s *Snapshot) EachCandidate(namespace string, selector labels.Selector, visit func(*Cohort)) {
	ns := s.pods.namespaces[namespace]
	requirements, selectable := selector.Requirements()
	if ns == nil || !selectable {
		return
	}
	smallest := ns.all
	for i := range requirements {
		if l, one := requiredLabel(&requirements[i]); one && len(ns.byLabel[l]) < len(smallest) {
			smallest = ns.byLabel[l]
		}
	}
	smallest.each(visit)
}

// PodFollower helps to keep counts of pods up to date.
type PodFollower struct{ position uint64 }

// Follow visits the changes since its last call: pods is the number of a cohort's pods that a node has gained or, if negative, lost.
// It visits nothing and returns false at its first call, and if there were more than limit changes. The caller then counts anew.
func (f *PodFollower) Follow(s *Snapshot, limit int, changed func(c *Cohort, slot, pods int32)) bool {
	changes, next, complete := s.pods.changes.since(f.position)
	f.position = next
	if !complete || len(changes) > limit {
		return false
	}
	for _, c := range changes {
		changed(c.cohort, c.slot, c.pods)
	}
	return true
}
