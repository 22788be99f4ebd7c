package kubelet

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Outlook implements outlook.Component for the node as a whole.
func (n *Node) Outlook(visit func(outlook.Due)) {
	k := n.Kubelet()
	if k == nil || n.Process.Paused() {
		return
	}
	if at, waits := k.pressure.manager.GraceEnds(); waits {
		name := n.Machine.Name()
		visit(outlook.Due{In: at.Sub(k.now()), Resource: api.Nodes, Key: name, What: "node " + name + " evicts pods for a soft threshold"})
	}
}

// PodOutlook calls visit for what the kubelet and the runtime have scheduled for a pod. Periodic work that changes nothing, and retries
// after a failure, are left out.
func (n *Node) PodOutlook(uid types.UID, visit func(outlook.Due)) {
	if !n.Machine.Up() || n.Machine.Paused() {
		return
	}
	n.Runtime.Outlook(uid, visit)
	k := n.Kubelet()
	if k == nil || n.Process.Paused() || k.workers[uid] == nil {
		return
	}
	w := k.workers[uid]
	if wait := n.Runtime.Pulling(); wait > 0 && w.working {
		visit(outlook.Due{Container: w.pod.Spec.Containers[0].Name, In: wait, What: "gets its image"})
	}
	if h := w.hook; h != nil && h.done != nil {
		visit(outlook.Due{Container: h.container.Name, In: h.ends.Sub(k.now()), What: "finishes a lifecycle hook"})
	}
	for _, list := range [][]corev1.Container{w.pod.Spec.InitContainers, w.pod.Spec.Containers} {
		for i := range list {
			for _, kind := range []runtime.Probe{runtime.Startup, runtime.Readiness, runtime.Liveness} {
				if p := k.probes.workers[probeKey{uid, list[i].Name, kind}]; p != nil {
					p.outlook(visit)
				}
			}
		}
	}
}

// outlook reports when the probe's result will have changed. It reports nothing if the result already matches what the container answers.
func (n *probeWorker) outlook(visit func(outlook.Due)) {
	k := n.kubelet
	status, known := k.statuses.get(n.key.pod)
	if !known {
		return
	}
	c := containerStatus(status, n.key.container)
	if c == nil || c.State.Running == nil || api.Deref(c.Started, false) == (n.key.kind == runtime.Startup) {
		return
	}
	n.outlookOfNeeds(c, visit)
	passesIn, passes := n.handle(c.ContainerID).PassesIn(n.key.kind)
	tries := n.spec.FailureThreshold
	switch {
	case n.key.kind == runtime.Liveness && passes && passesIn == 0, n.key.kind == runtime.Readiness && (c.Ready || !passes):
		return
	case n.key.kind != runtime.Liveness && passes:
		tries = n.spec.SuccessThreshold
	default:
		passesIn = 0
	}
	age := k.process.Wall().Time().Sub(c.State.Running.StartedAt.Time)
	first := time.Duration(n.spec.InitialDelaySeconds)*time.Second - age
	if passesIn > 0 || n.lags() || n.key.kind == runtime.Liveness && !n.onHold && n.unresolvedPort() == nil {
		first = max(first, passesIn)
	}
	visit(outlook.Due{Container: c.Name, In: first + time.Duration(tries)*n.period(), What: "passes or fails its probes"})
}

// lags reports whether the container has begun to pass the probe, which has not run often enough since then to change its result.
func (n *probeWorker) lags() bool {
	if n.tally.last == success {
		return n.tally.run < n.spec.SuccessThreshold
	}
	return n.refused && n.kubelet.runtime.Answers(n.key.pod, n.runtimeID(), n.key.kind)
}

// handle finds a container by its ID in the format of the API.
func (n *probeWorker) handle(id string) runtime.Handle {
	return n.kubelet.runtime.Handle(n.key.pod, strings.TrimPrefix(id, podstatus.ContainerID("")))
}
