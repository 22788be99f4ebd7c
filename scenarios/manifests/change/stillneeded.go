package change

import (
	"reflect"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// This file finds deletions that break something which is not simulated: an add-on deletes its Secret, or a skipped release loses
// its values. No run shows them, so they are read from the manifests.

// Withdrawal is a Secret, a key, a ConfigMap or a unit that a change deletes although something still needs it.
type Withdrawal struct {
	// Object has the data, or has led to it.
	Object reports.Ref
	Users  []reports.Ref
	// Text continues "the change deletes".
	Text string
}

// Withdrawals returns what the change deletes although it is still needed. It returns nil unless c is a result of Versions.Change.
func (c *Change) Withdrawals() []Withdrawal {
	if c.versions == nil {
		return nil
	}
	return slices.Concat(c.withdrawnSecrets(), c.withdrawnValues(), c.withdrawnUnits())
}

// withdrawnSecrets returns the Secrets and keys that an add-on deletes because of the change, although workloads need them.
func (c *Change) withdrawnSecrets() (all []Withdrawal) {
	workloads := slices.DeleteFunc(manifests.ObjectsIn(c.deployed.Lasting()), func(o api.Object) bool { return api.PodSpecOf(o) == nil })
	for _, old := range manifests.NamedSecrets(c.versions.earlier.in.All()) {
		source, secret := manifests.RefOf(old.Source), manifests.Refs(api.Secrets, old.Source.GetNamespace(), old.Name)[0]
		if !old.IsOwned || old.Merges || !slices.Contains(c.Changed, source) && !slices.Contains(c.Removed, source) {
			continue
		}
		need := needOf(secret, workloads...)
		if need == nil {
			continue
		}
		what := "its Secret " + old.Name
		if key := c.lostKey(&old, need); key != "" {
			what = "the key " + key + " of " + what
		} else if c.mayHave(secret) {
			continue
		}
		text := what + ", although " + references.Title(need.Users[0]) + " still needs it"
		all = append(all, Withdrawal{source, need.Users, text})
	}
	return all
}

// lostKey returns a needed key that the present version no longer writes to a Secret, or "".
func (c *Change) lostKey(old *manifests.NamedSecret, need *needs.Need) string {
	isOther := func(s manifests.NamedSecret) bool { return s.Key() != old.Key() }
	present := slices.DeleteFunc(manifests.NamedSecrets(c.deployed.All()), isOther)
	if len(present) != 1 || !present[0].IsOwned || present[0].Merges {
		return ""
	}
	for _, key := range need.Keys() {
		if slices.Contains(old.Keys, key) && !slices.Contains(present[0].Keys, key) {
			return key
		}
	}
	return ""
}

// withdrawnValues returns the deleted ConfigMaps and Secrets from which skipped releases still read their values.
func (c *Change) withdrawnValues() (all []Withdrawal) {
	for _, u := range c.deployed.Sync.SkippedUnits() {
		if u.GetKind() != gitops.HelmRelease || u.IsSuspended() {
			continue
		}
		for _, from := range manifests.Fields(u.UnstructuredContent()).At("spec").List("valuesFrom") {
			ref := reports.Ref{Kind: from.Text("kind"), Namespace: u.GetNamespace(), Name: from.Text("name")}
			if isOptional, _ := from["optional"].(bool); !isOptional && slices.Contains(c.Removed, ref) && !c.mayHave(ref) {
				text := "it, although " + references.Title(manifests.UnitRef(u)) + " still names it in valuesFrom"
				all = append(all, Withdrawal{ref, []reports.Ref{manifests.UnitRef(u)}, text})
			}
		}
	}
	return all
}

// withdrawnUnits returns the deleted units of Flux that others still have in dependsOn. The reader of the present version cannot tell
// them from units of a skipped source.
func (c *Change) withdrawnUnits() (all []Withdrawal) {
	old, present := c.versions.earlier.in.Units(), c.versions.present.in.Units()
	for _, gone := range old {
		var users []reports.Ref
		for _, u := range present {
			if slices.Contains(u.Unfound, gone.Reference()) && !u.IsSuspended() {
				users = append(users, manifests.UnitRef(u))
			}
		}
		if len(users) > 0 && gone.Parent != nil && gone.Parent.Deletes(gone, present) && !c.mayHaveUnit(manifests.UnitRef(gone)) {
			text := "it, although " + references.Title(users[0]) + " still names it in dependsOn"
			all = append(all, Withdrawal{manifests.UnitRef(gone), users, text})
		}
	}
	return all
}

// mayHaveUnit reports whether a unit has moved to another target, or may have moved to a source that is newly skipped.
func (c *Change) mayHaveUnit(ref reports.Ref) bool {
	v := c.versions
	isNewSource := func(u *gitops.Unit) bool {
		old := u.Among(v.earlier.in.Units())
		isSame := old != nil && old.Skipped && reflect.DeepEqual(old.UnstructuredContent()["spec"], u.UnstructuredContent()["spec"])
		return !isSame && u.GetKind() != gitops.HelmRelease && u.MayDeployTo(ref.Namespace)
	}
	hasIt := func(t Tenant) bool { return t.Object == ref }
	return slices.ContainsFunc(v.present.in.Sync.SkippedUnits(), isNewSource) || slices.ContainsFunc(v.Remaining(ref, nil).Unseen, hasIt)
}

// mayHave reports whether the present version of a target has an object, or has something new that may create it.
func (c *Change) mayHave(ref reports.Ref) bool {
	v := c.versions
	_, mayBeCreated := v.creators().of(ref)
	if mayBeCreated || v.present.in.Provided()[ref] || v.present.in.MayEncrypt(ref, v.earlier.in) {
		return true
	}
	if slices.ContainsFunc(v.Written(), func(o api.Object) bool { return mayWriteEverywhere(o, ref) }) {
		return true
	}
	remaining := v.Remaining(ref, c.Changed)
	hasIt := func(o api.Object) bool {
		writes := func(s manifests.NamedSecret) bool {
			return ref == manifests.Refs(api.Secrets, o.GetNamespace(), s.Name)[0]
		}
		return manifests.RefOf(o) == ref || slices.ContainsFunc(manifests.SecretsOf(o, nil), writes)
	}
	isPartial := v.present.in.Given.IsPartial || slices.ContainsFunc(v.present.in.Units(), (*gitops.Unit).IsPartial)
	return slices.ContainsFunc(remaining.Objects, hasIt) || isPartial && slices.Contains(c.OfSkipped, ref)
}

// mayWriteEverywhere reports whether an object is a ClusterExternalSecret with the name of a Secret.
func mayWriteEverywhere(o api.Object, secret reports.Ref) bool {
	return manifests.RefOf(o).Kind == "ClusterExternalSecret" && (o.GetName() == secret.Name || manifests.SpecOf(o).Has(secret.Name))
}
