package runtime

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/sim"
)

// The values of outlook.Due.What that decide when a run may end.
const (
	DueEnd       = "ends"
	DueLimit     = "reaches its memory limit"
	DueLastUsage = "reaches the last usage that its image describes"
)

// Outlook calls visit for what is scheduled for the containers of a pod.
func (r *Runtime) Outlook(uid types.UID, visit func(outlook.Due)) {
	p, now := r.pods[uid], r.shims.Monotonic()
	if p == nil {
		return
	}
	for _, n := range p.containers {
		add := func(at sim.Monotonic, what string) {
			if at != 0 {
				visit(outlook.Due{Container: n.Name, In: at.Sub(now), What: what})
			}
		}
		switch {
		case n.State == Created:
			add(n.startsAt, "starts")
		case n.State != Running:
		case n.killAt != 0:
			add(n.killAt, "is stopped")
		default:
			if n.startIsHeld() {
				add(n.server.start.endsBy, "finishes the calls of its start")
			}
			add(n.endsAt, DueEnd)
			add(n.workEndsAt(), DueEnd)
			add(n.oomAt, DueLimit)
			if settles := cmp.Or(n.described, n.image).Settles(); settles > 0 {
				add(n.started.Add(settles), DueLastUsage)
			}
		}
	}
}

// Pulling returns how long the downloads of images that are under way still take.
func (r *Runtime) Pulling() time.Duration { return max(r.pulledAt.Sub(r.shims.Monotonic()), 0) }

// PassesIn returns how long it takes until the running container's own program passes a probe, and false if it never does.
// A start that takes CPU time may take longer.
func (h Handle) PassesIn(probe Probe) (time.Duration, bool) {
	n := h.container
	if n == nil || n.State != Running || n.image.Idle || n.startIsHeld() || n.fails(probe) {
		return 0, false
	}
	if probe != Readiness && n.server != nil && n.server.failed[probe] { // A built program that is not ready may still become so.
		return 0, false
	}
	return max(n.started.Add(n.image.ReadyIn).Sub(n.runtime.shims.Monotonic()), n.startsIn()), true
}
