package cluster

import (
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/proxy"
)

type (
	// ControllerFault disturbs what registered controllers write and see.
	ControllerFault = proxy.Fault
	// ControllerAction is what a ControllerFault does.
	ControllerAction = proxy.Action
	// ControllerEvent is something that happened between a registered controller and the API.
	ControllerEvent = proxy.Event
)

// Values of ControllerAction.
const (
	KillController = proxy.Kill
	KillAfterWrite = proxy.KillAfterWrite
	LoseAnswer     = proxy.LoseAnswer
	FreezeWatch    = proxy.FreezeWatch
	DelayWatch     = proxy.DelayWatch
	MissChanges    = proxy.MissChanges
	StaleRestart   = proxy.StaleRestart
	RefuseWrite    = proxy.RefuseWrite
)

// Values of ControllerEvent.What.
const (
	RequestSent      = proxy.Sent
	WriteAnswered    = proxy.Answered
	AnswerLost       = proxy.AnswerLost
	ControllerKilled = proxy.Killed
	ChangeWithheld   = proxy.Withheld
	WatchExpired     = proxy.Expired
	ListedStale      = proxy.ListedStale
	WriteRefused     = proxy.Refused
)

// exitKilled is the exit code of a container after SIGKILL.
const exitKilled = 137

// connect returns the way of the container's requests to the API.
func (k *realController) connect() *proxy.Connection {
	return k.cluster.controllers.proxy.Connect(proxy.Container{
		Image: k.Controller, Pod: k.Pod, Process: k.process, Front: k.cluster.front(k.process), Kill: func() { k.server.End(exitKilled) },
	})
}

// DisturbControllers has a fault act on registered controllers, also on those that start later, until lift is called. Its Image may
// also name a real program of the control plane. Without an Image, it acts on those only if no controller is registered.
func (c *Cluster) DisturbControllers(f *ControllerFault) (lift func()) {
	f.Revision = c.store.Revision()
	f.OfControlPlane = f.OfControlPlane || len(c.controllers.images) == 0
	sees := blind(c, f)
	release := c.controllers.proxy.Inject(f, func(d time.Duration, then func()) { c.simulation.World().After(d, then) })
	return func() {
		release()
		sees()
	}
}

// OnControllerEvent calls f for the requests of registered controllers, and for what faults do to them. f must not keep the event.
func (c *Cluster) OnControllerEvent(f func(*ControllerEvent)) {
	c.controllers.proxy.Observe(func(e *ControllerEvent) {
		if !e.OfControlPlane {
			f(e)
		}
	})
}

// IsRoutine reports whether objects are written regardless of what a program is doing: Leases and Events.
func IsRoutine(r *api.Resource) bool { return proxy.IsRoutine(r) }

// IsRoutine reports whether the change is of a Lease or an Event, or only takes or renews a leader's lock in a ConfigMap or Endpoints.
func (c *Change) IsRoutine() bool {
	return IsRoutine(c.Resource) || proxy.IsOldLock(c.Resource, c.New) && reflect.DeepEqual(besidesLock(c.Old), besidesLock(c.New))
}

// lockContent is what an object can contain that also serves as a lock.
type lockContent struct {
	data    map[string]string
	binary  map[string][]byte
	subsets []corev1.EndpointSubset //nolint:staticcheck // Old controllers use Endpoints.
}

func besidesLock(o api.Object) lockContent {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		return lockContent{data: o.Data, binary: o.BinaryData}
	case *corev1.Endpoints: //nolint:staticcheck // As above.
		return lockContent{subsets: o.Subsets}
	}
	return lockContent{}
}

// AcceptsAnyVersion reports whether a request is a list that an API server may answer from a cache, however far behind that is.
func AcceptsAnyVersion(r *api.Request) bool { return proxy.AcceptsAnyVersion(r) }
