package upgrade

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/eviction"
	"github.com/fauxkube/fauxkube/sim"
)

// shortPatience replaces Patience if waiting seems not to help. It leaves the controllers time to bring a budget's status up to date,
// and an operator time to move its primary or to remove a finalizer.
const shortPatience = 30 * time.Second

// Block is a pod that could not be evicted, with the budgets that select it, as they were then. If an annotation blocks instead, there
// are no Budgets, and Pod is nil if the annotation is on the node.
type Block struct {
	Node       string
	Pod        *corev1.Pod
	Budgets    []*policyv1.PodDisruptionBudget
	Annotation string
}

// Permanent reports whether the eviction is refused however healthy the pods are.
func (b Block) Permanent() bool {
	if b.Annotation != "" {
		return true
	}
	budget := b.Budgets[0]
	s := budget.Status
	return len(b.Budgets) > 1 || s.ObservedGeneration >= budget.Generation && s.ExpectedPods > 0 && s.DesiredHealthy >= s.ExpectedPods
}

// Reason says why the eviction is refused.
func (b Block) Reason() string {
	switch {
	case b.Annotation != "" && b.Pod == nil:
		return "the node has the annotation " + b.Annotation + ", so Karpenter does not replace it"
	case b.Annotation != "":
		return "the pod has the annotation " + b.Annotation + " and its NodePool has no terminationGracePeriod, so Karpenter does not replace its node"
	}
	s := b.Budgets[0].Status
	switch {
	case len(b.Budgets) > 1:
		return fmt.Sprintf("the budget %s selects the same pods, and a pod with several budgets cannot be evicted", b.Budgets[1].Name)
	case b.Permanent() && s.DesiredHealthy > s.ExpectedPods:
		return fmt.Sprintf("it needs %d healthy pods, but the workload has only %d, so it never allows an eviction", s.DesiredHealthy, s.ExpectedPods)
	case b.Permanent():
		return fmt.Sprintf("it needs %d of %d pods to be healthy, so it never allows an eviction", s.DesiredHealthy, s.ExpectedPods)
	case s.ExpectedPods == 0:
		return "the number of pods that it expects is unknown, so it allows no eviction"
	}
	return fmt.Sprintf("it needs %d of %d pods to be healthy, and has %d", s.DesiredHealthy, s.ExpectedPods, s.CurrentHealthy)
}

// draining is the drain of one batch.
type draining struct {
	*Upgrade
	task *sim.Task
	pods []*eviction.Leaving
	// progress is when a pod was last evicted or left. overdue is true if that is too long ago.
	progress time.Duration
	overdue  bool
	// hopefulAt is the last time at which a later eviction of each pod might have succeeded.
	hopefulAt map[*eviction.Leaving]time.Duration
}

// drain evicts pods, and waits until their containers have stopped. Pods of DaemonSets and static pods stay.
func (u *Upgrade) drain(t *sim.Task, pods []*corev1.Pod) error {
	d := &draining{Upgrade: u, task: t, progress: u.now(), hopefulAt: map[*eviction.Leaving]time.Duration{}}
	for _, pod := range pods {
		if !belongsToNode(pod) {
			l := &eviction.Leaving{Pod: pod}
			d.pods, d.hopefulAt[l] = append(d.pods, l), u.now()
		}
	}
	_, err := eviction.Loop{HasLeft: d.hasLeft, Send: d.send, GoesOn: d.goesOn}.Run(t, d.pods)
	for _, l := range d.pods {
		if l.Evicted && len(l.Pod.Finalizers) > 0 && api.IsPodTerminal(l.Pod) {
			u.finalizing = append(u.finalizing, l.Pod)
		}
	}
	return cmp.Or(err, t.Err())
}

// goesOn decides whether the next round is overdue. Pods that have been evicted are then left to end with their machines.
func (d *draining) goesOn(time.Duration) bool {
	wasOverdue := d.overdue
	if d.overdue = d.now()+eviction.Poll-d.progress >= Patience && (d.GoesOn == nil || !d.GoesOn()); d.overdue {
		for _, l := range d.pods {
			l.RetryIn = 0
		}
	}
	return !wasOverdue || !d.overdue
}

// findStuck gives the finalizers of evicted pods a short time, and records the pods that remain.
func (u *Upgrade) findStuck(t *sim.Task) {
	began := u.now()
	if u.Stuck = u.awaitPods(t, u.finalizing, func(*corev1.Pod) bool { return false }); len(u.Stuck) > 0 {
		u.wasted += u.now() - began
	}
}

