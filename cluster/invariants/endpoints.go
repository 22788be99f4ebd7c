package invariants

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// endpoints counts the EndpointSlices in which each pod is listed as ready, and checks that this ends after a pod has
// become unready.
//
// The EndpointSlice controller processes a queue with a rate limit, so the time is counted from its last write, and
// from when its controller manager last became leader. An API server may lag behind etcd. Services can request the addresses of unready pods
// (publishNotReadyAddresses). Without a selector, a Service keeps the EndpointSlices that it had. EndpointSlices written by others,
// and Endpoints, are not checked.
type endpoints struct {
	*Checker
	broken report
	paused func() bool
	shown  map[types.UID]int32
	// patience is how long the update of an EndpointSlice may take.
	patience time.Duration
	// wrote is when the controller last wrote an EndpointSlice.
	wrote sim.Time
	// outdated is when an API server was last seen to be behind, by slice that lists an unready pod.
	outdated     map[types.UID]sim.Time
	lastOutdated sim.Time
	// backsOff reports whether the controller may still be waiting after failures that a held watch has caused.
	backsOff func() bool
}

// endpointInputs are the resources that the EndpointSlice controller watches.
var endpointInputs = []*api.Resource{api.EndpointSlices, api.Pods, api.Services, api.Nodes}

func checkEndpoints(c *Checker, broken report) {
	s := c.config.ControllerManager
	e := &endpoints{Checker: c, broken: broken, shown: map[types.UID]int32{}, outdated: map[types.UID]sim.Time{}, patience: time.Minute + s.EndpointSlice.BatchPeriod}
	e.paused = c.pausedBy(c.switchedOff("endpointslice-controller", endpointController), c.unsteady(&c.managers, e.patience))
	e.backsOff = c.pausedBy(
		when(WatchHeld, func() bool {
			held, machine, d := c.managers.held, c.managers.machine, longestBackOff+e.patience
			return slices.ContainsFunc(endpointInputs, func(r *api.Resource) bool { return held.affect(machine, r, c.now, d) })
		}),
	)
	c.pausedBy(when(CacheStale, func() bool { return within(e.lastOutdated, c.now, longestBackOff) })) // For some slices; see mayWait.
	on(c, api.EndpointSlices, e.sliceChanged)
	on(c, api.Pods, e.podChanged)
}

// serves reports whether a pod may be listed as ready.
func serves(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && api.IsPodReady(pod)
}

func (e *endpoints) podChanged(old, new *corev1.Pod) {
	if old == nil || e.shown[old.UID] == 0 || !serves(old) || serves(new) {
		return
	}
	e.lookLater(old.Namespace, old.Name, old.UID)
}

func (e *endpoints) lookLater(namespace, name string, uid types.UID) {
	e.later(e.now.Add(e.patience), func() { e.look(namespace, name, uid) })
}

func (e *endpoints) look(namespace, name string, uid types.UID) {
	if e.shown[uid] == 0 {
		return
	}
	found, ok := e.config.Store.Get(api.Pods, api.Key(namespace, name))
	if ok && found.GetUID() == uid && serves(found.(*corev1.Pod)) {
		return
	}
	if e.now.Sub(e.wrote) < e.patience || e.paused() {
		e.lookLater(namespace, name, uid)
		return
	}
	again := false // Once, however many slices show the pod: else the looks would multiply.
	e.config.Store.InNamespace(api.EndpointSlices, namespace, func(o api.Object) bool {
		switch s := o.(*discoveryv1.EndpointSlice); {
		case !showsReady(s, uid) || e.publishesAll(s):
		case e.mayWait(s, api.Key(namespace, name), uid):
			again = true
		default:
			e.broken(s, "pod %s is listed as ready, but has been unready for more than %v", name, e.patience)
		}
		return true
	})
	if again {
		e.lookLater(namespace, name, uid)
	}
}

// longestBackOff is how long the controller may wait after a failure (pkg/controller/endpointslice maxSyncBackOff).
const longestBackOff = 1000 * time.Second

