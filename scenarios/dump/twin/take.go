package twin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/hashed"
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
		created := original.GetCreationTimestamp().Time
		if created.IsZero() && b.dump.ServerVersion != "" { // A server has stored it, and a tool has removed the time.
			created = o.GetCreationTimestamp().Time
		}
		if problem := fatalProblem(o, created); problem != nil && !created.IsZero() && !isDamage(problem) {
			b.salvage(o)
		} else if problem != nil {
			file, line := b.dump.Where(original)
			return &format.Error{File: file, Line: line, Field: problem.Field, What: r.Kind + " " + api.KeyOf(o) + ": " + problem.ErrorBody()}
		}
	}
	if !isPlausible(b.Time) {
		return &format.Error{File: b.Source, What: fmt.Sprintf("the newest time in the dump is %s; %s", b.Time.Format(time.RFC3339), plausibleTimes)}
	}
	b.Pods = all[*corev1.Pod](b, api.Pods)
	return nil
}

// enters reports whether an object belongs in the store.
func (b *builder) enters(o api.Object) bool {
	switch r := api.ResourceOf(o); r {
	case api.ValidatingWebhookConfigurations, api.MutatingWebhookConfigurations:
		usable := isUsable(o)
		if usable {
			b.note(webhookAnswers, o)
		} else {
			b.note(webhooksLeftOut, o)
		}
		if usable && b.dump.Hashed && hashed.MayBeRead(hashed.Rules(o)) {
			b.note(hashedConditions, o)
		}
		return usable
	case api.ValidatingAdmissionPolicies, api.ValidatingAdmissionPolicyBindings, api.MutatingAdmissionPolicies, api.MutatingAdmissionPolicyBindings:
		// They would judge redacted values, miss their parameters, and add to pods what admission.go has already put into the templates.
		b.note(policiesLeftOut, o)
		b.policies = append(b.policies, o)
		return false
	case api.CustomResourceDefinitions, api.CertificateSigningRequests: // See standIn. Requests concern keys that the twin does not have.
		return false
	case api.CSIStorageCapacities: // No driver would keep them up to date, or add those of new nodes.
		b.leftOut[r.Kind] = true
		return false
	case api.APIServices, api.ServiceCIDRs, api.IPAddresses, api.VolumeAttributesClasses:
		b.leftOut[r.Kind] = true // They would have no effect, and the API servers write their own.
		return false
	case api.FlowSchemas, api.PriorityLevelConfigurations:
		if b.dump.Anonymized { // Their names and subjects no longer match those of the simulated components.
			b.leftOut[r.Kind] = true
		}
		return !b.dump.Anonymized
	case api.Leases: // The simulated control plane elects its own leaders.
		return o.GetNamespace() != metav1.NamespaceSystem
	case api.ResourceClaims, api.ResourceClaimTemplates, api.ResourceSlices, api.DeviceClasses: // See withoutDevices.
		return false
	default:
		return r.IsStored() && r.Served(nil)
	}
}

// fatalProblem returns a reason for which controllers cannot work with an object, or nil. An object that a server has stored may break
// other rules, because they are newer than it or because its values were redacted. created is the time in the dump.
func fatalProblem(o api.Object, created time.Time) *field.Error {
	r := api.ResourceOf(o)
	if o.GetName() == "" {
		return field.Required(field.NewPath("metadata", "name"), "")
	}
	handWritten := created.IsZero()
	if !handWritten && !isPlausible(created) {
		return field.Invalid(field.NewPath("metadata", "creationTimestamp"), created.Format(time.RFC3339), plausibleTimes)
	}
	if problem := badAmount(o); problem != nil {
		return problem
	}
	if pod, ok := o.(*corev1.Pod); ok && len(pod.Spec.Containers) == 0 {
		return field.Required(field.NewPath("spec", "containers"), "")
	}
	if !r.HasPodTemplate() && r != api.PodDisruptionBudgets && r != api.HorizontalPodAutoscalers {
		return nil
	}
	vital := []string{"spec.selector", "spec.replicas", "spec.template.metadata.labels", "spec.strategy", "spec.updateStrategy", "spec.metrics"}
	problems := registry.For(r).Problems(o)
	if i := slices.IndexFunc(problems, isDamage); i >= 0 && !handWritten {
		return problems[i]
	}
	for _, problem := range problems {
		if handWritten || slices.ContainsFunc(vital, func(path string) bool { return strings.HasPrefix(problem.Field, path) }) {
			return problem
		}
	}
	return nil
}

// The simulated clocks count nanoseconds since 1970 in 64 bits.
const plausibleTimes = "the year must be from 1970 to 2150"

func isPlausible(t time.Time) bool { return t.Year() >= 1970 && t.Year() <= 2150 }

// badAmount returns a resource of a node, or a request of a pod, that is negative or too large to add up.
func badAmount(o api.Object) *field.Error {
	check := func(list corev1.ResourceList, path ...string) (problem *field.Error) {
		for name, q := range list { //sim:unordered the first by name is kept
			most := largestAmount(name)
			if q.Sign() >= 0 && q.AsApproximateFloat64() <= most {
				continue
			}
			if at := field.NewPath(path[0], path[1:]...).Key(string(name)); problem == nil || at.String() < problem.Field {
				problem = field.Invalid(at, q.String(), fmt.Sprintf("must be from 0 to %g", most))
			}
		}
		return problem
	}
	switch o := o.(type) {
	case *corev1.Node:
		return cmp.Or(check(o.Status.Capacity, "status", "capacity"), check(o.Status.Allocatable, "status", "allocatable"))
	case *corev1.Pod:
		for _, c := range containersOf(&o.Spec) {
			// A pod that asks for too much is only pending.
			if problem := check(c.Resources.Requests, "spec", "containers["+c.Name+"]", "resources", "requests"); problem != nil && o.Spec.NodeName != "" {
				return problem
			}
		}
	}
	return nil
}
