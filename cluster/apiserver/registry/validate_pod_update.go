package registry

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// podImmutable is the error message for a forbidden change of a pod's spec.
const podImmutable = "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)"

// validateSpecUpdate validates the spec of a pod as on create, except for what the old one is forgiven.
func validateSpecUpdate(pod, old *corev1.Pod) field.ErrorList {
	return forgive(validateSpecOfPod, pod, old)
}

// validatePodUpdate rejects changes of anything except the few mutable fields of a pod's spec.
func validatePodUpdate(pod, old *corev1.Pod) (errs field.ErrorList) {
	changed := pod.Generation != old.Generation
	if changed || !isSameMap(pod.Annotations, old.Annotations) {
		errs = validateAnnotationChanges(pod, old)
	}
	if changed || isMirror(pod) != isMirror(old) || forbidsEmptyLists(&pod.Spec) {
		errs = append(errs, validateSpecUpdate(pod, old)...)
	}
	if !changed {
		return errs
	}
	const addsOrRemoves = "pod updates may not add or remove containers"
	if len(pod.Spec.Containers) != len(old.Spec.Containers) {
		return append(errs, field.Forbidden(specPath.Child("containers"), addsOrRemoves))
	}
	if len(pod.Spec.InitContainers) != len(old.Spec.InitContainers) {
		return append(errs, field.Forbidden(specPath.Child("initContainers"), addsOrRemoves))
	}
	deadline := specPath.Child("activeDeadlineSeconds")
	switch now, was := pod.Spec.ActiveDeadlineSeconds, old.Spec.ActiveDeadlineSeconds; {
	case now != nil && (*now < 0 || *now > math.MaxInt32):
		return append(errs, field.Invalid(deadline, *now, "must be between 0 and 2147483647, inclusive"))
	case now != nil && was != nil && *now > *was:
		return append(errs, field.Invalid(deadline, *now, "must be less than or equal to previous value"))
	case now == nil && was != nil:
		errs = append(errs, field.Invalid(deadline, now, "must not update from a positive integer to nil value"))
	}
	errs = append(errs, onlyAddsTolerations(pod, old)...)
	errs = append(errs, validateGatesUpdate(pod, old)...)
	if len(old.Spec.SchedulingGates) > 0 {
		errs = append(errs, onlyRestrictsNodes(&pod.Spec, &old.Spec)...)
	}
	return append(errs, forbiddenIf(!sameValue(withMutableOf(pod, old), &old.Spec), specPath, podImmutable)...)
}

// forbidsEmptyLists reports whether a spec has parts in which an empty list is an error, although adding one does not count as a change.
func forbidsEmptyLists(s *corev1.PodSpec) bool {
	return len(s.EphemeralContainers) > 0 || s.Resources != nil || isWindows(s) || slices.ContainsFunc(s.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
}

func validateGatesUpdate(pod, old *corev1.Pod) (errs field.ErrorList) {
	for i, g := range pod.Spec.SchedulingGates {
		if !slices.Contains(old.Spec.SchedulingGates, g) && !slices.Contains(pod.Spec.SchedulingGates[i+1:], g) {
			errs = append(errs, field.Forbidden(specPath.Child("schedulingGates").Index(i).Child("name"), "only deletion is allowed, but found new scheduling gate '"+g.Name+"'"))
		}
	}
	return errs
}

func onlyAddsTolerations(pod, old *corev1.Pod) field.ErrorList {
	for _, was := range old.Spec.Tolerations {
		kept := slices.ContainsFunc(pod.Spec.Tolerations, func(t corev1.Toleration) bool {
			t.TolerationSeconds = was.TolerationSeconds
			return t == was
		})
		if !kept {
			return field.ErrorList{field.Forbidden(specPath.Child("tolerations"), "existing toleration can not be modified except its tolerationSeconds")}
		}
	}
	return nil
}

// onlyRestrictsNodes rejects changes that let a pod with scheduling gates run on more nodes.
func onlyRestrictsNodes(s, old *corev1.PodSpec) field.ErrorList {
	lost := slices.ContainsFunc(sortedKeys(old.NodeSelector), func(key string) bool {
		value, has := s.NodeSelector[key]
		return !has || value != old.NodeSelector[key]
	})
	errs := invalidIf(lost, specPath.Child("nodeSelector"), s.NodeSelector, "only additions to spec.nodeSelector are allowed (no mutations or deletions)")
	terms, oldTerms := requiredNodeTerms(s), requiredNodeTerms(old)
	at := specPath.Child("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
	if len(oldTerms) > 0 && len(terms) != len(oldTerms) {
		return append(errs, field.Invalid(at, terms, "no additions/deletions to non-empty NodeSelectorTerms list are allowed"))
	}
	for i := range oldTerms {
		start, was := terms[i], &oldTerms[i]
		if len(was.MatchExpressions)+len(was.MatchFields) > 0 { // An empty term selects no node, so it must stay empty.
			start.MatchExpressions = start.MatchExpressions[:min(len(start.MatchExpressions), len(was.MatchExpressions))]
			start.MatchFields = start.MatchFields[:min(len(start.MatchFields), len(was.MatchFields))]
		}
		errs = append(errs, invalidIf(!api.Equal(&start, was), at.Index(i), terms[i], "only additions are allowed (no mutations or deletions)")...)
	}
	return errs
}

func requiredNodeTerms(s *corev1.PodSpec) []corev1.NodeSelectorTerm {
	if a := s.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		return a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
	}
	return nil
}

// withMutableOf returns pod's spec with all mutable fields set to the values of old.
func withMutableOf(pod, old *corev1.Pod) *corev1.PodSpec {
	s := pod.Spec
	s.Containers, s.InitContainers = slices.Clone(s.Containers), slices.Clone(s.InitContainers)
	for i := range s.Containers {
		s.Containers[i].Image = old.Spec.Containers[i].Image
	}
	for i := range s.InitContainers {
		s.InitContainers[i].Image = old.Spec.InitContainers[i].Image
	}
	s.ActiveDeadlineSeconds, s.SchedulingGates, s.Tolerations = old.Spec.ActiveDeadlineSeconds, old.Spec.SchedulingGates, old.Spec.Tolerations
	if g, was := s.TerminationGracePeriodSeconds, old.Spec.TerminationGracePeriodSeconds; g != nil && was != nil && *was < 0 && *g == 1 {
		s.TerminationGracePeriodSeconds = was
	}
	if len(old.Spec.SchedulingGates) == 0 {
		return &s
	}
	s.NodeSelector = old.Spec.NodeSelector
	affinity, was := api.Deref(s.Affinity, corev1.Affinity{}), api.Deref(old.Spec.Affinity, corev1.Affinity{})
	if !equality.Semantic.DeepEqual(affinity.NodeAffinity, was.NodeAffinity) {
		affinity.NodeAffinity, s.Affinity = was.NodeAffinity, &affinity
		if old.Spec.Affinity == nil && affinity == was {
			s.Affinity = nil
		}
	}
	return &s
}
