package kubelet

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Intervals between attempts to allocate pending resizes (pkg/kubelet/allocation): the first one after the start, and
// the others after the last attempt.
const (
	firstResizeRetry = 30 * time.Second
	resizeRetry      = 3 * time.Minute
)

// resizer changes the resources of running pods. It first allocates them on the node, or defers the resize until there is
// room. A sync of the pod then updates its containers.
type resizer struct {
	kubelet *Kubelet
	// pending contains the pods whose resize is not allocated, in the order of the next attempt.
	pending []types.UID
	states  map[types.UID]*resizeState
	retried sim.Monotonic // when the last attempt was made, from which the next is counted
	period  time.Duration
	timer   sim.Timer
}

// resizeState is the state of a pod's resize.
type resizeState struct {
	// pending and inProgress are the conditions PodResizePending and PodResizeInProgress, or nil.
	pending, inProgress *corev1.PodCondition
	// reevaluate means that the node still lacks room, although the scheduler has found that it does not.
	reevaluate bool
}

func newResizer(k *Kubelet) resizer {
	return resizer{kubelet: k, states: map[types.UID]*resizeState{}, retried: k.started, period: firstResizeRetry}
}

// adopt continues the resizes that a previous kubelet has begun.
func (r *resizer) adopt(pods []*corev1.Pod) {
	found := false
	for _, pod := range pods {
		for _, c := range pod.Status.Conditions {
			switch c.Type {
			case corev1.PodResizePending:
				r.state(pod.UID).pending = new(c)
			case corev1.PodResizeInProgress:
				r.state(pod.UID).inProgress = new(c)
			}
		}
		if _, differs := r.kubelet.machine.allocated(pod); differs && r.kubelet.workers[pod.UID] != nil {
			r.push(pod.UID)
			found = true
		}
	}
	if found {
		r.retry()
	}
}

func (r *resizer) state(uid types.UID) *resizeState {
	s := r.states[uid]
	if s == nil {
		s = &resizeState{}
		r.kubelet.workers[uid].wakeAll()
		r.states[uid] = s
	}
	return s
}

// conditions returns the pod's resize conditions.
func (r *resizer) conditions(uid types.UID) []corev1.PodCondition {
	var out []corev1.PodCondition
	if s := r.states[uid]; s != nil {
		for _, c := range []*corev1.PodCondition{s.pending, s.inProgress} {
			if c != nil {
				out = append(out, *c)
			}
		}
	}
	return out
}

// updated handles a new version of a pod whose spec may ask for other resources.
func (r *resizer) updated(old, pod *corev1.Pod) {
	if sameList(old.Spec.Containers, pod.Spec.Containers) && sameList(old.Spec.InitContainers, pod.Spec.InitContainers) && old.Spec.Resources == pod.Spec.Resources ||
		!asksForOthers(old, pod) {
		return
	}
	if _, differs := r.kubelet.machine.allocated(pod); differs {
		r.push(pod.UID)
		r.retry()
	} else if s := r.states[pod.UID]; s != nil {
		s.pending = nil // The resize has been reverted.
	}
}

func asksForOthers(old, pod *corev1.Pod) bool {
	other := func(a, b []corev1.Container) bool {
		return !slices.EqualFunc(a, b, func(a, b corev1.Container) bool { return sameCompute(&a.Resources, &b.Resources) })
	}
	return other(old.Spec.Containers, pod.Spec.Containers) || other(old.Spec.InitContainers, pod.Spec.InitContainers) ||
		!sameCompute(old.Spec.Resources, pod.Spec.Resources)
}

// schedulerPreempts reports whether making room for a resize is the scheduler's job.
func (r *resizer) schedulerPreempts() bool {
	return api.Enabled(r.kubelet.config.Gates, "InPlacePodVerticalScalingSchedulerPreemption")
}

// dropsEvaluation reports whether the pod has a condition of the scheduler that is outdated. Without it, the scheduler evaluates a
// deferred resize again.
func (r *resizer) dropsEvaluation(pod *corev1.Pod) bool {
	if !slices.ContainsFunc(pod.Status.Conditions, podstatus.IsResizeEvaluation) || !r.schedulerPreempts() {
		return false
	}
	s := r.states[pod.UID]
	return s == nil || s.pending == nil || s.reevaluate
}

// reconciled retries pending resizes if a pod has terminated, or if its containers have shrunk.
func (r *resizer) reconciled(old, pod *corev1.Pod) {
	if s := r.states[pod.UID]; s != nil && !slices.ContainsFunc(pod.Status.Conditions, podstatus.IsResizeEvaluation) {
		s.reevaluate = false
	}
	if len(r.pending) == 0 {
		return
	}
	ended := api.IsPodTerminal(pod) && !api.IsPodTerminal(old)
	if ended || less(r.used(pod), r.used(old)) {
		r.retry()
	}
}

// withStatus makes functions of requests consider what the status says of a pod that is being resized.
var withStatus = resource.PodResourcesOptions{UseStatusResources: true, InPlacePodLevelResourcesVerticalScalingEnabled: true}

