package suspects

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// OfObjects returns the suspects in the manifests: objects that restrict others, fields, and changes of fields. It leaves out what some
// steps have brought, since that is among their parts.
func OfObjects(q *Inquiry, except []*Step) (all []*Suspect) {
	for _, d := range q.latest() {
		first := d
		for ; first.earlier != nil; first = first.earlier {
			if !slices.Contains(except, first.step) {
				all = append(all, ofEdits(q, first)...)
			}
		}
		if slices.Contains(except, first.step) {
			continue
		}
		if isPremise(q, first.step) && !q.subjects[d.ref] && !isSupport(d.ref) && d.Resource() != api.Ingresses {
			all = append(all, ofObject(q, first, Presence))
		}
		all = append(all, ofFields(q, first, d)...)
	}
	return all
}

// ofObject returns the suspect that an object exists at all.
func ofObject(q *Inquiry, d *document, role Role) *Suspect {
	title := refs.Title(d.ref)
	s := &Suspect{
		Variation: variation.Without(d.ref), Role: role, Rank: q.rankOf(d.ref, "", Unusual), Step: d.step, Object: d.ref,
		Fact: d.step.Title + " created " + title, Without: "without " + title, ID: "object " + d.ref.String(),
	}
	if isWorkload(d.ref) && role == Presence {
		s.Role, s.Rank = Circumstance, Ordinary
	}
	if role == Change {
		s.Parts = ofFields(q, d, d)
		s.Parts = slices.DeleteFunc(s.Parts, func(part *Suspect) bool { return part.Rank == Ordinary })
	}
	for _, part := range s.Parts {
		part.Role, part.Fact = Change, s.Fact+" with "+part.shown.String()
	}
	return s
}

// ofFields returns a suspect for each optional field that has had one value from the first manifest of an object to the last.
func ofFields(q *Inquiry, first, last *document) (all []*Suspect) {
	if isOpaque(first) {
		return nil
	}
	now := last.root().Value
	for _, f := range optionalFields(first, first.root()) {
		if reflect.DeepEqual(variation.Get(now, f.Path), f.Value) && !wasChanged(q, first, shortKeys(f.Path)) {
			all = append(all, ofField(q, first, f)...)
		}
	}
	return all
}

// wasChanged reports whether a step has changed a field before the failure, so that its first value is no longer the one that counts.
func wasChanged(q *Inquiry, d *document, field string) bool {
	changes := func(action origins.Action) bool { return action.Object == d.ref && overlap(action.Field, field) }
	return slices.ContainsFunc(q.Steps, func(s *Step) bool { return q.isBefore(s) && slices.ContainsFunc(s.Actions, changes) })
}

// isOpaque reports whether no field of an object can be taken back to a default.
func isOpaque(d *document) bool {
	return slices.Contains([]string{
		"ConfigMap", "Secret", "CustomResourceDefinition", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding", "NetworkPolicy",
	}, d.ref.Kind)
}

// optionalFields returns the settings below a field.
func optionalFields(d *document, parent variation.Field) (all []variation.Field) {
	for _, f := range parent.Children() {
		switch key := f.Path.Last(); {
		case key.IsItem, slices.Contains(groups, key.Name), key.Name == "labels" && d.Resource() == api.Namespaces:
			all = append(all, optionalFields(d, f)...)
		case !slices.Contains(identities, key.Name):
			all = append(all, f)
		}
	}
	return all
}

var (
	// groups are the fields whose entries are settings of their own. Without its readinessProbe, a broken pod would only seem to be well.
	groups = []string{
		"spec", "metadata", "annotations", "template", "jobTemplate", "containers", "initContainers", "resources", "limits", "requests",
		"readinessProbe", "ports", "webhooks", "volumeClaimTemplates", "volumes", "emptyDir", "hard", "lifecycle", "disruption",
		"metrics", "resource", "target",
	}
	// identities are the fields that say what an object is, what it runs or what it refers to. They have no meaningful default.
	identities = []string{
		"apiVersion", "kind", "status", "name", "generateName", "namespace", "labels", "selector", "replicas", "image", "command", "args",
		"env", "envFrom", "volumeMounts", "configMap", "secret", "projected", "persistentVolumeClaim", "hostPath", "rules", "serviceName",
		"completions", "scaleTargetRef", "triggers", "ingressClassName", "targetPort", "defaultBackend", "clientConfig",
	}
	// ordinary are the fields that most manifests have, or that protect a workload.
	ordinary = []string{
		"resources.requests", "readinessProbe", "lifecycle.preStop", "type", "tolerations", "serviceAccountName", "securityContext",
		"clusterIP", "metrics", "minReplicas", "restartPolicy", "namespaceSelector", "objectSelector", "startupProbe",
	}
)

