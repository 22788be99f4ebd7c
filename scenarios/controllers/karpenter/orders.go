package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"

	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

// orders is the controller that reacts to what the cloud says of machines.
type orders struct{ *cloud }

// Register adds it to a manager.
func (o orders) Register(_ context.Context, m ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(m).Named("orders").For(&corev1.ConfigMap{}).Complete(reconcile.AsReconciler(m.GetClient(), o))
}

// Reconcile gives an initial machine a NodeClaim. It deletes that of a machine that is interrupted or lost, as the provider for AWS does
// when its queue has such a message.
func (o orders) Reconcile(ctx context.Context, order *corev1.ConfigMap) (reconcile.Result, error) {
	m, err := provider.Read[provider.Machine](order)
	switch {
	case m == nil:
	case m.State == provider.Running && len(order.OwnerReferences) == 0:
		err = o.takeOver(ctx, order.Name)
	case m.State == provider.Interrupted || m.State == provider.Terminated:
		if m.State == provider.Interrupted {
			o.avoid(m.Offering)
		}
		err = client.IgnoreNotFound(o.client.Delete(ctx, &v1.NodeClaim{ObjectMeta: metav1.ObjectMeta{Name: order.Name}}))
	}
	return reconcile.Result{}, err
}

// takeOver creates the NodeClaim of an order. Its launch then finds the machine.
func (o orders) takeOver(ctx context.Context, name string) error {
	var pool v1.NodePool
	if err := o.client.Get(ctx, client.ObjectKey{Name: poolsName}, &pool); err != nil {
		return err
	}
	claim := pool.Spec.Template.ToNodeClaim()
	claim.Name, claim.Spec.Requirements = name, []v1.NodeSelectorRequirementWithMinValues{}
	claim.Labels = map[string]string{v1.NodePoolLabelKey: pool.Name, v1.NodeClassLabelKey(kwokClass.GroupKind()): poolsName}
	claim.Annotations = map[string]string{v1.NodePoolHashAnnotationKey: pool.Hash(), v1.NodePoolHashVersionAnnotationKey: v1.NodePoolHashVersion}
	claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "karpenter.sh/v1", Kind: "NodePool", Name: pool.Name, UID: pool.UID, BlockOwnerDeletion: new(true)}}
	return client.IgnoreAlreadyExists(o.client.Create(ctx, claim))
}
