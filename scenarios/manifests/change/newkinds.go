package change

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// A change may add the first object of a custom kind that only the user's cluster defines. The old version cannot show that.

const reasonNewKind = "the manifests do not define its kind; check that your cluster does"

// undefinedKind is the cause of an error about a kind that is not served.
type undefinedKind interface {
	error
	LooksIntended() bool
}

// addNewKinds adds the custom kinds for which the present version cannot be read, unless they seem to be mistakes.
func (a *assumptions) addNewKinds(err error) bool {
	before := len(a.newKinds)
	for _, part := range flaws.Split(err) {
		cause, isUndefined := errors.AsType[undefinedKind](part)
		if !isUndefined || !cause.LooksIntended() {
			continue
		}
		kind, _ := errors.AsType[*api.ErrNotServed](cause)
		if manifests.MayBeDefined(kind) && !slices.Contains(a.inactive, kind.Kind) {
			a.newKinds = manifests.AppendNew(slices.Clip(a.newKinds), kind.Kind)
		}
	}
	return len(a.newKinds) > before
}

// checkNames returns an error for a new object of an undefined kind whose name no custom kind allows. OpenShift's kinds have other rules.
func checkNames(old, present deployment) error {
	if len(present.in.Skipped) == 0 {
		return nil
	}
	before := old.documents().all
	for _, d := range present.documents().all {
		if !isOfOperator(d.Ref) || strings.HasSuffix(d.Ref.Group, "openshift.io") || d.Ref.Name == "" || strings.Contains(d.Ref.Name, "$") {
			continue
		}
		problems := validation.IsDNS1123Subdomain(d.Ref.Name)
		if len(problems) > 0 && !slices.ContainsFunc(before, func(other diff.Document) bool { return other.Ref == d.Ref }) {
			what := fmt.Sprintf("%s has an invalid name: %s", d.Ref, problems[0])
			return &format.Error{File: d.Place.File, Line: d.Place.Line, Field: "metadata.name", What: what}
		}
	}
	return nil
}

// isOfOperator reports whether an object has a custom kind whose effect is unknown.
func isOfOperator(ref reports.Ref) bool {
	isRollout := api.IsRollout(&api.Resource{Group: ref.Group, Kind: ref.Kind})
	return manifests.MayBeDefined(&api.ErrNotServed{APIVersion: ref.Group}) && !isRollout && addons.Find(ref.Group, ref.Kind) == nil
}

// addDropped accepts the kinds whose definitions the change removes, so that the present version can be read. The drill judges the
// removal.
func (a *assumptions) addDropped(old *manifests.Version, err error) bool {
	kinds := slices.DeleteFunc(appendUndefined(nil, err), func(kind string) bool { return !slices.Contains(definedKinds(old), kind) })
	a.inactive = slices.Concat(a.inactive, kinds)
	return len(kinds) > 0
}
