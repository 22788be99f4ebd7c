package origins

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// admitted says who has given the containers of a new pod a value that the template of its owner lacks. It is nil if nobody has.
// v is the pod's creation, and r and above read the field in the pod and in the template.
func (t *Tracer) admitted(v *version, r reader, owner api.Object, above reader) *trail {
	if v == nil || v.of.Resource != api.Pods || r.in.Container == "" || api.ResourceOf(owner) == api.StatefulSets &&
		!t.isCurrent(v, owner) {
		return nil
	}
	added, _ := difference(above.leaves(t.treeOf(t.lastKnown(decision.Of(owner), v.at))), r.leaves(t.treeOf(v.object)))
	if len(added) == 0 {
		return nil
	}
	var found *trail
	for _, in := range t.mutators(r.in.Field, v) {
		found = newest(found, t.field(in, &decision.Recorded{At: v.at}))
	}
	return found.continued(link{at: v.at, about: v.of, text: "was admitted with " + t.values(r, v.object, shortPath(r.in.Field))})
}

// isCurrent reports whether a StatefulSet has created a pod from its present template, and not from an earlier revision.
func (t *Tracer) isCurrent(v *version, owner api.Object) bool {
	set, exists := t.get(decision.Of(owner), v.at).(*appsv1.StatefulSet)
	return exists && v.object.GetLabels()[appsv1.ControllerRevisionHashLabelKey] == set.Status.UpdateRevision
}

// mutators returns what can have changed a field of a new pod's containers.
func (t *Tracer) mutators(field string, v *version) (all []decision.Input) {
	if strings.HasPrefix(field, "resources") {
		all = t.fieldsOf(api.LimitRanges, v.object.GetNamespace(), "spec.limits", v.at)
	}
	if len(all) > 0 || strings.HasPrefix(field, "resources.requests") { // Requests are also copied from limits.
		return all
	}
	configurations := t.list(api.MutatingWebhookConfigurations, "", nil, v.at)
	for _, c := range api.Items[*admissionregistrationv1.MutatingWebhookConfiguration](configurations) {
		if slices.ContainsFunc(c.Webhooks, admitsPods) {
			all = append(all, decision.Field(decision.Of(c), "webhooks"))
		}
	}
	return append(all, t.fieldsOf(api.MutatingAdmissionPolicies, "", "spec", v.at)...)
}

func (t *Tracer) fieldsOf(kind *api.Resource, namespace, field string, at sim.Time) (all []decision.Input) {
	for _, o := range t.list(kind, namespace, nil, at) {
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
func (t *Tracer) admitters(v *version) (all []suspect) {
	if v.old != nil || v.of.Resource != api.Pods {
		return nil
	}
	for _, in := range t.mutators("", v) {
		all = append(all, suspect{object: in.Object, field: "failurePolicy"})
	}
	return all
}
