package kubelet

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// The first kubelet of a node that existed before the simulation continues the work of the real one. Unlike a restarted kubelet, it
// admits no pod again, and finds volumes mounted and statuses sent.

// continues reports whether this kubelet takes over from the real one.
func (k *Kubelet) continues() bool { return k.config.Existing != nil && k.node.newMachine }

// ownPod returns the pod that the kubelet runs for an existing one: for a mirror pod, the static pod.
func ownPod(pod *corev1.Pod) *corev1.Pod {
	if !podstatus.IsMirror(pod) {
		return pod
	}
	static := api.Shallow(pod)
	static.UID, static.ResourceVersion, static.OwnerReferences = types.UID(machineID("static/", pod.UID)), "", nil
	static.DeletionTimestamp, static.DeletionGracePeriodSeconds = nil, nil
	static.Annotations = api.Without(pod.Annotations, podstatus.AnnotationMirror)
	return static
}

// inherit puts the images and containers of an existing node into the runtime.
func (k *Kubelet) inherit() {
	e := k.config.Existing
	if e.Runtime != nil {
		e.Runtime.Resume(k.runtime)
	}
	for _, image := range e.Object.Status.Images {
		if len(image.Names) > 0 {
			k.runtime.AdoptImage(image.Names[len(image.Names)-1], image.SizeBytes) // The name with the tag follows that with the digest.
		}
	}
	k.inherited, k.machine.stuck = map[types.UID]*corev1.Pod{}, map[types.UID]bool{}
	for _, stored := range e.Pods {
		if !existing.HasStarted(stored) {
			continue
		}
		pod := ownPod(stored)
		k.inherited[pod.UID], k.source.pods[pod.UID] = stored, pod
		if !existing.IsRunning(pod) {
			k.machine.stuck[pod.UID] = true
		}
		for _, disk := range e.Disks[pod.UID] { //sim:unordered adds to a set
			k.disks.use(disk, pod.UID)
		}
		k.devices.allocate(pod) // If the node no longer has the devices, the pod runs without them.
		k.inheritContainers(pod, existing.Records(stored))
	}
	clear(k.source.pods) // They come from the API.
	k.node.imagesChanged()
}

func (k *Kubelet) inheritContainers(pod *corev1.Pod, was *runtime.PodStatus) {
	if len(was.Sandboxes) == 0 {
		return
	}
	w := &worker{kubelet: k, uid: pod.UID, pod: pod}
	specs := make([]runtime.Container, len(was.Containers))
	for i := range was.Containers {
		c := w.spec(was.Containers[i].Name)
		if c == nil {
			c = ephemeral(pod, i-len(pod.Spec.InitContainers)-len(pod.Spec.Containers))
		}
		specs[i] = w.describe(c, was.Sandboxes[0].ID, was.Containers[i].RestartCount)
	}
	k.runtime.Adopt(w.sandbox(0), was, specs)
}

// resume creates the worker of an inherited pod. Its next sync is due at some time within the period.
func (k *Kubelet) resume(pod *corev1.Pod) {
	was := k.inherited[pod.UID]
	delete(k.inherited, pod.UID)
	k.machine.setAllocation(pod)
	w := k.newWorker(pod)
	w.pod, w.keepsFiles = pod, k.config.KeepsExistingFiles
	w.volumes = volumes{mounted: true, attempts: make(map[string]*mountAttempt, len(pod.Spec.Volumes))}
	attempts, disks := make([]mountAttempt, len(pod.Spec.Volumes)), k.config.Existing.Disks[pod.UID]
	for i := range attempts {
		name := pod.Spec.Volumes[i].Name
		attempts[i] = mountAttempt{done: true, disk: disks[name]}
		w.volumes.attempts[name] = &attempts[i]
	}
	if !k.machine.stuck[pod.UID] {
		k.statuses.entries[pod.UID] = &statusEntry{uid: pod.UID, namespace: pod.Namespace, name: pod.Name, status: was.Status, version: 1, sent: 1, to: was.UID}
		k.probes.resume(w, &was.Status)
	}
	if pod.DeletionTimestamp != nil || api.IsPodTerminal(pod) {
		k.update(pod, updateCreate)
		return
	}
	if pod.ResourceVersion != was.ResourceVersion {
		k.statuses.compare(pod.UID)
	}
	w.requeue(resyncWait, k.process.Draw(w.key("first sync")).Within(k.settings.SyncFrequency))
	if w.keepsFiles && !k.machine.stuck[pod.UID] && pod.ResourceVersion == was.ResourceVersion && api.IsPodReady(was) {
		w.synced = w.inputs()
		w.didNothing()
		w.restIfIdle()
	}
}

