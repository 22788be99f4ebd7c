package main

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"
	nodeutils "sigs.k8s.io/karpenter/pkg/utils/node"
)

// agents is the controller that stands in for the agents that remove a node's startup taints. As in the model of Karpenter, they do so
// when the node and its pods of DaemonSets are ready.
type agents struct{ client client.Client }

// Register adds it to a manager.
func (a agents) Register(_ context.Context, m ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(m).Named("agents").For(&v1.NodeClaim{}).Complete(reconcile.AsReconciler(m.GetClient(), a))
}

// Reconcile checks the node of a NodeClaim each second, until it has removed the startup taints.
func (a agents) Reconcile(ctx context.Context, claim *v1.NodeClaim) (reconcile.Result, error) {
	if len(claim.Spec.StartupTaints) == 0 || claim.Status.NodeName == "" || claim.StatusConditions().IsTrue(v1.ConditionTypeInitialized) {
		return reconcile.Result{}, nil
	}
	var node corev1.Node
	if err := a.client.Get(ctx, client.ObjectKey{Name: claim.Status.NodeName}, &node); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	var pods corev1.PodList
	if err := a.client.List(ctx, &pods, client.MatchingFields{"spec.nodeName": node.Name}); err != nil {
		return reconcile.Result{}, err
	}
	if !isReadyLongEnough(&node) || slices.ContainsFunc(pods.Items, isUnreadyDaemon) {
		return reconcile.Result{RequeueAfter: time.Second}, nil
	}
	node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return slices.ContainsFunc(claim.Spec.StartupTaints, func(startup corev1.Taint) bool { return startup.MatchTaint(&t) })
	})
	return reconcile.Result{}, a.client.Update(ctx, &node)
}

// isReadyLongEnough reports whether a node has been ready for long enough to get the pods of DaemonSets.
func isReadyLongEnough(node *corev1.Node) bool {
	const delay = 2 * time.Second // The time of a condition is rounded down to a second.
	ready := nodeutils.GetCondition(node, corev1.NodeReady)
	return ready.Status == corev1.ConditionTrue && time.Since(ready.LastTransitionTime.Time) >= delay &&
		!slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeNotReady })
}

func isUnreadyDaemon(pod corev1.Pod) bool {
	owner := metav1.GetControllerOf(&pod)
	return owner != nil && owner.Kind == "DaemonSet" && !slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
