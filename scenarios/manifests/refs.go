package manifests

import (
	"cmp"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// UnitRef returns the reference to a unit's own Application, Kustomization or HelmRelease.
func UnitRef(u *gitops.Unit) reports.Ref {
	return reports.Ref{Group: u.GroupVersionKind().Group, Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName()}
}

// RefOf returns the group, kind, namespace and name of an object.
func RefOf(o api.Object) reports.Ref {
	return Refs(api.ResourceOf(o), o.GetNamespace(), o.GetName())[0]
}

// Refs returns a reference for each name, all of one resource and in one namespace.
func Refs(r *api.Resource, namespace string, names ...string) []reports.Ref {
	var all []reports.Ref
	for _, name := range names {
		all = append(all, reports.Ref{Group: r.Group, Kind: r.Kind, Namespace: namespace, Name: name})
	}
	return all
}

// RefSet returns the set of references to the objects.
func RefSet(objects []kubectl.Manifest) map[reports.Ref]bool {
	all := map[reports.Ref]bool{}
	for _, m := range objects {
		all[RefOf(m.Object())] = true
	}
	return all
}

// StableRef returns a reference that is the same in each deployment of an object. A generated name becomes its prefix and "*".
func StableRef(o api.Object) reports.Ref {
	ref := RefOf(o)
	if prefix := o.GetGenerateName(); prefix != "" && strings.HasPrefix(cmp.Or(ref.Name, prefix), prefix) {
		ref.Name = prefix + "*"
	}
	return ref
}

// GroupOf returns the present API group of an object. The group extensions served the same objects as their own groups do.
func GroupOf(o gitops.Object) string {
	group := o.GroupVersionKind().Group
	if kind := api.ForName(strings.ToLower(o.GetKind())); group == "extensions" && kind != nil {
		return kind.Group
	}
	return group
}

// KindOf returns the name by which options know the kind of an object. It has the API group if a built-in kind has the same name, as
// Longhorn's Node does.
func KindOf(ref reports.Ref) string {
	if builtIn := api.ForName(ref.Kind); builtIn != nil && builtIn.Group != ref.Group && ref.Group != "" {
		return ref.Kind + "." + ref.Group
	}
	return ref.Kind
}

// PatternOf returns the entry of spec.acceptUnready for an object.
func PatternOf(ref reports.Ref) string {
	ref.Kind = KindOf(ref)
	return ref.String()
}

// Identity names an object in messages, as in "deployment shop/cart".
func Identity(m kubectl.Manifest) string {
	return strings.ToLower(m.Resource().Kind) + " " + api.KeyOf(m.Object())
}

func titleOf(o api.Object) string {
	return strings.ToLower(api.ResourceOf(o).Kind) + " " + api.KeyOf(o)
}

// ObjectsIn returns the decoded object of each manifest.
func ObjectsIn(manifests []kubectl.Manifest) (all []api.Object) {
	for _, m := range manifests {
		all = append(all, m.Object())
	}
	return all
}
