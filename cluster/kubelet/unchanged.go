package kubelet

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// syncInputs is everything that the sync of a pod depends on, if dependsOnMore does not hold. The kubelet syncs each pod about
// once a minute. If a sync had nothing to do, the next one with the same inputs has nothing to do either, and need not be computed.
// It still takes its simulated time.
type syncInputs struct {
	mirror  *corev1.Pod
	pod     *corev1.Pod
	seen    *runtime.PodStatus
	status  *statusEntry
	version uint64 // of the status
	probed  uint64
	resize  *resizeState
	network bool
}

func (w *worker) inputs() syncInputs {
	k := w.kubelet
	in := syncInputs{pod: w.pod, seen: w.seen, status: k.statuses.entries[w.uid], probed: w.probed, resize: k.resizes.states[w.uid], network: k.node.network}
	in.mirror = k.source.mirrorOf(w.pod)
	if in.status != nil {
		in.version = in.status.version
	}
	return in
}

// unchanged reports whether this sync would do nothing, as the last one. Otherwise it remembers the inputs of this one.
func (w *worker) unchanged() bool {
	now := w.inputs()
	if w.idle && now == w.synced && !w.kubelet.machine.computesAllSyncs {
		return true
	}
	w.idle, w.synced = false, now
	return false
}

// didNothing is called after a sync without actions and errors.
func (w *worker) didNothing() {
	w.idle = w.synced == w.inputs() && w.synced.resize == nil && !dependsOnMore(w.pod) && !needsMirror(w.pod, w.synced.mirror)
	w.reads = w.idle && readsObjects(w.pod)
}

// syncUnchanged is the part of a sync that does not follow from its inputs: it reads the objects that the pod refers to.
func (w *worker) syncUnchanged() {
	if w.reads {
		w.remount()
		w.kubelet.disks.expand(w)
		w.kubelet.objects.checkPullSecrets(w, false)
	}
	w.done(nil, false)
}

// dependsOnMore reports whether the status or the actions of a pod depend on the time, or on other objects.
func dependsOnMore(pod *corev1.Pod) bool {
	return pod.Spec.ActiveDeadlineSeconds != nil || pod.Spec.Resources != nil
}

// readsObjects reports whether each sync of a pod looks at other objects.
func readsObjects(pod *corev1.Pod) bool {
	if len(pod.Spec.ImagePullSecrets) > 0 {
		return true
	}
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if claim, _ := api.ClaimOf(pod, v); claim != "" || changes(v) {
			return true
		}
	}
	return false
}
