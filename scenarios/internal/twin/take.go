package twin

import (
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// takeObjects copies the objects that enter the store.
func (b *builder) takeObjects() error {
	for _, original := range b.dump.Objects {
		if !b.enters(original) {
			continue
		}
		o := add(b, original)
		r := api.ResourceOf(o)
		if b.dumped[r] == nil {
			b.dumped[r] = map[string]bool{}
		}
		b.dumped[r][o.GetNamespace()] = true
		if job, ok := o.(*batchv1.Job); ok {
			selectOwnPods(job)
		}
		if problem := fatalProblem(o, original.GetCreationTimestamp().Time.IsZero()); problem != nil {
			file, line := b.dump.Where(original)
			return &format.Error{File: file, Line: line, Field: problem.Field, What: r.Kind + " " + api.KeyOf(o) + ": " + problem.ErrorBody()}
		}
	}
	b.Pods = all[*corev1.Pod](b, api.Pods)
	return nil
}

// enters reports whether an object belongs in the store.
func (b *builder) enters(o api.Object) bool {
	switch r := api.ResourceOf(o); r {
	case api.ValidatingWebhookConfigurations, api.MutatingWebhookConfigurations:
		b.note(webhooksLeftOut, o)
		return false
	case api.CustomResourceDefinitions, api.CertificateSigningRequests: // See standIn. Requests concern keys that the twin does not have.
		return false
	case api.Leases: // The simulated control plane elects its own leaders.
		return o.GetNamespace() != metav1.NamespaceSystem
	case api.ResourceClaims, api.ResourceClaimTemplates, api.ResourceSlices, api.DeviceClasses: // See withoutDevices.
		return false
	default:
		return r.IsStored() && r.Served(nil)
	}
}

// fatalProblem returns a reason for which controllers cannot work with an object, or nil. An object that a server has stored may break
// other rules, because they are newer than it or because its values were redacted.
func fatalProblem(o api.Object, handWritten bool) *field.Error {
	r := api.ResourceOf(o)
	if o.GetName() == "" {
		return field.Required(field.NewPath("metadata", "name"), "")
	}
	if pod, ok := o.(*corev1.Pod); ok && len(pod.Spec.Containers) == 0 {
		return field.Required(field.NewPath("spec", "containers"), "")
	}
	if !r.HasPodTemplate() && r != api.PodDisruptionBudgets && r != api.HorizontalPodAutoscalers {
		return nil
	}
	vital := []string{"spec.selector", "spec.replicas", "spec.template.metadata.labels", "spec.strategy", "spec.updateStrategy", "spec.metrics"}
	for _, problem := range registry.For(r).Problems(o) {
		isEmpty := problem.Type == field.ErrorTypeRequired && (problem.Field == "spec.template" || strings.HasSuffix(problem.Field, ".containers"))
		if handWritten || isEmpty || slices.ContainsFunc(vital, func(path string) bool { return strings.HasPrefix(problem.Field, path) }) {
			return problem
		}
	}
	return nil
}
