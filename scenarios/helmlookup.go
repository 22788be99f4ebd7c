package scenarios

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// objectsBefore returns the objects that exist when a step begins, with seed 1.
func objectsBefore(ctx context.Context, s *Scenario, step string) (all []api.Object, err error) {
	e, err := Start(s, Options{Seed: 1})
	if err != nil {
		return nil, err
	}
	defer e.Close()
	if err := e.RunUntil(ctx, beforeStep(e.byID[step], step)); err != nil {
		return nil, err
	}
	store, from := e.cluster.Store(), e.plan.imported
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			if from == nil || from.baseline.Named(refs.Of(o)) == nil {
				o = withoutAssigned(o)
			}
			if o != nil {
				all = append(all, o)
			}
		}
	}
	return all, nil
}

// withoutAssigned hides the volume names, addresses and node ports that charts copy, because other seeds assign others. It returns nil
// for a claim or volume: a chart would write an empty volume name, which cannot replace the real one.
func withoutAssigned(o api.Object) api.Object {
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim, *corev1.PersistentVolume:
		return nil
	case *corev1.Service:
		o = o.DeepCopy()
		if o.Spec.ClusterIP != corev1.ClusterIPNone {
			o.Spec.ClusterIP, o.Spec.ClusterIPs = "", nil
		}
		for i := range o.Spec.Ports {
			o.Spec.Ports[i].NodePort = 0
		}
		return o
	}
	return o
}
