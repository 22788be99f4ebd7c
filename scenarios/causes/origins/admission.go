package origins

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// whoSetAtAdmission says who has given the containers of a new pod a value that the template of its owner lacks. It is nil if nobody has.
// v is the pod's creation, and r and above read the field in the pod and in the template.
func (t *Tracer) whoSetAtAdmission(v *past.Version, r values.Reader, owner api.Object, above values.Reader) *chain {
	if v == nil || v.Of.Resource != api.Pods || r.In.Container == "" || api.ResourceOf(owner) == api.StatefulSets &&
		!t.isCurrent(v, owner) {
		return nil
	}
	added, _ := values.Difference(above.Leaves(t.trees.Of(t.LastKnown(decision.Of(owner), v.At))), r.Leaves(t.trees.Of(v.Object)))
	if len(added) == 0 {
		return nil
	}
	var found *chain
	for _, in := range t.mutators(r.In.Field, v) {
		found = newest(found, t.whoSet(in, &decision.Recorded{At: v.At}))
	}
	text := "was admitted with " + t.trees.Describe(r, v.Object, values.ShortPath(r.In.Field))
	return found.thenIfAny(link{At: v.At, About: v.Of, Text: text})
}

// isCurrent reports whether a StatefulSet has created a pod from its present template, and not from an earlier revision.
func (t *Tracer) isCurrent(v *past.Version, owner api.Object) bool {
	set, exists := t.Get(decision.Of(owner), v.At).(*appsv1.StatefulSet)
	return exists && v.Object.GetLabels()[appsv1.ControllerRevisionHashLabelKey] == set.Status.UpdateRevision
}

// mutators returns what can have changed a field of a new pod's containers.
func (t *Tracer) mutators(field string, v *past.Version) (all []decision.Input) {
	if strings.HasPrefix(field, "resources") {
		all = t.fieldsOf(api.LimitRanges, v.Object.GetNamespace(), "spec.limits", v.At)
	}
	if len(all) > 0 || strings.HasPrefix(field, "resources.requests") { // Requests are also copied from limits.
		return all
	}
	configurations := t.List(api.MutatingWebhookConfigurations, "", nil, v.At)
	for _, c := range api.Items[*admissionregistrationv1.MutatingWebhookConfiguration](configurations) {
		if slices.ContainsFunc(c.Webhooks, admitsPods) {
			all = append(all, decision.Field(decision.Of(c), "webhooks"))
		}
	}
	return append(all, t.fieldsOf(api.MutatingAdmissionPolicies, "", "spec", v.At)...)
}

func (t *Tracer) fieldsOf(kind *api.Resource, namespace, field string, at sim.Time) (all []decision.Input) {
	for _, o := range t.List(kind, namespace, nil, at) {
		all = append(all, decision.Field(decision.Of(o), field))
	}
	return all
}

func admitsPods(w admissionregistrationv1.MutatingWebhook) bool {
	return slices.ContainsFunc(w.Rules, func(r admissionregistrationv1.RuleWithOperations) bool {
		return slices.Contains(r.Resources, api.Pods.Name) || slices.Contains(r.Resources, "*")
	})
}

// admitters returns what can have changed a new pod, or have failed to. It is empty for other versions.
func (t *Tracer) admitters(v *past.Version) (all []suspect) {
	if v.Old != nil || v.Of.Resource != api.Pods {
		return nil
	}
	for _, in := range t.mutators("", v) {
		all = append(all, suspect{Object: in.Object, Field: "failurePolicy"})
	}
	return all
}