// used returns the requests that count for a pod on its node: the larger of those allocated and those of its containers.
func (r *resizer) used(pod *corev1.Pod) corev1.ResourceList {
	pod, _ = r.kubelet.machine.allocated(pod)
	return resource.PodRequests(pod, withStatus)
}

// demanding returns the pod with the resources that count for it on its node. The kubelet's conditions tell demandOf to
// look at the status, which has the resources of containers that still have to shrink.
func (r *resizer) demanding(pod *corev1.Pod) *corev1.Pod {
	pod, _ = r.kubelet.machine.allocated(pod)
	if conditions := r.conditions(pod.UID); len(conditions) > 0 {
		pod = api.Shallow(pod)
		pod.Status.Conditions = conditions
	}
	return pod
}

// less reports whether a contains less CPU or memory than b.
func less(a, b corev1.ResourceList) bool {
	return a.Cpu().Cmp(*b.Cpu()) < 0 || a.Memory().Cmp(*b.Memory()) < 0
}

// push adds a pod to the pending ones. First come those that do not ask for more, then those with the highest priority,
// then those that may preempt others, then Guaranteed pods, then those that have waited longest.
func (r *resizer) push(uid types.UID) {
	if slices.Contains(r.pending, uid) {
		return
	}
	r.pending = append(r.pending, uid)
	r.pending = slices.DeleteFunc(r.pending, func(uid types.UID) bool { return r.kubelet.source.pods[uid] == nil })
	slices.SortStableFunc(r.pending, func(a, b types.UID) int {
		x, y := r.rank(a), r.rank(b)
		return slices.Compare(x[:], y[:])
	})
}

// rank returns the position of a pending pod: the lowest is first.
func (r *resizer) rank(uid types.UID) (rank [5]int64) {
	pod := r.kubelet.source.pods[uid]
	allocated, _ := r.kubelet.machine.allocated(pod)
	if less(resource.PodRequests(allocated, resource.PodResourcesOptions{}), resource.PodRequests(pod, resource.PodResourcesOptions{})) {
		rank[0] = 1
	}
	if p := pod.Spec.Priority; p != nil {
		rank[1] = -int64(*p)
	}
	if r.schedulerPreempts() && api.Deref(pod.Spec.PreemptionPolicy, "") == corev1.PreemptNever {
		rank[2] = 1
	}
	if podstatus.QOS(pod) != corev1.PodQOSGuaranteed {
		rank[3] = 1
	}
	rank[4] = 1 << 62 // It is not deferred yet.
	if s := r.states[uid]; s != nil && s.pending != nil {
		rank[4] = s.pending.LastTransitionTime.UnixNano()
	}
	return rank
}

// retry tries to allocate all pending resizes.
func (r *resizer) retry() {
	k := r.kubelet
	if k.preemptor != "" {
		return // The end of the preemption calls retry again.
	}
	r.retried, r.period = k.now(), resizeRetry
	if !k.source.ready {
		r.period = firstResizeRetry
		r.schedule()
		return
	}
	var left []types.UID
	for _, uid := range r.pending {
		pod := k.source.pods[uid]
		if pod == nil {
			continue
		}
		if k.preemptor != "" { // for one of the previous pods
			left = append(left, uid)
			continue
		}
		before := r.conditions(uid)
		allocated := r.allocate(pod)
		if _, differs := k.machine.allocated(pod); differs {
			left = append(left, uid)
		}
		if allocated || !slices.Equal(before, r.conditions(uid)) {
			k.update(pod, updateSync)
		}
	}
	r.pending = left
	r.schedule()
}

// schedule plans the next periodic attempt if resizes are pending.
func (r *resizer) schedule() {
	k := r.kubelet
	k.process.Cancel(r.timer)
	if len(r.pending) > 0 {
		r.timer = k.process.After(r.period-k.now().Sub(r.retried)%r.period, r.retry)
	}
}

// allocate allocates the resources that a pod's spec asks for. If the node refuses them, as it would refuse a new pod, the resize is
// deferred. The reason Infeasible does not occur: it requires swap, or a static policy of the CPU or memory manager.
func (r *resizer) allocate(pod *corev1.Pod) bool {
	k, s := r.kubelet, r.state(pod.UID)
	if _, differs := k.machine.allocated(pod); !differs {
		s.pending = nil
		return false
	}
	refused, waits := r.refuse(pod)
	if waits {
		return false
	}
	if refused != nil {
		before := s.pending
		s.pending = r.condition(corev1.PodResizePending, before, corev1.PodReasonDeferred, refused.message, pod.Generation)
		if before == nil || before.Reason != s.pending.Reason || before.ObservedGeneration != s.pending.ObservedGeneration {
			k.event(pod, corev1.EventTypeWarning, "ResizeDeferred", resizeMessage("Pod resize Deferred", pod, pod.Generation, refused.message))
		}
		if strings.HasPrefix(refused.reason, "OutOf") && slices.ContainsFunc(pod.Status.Conditions, podstatus.IsResizeEvaluation) {
			s.reevaluate = true
			k.statuses.compare(pod.UID)
		}
		return false
	}
	k.machine.setAllocation(pod)
	s.pending = nil
	s.inProgress = r.condition(corev1.PodResizeInProgress, nil, "", "", pod.Generation)
	k.event(pod, corev1.EventTypeNormal, "ResizeStarted", resizeMessage("Pod resize started", pod, pod.Generation, ""))
	return true
}

