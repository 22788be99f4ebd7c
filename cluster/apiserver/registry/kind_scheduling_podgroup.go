package registry

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/validate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	unversioned "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	schedulingv1alpha2 "github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
)

func podGroupEntries() []*Entry {
	return []*Entry{{
		Resource: api.PodGroups,
		meta:     nameOnCreateOnly,
		deep:     true,
		name:     subdomainName,
		defaults: fill(func(g *schedulingv1alpha2.PodGroup) {
			g.Spec.DisruptionMode = cmp.Or(g.Spec.DisruptionMode, new(schedulingv1alpha2.DisruptionModePod))
		}),
		prepareCreate: on(func(_ *Context, g *schedulingv1alpha2.PodGroup) {
			g.Status = schedulingv1alpha2.PodGroupStatus{}
			dropDisabled(&g.Spec)
			g.Spec.DisruptionMode = new(schedulingv1alpha2.DisruptionModePod) // Upstream drops it too, but sets the default on reading.
		}),
		prepareUpdate: pair(func(_ *Context, g, old *schedulingv1alpha2.PodGroup) {
			g.Status = old.Status
			dropDisabled(&g.Spec)
		}),
		prepareStatus: pair(func(_ *Context, g, old *schedulingv1alpha2.PodGroup) {
			g.Spec, g.Status.ResourceClaimStatuses = old.Spec, nil
			metav1.ResetObjectMetaForStatus(g, old)
		}),
		validateNew: with(validatePodGroup),
		update:      both(validatePodGroupUpdate),
		updateStatus: both(func(g, _ *schedulingv1alpha2.PodGroup) field.ErrorList {
			return unversioned.ValidateConditions(g.Status.Conditions, statusConditionsPath)
		}),
	}}
}

// dropDisabled clears fields of disabled feature gates: TopologyAwareWorkloadScheduling, DRAWorkloadResourceClaims and
// WorkloadAwarePreemption.
func dropDisabled(s *schedulingv1alpha2.PodGroupSpec) {
	s.SchedulingConstraints, s.ResourceClaims = nil, nil
	s.PriorityClassName, s.Priority = "", nil
}

// validatePodGroup applies the declarative validation tags of the type.
func validatePodGroup(g *schedulingv1alpha2.PodGroup) (errs field.ErrorList) {
	if ref, at := g.Spec.PodGroupTemplateRef, specPath.Child("podGroupTemplateRef"); ref != nil && ref.Workload == nil {
		errs = append(errs, field.Invalid(at, "", "must specify one of: `workload`"))
	} else if ref != nil {
		at = at.Child("workload")
		errs = append(requiredFormat(validate.LongName, ref.Workload.WorkloadName, at.Child("workloadName")),
			requiredFormat(validate.ShortName, ref.Workload.PodGroupTemplateName, at.Child("podGroupTemplateName"))...)
	}
	p, at := g.Spec.SchedulingPolicy, specPath.Child("schedulingPolicy")
	switch {
	case p.Basic == nil && p.Gang == nil:
		errs = append(errs, field.Invalid(at, "", "must specify one of: `basic`, `gang`"))
	case p.Basic != nil && p.Gang != nil:
		errs = append(errs, field.Invalid(at, "{basic, gang}", "must specify exactly one of: `basic`, `gang`"))
	}
	if p.Gang != nil && p.Gang.MinCount == 0 {
		errs = append(errs, field.Required(at.Child("gang", "minCount"), ""))
	} else if p.Gang != nil && p.Gang.MinCount < 0 {
		errs = append(errs, field.Invalid(at.Child("gang", "minCount"), p.Gang.MinCount, "must be greater than or equal to 1"))
	}
	return errs
}

func validatePodGroupUpdate(g, old *schedulingv1alpha2.PodGroup) field.ErrorList {
	s, was := &g.Spec, &old.Spec
	return slices.Concat(immutable(api.Same(&s.PodGroupTemplateRef, &was.PodGroupTemplateRef), nil, specPath.Child("podGroupTemplateRef")),
		immutable(api.Same(&s.SchedulingPolicy, &was.SchedulingPolicy), nil, specPath.Child("schedulingPolicy")),
		forbiddenIf(!samePointee(s.DisruptionMode, was.DisruptionMode), specPath.Child("disruptionMode"), ""))
}
