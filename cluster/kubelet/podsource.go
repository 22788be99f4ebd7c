package kubelet

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var rejected = marks.New("kubelet: a pod does not fit on the node that the scheduler has chosen")

// informers contains the kubelet's informers: for its node and for the pods bound to it.
type informers struct {
	node, pods *client.Informer
}

// podSource receives pods from the API and from static manifests, and stores the latest version of each.
type podSource struct {
	kubelet *Kubelet
	// pods contains the kubelet's pods by UID. mirrors contains the mirror pods of static pods by full name.
	pods    map[types.UID]*corev1.Pod
	mirrors map[string]*corev1.Pod
	early   []*corev1.Pod // pods that arrived before the initial list was complete
	ready   bool
	held    []*corev1.Pod // pods that arrived while others are preempted
}

// start starts the node informer, and the pod informer when the node is known.
func (s *podSource) start(k *Kubelet) {
	*s = podSource{kubelet: k, pods: map[types.UID]*corev1.Pod{}, mirrors: map[string]*corev1.Pod{}}
	nodes := client.NewInformers(k.client)
	k.informers.node = nodes.For(api.Nodes, client.Options{FieldSelector: api.ByField("metadata.name", k.config.NodeName)})
	k.informers.node.OnEvent(client.Handler{
		Add:    func(o api.Object) { k.nodeSeen(o.(*corev1.Node)) },
		Update: func(_, o api.Object) { k.nodeSeen(o.(*corev1.Node)) },
	})
	pods := client.NewInformers(k.client)
	k.informers.pods = pods.For(api.Pods, k.podsToWatch())
	k.informers.pods.OnEvent(client.Handler{
		Add:    func(o api.Object) { s.added(o.(*corev1.Pod)) },
		Update: func(old, o api.Object) { s.updated(old.(*corev1.Pod), o.(*corev1.Pod)) },
		Delete: func(o api.Object) { s.removed(o.(*corev1.Pod)) },
	})
	nodes.Start()
	if k.continues() {
		k.inherit()
	}
	s.take(k.existingStaticPods())
	for _, static := range k.config.StaticPods {
		s.take([]*corev1.Pod{k.staticPod(static)})
	}
	k.process.Go("kubelet.start", func(t *sim.Task) {
		nodes.WaitForSync(t)
		pods.Start()
		pods.WaitForSync(t)
		s.ready = true
		early := s.early
		s.early = nil
		s.take(early)
		k.forgetInherited()
		maps.DeleteFunc(k.machine.allocations, func(uid types.UID, _ allocation) bool { return s.pods[uid] == nil })
		maps.DeleteFunc(k.machine.files, func(uid types.UID, _ *podFiles) bool { return s.pods[uid] == nil })
		k.sweep.request()
	})
}

// added handles a pod that was bound to the node.
func (s *podSource) added(pod *corev1.Pod) {
	if !s.ready {
		s.early = append(s.early, pod)
		return
	}
	s.take([]*corev1.Pod{pod})
}

// take adds pods in order of their creation, so that older pods are admitted first.
func (s *podSource) take(pods []*corev1.Pod) {
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, pod := range pods {
		if !podstatus.IsMirror(pod) {
			s.pods[pod.UID] = pod // Add all pods before admitting the first, because their resources are in use.
		}
	}
	defer s.kubelet.resizes.adopt(pods)
	for _, pod := range pods {
		switch {
		case podstatus.IsMirror(pod):
			s.mirrorChanged(pod, pod)
		case s.kubelet.inherited[pod.UID] != nil:
			s.kubelet.resume(pod)
		case s.kubelet.preemptor != "":
			s.held = append(s.held, pod)
		case s.terminating(pod), api.IsPodTerminal(pod) && !s.kubelet.bugs.admitsFinished:
			s.kubelet.update(pod, updateCreate)
		default:
			s.kubelet.admit(pod)
		}
	}
}

// waits reports whether a pod will be admitted after a preemption.
func (s *podSource) waits(uid types.UID) bool {
	return s.kubelet.preemptor == uid && s.kubelet.workers[uid] == nil || slices.ContainsFunc(s.held, func(p *corev1.Pod) bool { return p.UID == uid })
}

// admitHeld continues with the pods that arrived during a preemption, unless they have gone again.
func (s *podSource) admitHeld() {
	var pods []*corev1.Pod
	for _, pod := range s.held {
		if latest := s.pods[pod.UID]; latest != nil {
			pods = append(pods, latest)
		}
	}
	s.held = nil
	s.take(pods)
}

func (s *podSource) terminating(pod *corev1.Pod) bool {
	w := s.kubelet.workers[pod.UID]
	return pod.DeletionTimestamp != nil || w != nil && w.terminating
}

// active returns the other pods that use resources, that is, those that have not terminated and were not rejected.
func (s *podSource) active(but *corev1.Pod) []*corev1.Pod {
	var out []*corev1.Pod
	for uid, w := range s.kubelet.workers { //sim:unordered the result is only used for sums
		if pod := s.pods[uid]; uid != but.UID && !w.terminated && pod != nil && !api.IsPodTerminal(pod) {
			out = append(out, s.kubelet.resizes.demanding(pod))
		}
	}
	return out
}

