package health

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

// catalogue is implemented by stores, each of which has its own resources for custom kinds.
type catalogue interface{ Resources() []*api.Resource }

// anyRollouts stands for the resource of Rollouts where only the name of the kind matters.
var anyRollouts = &api.Resource{Group: rollouts.Group, Kind: rollouts.Kind, Namespaced: true, Custom: true}

// WorkloadKind returns the resource of an owner if that has a pod template, or nil.
func WorkloadKind(objects Objects, ref *metav1.OwnerReference) *api.Resource {
	if r := api.ForKind(ref.APIVersion, ref.Kind); r != nil && r.HasPodTemplate() {
		return r
	}
	if ref.Kind != rollouts.Kind || ref.APIVersion != rollouts.APIVersion {
		return nil
	}
	store, isStore := objects.(catalogue)
	if !isStore {
		return anyRollouts
	}
	if found := rollouts.In(store.Resources()); found != nil {
		return found[0]
	}
	return nil
}

func keyOf(r *api.Resource, key string) objectKey {
	if r.Custom {
		r = anyRollouts
	}
	return objectKey{r, key}
}
