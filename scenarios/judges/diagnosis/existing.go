package diagnosis

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// The status of a workload is what its controller saw last. What exists may be less, if the controller sees no more.

// count adds a pod to those of the workloads that control it.
func (d *diagnosis) count(pod *corev1.Pod) {
	if pod.DeletionTimestamp != nil || api.IsPodTerminal(pod) {
		return
	}
	for owner := health.ControllerOf(d.store, pod); owner != nil; owner = health.ControllerOf(d.store, owner) {
		d.pods[owner.GetUID()]++
	}
}

// missingPods says that fewer pods exist than a workload wants, although its status looks well, or "". A Deployment speaks for its
// ReplicaSets.
func (d *diagnosis) missingPods(o api.Object) string {
	want, keepsPods := api.ReplicasOf(o)
	if set, ok := o.(*appsv1.DaemonSet); ok {
		want.Desired, keepsPods = set.Status.DesiredNumberScheduled, true
	}
	if b := d.tracker.Baseline; keepsPods && b.Short(o.GetUID()) {
		want.Desired = b.Required(o.GetUID(), want.Desired)
	}
	exist := d.pods[o.GetUID()]
	if !keepsPods || exist >= want.Desired || health.OwnerOf(d.store, o).Object != o {
		return ""
	}
	return fmt.Sprintf("only %d of %d pods exist, which its status does not show", exist, want.Desired)
}
