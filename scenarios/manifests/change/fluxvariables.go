package change

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Shadowed is a variable in an object that Flux substitutes only since the change. It either belongs to a script, or is a misspelling
// of the variable Meant.
type Shadowed struct {
	Object, Unit    reports.Ref
	Variable, Meant string
}

// Shadowed returns the variables that Flux newly substitutes by accident. v may be nil.
func (v *Versions) Shadowed() (all []Shadowed) {
	if !v.IsChange() {
		return nil
	}
	var old []gitops.Shadowed
	for _, u := range v.earlier.inputs().Units() {
		old = append(old, u.Shadowed...)
	}
	for _, u := range v.present.in.Units() {
		for _, s := range u.Shadowed {
			isSame := func(o gitops.Shadowed) bool { return o.Variable == s.Variable } // The object's name may have a new hash.
			if slices.ContainsFunc(old, isSame) {
				continue
			}
			if ref := v.refOfName(s.Object); !v.Inherits(ref) {
				all = append(all, Shadowed{ref, manifests.UnitRef(u), s.Variable, s.Meant})
			}
		}
	}
	return all
}

const reasonUnknownPort = "one of its ports comes from an encrypted or unknown variable"

// HasUnknownPort reports whether a port of a Service is a placeholder for an encrypted or unknown variable.
func (c *Change) HasUnknownPort(service reports.Ref) bool {
	return slices.Contains(c.doubts, manifests.Doubt{Ref: service, Reason: reasonUnknownPort})
}

// addUnknownPorts keeps the Services from being judged that get their first port from a variable with an unknown value.
// If the old version has such a port too, both have the same stand-in and can be compared.
func (a *assumptions) addUnknownPorts(old, present *manifests.Version) {
	for _, u := range present.Units() {
		for _, o := range u.WithUnknownPorts {
			hadOne := slices.ContainsFunc(old.Units(), func(u *gitops.Unit) bool { return slices.Contains(u.WithUnknownPorts, o) })
			if ref := (reports.Ref{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}); o.Kind == api.Services.Kind && !hadOne {
				a.unready = manifests.AppendNew(a.unready, ref)
				a.doubts = manifests.AppendNew(a.doubts, manifests.Doubt{Ref: ref, Reason: reasonUnknownPort})
			}
		}
	}
}

// refOfName adds the API group to the name of an object of the present version.
func (v *Versions) refOfName(name gitops.Reference) reports.Ref {
	ref := reports.Ref{Kind: name.Kind, Namespace: name.Namespace, Name: name.Name}
	all := v.present.documents().all
	isIt := func(d diff.Document) bool {
		return d.Ref.Kind == ref.Kind && d.Ref.Namespace == ref.Namespace && d.Ref.Name == ref.Name
	}
	if i := slices.IndexFunc(all, isIt); i >= 0 {
		return all[i].Ref
	}
	return ref
}
