package hunt

import (
	"slices"
	"time"
)

// This file aims faults at single states of the objects that a controller watches. Such a state may last for milliseconds.

// change is one of a watched object.
type change struct {
	at  time.Duration
	key string
	// edits says that the object has got another spec, and deletes that it is terminating or gone.
	edits, deletes bool
}

// staleStates returns windows from the state in which a cache stops to the restart that meets it. First come the states in which the
// controller has deleted something, since it may do that again to a successor. Then come those after deletions, and then all others.
func (c *controllers) staleStates() (beforeDeletions, others []window) {
	var likely, possible, afterDeletions, rest [][]window
	for _, write := range c.inOrderOfNovelty() {
		for _, w := range c.watched {
			switch {
			case !write.deletes() || w.image != write.image:
			case w.custom || w.resource == write.resource:
				likely = append(likely, w.staleFrom(write.sent))
			default:
				possible = append(possible, w.staleFrom(write.sent))
			}
		}
	}
	for _, w := range c.watched {
		var early, late []window
		for i := 1; i < len(w.changes); i++ {
			from, to := w.changes[i-1], w.changes[i]
			switch windows := w.staleFrom((from.at + to.at) / 2); {
			case to.at == from.at || to.at-from.at > burstGap || len(windows) == 0: // The windows around bursts have the states between them.
			case from.deletes:
				early = append(early, windows[0])
			default:
				late = append(late, windows[0])
			}
		}
		afterDeletions, rest = append(afterDeletions, fromBothEnds(early)), append(rest, fromBothEnds(late))
	}
	return interleave(likely...), slices.Concat(interleave(interleave(possible...), interleave(afterDeletions...)), interleave(rest...))
}

// staleFrom returns the windows from a time to the end of the next burst but one, and of the next.
func (w *watched) staleFrom(at time.Duration) (all []window) {
	at = at.Truncate(time.Microsecond)
	for _, b := range w.bursts {
		if at >= 0 && b.to > at && b.to-at <= longestAimed && len(all) < 2 {
			all = append(all, window{w.controllerResource, span{at, at + (b.to - at + afterChanges).Truncate(second)}})
		}
	}
	slices.Reverse(all)
	return all
}

// overwrittenSpecs returns the windows around two edits of an object in a row. A controller that misses them never sees the first spec.
func (c *controllers) overwrittenSpecs() []window {
	var lists [][]window
	for _, w := range c.watched {
		var list []window
		edited := map[string]time.Duration{}
		for _, next := range w.changes {
			if !next.edits {
				continue
			}
			if first, ok := edited[next.key]; ok && next.at-first <= longestAimed && !slices.Contains(list, w.around(first, next.at)) {
				list = append(list, w.around(first, next.at))
			}
			edited[next.key] = next.at
		}
		lists = append(lists, fromBothEnds(list))
	}
	return interleave(lists...)
}

func (w *watched) around(from, to time.Duration) window {
	return window{w.controllerResource, span{max(from-beforeChanges, 0).Truncate(second), (to + afterChanges).Truncate(second)}}
}
