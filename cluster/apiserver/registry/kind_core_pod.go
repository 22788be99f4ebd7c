package registry

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func podEntries() []*Entry {
	return []*Entry{{
		Resource:       api.Pods,
		returnsDeleted: true,
		name:           subdomainName,
		defaults:       fill(defaultPod),
		admit:          []admission{limitRanger, serviceAccount, priority, defaultTolerations, podTopology, runtimeClass},
		refuse:         []admission{withinLimits, podResizeValidator},
		prepareCreate:  on(preparePod),
		prepareUpdate:  pair(preparePodUpdate),
		prepareStatus:  pair(preparePodStatus),
		validateNew:    with(validatePod),
		update:         both(validatePodUpdate),
		updateStatus:   both(validatePodStatus),
		warnCreate:     with(podWarnings),
		warnStatus:     both(podStatusWarnings),
		grace:          podGrace,
		selectable: []string{"spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName",
			"spec.hostNetwork", "status.phase", "status.podIP", "status.nominatedNodeName",
			"spec.host", "status.podIPs"}, // Upstream accepts the last one, but it is always empty.
		value: podField,
	}}
}

func podField(obj api.Object, name string) string {
	pod := obj.(*corev1.Pod)
	switch name {
	case "spec.nodeName", "spec.host":
		return pod.Spec.NodeName
	case "spec.restartPolicy":
		return string(pod.Spec.RestartPolicy)
	case "spec.schedulerName":
		return pod.Spec.SchedulerName
	case "spec.serviceAccountName":
		return pod.Spec.ServiceAccountName
	case "spec.hostNetwork":
		return strconv.FormatBool(pod.Spec.HostNetwork)
	case "status.phase":
		return string(pod.Status.Phase)
	case "status.podIP":
		if len(pod.Status.PodIPs) > 0 {
			return pod.Status.PodIPs[0].IP
		}
		return ""
	case "status.nominatedNodeName":
		return pod.Status.NominatedNodeName
	}
	return ""
}

func preparePod(ctx *Context, pod *corev1.Pod) {
	dropDisabledPodFields(ctx, &pod.Spec, nil) // Dropped resources do not count for the class.
	pod.Generation = 1
	if ctx.enabled("H2CContainerProbe") {
		defaultHTTPProtocols(&pod.Spec)
	}
	defaultAdmittedResources(ctx, pod)
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending, QOSClass: pod.Status.QOSClass}
	if pod.Status.QOSClass == "" || ctx.minor() >= 37 { // Older versions keep the client's class.
		pod.Status.QOSClass = qosClass(ctx, &pod.Spec)
	}
	if len(pod.Spec.SchedulingGates) > 0 {
		pod.Status.Conditions = []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonSchedulingGated,
			Message: "Scheduling is blocked due to non-empty scheduling gates", LastTransitionTime: ctx.time(),
		}}
	}
	mergeLabelKeys(pod)
	applyAppArmorAnnotations(ctx, pod)
}

// dropDisabledTemplateFields is dropDisabledPodFields for templates. Both may be nil.
func dropDisabledTemplateFields(ctx *Context, t, old *corev1.PodTemplateSpec) {
	if t != nil {
		dropDisabledPodFields(ctx, &t.Spec, specOf(old))
		t.Annotations = withoutInitAnnotations(t.Annotations)
	}
}

// dropDisabledPodFields removes the fields whose feature gates are off, unless old has them. old may be nil.
func dropDisabledPodFields(ctx *Context, s, old *corev1.PodSpec) {
	podSpecFields.drop(ctx, s, old)
	if s.SchedulingGroup != nil && !ctx.Gates[api.PodGroups.Gate] && (old == nil || old.SchedulingGroup == nil) {
		s.SchedulingGroup = nil
	}
}

// mergeLabelKeys converts matchLabelKeys and mismatchLabelKeys to selector requirements with the pod's own label
// values.
func mergeLabelKeys(pod *corev1.Pod) {
	if a := pod.Spec.Affinity; a != nil && (a.PodAffinity != nil || a.PodAntiAffinity != nil) && affinityHasKeys(a) {
		pod.Spec.Affinity = a.DeepCopy()
		for _, term := range affinityTerms(pod.Spec.Affinity) {
			addKeys(term.LabelSelector, term.MatchLabelKeys, metav1.LabelSelectorOpIn, pod.Labels)
			addKeys(term.LabelSelector, term.MismatchLabelKeys, metav1.LabelSelectorOpNotIn, pod.Labels)
		}
	}
	if !slices.ContainsFunc(pod.Spec.TopologySpreadConstraints, hasKeys) {
		return
	}
	constraints := slices.Clone(pod.Spec.TopologySpreadConstraints)
	for i := range constraints {
		if hasKeys(constraints[i]) {
			constraints[i].LabelSelector = constraints[i].LabelSelector.DeepCopy()
			addKeys(constraints[i].LabelSelector, constraints[i].MatchLabelKeys, metav1.LabelSelectorOpIn, pod.Labels)
		}
	}
	pod.Spec.TopologySpreadConstraints = constraints
}

func hasKeys(c corev1.TopologySpreadConstraint) bool {
	return len(c.MatchLabelKeys) > 0 && c.LabelSelector != nil
}