// mayWait reports whether the controller may not know yet, because an API server returned an old version of the pod or of the
// slice, as it does while its member of etcd is behind. Until the controller has seen its own last write, each attempt fails, and
// each failure doubles the time to the next.
func (e *endpoints) mayWait(s *discoveryv1.EndpointSlice, pod string, uid types.UID) bool {
	if e.backsOff() {
		return true
	}
	if e.config.Served == nil {
		return false
	}
	old := slices.ContainsFunc(e.config.Served(api.Pods, pod), func(o api.Object) bool { return o.GetUID() == uid && serves(o.(*corev1.Pod)) }) ||
		slices.ContainsFunc(e.config.Served(api.EndpointSlices, api.KeyOf(s)), func(o api.Object) bool { return o.GetResourceVersion() != s.ResourceVersion })
	if old {
		e.outdated[s.UID], e.lastOutdated = e.now, e.now
	}
	last, known := e.outdated[s.UID]
	return known && e.now.Sub(last) <= longestBackOff
}

// shortestBackOff is how long the controller waits after a first failure (pkg/controller/endpointslice defaultSyncBackOff).
const shortestBackOff = time.Second

// awaitCaches notes if an API server gets a write of the controller late. The back-off that follows can outlast the server's delay, so
// that mayWait would find all servers up to date.
func (e *endpoints) awaitCaches(written *discoveryv1.EndpointSlice) {
	if written == nil || e.config.Served == nil {
		return
	}
	e.later(e.now.Add(shortestBackOff), func() {
		isOlder := func(o api.Object) bool { return o.GetUID() == written.UID && o.GetGeneration() < written.Generation }
		if slices.ContainsFunc(e.config.Served(api.EndpointSlices, api.KeyOf(written)), isOlder) {
			e.outdated[written.UID], e.lastOutdated = e.now, e.now
		}
	})
}

func showsReady(s *discoveryv1.EndpointSlice, uid types.UID) bool {
	for i := range s.Endpoints {
		if readyPod(&s.Endpoints[i]) == uid {
			return true
		}
	}
	return false
}

// readyPod returns the UID of the pod if the endpoint is ready, or "".
func readyPod(e *discoveryv1.Endpoint) types.UID {
	if e.TargetRef == nil || !api.Deref(e.Conditions.Ready, true) {
		return ""
	}
	return e.TargetRef.UID
}

// publishesAll reports whether a slice may list unready pods as ready: it was written by others, its Service requests this, or
// the Service has no selector any more.
func (e *endpoints) publishesAll(s *discoveryv1.EndpointSlice) bool {
	if s.Labels[discoveryv1.LabelManagedBy] != "endpointslice-controller.k8s.io" {
		return true
	}
	service, ok := e.config.Store.Get(api.Services, api.Key(s.Namespace, s.Labels[discoveryv1.LabelServiceName]))
	return !ok || service.(*corev1.Service).Spec.PublishNotReadyAddresses || len(service.(*corev1.Service).Spec.Selector) == 0
}

// sliceChanged updates the counts. It skips endpoints that both versions have in common at the start and end of their
// lists.
func (e *endpoints) sliceChanged(old, new *discoveryv1.EndpointSlice) {
	if e.by(endpointController) {
		e.wrote = e.now
		e.awaitCaches(new)
	}
	var was, is []discoveryv1.Endpoint
	if old != nil {
		was = old.Endpoints
	}
	if new != nil {
		is = new.Endpoints
	}
	for len(was) > 0 && len(is) > 0 && readyPod(&was[0]) == readyPod(&is[0]) {
		was, is = was[1:], is[1:]
	}
	for len(was) > 0 && len(is) > 0 && readyPod(&was[len(was)-1]) == readyPod(&is[len(is)-1]) {
		was, is = was[:len(was)-1], is[:len(is)-1]
	}
	for i := range is {
		if uid := readyPod(&is[i]); uid != "" {
			if e.shown[uid]++; e.shown[uid] == 1 {
				e.check(is[i].TargetRef)
			}
		}
	}
	for i := range was {
		uid := readyPod(&was[i])
		if uid == "" {
			continue
		}
		if e.shown[uid]--; e.shown[uid] == 0 {
			delete(e.shown, uid)
		}
	}
}

// check schedules a check for a pod that is newly listed as ready, if it is already unready.
func (e *endpoints) check(ref *corev1.ObjectReference) {
	found, ok := e.config.Store.Get(api.Pods, api.Key(ref.Namespace, ref.Name))
	if !ok || found.GetUID() != ref.UID || !serves(found.(*corev1.Pod)) {
		e.lookLater(ref.Namespace, ref.Name, ref.UID)
	}
}
