package runtime

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

// The names of the runtime's waits in critical paths.
var (
	sandboxNetwork = sim.AssumedWait("setting up the pod's network", "")
	nodeNetwork    = sim.AssumedWait("the start of the node's network", "")
	registryWait   = sim.AssumedWait("the registry's answer to each pull", "").In(metrics.BeforeStarting)
	pullDelayWait  = sim.GivenWait("a slow registry", "").In(metrics.BeforeStarting)
	downloadWait   = sim.AssumedWait("downloading images", "images.*.size").In(metrics.BeforeStarting)
	sharedPullWait = sim.AssumedWait("another pull of the same image", "images.*.size").In(metrics.BeforeStarting)
	graceWait      = sim.TimerWait("the grace period of a pod", "terminationGracePeriodSeconds")
	listenWait     = sim.GivenWait("the start of the application", "images.*.readyAfter")
	workWait       = sim.GivenWait("the work of containers", "images.*.cpuTime").In(metrics.BeforeStarting)
	limitedWork    = sim.TimerWait("throttling by a CPU limit", "resources.limits.cpu").In(metrics.BeforeStarting)
	crowdedWork    = sim.GivenWait("sharing the CPU with busy neighbours", "resources.requests.cpu").In(metrics.BeforeStarting)
	faultyWork     = sim.FaultWait("a fault that slows containers")
	memoryWait     = sim.GivenWait("memory filling up", "images.*.usage")

	startWait = imageTime("the start of containers", "images.*.startup", "")
	runWait   = imageTime("containers running until they exit", "images.*.runFor", metrics.BeforeStarting)
	stopWait  = imageTime("containers stopping", "images.*.termination", "")
)

// imageWait names a time that the description of an image can give, and that is otherwise assumed.
type imageWait struct{ given, assumed *sim.Wait }

func imageTime(name, field string, class sim.WaitClass) imageWait {
	return imageWait{sim.GivenWait(name, field).In(class), sim.AssumedWait(name, field).In(class)}
}

// of returns the wait for the value of the image's field.
func (w imageWait) of(described time.Duration) *sim.Wait {
	if described == 0 {
		return w.assumed
	}
	return w.given
}

// StartOf returns for how long a container has run, and for how long it has accepted connections as its image describes.
func (r *Runtime) StartOf(uid types.UID, id string) (age, listening time.Duration) {
	n := r.find(uid, id)
	if n == nil {
		return 0, 0
	}
	age = r.shims.Monotonic().Sub(n.started)
	if n.startedByWork() {
		return age, r.shims.Monotonic().Sub(n.work.started)
	}
	return age, age - n.image.ReadyIn
}

// startedByWork reports whether the work of the start has ended after the image's readyAfter.
func (n *container) startedByWork() bool {
	return n.work != nil && n.work.started != 0 && n.work.started.Sub(n.started) > n.image.ReadyIn
}

// UntilListening extends the path of a container's start until the container has accepted connections.
func (r *Runtime) UntilListening(path sim.Path, uid types.UID, id string) sim.Path {
	n := r.find(uid, id)
	if n == nil {
		return path
	}
	_, listening := r.StartOf(uid, id)
	if n.startedByWork() {
		return n.untilWorked(path, n.image.Work.Start, listening)
	}
	return r.shims.Extend(path, n.about(listenWait), listening)
}

// untilWorked extends a path by work that has ended some time ago. What has slowed the work gets only the time that it has added.
func (n *container) untilWorked(path sim.Path, cpu, ago time.Duration) sim.Path {
	p := n.runtime.shims
	milli := min(float64(max(n.work.left.Threads, 1)*core), n.runtime.cpuMilli())
	lost := p.Monotonic().Sub(n.started) - ago - time.Duration(float64(cpu)*core/milli)
	path = p.Extend(path, n.about(workWait), ago+max(lost, 0))
	return p.Extend(path, n.about(n.work.wait), ago)
}

// about returns a wait that is for the container's pod.
func (n *container) about(w *sim.Wait) *sim.Wait {
	if pod := n.runtime.pods[n.uid]; pod != nil {
		return n.runtime.shims.About(w, "pod", pod.key)
	}
	return w
}
