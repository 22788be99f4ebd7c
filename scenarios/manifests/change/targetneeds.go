package change

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// assumeFromOthers returns options that assume the objects, nodes and kinds that a target newly needs, if other targets show that the
// cluster has them.
func (t *Target) assumeFromOthers(o manifests.Options, arrived []kubectl.Manifest) manifests.Options {
	texts := slices.Concat(t.stubsFromOthers(arrived), t.nodesFromOthers())
	for _, text := range texts {
		stubs, _ := manifests.SplitStubs(folders.File{Path: "assumed objects", Data: []byte(text)})
		o.Variant.Assumed = slices.Concat(o.Variant.Assumed, stubs)
		o.Variant.Inline = true
	}
	for _, kind := range t.present().foreignKinds() {
		isKnown := func(other *Target) bool {
			return slices.Contains(other.past().foreignKinds(), kind) || slices.Contains(definedKinds(other.present().in), kind)
		}
		if !slices.Contains(t.past().foreignKinds(), kind) && slices.ContainsFunc(t.Others, isKnown) {
			o.AcceptInactive = manifests.AppendNew(slices.Clip(o.AcceptInactive), kind)
		}
	}
	return o
}

// stubsFromOthers returns stubs for the new needs that other targets meet. It leaves out what the old version has or needs, because a
// run of that version decides about those.
func (t *Target) stubsFromOthers(arrived []kubectl.Manifest) (stubs []string) {
	old := t.past().in.Provided()
	for _, n := range t.past().lacking() {
		old[manifests.RefOf(n.Object)] = true
	}
	for _, o := range manifests.ObjectsIn(arrived) {
		for _, ref := range needsOf(o) {
			old[ref] = true
		}
	}
	for _, n := range t.present().lacking() {
		ref := manifests.RefOf(n.Object)
		isAssumed := ref.Kind == api.Namespaces.Kind && (t.Options.CreateNamespaces || slices.Contains(t.present().in.Namespaces, ref.Name))
		if !old[ref] && !isAssumed && slices.ContainsFunc(t.Others, func(other *Target) bool { return other.provesNeedMet(n, t) }) {
			stubs = append(stubs, n.Stubs())
		}
	}
	return stubs
}

// provesNeedMet reports whether t shows that the cluster has what user needs: t deploys the object, or has needed it before. What a
// sibling deploys does not count, because it may be in another cluster.
func (t *Target) provesNeedMet(n *needs.Need, user *Target) bool {
	ref := manifests.RefOf(n.Object)
	if o := t.present().needs().Get(ref); o != nil && t.present().has[ref] {
		return !user.isSiblingOf(t) && hasKeys(o, n)
	}
	isNeeded := slices.ContainsFunc(t.past().lacking(), func(own *needs.Need) bool { return manifests.RefOf(own.Object) == ref })
	if isNeeded || manifests.RefSet(t.past().in.Platform.Objects)[ref] {
		return len(user.past().has) == 0 || ref.Namespace == "" || !user.isSiblingOf(t)
	}
	return t.present().in.Provided()[ref] && !user.isSiblingOf(t)
}

// getsDataFromOthers reports whether another target deploys a Secret or ConfigMap to the cluster of a target. t may be nil.
func (t *Target) getsDataFromOthers(ref reports.Ref) bool {
	deploysIt := func(other *Target) bool { return other.present().has[ref] && !t.isSiblingOf(other) }
	return t != nil && ref.Kind != api.Services.Kind && slices.ContainsFunc(t.Others, deploysIt)
}

// findsKeysInOthers reports whether another target has a Secret or ConfigMap with all keys that a target reads. t may be nil.
func (t *Target) findsKeysInOthers(ref reports.Ref) bool {
	return t != nil && slices.ContainsFunc(t.present().lacking(), func(n *needs.Need) bool {
		hasThem := func(other *Target) bool { return other.present().has[ref] && other.provesNeedMet(n, t) }
		return manifests.RefOf(n.Object) == ref && len(n.Keys()) > 0 && slices.ContainsFunc(t.Others, hasThem)
	})
}

// hasKeys reports whether an object has all keys that a need names.
func hasKeys(o api.Object, n *needs.Need) bool {
	rest := needs.Need{Object: n.Object.DeepCopyObject().(api.Object)}
	rest.DropKeysOf(o)
	return len(rest.Keys()) == 0
}

// nodesFromOthers returns stubs for the nodes with labels that the old versions of other targets ask for too.
func (t *Target) nodesFromOthers() (stubs []string) {
	for _, n := range t.present().specialNodes() {
		hadThem := func(other *Target) bool {
			return slices.ContainsFunc(other.past().specialNodes(), func(old *needs.Nodes) bool { return old.String() == n.String() })
		}
		if !hadThem(t) && slices.ContainsFunc(t.Others, hadThem) {
			stubs = append(stubs, n.Stubs())
		}
	}
	return stubs
}

func (tv *targetVersion) needs() *needs.Objects { return tv.in.Needs(&format.Scenario{}) }

// lacking returns what the objects need from outside, except what every cluster has.
func (tv *targetVersion) lacking() []*needs.Need {
	given, objects := tv.in.Provided(), tv.needs()
	builtIn := manifests.Refs(api.Namespaces, "", manifests.BuiltInNamespaces...)
	for _, ref := range slices.Concat(builtIn, manifests.Refs(api.StorageClasses, "", volume.DefaultClass)) {
		given[ref] = true
	}
	return objects.Needs(func(ref reports.Ref) bool { return given[ref] || objects.Provides(ref) }).All
}

// specialNodes returns the nodes that the pods need in addition to the default ones.
func (tv *targetVersion) specialNodes() []*needs.Nodes {
	var ordinary []*corev1.Node
	for _, zone := range manifests.ZonesFor(tv.in.All(), format.DefaultPool.Zones) {
		labels := map[string]string{corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64", corev1.LabelTopologyZone: zone}
		ordinary = append(ordinary, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-" + zone, Labels: labels}})
	}
	return tv.needs().Nodes(ordinary)
}

// foreignKinds returns the custom kinds that something outside of the manifests must handle.
func (tv *targetVersion) foreignKinds() (all []string) {
	for _, s := range tv.in.Skipped {
		if manifests.MayBeDefined(s.Kind) {
			all = manifests.AppendNew(all, s.Kind.Kind)
		}
	}
	for _, m := range tv.in.All() {
		custom, isCustom := m.Object().(*api.Custom)
		r := m.Resource()
		if !isCustom || api.IsRollout(r) || !operators.CreatesPods(r.Group, r.Kind, custom.Fields) {
			continue
		}
		if kind := addons.Find(r.Group, r.Kind); kind == nil || kind.Effect == "" {
			all = manifests.AppendNew(all, r.Kind)
		}
	}
	return all
}

func definedKinds(in *manifests.Version) (all []string) {
	for _, o := range manifests.ObjectsIn(in.All()) {
		if d, isDefinition := o.(*apiextensionsv1.CustomResourceDefinition); isDefinition {
			all = append(all, d.Spec.Names.Kind)
		}
	}
	return all
}
