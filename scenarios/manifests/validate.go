package manifests

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
)

// requireWorkload returns an error if no pod would start because everything that may stand for a workload is left out. On an existing
// cluster, a change without workloads is a test too, so only objects that are known to be workloads count there.
func (in *Version) requireWorkload(o Options, onExisting bool) error {
	if o.MayBeEmpty() {
		return nil
	}
	var first error
	for _, m := range in.All() {
		if api.PodSpecOf(m.Object()) != nil {
			return nil
		}
		custom, ok := m.Object().(*api.Custom)
		if !ok {
			continue
		}
		r := m.Resource()
		kind := addons.Find(r.Group, r.Kind)
		creates := operators.CreatesPods(r.Group, r.Kind, custom.Fields) && (kind == nil || kind.Effect == "")
		accepted := slices.ContainsFunc(o.AcceptInactive, func(name string) bool {
			name, _, _ = strings.Cut(name, ".")
			return strings.EqualFold(name, r.Kind) || strings.EqualFold(name, r.Name)
		})
		if creates && !accepted { // It runs, or fails the run.
			return nil
		}
		if first == nil && (creates || kind.StartsPods()) {
			first = m.Problem("kind", operators.NoWorkloadLeft(r.Kind))
		}
	}
	for _, s := range in.Skipped {
		if first == nil && s.mayBeWorkload(!onExisting) {
			first = &format.Error{File: s.file, What: operators.NoWorkloadLeft(s.Kind.Kind).Error()}
		}
	}
	if len(in.Sync.SkippedUnits()) > 0 {
		return in.Sync.nothingLeft()
	}
	return first
}

// mayBeWorkload reports whether the object stands for pods. ifUnknown is the answer for a custom kind of which nothing is known.
func (s SkippedObject) mayBeWorkload(ifUnknown bool) bool {
	group, _, _ := strings.Cut(s.Kind.APIVersion, "/")
	if kind := addons.Find(group, s.Kind.Kind); kind != nil && kind.AddOn.CanBeAssumed() {
		return kind.StartsPods()
	}
	return operators.CreatesPods(group, s.Kind.Kind, s.Raw) ||
		ifUnknown && strings.Contains(group, ".") && addons.Find(group, s.Kind.Kind) == nil
}

// checkConstraints refuses a constraint of Gatekeeper whose kind is nearly that of a template among the objects. A template has the
// name of its kind, in lower case.
func checkConstraints(objects []kubectl.Manifest) error {
	var templates []string
	for _, m := range objects {
		if m.Resource().Kind == "ConstraintTemplate" {
			templates = append(templates, m.Object().GetName())
		}
	}
	for _, m := range objects {
		if r := m.Resource(); r.Group == addons.ConstraintGroup && !slices.Contains(templates, r.Name) {
			if near := format.Nearest(r.Name, templates); near != "" {
				return m.Problem("kind", fmt.Errorf("no ConstraintTemplate defines %s; did you mean the kind of %s? If not, add its template", r.Kind, near))
			}
		}
	}
	return nil
}
