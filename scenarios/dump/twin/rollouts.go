package twin

import (
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
)

var (
	rolloutsHeld    = &topic{reports.Assumed, "twin-rollouts-held", "these were in the middle of an update, and are assumed to stay there until their template or replicas change"}
	strategyAssumed = &topic{reports.Assumed, "twin-rollout-strategy", "the dump has no usable strategy for these, so a canary without steps is assumed"}
)

func isRollout(u *unstructured.Unstructured) bool {
	return u.GetAPIVersion() == rollouts.APIVersion && u.GetKind() == rollouts.Kind
}

// claimForRollouts gives the Rollouts of the dump the ReplicaSets that were rebuilt from their pods.
func (b *builder) claimForRollouts() {
	for _, rs := range all[*appsv1.ReplicaSet](b, api.ReplicaSets) {
		if !b.rebuilt[rs.UID] {
			continue
		}
		hash := rs.Spec.Template.Labels[rollouts.HashLabel]
		for _, u := range b.dump.Custom {
			if hash != "" && isRollout(u) && u.GetNamespace() == rs.Namespace && rs.Name == u.GetName()+"-"+hash {
				rs.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(u, u.GroupVersionKind())}
			}
		}
	}
}

// defineRollouts defines the kind. Unlike that of a stand-in, it is served to manifests.
func (b *builder) defineRollouts(table *api.Table) *standInKind {
	kind := addons.Find(rollouts.Group, rollouts.Kind)
	d := add(b, kind.Definition())
	d.Status.AcceptedNames, d.Status.StoredVersions = d.Spec.Names, kind.Versions
	d.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{{Type: apiextensionsv1.NamesAccepted, Status: apiextensionsv1.ConditionTrue}}
	table.Expect(d)
	b.HasRollouts = true
	return &standInKind{resource: table.ForKind(rollouts.APIVersion, rollouts.Kind), replicasPath: usualReplicasPath}
}

// rollout returns a Rollout of the model, or nil.
func (b *builder) rollout(namespace, name string) api.Object {
	i := slices.IndexFunc(b.custom, func(o api.Object) bool {
		return o.GetName() == name && o.GetNamespace() == namespace && api.IsRollout(api.ResourceOf(o))
	})
	if i < 0 {
		return nil
	}
	return b.custom[i]
}

// completeRollouts turns the stand-ins of Rollouts into workloads. Their ReplicaSets must have their final templates and counts.
func (b *builder) completeRollouts() {
	for _, u := range b.dump.Custom {
		if !isRollout(u) {
			continue
		}
		if o, exists := b.rollout(u.GetNamespace(), u.GetName()).(*api.Custom); exists {
			spec, _ := u.Object["spec"].(map[string]any)
			merged := map[string]any{}
			maps.Copy(merged, spec)
			maps.Copy(merged, o.Fields["spec"].(map[string]any))
			o.Labels, o.Fields = u.GetLabels(), map[string]any{"spec": merged, "status": u.Object["status"]}
			for _, key := range api.SortedKeys(u.GetAnnotations()) {
				if strings.Contains(key, "helm.sh/") { // They say which release has it.
					o.Annotations = api.With(o.Annotations, key, u.GetAnnotations()[key])
				}
			}
		}
	}
	for _, o := range b.custom {
		sets := ownedBy[*appsv1.ReplicaSet](b, o)
		if !api.IsRollout(api.ResourceOf(o)) || len(sets) == 0 {
			continue
		}
		a := rollouts.Adopt(o.(*api.Custom), sets, func(r *api.Resource, name string) api.Object { return get[api.Object](b, r, o.GetNamespace(), name) })
		if a.Held {
			b.note(rolloutsHeld, o)
		}
		if a.DefaultStrategy {
			b.note(strategyAssumed, o)
		}
	}
}
