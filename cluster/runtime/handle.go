package runtime

import "k8s.io/apimachinery/pkg/types"

// Handle refers to a container, for callers that ask about it often. The zero value refers to none.
type Handle struct{ container *container }

// Handle returns the handle of a container.
func (r *Runtime) Handle(uid types.UID, id string) Handle { return Handle{r.find(uid, id)} }

// Undisturbed reports whether the container passes a probe at once, and whether that follows from its image alone: it has no program, no
// application and no clients, and no fault applies.
func (h Handle) Undisturbed(probe Probe) bool {
	n := h.container
	return n != nil && n.program == nil && n.server == nil && len(n.runtime.faults) == 0 && n.listens() && !n.image.fails(probe)
}
