package registry

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	psa "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
)

// podsToCheck is the maximum number of existing pods checked against a new level (defaultNamespaceMaxPodsToCheck).
const podsToCheck = 3000

// namespace rejects invalid Pod Security labels. If the new level is stricter, it returns warnings about existing pods
// that violate it.
func (s *PodSecurity) namespace(ctx *Context, req *attributes, ns *corev1.Namespace) error {
	if req.subresource != "" {
		return nil
	}
	now, errs := psa.PolicyToEvaluate(ns.Labels, s.Defaults)
	invalid := apierrors.NewInvalid(api.Namespaces.GroupKind(), ns.Name, errs)
	if req.old == nil {
		if len(errs) > 0 {
			return invalid
		}
		return nil
	}
	before, oldErrs := psa.PolicyToEvaluate(req.old.GetLabels(), s.Defaults)
	relaxed := now.Enforce.Version == before.Enforce.Version && psa.CompareLevels(now.Enforce.Level, before.Enforce.Level) <= 0
	switch {
	case len(errs) > 0 && !reflect.DeepEqual(errs, oldErrs):
		return invalid
	case now.Enforce == before.Enforce, now.Enforce.Level == psa.LevelPrivileged, relaxed, slices.Contains(s.Namespaces, ns.Name):
		return nil
	}
	ctx.Warnings = append(ctx.Warnings, s.existingPods(ctx, ns.Name, now.Enforce)...)
	return nil
}

// existingPods returns one warning per reason why existing pods violate a level, with the name of the first such pod.
// It checks one pod of each workload before the others.
func (s *PodSecurity) existingPods(ctx *Context, namespace string, level psa.LevelVersion) []string {
	var pods, replicas []*corev1.Pod
	seen := map[types.UID]bool{}
	ctx.Lookup.Each(api.Pods, namespace, func(o api.Object) bool {
		pod := o.(*corev1.Pod)
		if class := pod.Spec.RuntimeClassName; class != nil && slices.Contains(s.RuntimeClasses, *class) {
			return true
		}
		owner := api.ControllerOf(&pod.ObjectMeta)
		if owner != nil && seen[owner.UID] {
			replicas = append(replicas, pod)
			return true
		}
		if owner != nil {
			seen[owner.UID] = true
		}
		pods = append(pods, pod)
		return true
	})
	pods = append(pods, replicas...)
	var warnings []string
	if len(pods) > podsToCheck {
		warnings = append(warnings, fmt.Sprintf("new PodSecurity enforce level only checked against the first %d of %d existing pods", podsToCheck, len(pods)))
	}
	violations := violationsOf(ctx, pods[:min(len(pods), podsToCheck)], level)
	if len(violations) > 0 {
		warnings = append(warnings, fmt.Sprintf("existing pods in namespace %q violate the new PodSecurity enforce level %q", namespace, level.String()))
	}
	return append(warnings, violations...)
}

// violationsOf returns each reason together with the first pod it applies to and the number of others.
func violationsOf(ctx *Context, pods []*corev1.Pod, level psa.LevelVersion) []string {
	byReason := map[string][]string{}
	for _, pod := range pods {
		if r := policy.AggregateCheckResults(podChecks(ctx).EvaluatePod(level, &pod.ObjectMeta, &pod.Spec)); !r.Allowed {
			byReason[r.ForbiddenReason()] = append(byReason[r.ForbiddenReason()], pod.Name)
		}
	}
	var lines []string
	for reason, names := range byReason { //sim:unordered sorted below
		more := ""
		switch n := len(names) - 1; n {
		case 0:
		case 1:
			more = " (and 1 other pod)"
		default:
			more = fmt.Sprintf(" (and %d other pods)", n)
		}
		lines = append(lines, slices.Min(names)+more+": "+reason)
	}
	slices.Sort(lines)
	return lines
}
