package health

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Objects finds objects by namespace/name. A *cluster.Store is one.
type Objects interface {
	Get(r *api.Resource, key string) (api.Object, bool)
}

// Owner is the workload to which an object belongs.
type Owner struct {
	Ref reports.Ref
	// Object is nil if the workload does not exist, or is of a kind whose controller is not simulated.
	Object api.Object
}

// deepestOwner ends the search where owners form a cycle.
const deepestOwner = 4

// OwnerOf returns the topmost controller of an object that has a pod template, or the object itself. A Deployment is a workload whoever
// owns it. The pods of any other controller, such as a custom object or a Node, form a workload without an object.
func OwnerOf(objects Objects, o api.Object) Owner {
	for range deepestOwner {
		ref := ManagerOf(o)
		if ref == nil {
			break
		}
		if r := WorkloadKind(objects, ref); r != nil {
			if next, exists := objects.Get(r, api.Key(o.GetNamespace(), ref.Name)); exists {
				o = next
				continue
			}
		}
		if _, isPod := o.(*corev1.Pod); isPod {
			return Owner{Ref: reports.Ref{Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name}}
		}
		break
	}
	return Owner{refs.Of(o), o}
}

// ManagerOf returns the reference to the controller of an object, or nil. Some operators do not mark their reference as the controller's,
// so a pod without a controller belongs to its first owner if that is a custom object.
func ManagerOf(o api.Object) *metav1.OwnerReference {
	m := api.Meta(o)
	ref := api.ControllerOf(m)
	if _, isPod := o.(*corev1.Pod); isPod && ref == nil && len(m.OwnerReferences) > 0 {
		if first := &m.OwnerReferences[0]; api.ForKind(first.APIVersion, first.Kind) == nil {
			return first
		}
	}
	return ref
}

func controllerUID(o api.Object) types.UID {
	if ref := ManagerOf(o); ref != nil {
		return ref.UID
	}
	return ""
}

type objectKey struct {
	resource *api.Resource
	key      string
}

// controllers are the existing objects that have a pod template.
type controllers map[objectKey]api.Object

func (c controllers) Get(r *api.Resource, key string) (api.Object, bool) {
	o, ok := c[keyOf(r, key)]
	return o, ok
}
