package gitops

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
)

// Failure is an error that concerns only one unit.
type Failure struct {
	error
	Unit *Unit
}

func (e Failure) Unwrap() error { return e.error }

// Fails marks each of some joined errors as a Failure of the unit. It returns nil for nil.
func (u *Unit) Fails(err error) error {
	var all []error
	for _, part := range flaws.Split(err) {
		all = append(all, Failure{part, u})
	}
	return errors.Join(all...)
}

// refusedError says that the tool does not apply a unit although it has all its inputs.
type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }

// WithoutNamespace returns the error for an object of a Kustomization that needs a namespace and has none.
func (u *Unit) WithoutNamespace(o Object) error {
	return refusedError{u.Problem("spec.targetNamespace", "%s %s has no namespace, which Flux refuses", o.GetKind(), o.GetName())}
}

// Blocks reports whether an error leaves a unit unready although no file is unreadable.
func Blocks(err error) bool {
	return errors.As(err, new(missingError)) || errors.As(err, new(absentError)) || errors.As(err, new(refusedError))
}

// Lacked returns the object that an error says is not in the manifests, or the zero value.
func Lacked(err error) Reference {
	missing, _ := errors.AsType[missingError](err)
	return missing.ref
}

// MayBeExternal reports whether an object is a source, and the manifests of the units leave all sources to something else.
func MayBeExternal(ref Reference, units []*Unit) bool {
	kinds := []string{"GitRepository", "OCIRepository", "HelmRepository", "HelmChart", "Bucket", "ExternalArtifact"}
	isSource := func(o Object) bool { return slices.Contains(kinds, o.GetKind()) }
	return slices.Contains(kinds, ref.Kind) && !slices.ContainsFunc(ToolObjects(units), isSource)
}

// Dependents returns the units whose dependsOn leads to this one.
func (u *Unit) Dependents() []*Unit {
	all := []*Unit{u}
	for i := 0; i < len(all); i++ {
		for _, other := range u.follower.units {
			if slices.Contains(other.DependsOn, all[i]) && !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return all[1:]
}
