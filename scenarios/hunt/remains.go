package hunt

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// remains looks for an object that nobody will ever clean up: what it belongs to has gone.
func remains(store *cluster.Store) *Finding {
	exists := map[types.UID]bool{}
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			exists[o.GetUID()] = true
		}
	}
	for _, r := range store.Resources() {
		if r == api.Events || r == api.EventsV1 {
			continue // They expire.
		}
		for _, o := range store.List(r, "", nil) {
			if lost := lostPart(store, o, exists); lost != "" {
				kind := r.Singular
				return &Finding{
					Class: Unsettled, What: fmt.Sprintf("%s: remains although its %s has gone", kind, lost),
					Object: kind + " " + api.KeyOf(o), Message: fmt.Sprintf("remains although its %s has gone", lost),
				}
			}
		}
	}
	return nil
}

// lostPart names what an object cannot be without, if that does not exist.
func lostPart(store *cluster.Store, o api.Object, exists map[types.UID]bool) string {
	owners := o.GetOwnerReferences()
	owned := len(owners) == 0
	for i := range owners {
		owned = owned || exists[owners[i].UID]
	}
	if !owned {
		return "owner"
	}
	node := ""
	switch o := o.(type) {
	case *corev1.Pod:
		node = o.Spec.NodeName
	case *storagev1.VolumeAttachment:
		node = o.Spec.NodeName
	}
	if node != "" {
		if _, ok := store.Get(api.Nodes, node); !ok {
			return "node"
		}
	}
	return ""
}
