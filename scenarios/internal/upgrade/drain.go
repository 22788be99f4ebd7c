package upgrade

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// evictionRetry is the time between the tries of an eviction, as in kubectl drain.
	evictionRetry = 5 * time.Second
	// shortPatience replaces Patience if waiting cannot help. It leaves the controllers time to bring a budget's status up to date.
	shortPatience = 30 * time.Second
)

// Block is a pod that could not be evicted, with the budgets that select it, as they were then.
type Block struct {
	Pod     *corev1.Pod
	Budgets []*policyv1.PodDisruptionBudget
}

// Permanent reports whether the eviction is refused however healthy the pods are.
func (b Block) Permanent() bool {
	budget := b.Budgets[0]
	s := budget.Status
	return len(b.Budgets) > 1 || s.ObservedGeneration >= budget.Generation && s.ExpectedPods > 0 && s.DesiredHealthy >= s.ExpectedPods
}

// Reason says why the eviction is refused.
func (b Block) Reason() string {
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

// leaving is a pod that has to leave its node.
type leaving struct {
	pod     *corev1.Pod
	evicted bool
	retryAt time.Duration
	// hopefulAt is the last time at which a later eviction might have succeeded.
	hopefulAt time.Duration
}

// drain evicts the pods of the nodes, and waits until their containers have stopped. Pods of DaemonSets and static pods stay.
func (u *Upgrade) drain(t *sim.Task, nodes []string) error {
	var pods []*leaving
	for _, pod := range api.Items[*corev1.Pod](u.Cluster.Store().List(api.Pods, "", nil)) {
		if slices.Contains(nodes, pod.Spec.NodeName) && !belongsToNode(pod) {
			pods = append(pods, &leaving{pod: pod, hopefulAt: u.now()})
		}
	}
	for progress := u.now(); ; t.Sleep(poll) {
		before := len(pods)
		if pods = slices.DeleteFunc(pods, u.hasLeft); len(pods) < before {
			progress = u.now()
		}
		if len(pods) == 0 || t.Err() != nil {
			return t.Err()
		}
		overdue := u.now()-progress >= Patience
		if overdue && !slices.ContainsFunc(pods, func(l *leaving) bool { return !l.evicted }) {
			return nil // The pods end with their machines.
		}
		for _, l := range pods {
			if l.evicted || u.now() < l.retryAt && !overdue {
				continue
			}
			forced, err := u.evict(t, l, overdue)
			if err != nil {
				return fmt.Errorf("evict the pod %s: %w", api.KeyOf(l.pod), err)
			}
			if forced {
				u.wasted += u.now() - progress
			}
			if l.evicted {
				progress = u.now()
			}
		}
	}
}

func belongsToNode(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return pod.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == api.DaemonSets.Kind
}

// hasLeft reports whether a pod is gone, has ended, or is on a machine that is down. It updates l.pod.
func (u *Upgrade) hasLeft(l *leaving) bool {
	o, ok := u.Cluster.Store().Get(api.Pods, api.KeyOf(l.pod))
	if !ok || o.GetUID() != l.pod.UID {
		return true
	}
	l.pod = o.(*corev1.Pod)
	node := u.Cluster.Node(l.pod.Spec.NodeName)
	return api.IsPodTerminal(l.pod) || node == nil || !node.Up()
}

// evict tries to evict a pod. It deletes the pod instead if a budget refuses and waiting is overdue or hopeless.
func (u *Upgrade) evict(t *sim.Task, l *leaving, overdue bool) (forced bool, err error) {
	pod, kubectl := l.pod, u.Cluster.Kubectl()
	sameUID := &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}}
	_, err = kubectl.Do(t, &api.Request{
		Verb: api.VerbCreate, Resource: api.Pods, Subresource: "eviction", Namespace: pod.Namespace, Name: pod.Name,
		Object: &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}, DeleteOptions: sameUID},
	})
	if l.evicted, l.retryAt = err == nil || apierrors.IsNotFound(err), u.now()+evictionRetry; l.evicted {
		return false, nil
	}
	block := Block{Pod: pod, Budgets: u.budgetsOf(pod)}
	byBudget := len(block.Budgets) == 1 && apierrors.IsTooManyRequests(err) || len(block.Budgets) > 1 && apierrors.IsInternalError(err)
	if !byBudget && overdue {
		return false, err
	}
	if !byBudget || !u.isHopeless(block) {
		l.hopefulAt = u.now()
	}
	if !overdue && u.now()-l.hopefulAt < shortPatience {
		return false, nil
	}
	u.Blocks, l.evicted = append(u.Blocks, block), true
	return true, u.retry(t, func() error { return client.Delete(t, kubectl, api.Pods, pod.Namespace, pod.Name, nil) })
}

// isHopeless reports whether it is pointless to wait for a budget. That includes one that has blocked the upgrade before.
func (u *Upgrade) isHopeless(b Block) bool {
	return b.Permanent() || u.Hopeless != nil && u.Hopeless(b.Pod) ||
		slices.ContainsFunc(u.Blocks, func(earlier Block) bool { return earlier.Budgets[0].UID == b.Budgets[0].UID })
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
