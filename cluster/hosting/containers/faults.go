package containers

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
)

// exitKilled is the exit code of a container after SIGKILL.
const exitKilled = 137

// connect returns the way of the container's requests to the API.
func (k *realController) connect() *proxy.Connection {
	return k.runner.proxy.Connect(proxy.Container{
		Image: k.Controller, Pod: k.Pod, Process: k.process, Front: k.cluster.Front(k.process),
		Kill: func() { k.server.End(exitKilled) },
	})
}

// DisturbControllers has a fault act on real controllers, also on those that start later, until lift is called. Its Image may
// also name a real program of the control plane. Without an Image, it acts on those only if no controller is registered.
func (run *Runner) DisturbControllers(f *proxy.Fault) (lift func()) {
	f.Revision = run.cluster.Store.Revision()
	f.OfControlPlane = f.OfControlPlane || len(run.images) == 0
	sees := run.blind(f)
	release := run.proxy.Inject(f, func(d time.Duration, then func()) { run.cluster.Simulation.World().After(d, then) })
	return func() {
		release()
		sees()
	}
}

// OnControllerEvent calls f for the requests of real controllers, and for what faults do to them. f must not keep the event.
func (run *Runner) OnControllerEvent(f func(*proxy.Event)) {
	run.proxy.Observe(func(e *proxy.Event) {
		if !e.OfControlPlane {
			f(e)
		}
	})
}
