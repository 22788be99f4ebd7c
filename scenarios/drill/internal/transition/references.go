package transition

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// Dangling is a reference to something that the cluster lacks.
type Dangling struct {
	User, Target reports.Ref
	// Part is the key or the port that the target lacks. It is empty if the target does not exist.
	Part string
}

// DanglingOf returns the dangling references of some stored objects.
func DanglingOf(store *cluster.Store, users []reports.Ref) (all []Dangling) {
	for _, user := range users {
		_, o, exists := refs.Get(store, user)
		if !exists {
			continue
		}
		objects := needs.Of([]api.Object{o}, func(api.Object) bool { return false })
		for _, n := range objects.Needs(func(reports.Ref) bool { return false }).All {
			for _, part := range lackingParts(store, n) {
				all = append(all, Dangling{user, refs.Of(n.Object), part})
			}
		}
	}
	return all
}

func lackingParts(store *cluster.Store, n *needs.Need) (parts []string) {
	_, stored, exists := refs.Get(store, refs.Of(n.Object))
	if !exists || stored.GetDeletionTimestamp() != nil {
		return []string{""}
	}
	n.DropKeysOf(stored)
	for _, key := range n.Keys() {
		parts = append(parts, "the key "+key)
	}
	if wanted, isService := n.Object.(*corev1.Service); isService {
		parts = lackingPorts(stored.(*corev1.Service), wanted.Spec.Ports)
	}
	return parts
}

func lackingPorts(s *corev1.Service, wanted []corev1.ServicePort) (parts []string) {
	for _, want := range wanted {
		has := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == want.Port || p.Name == want.Name })
		switch {
		case has || s.Spec.Type == corev1.ServiceTypeExternalName:
		case want.Port >= needs.FirstFreePort:
			parts = append(parts, "the port "+want.Name)
		default:
			parts = append(parts, fmt.Sprint("the port ", want.Port))
		}
	}
	return parts
}
