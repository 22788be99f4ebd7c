package jobqueue

import (
	"math/bits"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// vacancies lets a search skip the nodes that are too full now. It is a complete binary tree whose leaves are the sorted nodes. The root
// is at 1, and the children of i are at 2i and 2i+1. Each entry has the most of each resource that is free on a node below it.
type vacancies []demand

func newVacancies(sorted []*Node) vacancies {
	v := make(vacancies, 2<<bits.Len(uint(len(sorted))))
	for i, n := range sorted {
		n.rank = i
		v.update(n)
	}
	return v
}

// update follows a change of a node's present room.
func (v vacancies) update(n *Node) {
	at := len(v)/2 + n.rank
	v[at] = n.rooms[present].vacancy()
	for at /= 2; at > 0; at /= 2 {
		for r := range quotaResources {
			v[at][r] = max(v[2*at][r], v[2*at+1][r])
		}
	}
}

// next returns the first rank, from a given one on, whose node has so much free. If there is none, the result is past the last node.
func (v vacancies) next(from int, wanted demand) int {
	leaves := len(v) / 2
	for at := leaves + from; ; {
		switch {
		case !v[at].covers(wanted):
			at++
			at >>= bits.TrailingZeros(uint(at)) // the largest subtree that begins there
			if at == 1 {
				return leaves
			}
		case at < leaves:
			at *= 2
		default:
			return at - leaves
		}
	}
}

// vacancy returns what is free. A resource that is overcommitted counts as 0, because a pod that needs none of it still fits.
func (r *room) vacancy() demand {
	free := demand{quotaOfCPU: max(r.amounts.At(framework.ColumnCPU), 0), quotaOfMemory: max(r.amounts.At(framework.ColumnMemory), 0)}
	for _, left := range r.gpus {
		free[quotaOfGPUs] += max(left, 0)
	}
	return free
}

// next returns the first index of the sorted nodes, from a given one on, at which a pod may have room. It may be past the last node.
func (all *nodes) next(from int, s *shape, h horizon) int {
	if h != present || from >= len(all.sorted) {
		return from
	}
	if all.vacancies == nil {
		all.vacancies = newVacancies(all.sorted)
	}
	return all.vacancies.next(from, demand{s.milliGPUs(), s.amounts.At(framework.ColumnCPU), s.amounts.At(framework.ColumnMemory)})
}
