package twin

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// The custom objects of a dump stay out of the store: nothing acts on them, and each kind costs every run a cache and informers. Only a
// custom controller of pods or ReplicaSets matters. A drain treats its pods as managed, no Deployment may adopt its ReplicaSets, and a
// budget may ask for its scale. It gets a stand-in with just a name and a number of replicas. That of a Rollout is completed later.

// addStandIns adds the stand-ins and their definitions.
func (b *builder) addStandIns() map[reports.Ref]api.Object {
	groups := groupByOwner(append(all[api.Object](b, api.Pods), all[api.Object](b, api.ReplicaSets)...), func(o api.Object) *metav1.OwnerReference {
		if ref := health.ManagerOf(o); ref != nil && resourceOf(ref) == nil && strings.Contains(ref.APIVersion, "/") && ref.Kind != "" && ref.Name != "" {
			return ref
		}
		return nil
	})
	if len(groups) == 0 {
		return nil
	}
	originals := map[reports.Ref]*unstructured.Unstructured{}
	for _, u := range b.dump.Custom {
		originals[reports.Ref{Group: u.GroupVersionKind().Group, Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName()}] = u
	}
	table, kinds, standIns := api.NewTable(), map[schema.GroupKind]*standInKind{}, map[reports.Ref]api.Object{}
	for _, g := range groups {
		gvk, key := schema.FromAPIVersionAndKind(g.ref.APIVersion, g.ref.Kind), ownerRef(g.namespace, &g.ref)
		if kinds[gvk.GroupKind()] == nil {
			kinds[gvk.GroupKind()] = b.defineStandIn(table, gvk, groups)
		}
		kind := kinds[gvk.GroupKind()]
		if kind.resource == nil {
			continue
		}
		o := kind.resource.New().(*api.Custom)
		o.Name, o.Namespace, o.UID, o.Generation = g.ref.Name, g.namespace, g.ref.UID, 1
		o.Fields = map[string]any{"spec": map[string]any{"replicas": b.scaleOf(kind, g, originals[key])}}
		b.stamp(o, gvk.GroupKind().String())
		b.custom, standIns[key] = append(b.custom, o), o
	}
	return standIns
}

type standInKind struct {
	resource *api.Resource
	// replicasPath is where the real objects have their number of replicas.
	replicasPath string
}

const usualReplicasPath = ".spec.replicas"

func (b *builder) defineStandIn(table *api.Table, gvk schema.GroupVersionKind, groups []*group) *standInKind {
	if gvk == schema.FromAPIVersionAndKind(rollouts.APIVersion, rollouts.Kind) {
		return b.defineRollouts(table)
	}
	plural, _ := meta.UnsafeGuessKindToResource(gvk)
	kind := addons.Kind{Group: gvk.Group, Kind: gvk.Kind, Plural: plural.Resource, Versions: []string{gvk.Version}}
	path := usualReplicasPath
	if dumped := b.definitionOf(gvk.GroupKind()); dumped != nil {
		kind.Plural, kind.ShortNames, path = cmp.Or(dumped.Spec.Names.Plural, kind.Plural), dumped.Spec.Names.ShortNames, ""
		for _, v := range dumped.Spec.Versions {
			if v.Subresources != nil && v.Subresources.Scale != nil {
				path = v.Subresources.Scale.SpecReplicasPath
			}
		}
	} else if b.budgetFailsFor(gvk.GroupKind(), groups) {
		path = ""
	}
	d := kind.Definition()
	if path != "" {
		d.Spec.Versions[0].Subresources.Scale = &apiextensionsv1.CustomResourceSubresourceScale{SpecReplicasPath: usualReplicasPath, StatusReplicasPath: ".status.replicas"}
	}
	d = add(b, d)
	d.Status.AcceptedNames, d.Status.StoredVersions = d.Spec.Names, kind.Versions
	table.Expect(d)
	return &standInKind{resource: table.ForKind(gvk.GroupVersion().String(), gvk.Kind), replicasPath: path}
}

// definitionOf returns the dump's definition of a kind, or nil.
func (b *builder) definitionOf(kind schema.GroupKind) *apiextensionsv1.CustomResourceDefinition {
	for _, o := range b.dump.Objects {
		if d, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok && d.Spec.Group == kind.Group && d.Spec.Names.Kind == kind.Kind {
			return d
		}
	}
	return nil
}

// budgetFailsFor reports whether the real controller could not compute a budget for pods of a kind, which then has no scale.
func (b *builder) budgetFailsFor(kind schema.GroupKind, groups []*group) bool {
	for _, budget := range all[*policyv1.PodDisruptionBudget](b, api.PodDisruptionBudgets) {
		c := meta.FindStatusCondition(budget.Status.Conditions, policyv1.DisruptionAllowedCondition)
		if c != nil && c.Reason == policyv1.SyncFailedReason && slices.ContainsFunc(groups, func(g *group) bool {
			return g.namespace == budget.Namespace && schema.FromAPIVersionAndKind(g.ref.APIVersion, g.ref.Kind).GroupKind() == kind &&
				api.Selector(budget.Spec.Selector).Matches(labels.Set(g.members[0].GetLabels()))
		}) {
			return true
		}
	}
	return false
}

// scaleOf returns the scale of the real object, or else what its budget expected, or else the number of its pods. original may be nil.
func (b *builder) scaleOf(k *standInKind, g *group, original *unstructured.Unstructured) (count int64) {
	if original != nil && k.replicasPath != "" {
		if n, found, _ := unstructured.NestedInt64(original.Object, api.FieldPath(k.replicasPath)...); found {
			return n
		}
	}
	for _, o := range g.members {
		if pod, ok := o.(*corev1.Pod); ok && api.IsPodActive(pod) {
			count++
		} else if want, ok := api.ReplicasOf(o); ok {
			count += int64(want.Desired)
		}
	}
	for _, budget := range all[*policyv1.PodDisruptionBudget](b, api.PodDisruptionBudgets) {
		if expected := int64(budget.Status.ExpectedPods); budget.Namespace == g.namespace && expected > 0 && expected != count && b.expectsScaleOf(budget, g) {
			return expected
		}
	}
	return count
}

// expectsScaleOf reports whether the pods that a budget expects are the scale of just one owner.
func (b *builder) expectsScaleOf(budget *policyv1.PodDisruptionBudget, g *group) bool {
	if least := budget.Spec.MinAvailable; least != nil && least.Type == intstr.Int {
		return false
	}
	selector := api.Selector(budget.Spec.Selector)
	selects := func(o api.Object) bool {
		return o.GetNamespace() == g.namespace && selector.Matches(labels.Set(o.GetLabels()))
	}
	return api.ResourceOf(g.members[0]) == api.Pods && slices.ContainsFunc(g.members, selects) &&
		!slices.ContainsFunc(b.Pods, func(pod *corev1.Pod) bool { return selects(pod) && !slices.Contains(g.members, api.Object(pod)) })
}