func affinityHasKeys(a *corev1.Affinity) bool {
	return slices.ContainsFunc(affinityTerms(a), func(t *corev1.PodAffinityTerm) bool {
		return len(t.MatchLabelKeys)+len(t.MismatchLabelKeys) > 0
	})
}

// affinityTerms returns all terms of the pod affinity and anti-affinity, in order.
func affinityTerms(a *corev1.Affinity) []*corev1.PodAffinityTerm {
	var terms []*corev1.PodAffinityTerm
	add := func(preferred []corev1.WeightedPodAffinityTerm, required []corev1.PodAffinityTerm) {
		for i := range preferred {
			terms = append(terms, &preferred[i].PodAffinityTerm)
		}
		for i := range required {
			terms = append(terms, &required[i])
		}
	}
	if p := a.PodAffinity; p != nil {
		add(p.PreferredDuringSchedulingIgnoredDuringExecution, p.RequiredDuringSchedulingIgnoredDuringExecution)
	}
	if p := a.PodAntiAffinity; p != nil {
		add(p.PreferredDuringSchedulingIgnoredDuringExecution, p.RequiredDuringSchedulingIgnoredDuringExecution)
	}
	return terms
}

func addKeys(sel *metav1.LabelSelector, keys []string, op metav1.LabelSelectorOperator, labels map[string]string) {
	if sel == nil {
		return
	}
	for _, key := range keys {
		if v, has := labels[key]; has {
			sel.MatchExpressions = append(sel.MatchExpressions, metav1.LabelSelectorRequirement{Key: key, Operator: op, Values: []string{v}})
		}
	}
}

func preparePodUpdate(ctx *Context, pod, old *corev1.Pod) {
	pod.Status = old.Status
	keepPodResources(ctx, pod, old)
	if ctx.enabled("H2CContainerProbe") && findHTTPProtocols(&old.Spec, false) {
		defaultHTTPProtocols(&pod.Spec)
	}
	dropDisabledPodFields(ctx, &pod.Spec, &old.Spec)
	countGeneration(pod, old)
}

// keepPodResources restores spec.resources if a client that does not know the field has omitted it.
func keepPodResources(ctx *Context, pod, old *corev1.Pod) {
	if pod.Spec.Resources == nil && old.Spec.Resources != nil && ctx.enabled("PodLevelResourcesFixDefaulting") {
		pod.Spec.Resources = old.Spec.Resources
	}
}

func preparePodStatus(ctx *Context, pod, old *corev1.Pod) {
	pod.Spec = old.Spec
	pod.DeletionTimestamp = nil // restored by keepMeta
	pod.OwnerReferences = old.OwnerReferences
	if pod.Status.QOSClass == "" {
		pod.Status.QOSClass = old.Status.QOSClass
	}
	if !isSameMap(pod.Annotations, old.Annotations) {
		pod.Annotations = withoutInitAnnotations(pod.Annotations)
	}
	if s := &pod.Status; ctx.minor() >= 37 { // A client may not know these fields.
		if s.ResourceClaimStatuses == nil {
			s.ResourceClaimStatuses = old.Status.ResourceClaimStatuses
		}
		s.ExtendedResourceClaimStatus = cmp.Or(s.ExtendedResourceClaimStatus, old.Status.ExtendedResourceClaimStatus)
	}
	keepObserved(pod, old)
	defaultPodStatus(&pod.Status, old)
}

// keepObserved restores observedGeneration if a client that does not know the field has omitted it.
func keepObserved(pod, old *corev1.Pod) {
	if pod.Status.ObservedGeneration == 0 {
		pod.Status.ObservedGeneration = old.Status.ObservedGeneration
	}
	copied := false
	for i := range pod.Status.Conditions {
		c := &pod.Status.Conditions[i]
		if c.ObservedGeneration != 0 {
			continue
		}
		was := counterpart(pod.Status.Conditions, i, old.Status.Conditions)
		if was == nil || was.ObservedGeneration == 0 {
			continue
		}
		if !copied {
			pod.Status.Conditions, copied = slices.Clone(pod.Status.Conditions), true
		}
		pod.Status.Conditions[i].ObservedGeneration = was.ObservedGeneration
	}
}

// counterpart returns the old condition of the same type as conditions[i], or nil. If a type is repeated, they are paired in order.
func counterpart(conditions []corev1.PodCondition, i int, old []corev1.PodCondition) *corev1.PodCondition {
	earlier := 0
	for j := range conditions[:i] {
		if conditions[j].Type == conditions[i].Type {
			earlier++
		}
	}
	for j := range old {
		if old[j].Type == conditions[i].Type {
			if earlier--; earlier < 0 {
				return &old[j]
			}
		}
	}
	return nil
}

// podGrace returns the pod's grace period in seconds: 0 if the pod is not bound to a node or has terminated.
func podGrace(obj api.Object, requested *int64) int64 {
	pod := obj.(*corev1.Pod)
	if pod.Spec.NodeName == "" || api.IsPodTerminal(pod) {
		return 0
	}
	seconds := api.Deref(pod.Spec.TerminationGracePeriodSeconds, 0)
	if requested != nil {
		seconds = *requested
	}
	if seconds < 0 {
		return 1
	}
	return seconds
}