// isAmong reports whether a path is one of some fields, or below one.
func isAmong(fields []string, path string) bool {
	return slices.ContainsFunc(fields, func(field string) bool { return strings.HasPrefix(path+".", field+".") })
}

// ofField returns the suspect that a field does not have its default, if there is a way to take the field back.
func ofField(q *Inquiry, d *document, f variation.Field) []*Suspect {
	s := takingBack(d, f)
	if s == nil {
		return nil
	}
	s.Field, s.shown = shortKeys(f.Path), d.show(f)
	s.Fact = fmt.Sprintf("%s has %s", refs.Title(d.ref), s.shown)
	if d.step != q.Steps[0] && !setsUp(q, d.step) {
		s.Fact = fmt.Sprintf("%s created %s with %s", d.step.Title, refs.Title(d.ref), s.shown)
	}
	switch {
	case isAmong(ordinary, s.Field):
		s.Role, s.Rank = Circumstance, q.rankOf(d.ref, s.Field, Ordinary)
	case isAmong([]string{"resources.limits"}, s.Field):
		s.Role, s.Rank = Ceiling, q.rankOf(d.ref, s.Field, Unusual)
	default:
		s.Role, s.Rank = Condition, q.rankOf(d.ref, s.Field, Unusual)
	}
	return []*Suspect{s}
}

// takingBack returns the change that removes a field. If the field is required, another amount takes the place of a default.
func takingBack(d *document, f variation.Field) *Suspect {
	others := milder(d, f)
	without := validWithout(d, f)
	if last := len(others) - 1; last >= 0 && (without == nil || d.Resource() == api.PodDisruptionBudgets) {
		others[last].Milder = others[:last]
		return others[last]
	}
	if without == nil {
		return nil
	}
	s, name, title := editing(d, f.Set(nil)), d.nameOf(f.Path), refs.Title(d.ref)
	s.Milder, s.Caveat = others, f.Path.Caveat()
	s.Without, s.Advice = fmt.Sprintf("without %s of %s", name, title), fmt.Sprintf("remove %s from %s", name, title)
	switch usual := variation.Get(variation.TreeOf(without), f.Path).(type) {
	case string, float64:
		s.Without = fmt.Sprintf("with the default %s: %s", name, scalar(usual))
		s.Advice = fmt.Sprintf("set %s of %s to its default, %s", name, title, scalar(usual))
	}
	return s
}

// editing returns a suspect without its words. It edits a manifest and the later ones of its object.
func editing(d *document, e variation.Edit) *Suspect {
	var before []string
	for earlier := d.earlier; earlier != nil; earlier = earlier.earlier {
		if earlier.step != d.step {
			before = append(before, earlier.step.ID)
		}
	}
	return &Suspect{
		Variation: variation.Editing(d.ref, e, before...), Step: d.step, Object: d.ref, Field: shortKeys(e.Path),
		ID: fmt.Sprint(d.ref, e, before),
	}
}

// validWithout returns an object without a field, and with its defaults. It is nil if that is invalid or makes no difference.
func validWithout(d *document, f variation.Field) api.Object {
	edited, err := d.Edited(f.Set(nil).Apply)
	if err != nil {
		return nil
	}
	if d.Resource().Custom {
		return edited.Object()
	}
	before, after, entry := d.stored(), withDefaults(edited), registry.For(d.Resource())
	if equality.Semantic.DeepEqual(before, after) || len(entry.Problems(after)) > len(entry.Problems(before)) {
		return nil
	}
	return after
}
