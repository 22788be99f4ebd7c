package watchcache

import (
	"sort"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Sizes of the ring buffer (upstream's watch_cache.go).
const (
	minCapacity = 100
	maxCapacity = 100 * 1024
	// keepFor is how long changes are kept if there is room: the interval between bookmarks plus a margin.
	keepFor = 75 * time.Second
)

// change is a change of an object. object is nil for a deletion, previous is nil for a creation.
type change struct {
	key              string
	object, previous api.Object
	gone             api.Object // previous as a DELETED event shows it; created on first use
	revision         uint64
	at               int64
	size             int32 // of object, or of previous for a deletion
	encoded          bool  // whether a watcher has already been charged for encoding the event
}

// deleted returns the object's last content with the revision of the change that deleted it or made it stop matching.
func (e *change) deleted() api.Object {
	if e.gone == nil {
		e.gone = api.ShallowCopy(e.previous)
		e.gone.SetResourceVersion(api.FormatRV(e.revision))
	}
	return e.gone
}

// history stands for upstream's ring buffer of changes. The indices start and end only grow. Memory is taken in blocks as it is needed.
type history struct {
	// blocks begins with the block of start.
	blocks     []*[blockChanges]change
	capacity   int
	start, end int
	// forgot is true if changes have been dropped since the last list.
	forgot bool
}

const blockChanges = 32

func newHistory() history { return history{capacity: minCapacity} }

func (h *history) len() int   { return h.end - h.start }
func (h *history) full() bool { return h.len() == h.capacity }

func (h *history) slot(i int) *change {
	return &h.blocks[i/blockChanges-h.start/blockChanges][i%blockChanges]
}

// append adds a change and returns its slot. The pointer is valid until the next call.
func (h *history) append(e change) *change {
	h.resize(e.at)
	if h.full() {
		h.dropOldest()
	}
	if h.end/blockChanges-h.start/blockChanges == len(h.blocks) {
		h.blocks = append(h.blocks, new([blockChanges]change))
	}
	s := h.slot(h.end)
	*s = e
	h.end++
	return s
}

// dropOldest drops a change. A block that has become empty is used again if the next change needs one.
func (h *history) dropOldest() {
	*h.slot(h.start) = change{}
	h.start++
	h.forgot = true
	if h.start%blockChanges != 0 {
		return
	}
	empty := h.blocks[0]
	h.blocks[0], h.blocks = nil, h.blocks[1:]
	if len(h.blocks)*blockChanges <= h.capacity {
		h.blocks = append(h.blocks, empty)
	}
}

// resize doubles a full buffer if its oldest change is newer than keepFor, and halves it if three quarters of the
// changes are older.
func (h *history) resize(now int64) {
	switch {
	case !h.full():
	case now-h.slot(h.start).at < int64(keepFor):
		h.capacity = min(h.capacity*2, maxCapacity)
	case now-h.slot(h.end-h.capacity/4).at > int64(keepFor):
		h.capacity = max(h.capacity/2, minCapacity)
		for h.len() > h.capacity {
			h.dropOldest()
		}
	}
}

// clear removes all changes, because a list has replaced the objects.
func (h *history) clear() { h.blocks, h.start, h.forgot = nil, h.end, false }

// after returns the index of the first change after revision.
func (h *history) after(revision uint64) int {
	return h.start + sort.Search(h.len(), func(i int) bool { return h.slot(h.start+i).revision > revision })
}
