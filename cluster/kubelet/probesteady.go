package kubelet

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// steadyProbe is what a probe that has succeeded depends on. Most probes find all of it unchanged, and then need not look anything up. They
// still take their simulated time.
type steadyProbe struct {
	pod       *corev1.Pod
	status    *statusEntry
	version   uint64
	container runtime.Handle
}

// noteSteady is called with the result of a probe, after it has been counted.
func (n *probeWorker) noteSteady(r result) {
	k := n.kubelet
	n.steady = steadyProbe{}
	if r != success || n.onHold || k.probes.results[resultKey{n.id, n.key.kind}] != success || k.machine.computesAllSyncs {
		return
	}
	if e := k.statuses.entries[n.key.pod]; e != nil && !n.sibling.exists {
		n.steady = steadyProbe{pod: n.pod.pod, status: e, version: e.version, container: k.runtime.Handle(n.key.pod, n.id[len(podstatus.ContainerID("")):])}
	}
}

// passesAgain performs a probe that succeeds as the last one did. It returns false without any effect if something may have changed.
func (n *probeWorker) passesAgain() bool {
	if !n.isSteady() {
		n.steady = steadyProbe{}
		return false
	}
	n.kubelet.process.ChargeFunc(n.kubelet.ops.probe, 1, func() {})
	n.tally.run++
	return true
}

func (n *probeWorker) isSteady() bool {
	s := &n.steady
	return s.pod == n.pod.pod && s.status.version == s.version && !s.status.forgotten && s.container.Undisturbed(n.key.kind) && n.trip(&s.status.status) == nil
}