// refuse makes the checks that a new pod must pass. waits means that other pods are terminated first, because the pod is critical.
func (r *resizer) refuse(pod *corev1.Pod) (refused *rejection, waits bool) {
	k := r.kubelet
	if refused = k.pressure.refuse(pod); refused != nil {
		return refused, false
	}
	refused, missing := admit(k.ownNode(), pod, k.source.active(pod))
	if len(missing) > 0 && r.schedulerPreempts() {
		return missing[0].why, false
	}
	if len(missing) > 0 {
		refused = k.preempt(pod, missing, func() {})
		return refused, refused == nil
	}
	if refused == nil && k.shuttingDown {
		refused = shutdownRefusal
	}
	return refused, false
}

func (r *resizer) condition(t corev1.PodConditionType, was *corev1.PodCondition, reason, message string, generation int64) *corev1.PodCondition {
	now := r.kubelet.wall()
	c := &corev1.PodCondition{
		Type: t, Status: corev1.ConditionTrue, LastProbeTime: now, LastTransitionTime: now,
		ObservedGeneration: generation, Reason: reason, Message: message,
	}
	if was != nil && was.Reason == reason {
		c.LastTransitionTime = was.LastTransitionTime
	}
	return c
}

// observe updates the condition PodResizeInProgress at the beginning of a sync.
func (r *resizer) observe(w *worker) {
	s := r.states[w.uid]
	switch {
	case r.unfinished(w):
		r.progress(w, "", "")
	case s != nil && s.inProgress != nil:
		generation := s.inProgress.ObservedGeneration
		s.inProgress = nil
		r.kubelet.event(w.pod, corev1.EventTypeNormal, "ResizeCompleted", resizeMessage("Pod resize completed", w.pod, generation, ""))
	}
}

// progress sets the condition PodResizeInProgress. An existing one keeps its generation, and its reason unless there is
// a new one. It reports whether the reason or message has changed.
func (r *resizer) progress(w *worker, reason, message string) bool {
	s := r.state(w.uid)
	was, generation := s.inProgress, w.pod.Generation
	if was != nil {
		generation = was.ObservedGeneration
		if reason == "" {
			reason, message = was.Reason, was.Message
		}
	}
	s.inProgress = r.condition(corev1.PodResizeInProgress, was, reason, message, generation)
	return was == nil || was.Reason != reason || was.Message != message
}

// unfinished reports whether a running container, or the pod's cgroup, does not have its allocated resources yet.
func (r *resizer) unfinished(w *worker) bool {
	outdated := func(c *corev1.Container) bool {
		s := w.seen.Container(c.Name)
		return s != nil && s.State == runtime.Running && s.Resources != nil && !sameCompute(s.Resources, effectiveResources(w.pod, c))
	}
	for i := range w.pod.Spec.Containers {
		if outdated(&w.pod.Spec.Containers[i]) {
			return true
		}
	}
	for i := range w.pod.Spec.InitContainers {
		if c := &w.pod.Spec.InitContainers[i]; api.IsSidecar(c) && outdated(c) {
			return true
		}
	}
	return r.kubelet.machine.cgroupOutdated(w.pod)
}

// failed reports an error of a resize in the pod's status.
func (r *resizer) failed(w *worker, message string) {
	if r.progress(w, corev1.PodReasonError, message) {
		generation := r.state(w.uid).inProgress.ObservedGeneration
		r.kubelet.event(w.pod, corev1.EventTypeWarning, "ResizeError", resizeMessage("Pod resize error", w.pod, generation, message))
	}
}

// forget removes a deleted pod, whose resources become free.
func (r *resizer) forget(uid types.UID) {
	delete(r.states, uid)
	delete(r.kubelet.machine.allocations, uid)
	r.retry()
}

// resizeSummary is the part of a resize event that programs read.
type resizeSummary struct {
	InitContainers []containerResources `json:"initContainers,omitempty"`
	Containers     []containerResources `json:"containers,omitempty"`
	Generation     int64                `json:"generation"`
	Error          string               `json:"error,omitempty"`
}

type containerResources struct {
	Name      string                      `json:"name"`
	Resources corev1.ResourceRequirements `json:"resources"`
}

func resizeMessage(what string, pod *corev1.Pod, generation int64, failure string) string {
	list := func(containers []corev1.Container) (out []containerResources) {
		for i := range containers {
			out = append(out, containerResources{containers[i].Name, containers[i].Resources})
		}
		return out
	}
	text, err := json.Marshal(resizeSummary{list(pod.Spec.InitContainers), list(pod.Spec.Containers), generation, failure})
	if err != nil {
		panic(fmt.Sprintf("kubelet: the resources of %s have no JSON: %v", formatPod(pod), err))
	}
	return what + ": " + string(text)
}
