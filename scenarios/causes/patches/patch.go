package patches

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Patch is one change to one object. It is immutable.
type Patch struct {
	// Target is the object that changes. For AddBudget it is the workload.
	Target reports.Ref
	// Field is the path of what changes, such as spec.strategy. It is empty if an object is added or removed.
	Field string
	// Text is an imperative clause. It names the target only if that is removed, and is otherwise equal for equal changes.
	Text string
	// Caveat is a condition that no simulation can check, or empty.
	Caveat string
	// Moves says that the patch changes where pods go.
	Moves bool

	action   action
	original api.Object
	document string
	// keys are the arguments of Spread, and seconds that of Sleep.
	keys    []string
	seconds int64
	// ports is the argument of Probe.
	ports map[string]int32
	// omitsNamespace says that the manifest of the target names no namespace.
	omitsNamespace bool
	// release is that for which a spread was made.
	release release
}

// action is what a patch does. It is part of the name of its file.
type action string

const (
	spreads     action = "spread"
	schedules   action = "scheduling"
	sleeps      action = "sleep"
	probes      action = "probe"
	setsRollOut action = "strategy"
	allows      action = "eviction"
	exempts     action = "exemption"
	removes     action = "removal"
	addsBudget  action = "budget"
)

// fields is a JSON object.
type fields = map[string]any

// at returns an object that has a value at a path.
func at(path string, value fields) fields {
	for _, name := range slices.Backward(strings.Split(path, ".")) {
		value = fields{name: value}
	}
	return value
}

// YAML returns the strategic merge patch, or the manifest of the object that is added.
func (p Patch) YAML() string { return p.document }

var importHash = regexp.MustCompile("(" + freetext.ValueHashPrefix + "|" + freetext.TextHashPrefix + ")[0-9a-f]{16}")

// of completes a patch of an object. It returns none if the patch must not be proposed.
func (p Patch) of(o api.Object, body fields) []Patch {
	if IsManaged(o) {
		return nil
	}
	r, metadata := api.ResourceOf(o), fields{"name": o.GetName()}
	if r.Namespaced {
		metadata["namespace"] = o.GetNamespace()
	}
	whole := fields{"apiVersion": r.APIVersion(), "kind": r.Kind, "metadata": metadata}
	maps.Copy(whole, body)
	text, err := yaml.Marshal(whole)
	if err != nil || importHash.Match(text) {
		return nil
	}
	p.Target, p.original, p.document = refs.Of(o), o, string(text)
	if result, err := p.result(); err != nil || equality.Semantic.DeepEqual(result, o) {
		return nil
	}
	return []Patch{p}
}

// IsManaged reports whether something in the cluster would undo a change. Not all operators mark their owner reference as the controller.
func IsManaged(o api.Object) bool {
	return len(o.GetOwnerReferences()) > 0 || o.GetLabels()["olm.owner"] != "" || IsOfPlatform(o)
}

// IsOfPlatform reports whether the distribution or the provider maintains an object. OpenShift reserves its namespaces for its own operators.
func IsOfPlatform(o api.Object) bool {
	return o.GetLabels()["addonmanager.kubernetes.io/mode"] == "Reconcile" || strings.HasPrefix(o.GetNamespace(), "openshift-")
}

// Check validates the patched object as the API server would.
func (p Patch) Check() error {
	_, err := p.result()
	return err
}

// result returns the valid object that the patch leaves or adds, or nil if it removes one.
func (p Patch) result() (o api.Object, err error) {
	switch p.action {
	case "":
		return nil, errors.New("the patch is empty")
	case removes:
		return o, nil
	case addsBudget:
		m, err := p.manifest()
		if err != nil {
			return nil, err
		}
		return m.Object(), problemsOf(m.Object()).ToAggregate()
	}
	return p.applyTo(p.original)
}

// manifest returns the object that the patch adds.
func (p Patch) manifest() (kubectl.Manifest, error) {
	all, err := kubectl.ParseManifests("-", []byte(p.document), p.Target.Namespace, true, kubectl.Files{})
	if err != nil {
		return kubectl.Manifest{}, err
	}
	return all[0], nil
}

// merge applies the patch to the JSON of its target.
func (p Patch) merge(data []byte) ([]byte, error) {
	patch, err := yaml.YAMLToJSON([]byte(p.document))
	if err != nil {
		return nil, err
	}
	if api.IsRollout(api.ResourceOf(p.original)) {
		return strategicpatch.StrategicMergePatch(data, patch, rollouts.Rollout{})
	}
	return strategicpatch.StrategicMergePatch(data, patch, p.original)
}

// applyTo returns a patched copy of a stored object. Problems that it already had, such as a redacted URL, are no error.
func (p Patch) applyTo(o api.Object) (api.Object, error) {
	data, err := api.Encode(o)
	if err != nil {
		return nil, err
	}
	if data, err = p.merge(data); err != nil {
		return nil, err
	}
	if custom, ok := o.(*api.Custom); ok {
		custom = api.Shallow(custom)
		err = custom.UnmarshalJSON(data)
		custom.ObjectMeta = *api.Meta(o)
		return custom, err
	}
	patched, r, err := api.Decode(data)
	if err != nil {
		return nil, err
	}
	patched = registry.For(r).Defaulted(patched)
	*api.Meta(patched) = *api.Meta(o)
	patched.GetObjectKind().SetGroupVersionKind(o.GetObjectKind().GroupVersionKind())
	return patched, slices.DeleteFunc(problemsOf(patched), func(problem *field.Error) bool {
		return slices.ContainsFunc(problemsOf(o), func(old *field.Error) bool { return old.Field == problem.Field && old.Type == problem.Type })
	}).ToAggregate()
}

// problemsOf validates an object as a new one, for which the rules are stricter.
func problemsOf(o api.Object) field.ErrorList {
	entry := registry.For(api.ResourceOf(o))
	o = entry.Defaulted(o)
	api.Meta(o).CreationTimestamp = metav1.Time{}
	return entry.Problems(o)
}

// hasPatchableContainers reports whether a patch can change single containers of a workload. That of a custom object would replace
// their list.
func hasPatchableContainers(o api.Object) bool {
	r := api.ResourceOf(o)
	return !r.Custom && (selectorOf(o) != nil || r == api.DaemonSets)
}

// selectorOf returns the selector of a workload with a number of replicas, or nil.
func selectorOf(o api.Object) *metav1.LabelSelector {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return o.Spec.Selector
	case *api.Custom:
		return api.PodSelector(o)
	case *appsv1.StatefulSet:
		return o.Spec.Selector
	case *appsv1.ReplicaSet:
		return o.Spec.Selector
	case *corev1.ReplicationController:
		return &metav1.LabelSelector{MatchLabels: o.Spec.Selector}
	}
	return nil
}