// resume starts the probes of a running pod, all of which have succeeded so far.
func (p *prober) resume(w *worker, status *corev1.PodStatus) {
	p.add(w)
	for _, list := range [][]corev1.ContainerStatus{status.InitContainerStatuses, status.ContainerStatuses} {
		for i := range list {
			for _, kind := range []runtime.Probe{runtime.Startup, runtime.Readiness, runtime.Liveness} {
				if n := p.workers[probeKey{w.uid, list[i].Name, kind}]; n != nil {
					n.id, n.onHold = list[i].ContainerID, kind == runtime.Startup
					p.results[resultKey{n.id, kind}] = success
					n.restFromTheStart(&list[i])
				}
			}
		}
	}
}

// forgetInherited releases the disks of inherited pods that were deleted before the kubelet listed its pods.
func (k *Kubelet) forgetInherited() {
	for _, uid := range sortedUIDs(k.inherited) {
		k.disks.release(uid)
	}
	k.inherited = nil
}

// existingStaticPods returns the static pods of an existing node.
func (k *Kubelet) existingStaticPods() (pods []*corev1.Pod) {
	if k.config.Existing == nil {
		return nil
	}
	for _, pod := range k.config.Existing.Pods {
		if podstatus.IsMirror(pod) {
			pods = append(pods, ownPod(pod))
		}
	}
	return pods
}

// keepConditions keeps the problems that an existing node had: nothing says when they would end.
func (f *facts) keepConditions(e *existing.Node) {
	if e == nil {
		return
	}
	f.memoryPressure = f.memoryPressure || e.Condition(corev1.NodeMemoryPressure) == corev1.ConditionTrue
	f.diskPressure = f.diskPressure || e.Condition(corev1.NodeDiskPressure) == corev1.ConditionTrue
	f.pidPressure = f.pidPressure || e.Condition(corev1.NodePIDPressure) == corev1.ConditionTrue
	if len(e.Object.Status.Addresses) > 0 {
		f.addresses = e.Object.Status.Addresses
	}
}

// existingComplaint returns why an existing node was not ready, or "".
func (k *Kubelet) existingComplaint() string {
	if e := k.config.Existing; e != nil && e.Condition(corev1.NodeReady) == corev1.ConditionFalse {
		return cmp.Or(api.NodeCondition(e.Object, corev1.NodeReady).Message, "the node was not ready when the cluster was read")
	}
	return ""
}

// likeInfo returns the description of a machine with the software of another node.
func likeInfo(own corev1.NodeSystemInfo, like *existing.Node, same bool) corev1.NodeSystemInfo {
	if like == nil {
		return own
	}
	info, labels := like.Object.Status.NodeInfo, like.Object.Labels
	if !same {
		info.MachineID, info.SystemUUID, info.BootID = own.MachineID, own.SystemUUID, own.BootID
	}
	info.OperatingSystem = cmp.Or(info.OperatingSystem, labels[corev1.LabelOSStable], own.OperatingSystem)
	info.Architecture = cmp.Or(info.Architecture, labels[corev1.LabelArchStable], own.Architecture)
	info.KubeletVersion = cmp.Or(info.KubeletVersion, own.KubeletVersion)
	return info
}

// Synced reports whether the kubelet runs and has listed its pods.
func (n *Node) Synced() bool { return n.Kubelet() != nil && n.current.source.ready }
