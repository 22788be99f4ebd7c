package runtime

import (
	"encoding/binary"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// What is known about whether a node passes the local filters.
const (
	fitnessUnknown byte = iota
	unfit
	fit
)

// fitnesses contains that for a class of pods. Like a class, it is filled only from the second pod on.
type fitnesses struct {
	byPlace  []byte // in the snapshot's order
	snapshot *framework.Snapshot
	order    int64
	follower framework.Follower
}

// update forgets the nodes that have changed in any way.
func (k *fitnesses) update(s *framework.Snapshot) []byte {
	if k.snapshot != s || k.order != s.OrderVersion() {
		k.snapshot, k.order, k.byPlace = s, s.OrderVersion(), helper.Zeroed(k.byPlace, len(s.Nodes))
	}
	k.follower.Follow(s, func(slot int32) { k.byPlace[s.Place(slot)] = fitnessUnknown })
	return k.byPlace
}

// window is the part of a list of nodes that sift examined. Why it rejected nodes is determined only if somebody asks.
type window struct {
	slots           []int32
	start, examined int
	rejected        int
}

// sift finds the same nodes as filter, but runs local filters only for nodes that have changed, and records no reasons. It returns false
// if filter has to do the work: if a plugin has no fast variant or fails, or if the reasons are needed because no node is feasible.
func (a *Algorithm) sift(slots []int32, enough int, work *Work) bool {
	if a.statuses.Len() > 0 || len(slots) < classPays || &slots[0] != &a.run.c.Snapshot.Order[0] { // PreFilter may have named nodes.
		return false
	}
	known := a.run.fitnesses()
	if known == nil {
		return false
	}
	w := window{slots: slots, start: a.Start % len(slots)}
	a.feasible = slices.Grow(a.feasible, min(enough+1, len(slots)))
	for w.examined < len(slots) && len(a.feasible) <= enough {
		// No more nodes are taken than are missing, so the search ends at the same node as one that takes them one by one.
		found, next := len(a.feasible), (w.start+w.examined)%len(slots)
		n := min(enough+1-found, len(slots)-w.examined, len(slots)-next)
		passed, ok := a.run.sift(known[next:next+n], slots[next:next+n], a.feasible[found:found+n])
		if !ok {
			a.feasible = a.feasible[:0]
			return false
		}
		a.feasible, w.examined = a.feasible[:found+passed], w.examined+n
	}
	if len(a.feasible) == 0 {
		return false
	}
	w.rejected = w.examined - len(a.feasible)
	a.feasible, a.sifted = a.feasible[:min(enough, len(a.feasible))], w
	work.Filtered += w.examined
	return true
}

// explainSifted records the reasons that sift has left out.
func (a *Algorithm) explainSifted() {
	w := a.sifted
	a.sifted = window{}
	for i := range w.examined {
		slot := w.slots[(w.start+i)%len(w.slots)]
		if status := a.run.slot(slot); status != nil {
			a.statuses.Set(slot, status)
		}
	}
}

// fitnesses returns what is known about the nodes for the pod's class, or nil if the nodes cannot be sifted.
func (r *filterRun) fitnesses() []byte {
	f := r.f
	if f.plain || r.nominated || len(f.config.Extenders) > 0 {
		return nil
	}
	r.key = r.key[:r.objectKey]
	for i := range r.left {
		switch p := &r.left[i]; {
		case p.sieve != nil:
		case p.object != nil:
			r.key = p.object.AppendFilterClass(append(r.key, byte(p.id)), r.c.Pod.Pod)
		case p.local != nil:
			r.key = p.local.AppendLocalFilterClass(append(r.key, byte(p.id)), r.c)
		default:
			return nil
		}
	}
	known, found := f.fitnesses.Find(r.key)
	if !found {
		known.snapshot = nil
		return nil
	}
	return known.update(r.c.Snapshot)
}

// sift writes the nodes that pass all filters to into, and returns their number. It returns false if a filter fails.
func (r *filterRun) sift(known []byte, slots, into []int32) (passed int, ok bool) {
	for len(slots) > 0 {
		read, kept := keepFit(known, slots, into[passed:])
		if known, slots, passed = known[read:], slots[read:], passed+kept; len(slots) == 0 {
			break
		}
		switch status := r.locals(slots[0]); {
		case status == nil:
			known[0] = fit
		case status.IsError():
			return 0, false
		default:
			known[0] = unfit
		}
	}
	for i := range r.left {
		if sieve := r.left[i].sieve; sieve != nil {
			passed = len(sieve.Sift(r.c, into[:passed]))
		}
	}
	return passed, true
}

// keepFit copies the nodes that fit, up to the first one that is unknown. It calls nothing, so that its variables stay in registers.
//
//go:noinline
func keepFit(known []byte, slots, into []int32) (read, kept int) {
	const eightFit = 0x0101010101010101 * uint64(fit)
	for read < len(known) {
		if read+8 <= len(known) && binary.LittleEndian.Uint64(known[read:]) == eightFit {
			eight := [8]int32(slots[read:])
			*(*[8]int32)(into[kept:]) = eight
			read, kept = read+8, kept+8
			continue
		}
		for end := min(read+8, len(known)); read < end; read++ {
			if known[read] == fitnessUnknown {
				return read, kept
			}
			into[kept] = slots[read]
			kept += int(known[read] - unfit)
		}
	}
	return read, kept
}

// locals runs the filters that are no sieves.
func (r *filterRun) locals(slot int32) *framework.Status {
	status := r.objects(slot)
	for i := 0; i < len(r.left) && status == nil; i++ {
		if r.left[i].sieve == nil {
			status = r.ask(&r.left[i], slot)
		}
	}
	return status
}
