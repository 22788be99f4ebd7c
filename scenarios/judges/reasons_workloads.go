package judges

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

// IsUnobserved reports whether the controller of a workload has not seen its last change yet.
func IsUnobserved(o api.Object) bool {
	switch o := o.(type) {
	case *api.Custom:
		return api.IsRollout(api.ResourceOf(o)) && rollouts.View(o).Status.ObservedGeneration != fmt.Sprint(o.Generation)
	case *appsv1.Deployment:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.ReplicaSet:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.StatefulSet:
		return o.Status.ObservedGeneration < o.Generation
	case *appsv1.DaemonSet:
		return o.Status.ObservedGeneration < o.Generation
	}
	return false
}
