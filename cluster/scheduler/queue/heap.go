package queue

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// heap is a binary heap whose items store their index. less must be a total order, so that the order of items does not
// depend on the heap's internal structure.
type heap struct {
	items []*item
	less  func(a, b *framework.QueuedPodInfo) bool
	// ordered is false until somebody asks for the first item. A scheduler that does not lead never does.
	ordered bool
}

func (h *heap) len() int { return len(h.items) }

func (h *heap) peek() *item {
	if len(h.items) == 0 {
		return nil
	}
	if !h.ordered {
		h.ordered = true
		for at := len(h.items)/2 - 1; at >= 0; at-- {
			h.down(at)
		}
	}
	return h.items[0]
}

func (h *heap) push(i *item) {
	i.index = len(h.items)
	h.items = append(h.items, i)
	h.fix(i)
}

func (h *heap) remove(i *item) {
	at, last := i.index, len(h.items)-1
	h.swap(at, last)
	h.items[last] = nil
	h.items = h.items[:last]
	if at < last {
		h.fix(h.items[at])
	}
}

// fix restores the order after an item has changed.
func (h *heap) fix(i *item) {
	if h.ordered && !h.down(i.index) {
		h.up(i.index)
	}
}

func (h *heap) up(at int) {
	for at > 0 {
		parent := (at - 1) / 2
		if !h.less(h.items[at].info, h.items[parent].info) {
			return
		}
		h.swap(at, parent)
		at = parent
	}
}

func (h *heap) down(at int) bool {
	moved := false
	for {
		child := 2*at + 1
		if child >= len(h.items) {
			return moved
		}
		if right := child + 1; right < len(h.items) && h.less(h.items[right].info, h.items[child].info) {
			child = right
		}
		if !h.less(h.items[child].info, h.items[at].info) {
			return moved
		}
		h.swap(at, child)
		at, moved = child, true
	}
}

func (h *heap) swap(a, b int) {
	h.items[a], h.items[b] = h.items[b], h.items[a]
	h.items[a].index, h.items[b].index = a, b
}
