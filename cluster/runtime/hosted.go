package runtime

import (
	"slices"

	"github.com/fauxkube/fauxkube/sim/host"
)

// The programs of the control plane start with their machine, before there is a kubelet to run their static pods. From then on, they
// end and start with their containers: a failed liveness probe kills etcd, and it stays down during the back-off.

// hosted returns the process that stands for the program in a container, or nil.
func (r *Runtime) hosted(n *container) *host.Process {
	if p := r.pods[n.uid]; p != nil && slices.Contains(r.config.Hosted, p.key) {
		return r.machine.Process(n.Name)
	}
	return nil
}

func (r *Runtime) endHosted(n *container) {
	if p := r.hosted(n); p != nil && p.IsUp() {
		r.ended = append(r.ended, p)
		p.Kill()
	}
}

// startHosted starts a process that has ended with its container. One that a fault has killed stays down.
func (r *Runtime) startHosted(n *container) {
	if i := slices.Index(r.ended, r.hosted(n)); i >= 0 {
		p := r.ended[i]
		r.ended = slices.Delete(r.ended, i, i+1)
		p.Start()
	}
}
