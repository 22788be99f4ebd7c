package gitops

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file has what the tools do with the objects of an earlier version.

const (
	syncOptions   = "argocd.argoproj.io/sync-options"
	argoFinalizer = "resources-finalizer.argocd.argoproj.io"
)

// Deletes reports whether one of a unit's objects is deleted when the next version lacks it. next are the units of that version.
// It is false for what the upgrade of a release deletes.
func (u *Unit) Deletes(o metav1.Object, next []*Unit) bool {
	successor := u.among(next)
	switch {
	case successor == nil:
		return u.cascades() && !u.spares(o, "Delete") && (u.Parent == nil || u.Parent.Deletes(u, next))
	case successor.Skipped, successor.partial:
		return false
	case u.GetKind() == HelmRelease: // Flux uninstalls a release whose name or namespace has changed.
		return (successor.Release != u.Release || successor.Target != u.Target) && !u.spares(o, "")
	}
	return successor.prunes() && !u.spares(o, "Prune")
}

// IsGone reports whether the units of the next version lack this one.
func (u *Unit) IsGone(next []*Unit) bool { return u.among(next) == nil }

func (u *Unit) among(units []*Unit) *Unit {
	if i := slices.IndexFunc(units, func(other *Unit) bool { return other.Reference() == u.Reference() }); i >= 0 {
		return units[i]
	}
	return nil
}

func (u *Unit) isSet(path ...string) bool {
	value, _, _ := unstructured.NestedBool(u.Object.Object, path...)
	return value
}

// prunes reports whether a unit deletes what its source no longer has. Whoever syncs an Application by hand is assumed to prune.
func (u *Unit) prunes() bool {
	switch u.GetKind() {
	case Kustomization:
		return u.isSet("spec", "prune")
	case Application:
		automated, _, _ := unstructured.NestedFieldNoCopy(u.Object.Object, "spec", "syncPolicy", "automated")
		return automated == nil || u.isSet("spec", "syncPolicy", "automated", "prune")
	}
	return true
}

// cascades reports whether the deletion of a unit deletes its objects.
func (u *Unit) cascades() bool {
	switch u.GetKind() {
	case Kustomization:
		policy := u.text("spec", "deletionPolicy")
		return policy != "Orphan" && (u.prunes() || policy == "Delete" || policy == "WaitForTermination")
	case Application:
		isGenerated := u.Parent != nil && u.Parent.GetKind() == applicationSet
		if isGenerated && !u.Parent.isSet("spec", "syncPolicy", "preserveResourcesOnDeletion") {
			return true
		}
		return slices.ContainsFunc(u.GetFinalizers(), func(name string) bool { return strings.HasPrefix(name, argoFinalizer) })
	}
	return true
}

// spares reports whether an object is marked to stay. option is Argo CD's name for the occasion.
func (u *Unit) spares(o metav1.Object, option string) bool {
	isKept := o.GetAnnotations()["helm.sh/resource-policy"] == "keep"
	switch u.GetKind() {
	case Kustomization:
		return hasMark(o, "prune", "disabled")
	case Application:
		return hasSyncOption(o, option+"=false") || slices.Contains(u.SyncOptions, option+"=false") || isKept && option == "Delete"
	}
	return isKept
}

// Recreates reports whether a unit deletes an object and creates it again if the API server refuses to update it.
func (u *Unit) Recreates(o metav1.Object) bool {
	switch u.GetKind() {
	case Kustomization:
		return u.isSet("spec", "force") || hasMark(o, "force", "enabled")
	case Application:
		return hasSyncOption(o, "Force=true") || slices.Contains(u.SyncOptions, "Force=true")
	}
	return false
}

// KeepsIgnoredFields reports whether an Application leaves the fields of its ignoreDifferences alone when it syncs.
func (u *Unit) KeepsIgnoredFields() bool {
	return slices.Contains(u.SyncOptions, "RespectIgnoreDifferences=true")
}

func hasSyncOption(o metav1.Object, option string) bool {
	return slices.Contains(strings.Fields(strings.ReplaceAll(o.GetAnnotations()[syncOptions], ",", " ")), option)
}

// hasMark reports whether an object has a label or an annotation of Flux's kustomize-controller.
func hasMark(o metav1.Object, key, value string) bool {
	key = "kustomize.toolkit.fluxcd.io/" + key
	return strings.EqualFold(o.GetLabels()[key], value) || strings.EqualFold(o.GetAnnotations()[key], value)
}
