package eviction

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
)

// Candidate is an active pod with its usage.
type Candidate struct {
	Pod *corev1.Pod
	// Stats is nil if the runtime doesn't know the pod. Such pods are evicted first.
	Stats *Stats
}

// Rank sorts pods in the order in which they are evicted for a resource: pods that use more than they request, then pods
// with a low priority, then those that use most in excess of their requests. Nobody can request process IDs, so that
// only priority and use count for them.
func Rank(pods []Candidate, s Signal, minor int) {
	r := s.Resource()
	ranked := make([]rank, len(pods))
	for i, p := range pods {
		ranked[i] = rank{Candidate: p, known: p.Stats != nil, priority: corev1helpers.PodPriority(p.Pod)}
		if !ranked[i].known {
			continue
		}
		used := p.Stats.used(r)
		ranked[i].exceeds = used > requested(p.Pod, r, minor)
		ranked[i].excess = used - requested(p.Pod, comparedWith(r), minor)
	}
	slices.SortStableFunc(ranked, func(a, b rank) int { return a.compare(&b, r) })
	for i := range ranked {
		pods[i] = ranked[i].Candidate
	}
}

// comparedWith returns the resource whose request is subtracted from the use. For inodes, upstream subtracts the request for
// disk space.
func comparedWith(r corev1.ResourceName) corev1.ResourceName {
	if r == resourceInodes {
		return corev1.ResourceEphemeralStorage
	}
	return r
}

type rank struct {
	Candidate
	known, exceeds bool
	priority       int32
	excess         int64
}

func (a *rank) compare(b *rank, r corev1.ResourceName) int {
	if r == resourcePIDs {
		return cmp.Or(cmp.Compare(a.priority, b.priority), falseFirst(a.known, b.known), cmp.Compare(b.excess, a.excess))
	}
	return cmp.Or(
		falseFirst(a.known, b.known), -falseFirst(a.exceeds, b.exceeds), cmp.Compare(a.priority, b.priority), cmp.Compare(b.excess, a.excess),
	)
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
