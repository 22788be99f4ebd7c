//go:build long && linux

package realplane

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// rest waits until controllers and scheduler have nothing left to do for the workloads, and returns all pods. It does not rely on a
// quiet period, which proves nothing on a busy machine.
func (p *plane) rest(t *testing.T, workloads []*workload) (pods []corev1.Pod) {
	t.Helper()
	ctx, before, same := t.Context(), "", 0
	check(t, p.poll("the cluster is at rest", func() error {
		for same < 2 {
			list, err := p.client.CoreV1().Pods("").List(ctx, metav1.ListOptions{})
			if err != nil {
				return err
			}
			pods = list.Items
			if err := errors.Join(podsAtRest(pods), p.workloadsAtRest(ctx, workloads, pods), p.budgetsAtRest(ctx, pods), p.nodesAtRest(ctx)); err != nil {
				same = 0
				return err
			}
			now := "pods"
			for i := range pods {
				now += " " + pods[i].ResourceVersion
			}
			if same++; now != before {
				before, same = now, 0
			}
			if err := p.passScheduler(ctx); err != nil {
				return err
			}
		}
		return nil
	}))
	return pods
}

// refusal returns the scheduler's message about a pod for which it has found no node, or "".
func refusal(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable {
			return c.Message
		}
	}
	return ""
}

func podsAtRest(pods []corev1.Pod) error {
	for i := range pods {
		pod := &pods[i]
		started := pod.Status.Phase == corev1.PodRunning && isReady(pod) == (pod.Annotations[unreadyAnnotation] == "")
		if pod.DeletionTimestamp != nil || !started && (pod.Spec.NodeName != "" || refusal(pod) == "") {
			return fmt.Errorf("pod %s is not at rest", pod.Name)
		}
	}
	return nil
}

// workloadsAtRest fails if a controller has yet to create or delete a pod.
func (p *plane) workloadsAtRest(ctx context.Context, workloads []*workload, pods []corev1.Pod) error {
	for _, w := range workloads {
		own := w.pods(pods)
		waits := w.kind == orderedSet && slices.ContainsFunc(own, func(pod *corev1.Pod) bool { return !isReady(pod) })
		switch {
		case w.kind == daemonSet:
			set, err := p.client.AppsV1().DaemonSets(w.namespace).Get(ctx, w.name, metav1.GetOptions{})
			if err != nil || set.Status.ObservedGeneration == 0 || int(set.Status.DesiredNumberScheduled) != len(own) {
				return errors.Join(err, fmt.Errorf("%s has %d pods", w.name, len(own)))
			}
		case len(own) > w.replicas, len(own) < w.replicas && !waits && !p.exceedsQuota(ctx, w):
			return fmt.Errorf("%s has %d of %d pods", w.name, len(own), w.replicas)
		}
	}
	return nil
}

// exceedsQuota reports whether the API server refuses another pod of the workload.
func (p *plane) exceedsQuota(ctx context.Context, w *workload) bool {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "another", Labels: w.labels()}, Spec: w.spec}
	_, err := p.client.CoreV1().Pods(w.namespace).Create(ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	return apierrors.IsForbidden(err)
}

// budgetsAtRest fails if the status of a disruption budget or a quota is out of date.
func (p *plane) budgetsAtRest(ctx context.Context, pods []corev1.Pod) error {
	budgets, err := p.client.PolicyV1().PodDisruptionBudgets("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, b := range budgets.Items {
		// The controller updates only one of a pod's budgets, and the API server reads none of them.
		if slices.ContainsFunc(budgets.Items, func(o policyv1.PodDisruptionBudget) bool {
			return o.Name != b.Name && maps.Equal(o.Spec.Selector.MatchLabels, b.Spec.Selector.MatchLabels)
		}) {
			continue
		}
		selector, healthy := labels.SelectorFromSet(b.Spec.Selector.MatchLabels), 0
		for i := range pods {
			if pods[i].Namespace == b.Namespace && selector.Matches(labels.Set(pods[i].Labels)) && isReady(&pods[i]) {
				healthy++
			}
		}
		s := b.Status
		allowed := max(0, s.CurrentHealthy-s.DesiredHealthy)
		if s.ObservedGeneration != b.Generation || int(s.CurrentHealthy) != healthy || len(s.DisruptedPods) > 0 || s.DisruptionsAllowed != allowed {
			return fmt.Errorf("budget %s has %d healthy pods and the status %v", b.Name, healthy, s)
		}
	}
	quotas, err := p.client.CoreV1().ResourceQuotas("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, q := range quotas.Items {
		if len(q.Status.Used) != len(q.Spec.Hard) {
			return fmt.Errorf("quota %s has no status", q.Name)
		}
	}
	return nil
}

// nodesAtRest fails if the taints of a node do not yet reflect its state.
func (p *plane) nodesAtRest(ctx context.Context) error {
	nodes, err := p.client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, n := range nodes.Items {
		has := func(key string) bool {
			return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == key })
		}
		if has(corev1.TaintNodeNotReady) || has(corev1.TaintNodeUnschedulable) != n.Spec.Unschedulable {
			return fmt.Errorf("node %s has the taints %v", n.Name, n.Spec.Taints)
		}
	}
	return nil
}

// passScheduler sends a pod that fits nowhere through the scheduler's queue. Afterwards the scheduler has seen all earlier changes of
// pods, and has tried the pods that were ahead in the queue.
func (p *plane) passScheduler(ctx context.Context) error {
	pods := p.client.CoreV1().Pods("default")
	pod, err := pods.Create(ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "marker-"},
		Spec:       corev1.PodSpec{NodeSelector: map[string]string{"no-such": "label"}, Containers: []corev1.Container{{Name: "main", Image: "marker"}}},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	err = p.poll("the scheduler has tried a pod", func() error {
		now, err := pods.Get(ctx, pod.Name, metav1.GetOptions{})
		if err == nil && refusal(now) == "" {
			return errors.New("the pod has no condition")
		}
		return err
	})
	return errors.Join(err, pods.Delete(ctx, pod.Name, metav1.DeleteOptions{}))
}