// admit allocates devices to a pod and checks whether the node has room for it, in upstream's order. The pod then starts, or is
// rejected.
func (k *Kubelet) admit(pod *corev1.Pod) {
	r := k.pressure.refuse(pod)
	if r == nil {
		r = k.devices.allocate(pod)
	}
	if r != nil {
		k.reject(pod, r)
		return
	}
	allocated, _ := k.machine.allocated(pod) // It may have been admitted by a previous kubelet.
	r, missing := admit(k.ownNode(), allocated, k.source.active(allocated))
	if forbidden := forbiddenSysctl(allocated, k.config.AllowedSysctls, k.minor()); forbidden != nil {
		r, missing = forbidden, nil
	}
	if len(missing) > 0 {
		if r = k.preempt(allocated, missing, func() { k.admitted(pod.UID) }); r == nil {
			return
		}
	}
	if r != nil {
		k.devices.release(pod.UID)
		k.reject(pod, r)
		return
	}
	k.admitted(pod.UID)
}

// admitted starts a pod for which the node has room, unless it has been deleted in the meantime or the node shuts down.
func (k *Kubelet) admitted(uid types.UID) {
	pod := k.source.pods[uid]
	switch {
	case pod == nil:
		k.devices.release(uid)
		return
	case k.shuttingDown:
		k.devices.release(uid)
		k.reject(pod, shutdownRefusal)
		return
	}
	allocated, _ := k.machine.allocated(pod)
	k.machine.setAllocation(allocated)
	k.update(pod, updateCreate)
}

// reject rejects a pod. Its phase becomes Failed.
func (k *Kubelet) reject(pod *corev1.Pod, r *rejection) {
	rejected.Reach(k.process)
	self := decision.Of(pod)
	k.recordEnd(pod, r.reason, "was rejected by its node: "+strings.TrimRight(r.message, ". "),
		decision.Unready(k.self()).Decisive(), decision.Field(self, "spec.nodeName"),
		decision.ContainerField(self, "", "resources.requests"))
	k.event(pod, corev1.EventTypeWarning, r.reason, r.message)
	k.statuses.set(pod, corev1.PodStatus{
		QOSClass: podstatus.QOS(pod), Phase: corev1.PodFailed, Reason: r.reason, Message: "Pod was rejected: " + r.message,
	})
}

func (s *podSource) updated(old, pod *corev1.Pod) {
	if !s.ready {
		s.replaceEarly(pod)
		return
	}
	if podstatus.IsMirror(pod) {
		s.mirrorChanged(old, pod)
		return
	}
	if s.kubelet.bugs.missesDeletions && pod.DeletionTimestamp != nil {
		return
	}
	if old.UID != pod.UID { // The pod was deleted and recreated between two updates.
		s.removed(old)
		s.take([]*corev1.Pod{pod})
		return
	}
	s.pods[pod.UID] = pod
	s.kubelet.statuses.compare(pod.UID)
	s.kubelet.resizes.updated(old, pod)
	s.kubelet.resizes.reconciled(old, pod)
	switch {
	case s.waits(pod.UID):
	case differs(old, pod):
		s.kubelet.update(pod, updateChange)
	case s.gateChanged(pod):
		s.kubelet.update(pod, updateSync)
	}
	if w := s.kubelet.workers[pod.UID]; w != nil {
		allocated, _ := s.kubelet.machine.allocated(pod)
		w.setPod(allocated)
	}
}

func (s *podSource) replaceEarly(pod *corev1.Pod) {
	for i, p := range s.early {
		if p.UID == pod.UID {
			s.early[i] = pod
			return
		}
	}
	s.early = append(s.early, pod)
}

// gateChanged reports whether the pod's readiness must be updated because of a readiness gate.
func (s *podSource) gateChanged(pod *corev1.Pod) bool {
	if len(pod.Spec.ReadinessGates) == 0 {
		return false
	}
	is := api.PodCondition(pod, corev1.PodReady)
	ought := podstatus.Ready(pod, pod.Status.Conditions, pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses, pod.Status.Phase)
	return is != nil && (is.Status != ought.Status || is.Message != ought.Message)
}

// differs reports whether anything except the status has changed.
func differs(a, b *corev1.Pod) bool {
	return !equalTimes(a.DeletionTimestamp, b.DeletionTimestamp) || !equalInts(a.DeletionGracePeriodSeconds, b.DeletionGracePeriodSeconds) ||
		a.Generation != b.Generation || !equality.Semantic.DeepEqual(a.Labels, b.Labels) ||
		!equality.Semantic.DeepEqual(a.Annotations, b.Annotations)
}

func equalTimes(a, b *metav1.Time) bool { return a.Equal(b) }

func equalInts(a, b *int64) bool {
	return (a == nil) == (b == nil) && (a == nil || *a == *b)
}

// removed handles a pod that was deleted from the API.
func (s *podSource) removed(pod *corev1.Pod) {
	if !s.ready {
		s.early = slices.DeleteFunc(s.early, func(p *corev1.Pod) bool { return p.UID == pod.UID })
		return
	}
	if podstatus.IsMirror(pod) {
		delete(s.mirrors, fullName(pod))
		s.mirrorGone(pod)
		return
	}
	delete(s.pods, pod.UID)
	s.kubelet.resizes.forget(pod.UID)
	if w := s.kubelet.workers[pod.UID]; w != nil {
		w.removed = true
		s.kubelet.kill(w, pod)
	} else {
		s.kubelet.statuses.forget(pod.UID) // The pod was rejected, so it has no worker.
	}
	s.kubelet.sweep.request()
}

func fullName(pod *corev1.Pod) string { return pod.Name + "_" + pod.Namespace }

// formatPod returns a pod's description in messages: name_namespace(uid).
func formatPod(pod *corev1.Pod) string { return fullName(pod) + "(" + string(pod.UID) + ")" }