// awaitPods waits for at most shortPatience until each pod is gone or done, and returns the others.
func (u *Upgrade) awaitPods(t *sim.Task, pods []*corev1.Pod, done func(*corev1.Pod) bool) []*corev1.Pod {
	for deadline := u.now() + shortPatience; ; t.Sleep(poll) {
		pods = slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { now := u.current(pod); return now == nil || done(now) })
		if len(pods) == 0 || u.now() >= deadline || t.Err() != nil {
			return pods
		}
	}
}

// current returns a pod as it is now, or nil if it is gone.
func (u *Upgrade) current(pod *corev1.Pod) *corev1.Pod {
	if o, ok := u.Cluster.Store().Get(api.Pods, api.KeyOf(pod)); ok && o.GetUID() == pod.UID {
		return o.(*corev1.Pod)
	}
	return nil
}

// podsOn lists the pods of nodes. The name "" stands for pods without a node.
func (u *Upgrade) podsOn(nodes ...string) (pods []*corev1.Pod) {
	for _, o := range u.Cluster.Store().List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); slices.Contains(nodes, pod.Spec.NodeName) {
			pods = append(pods, pod)
		}
	}
	return pods
}

func belongsToNode(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == api.DaemonSets.Kind
}

// hasLeft reports whether a pod is gone, has ended, or is on a machine that is down. It updates l.Pod.
func (d *draining) hasLeft(l *eviction.Leaving) (bool, error) {
	if pod := d.current(l.Pod); pod != nil {
		if l.Pod = pod; !api.IsPodTerminal(pod) && cluster.PowerOf(d.Cluster, pod.Spec.NodeName).Up() {
			return false, nil
		}
	}
	d.progress, d.overdue = d.now(), false
	return true, nil
}

func (d *draining) send(l *eviction.Leaving) error {
	if err := d.evict(l); err != nil {
		return fmt.Errorf("evict the pod %s: %w", api.KeyOf(l.Pod), err)
	}
	if l.Evicted {
		d.progress = d.now()
	}
	return nil
}

// evict tries to evict a pod. It deletes the pod instead if a budget refuses and waiting is overdue or hopeless.
func (d *draining) evict(l *eviction.Leaving) error {
	pod, kubectl := l.Pod, d.Cluster.Kubectl()
	err := client.Evict(d.task, kubectl, pod.Namespace, pod.Name, &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}})
	if l.Evicted = err == nil || apierrors.IsNotFound(err); l.Evicted {
		return nil
	}
	block := Block{Node: pod.Spec.NodeName, Pod: pod, Budgets: d.budgetsOf(pod)}
	byBudget := len(block.Budgets) == 1 && apierrors.IsTooManyRequests(err) || len(block.Budgets) > 1 && apierrors.IsInternalError(err)
	if !byBudget && d.overdue {
		return err
	}
	if !byBudget || !d.isHopeless(block) {
		d.hopefulAt[l] = d.now()
	}
	if !d.overdue && d.now()-d.hopefulAt[l] < shortPatience {
		return nil
	}
	d.Blocks, l.Evicted = append(d.Blocks, d.withFirstState(block)), true
	err = d.retry(d.task, func() error { return client.Delete(d.task, kubectl, api.Pods, pod.Namespace, pod.Name, nil) })
	d.wasted += d.now() - d.progress
	return err
}

// withFirstState gives a block the state in which its budget has already blocked the upgrade for good. The present state may only show
// that the upgrade has deleted a pod since.
func (u *Upgrade) withFirstState(b Block) Block {
	for _, earlier := range u.Blocks {
		if len(earlier.Budgets) == 1 && len(b.Budgets) == 1 && earlier.Budgets[0].UID == b.Budgets[0].UID && earlier.Permanent() {
			b.Budgets = earlier.Budgets
			break
		}
	}
	return b
}

// isHopeless reports whether it is pointless to wait for a budget. That includes one that has blocked the upgrade before.
func (u *Upgrade) isHopeless(b Block) bool {
	return b.Permanent() && (u.MayYield == nil || !u.MayYield(b.Pod)) || u.Hopeless != nil && u.Hopeless(b.Pod) ||
		slices.ContainsFunc(u.Blocks, func(earlier Block) bool {
			return len(earlier.Budgets) > 0 && earlier.Budgets[0].UID == b.Budgets[0].UID
		})
}

// budgetsOf lists the budgets that the API server consults for the eviction of a pod.
func (u *Upgrade) budgetsOf(pod *corev1.Pod) (budgets []*policyv1.PodDisruptionBudget) {
	for _, b := range api.Items[*policyv1.PodDisruptionBudget](u.Cluster.Store().List(api.PodDisruptionBudgets, pod.Namespace, nil)) {
		if api.Selector(b.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			budgets = append(budgets, b)
		}
	}
	return budgets
}
