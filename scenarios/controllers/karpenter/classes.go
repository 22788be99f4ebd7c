package main

import (
	"context"
	"slices"
	"strings"

	"github.com/awslabs/operatorpkg/object"
	"github.com/awslabs/operatorpkg/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// The kinds of node classes. A scheme needs a Go type for each.
type (
	ec2  struct{}
	aks  struct{}
	kwok struct{}
)

var kwokClass = schema.GroupVersionKind{Group: "karpenter.kwok.sh", Version: "v1alpha1", Kind: "KWOKNodeClass"}

// nodeClasses registers some kinds of node classes, and returns a function that makes an empty object of each.
func nodeClasses(kinds []string) func() []status.Object {
	var wanted []func() status.Object
	for _, c := range []struct {
		kind     schema.GroupVersionKind
		register func(schema.GroupVersionKind) func() status.Object
	}{
		{schema.GroupVersionKind{Group: "karpenter.k8s.aws", Version: "v1", Kind: "EC2NodeClass"}, registerClass[ec2]},
		{schema.GroupVersionKind{Group: "karpenter.azure.com", Version: "v1beta1", Kind: "AKSNodeClass"}, registerClass[aks]},
		{kwokClass, registerClass[kwok]},
	} {
		if slices.Contains(kinds, c.kind.Kind) {
			wanted = append(wanted, c.register(c.kind))
		}
	}
	return func() (all []status.Object) {
		for _, empty := range wanted {
			all = append(all, empty())
		}
		return all
	}
}

func registerClass[K ec2 | aks | kwok](kind schema.GroupVersionKind) func() status.Object {
	scheme.Scheme.AddKnownTypeWithName(kind, &nodeClass[K]{})
	scheme.Scheme.AddKnownTypeWithName(kind.GroupVersion().WithKind(kind.Kind+"List"), &nodeClassList[K]{})
	metav1.AddToGroupVersion(scheme.Scheme, kind.GroupVersion())
	return func() status.Object { return &nodeClass[K]{} }
}

// classes is the controller that gives node classes the condition Ready, as those of real providers do.
type classes struct {
	client client.Client
	// kinds has an empty object of each kind.
	kinds []status.Object
}

// Register adds it to a manager.
func (c classes) Register(_ context.Context, m ctrl.Manager) error {
	for _, empty := range c.kinds {
		setReady := reconcile.Func(func(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
			class := empty.DeepCopyObject().(status.Object)
			if err := c.client.Get(ctx, r.NamespacedName, class); err != nil {
				return reconcile.Result{}, client.IgnoreNotFound(err)
			}
			before := class.DeepCopyObject().(status.Object)
			if !class.StatusConditions().SetTrue(status.ConditionReady) {
				return reconcile.Result{}, nil
			}
			return reconcile.Result{}, client.IgnoreNotFound(c.client.Status().Patch(ctx, class, client.MergeFrom(before)))
		})
		name := strings.ToLower(object.GVK(empty).Kind)
		if err := ctrl.NewControllerManagedBy(m).Named(name).For(empty).Complete(setReady); err != nil {
			return err
		}
	}
	return nil
}

// nodeClass is a node class without its spec. It is ready at once, because the simulated cloud has no subnets or images to look for.
type nodeClass[K ec2 | aks | kwok] struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`
	Status            classStatus `json:"status,omitzero"`
}

type classStatus struct {
	Conditions []status.Condition `json:"conditions,omitempty"`
}

func (c *nodeClass[K]) DeepCopyObject() runtime.Object {
	return &nodeClass[K]{c.TypeMeta, *c.DeepCopy(), classStatus{slices.Clone(c.Status.Conditions)}}
}

func (c *nodeClass[K]) GetConditions() []status.Condition { return c.Status.Conditions }

func (c *nodeClass[K]) SetConditions(all []status.Condition) { c.Status.Conditions = all }

func (c *nodeClass[K]) StatusConditions(options ...status.ForOption) status.ConditionSet {
	return status.NewReadyConditions().For(c, options...)
}

type nodeClassList[K ec2 | aks | kwok] struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []nodeClass[K] `json:"items"`
}

func (l *nodeClassList[K]) DeepCopyObject() runtime.Object {
	copied := &nodeClassList[K]{TypeMeta: l.TypeMeta, ListMeta: *l.DeepCopy()}
	for i := range l.Items {
		copied.Items = append(copied.Items, *l.Items[i].DeepCopyObject().(*nodeClass[K]))
	}
	return copied
}
