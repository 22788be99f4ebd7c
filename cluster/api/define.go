package api

import (
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/version"

	"github.com/fauxkube/fauxkube/sim/content"
)

// Definition is what a CustomResourceDefinition says about a custom resource in one version.
type Definition struct {
	Source  *apiextensionsv1.CustomResourceDefinition
	Version *apiextensionsv1.CustomResourceDefinitionVersion
}

// Define takes over a CustomResourceDefinition as an API server knows it now. Each of its versions is a resource. A resource
// stays in the table for good, and is served as long as its definition says so.
func (t *Table) Define(d *apiextensionsv1.CustomResourceDefinition) {
	rows := t.versionsOf(d.Spec.Group, d.Spec.Names.Plural)
	for _, v := range storageFirst(d.Spec.Versions) {
		at := slices.IndexFunc(rows, func(r *Resource) bool { return r.Version == v.Name })
		if at < 0 {
			rows, at = append(rows, t.add(d, v, rows)), len(rows)
		}
		rows[at].describe(d, v)
	}
	for _, r := range rows {
		r.served = IsDefinitionServed(d, r.Version)
	}
	prefer(rows)
}

// Expect serves a definition as if it had been accepted, for those who read manifests before there is a cluster.
func (t *Table) Expect(d *apiextensionsv1.CustomResourceDefinition) {
	d = d.DeepCopy()
	d.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{{Type: apiextensionsv1.NamesAccepted, Status: apiextensionsv1.ConditionTrue}}
	t.Define(d)
}

// storageFirst begins with the version in which objects are stored.
func storageFirst(versions []apiextensionsv1.CustomResourceDefinitionVersion) (all []*apiextensionsv1.CustomResourceDefinitionVersion) {
	for i := range versions {
		if v := &versions[i]; v.Storage {
			all = slices.Insert(all, 0, v)
		} else {
			all = append(all, v)
		}
	}
	return all
}

// Undefine takes back a definition that an API server has seen go.
func (t *Table) Undefine(group, plural string) {
	for _, r := range t.versionsOf(group, plural) {
		r.served = false
	}
}

// versionsOf returns the versions of a custom resource. The first is the one that stored objects have.
func (t *Table) versionsOf(group, plural string) (rows []*Resource) {
	for _, r := range t.all[len(resources):] {
		if r.Group == group && r.Name == plural {
			rows = append(rows, r)
		}
	}
	return rows
}

func (t *Table) add(d *apiextensionsv1.CustomResourceDefinition, v *apiextensionsv1.CustomResourceDefinitionVersion, rows []*Resource) *Resource {
	r := &Resource{
		Group: d.Spec.Group, Version: v.Name, Name: d.Spec.Names.Plural, Custom: true, ID: len(t.all),
		hash: content.Text(0, d.Spec.Group+"/"+v.Name+" "+d.Spec.Names.Plural),
	}
	if len(rows) > 0 {
		r.storage = rows[0]
	}
	r.newObject = func() Object { return &Custom{resource: r} }
	r.shallow = func(o Object) Object { return Shallow(o.(*Custom)) }
	t.all = append(t.all, r)
	for _, f := range t.added {
		f(r)
	}
	return r
}

// describe takes over what the definition says.
func (r *Resource) describe(d *apiextensionsv1.CustomResourceDefinition, v *apiextensionsv1.CustomResourceDefinitionVersion) {
	names := d.Status.AcceptedNames
	if names.Plural == "" {
		names = d.Spec.Names
	}
	r.Kind, r.Singular, r.ShortNames, r.Categories = names.Kind, names.Singular, names.ShortNames, names.Categories
	if r.Singular == "" {
		r.Singular = strings.ToLower(names.Kind)
	}
	r.Namespaced, r.InAll = d.Spec.Scope == apiextensionsv1.NamespaceScoped, slices.Contains(names.Categories, "all")
	r.Actor = "an operator for " + names.Plural + "." + r.Group
	r.Columns, r.Definition, r.scale = customColumns(v.AdditionalPrinterColumns), &Definition{d, v}, nil
	r.HasStatus = v.Subresources != nil && v.Subresources.Status != nil
	if v.Subresources != nil && v.Subresources.Scale != nil {
		r.scale = customScale(v.Subresources.Scale)
	}
	if IsRollout(r) {
		r.describeRollout()
	}
}

// prefer chooses the version in which clients see the objects that did not ask for one.
func prefer(rows []*Resource) {
	var best *Resource
	for _, r := range rows {
		r.Secondary = true
		if r.served && (best == nil || version.CompareKubeAwareVersionStrings(r.Version, best.Version) > 0) {
			best = r
		}
	}
	if best != nil {
		best.Secondary = false
	}
}
