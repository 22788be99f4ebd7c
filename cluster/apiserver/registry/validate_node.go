package registry

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

func validateNewNode(node *corev1.Node) field.ErrorList {
	errs := append(validateNodeSpec(node, nil), validateNodeResources(&node.Status, &corev1.NodeStatus{})...)
	if swap := node.Status.NodeInfo.Swap; swap != nil && swap.Capacity != nil && *swap.Capacity <= 0 {
		errs = append(errs, field.Invalid(metadataPath.Child("nodeSwapStatus", "capacity"), *swap.Capacity, "must be greater than zero")) // upstream's path
	}
	return errs
}

// validateNodeSpec validates the annotations and the spec. known are ranges that have been validated before.
func validateNodeSpec(node *corev1.Node, known []string) field.ErrorList {
	errs := validateNodeAnnotations(node.Annotations)
	errs = append(errs, validateTaints(node.Spec.Taints, taintsPath)...)
	if p := node.Spec.PodPreemptionPolicy; p != nil {
		check := func(owner *string, at *field.Path) field.ErrorList { return checkQualified(*owner, at) }
		at := specPath.Child("podPreemptionPolicy", "disableResizePreemption")
		errs = append(errs, checkSet(p.DisableResizePreemption, 20, at, itself, check)...) // The limit is that of the type.
	}
	ranges := node.Spec.PodCIDRs
	if slices.Equal(ranges, known) {
		return errs
	}
	at := specPath.Child("podCIDRs")
	for i, r := range ranges {
		errs = append(errs, checkLegacyCIDR(at.Index(i), r, nil)...)
	}
	if len(ranges) > 1 {
		dual, err := netutils.IsDualStackCIDRStrings(ranges)
		if err != nil {
			errs = append(errs, field.InternalError(at, fmt.Errorf("invalid PodCIDRs. failed to check with dual stack with error:%w", err)))
		}
		errs = append(errs, invalidIf(!dual || len(ranges) > 2, at, ranges, "may specify no more than one CIDR for each IP family")...)
	}
	return errs
}

var taintsPath = metadataPath.Child("taints") // upstream's path

func validateNodeUpdate(node, old *corev1.Node) field.ErrorList {
	s, was := &node.Spec, &old.Spec
	errs := validateNodeSpec(node, was.PodCIDRs)
	if len(was.PodCIDRs) > 0 && !slices.Equal(s.PodCIDRs, was.PodCIDRs) {
		errs = append(errs, field.Forbidden(specPath.Child("podCIDRs"), `node updates may not change podCIDR except from "" to valid`))
	}
	if was.ProviderID != "" && s.ProviderID != was.ProviderID {
		why := "field cannot be modified once set"
		if s.ProviderID == "" {
			why = "field cannot be cleared once set"
		}
		errs = append(errs, field.Invalid(specPath.Child("providerID"), nil, why))
	}
	if s.DoNotUseExternalID != was.DoNotUseExternalID {
		errs = append(errs, field.Forbidden(specPath.Child("externalID"), "may not be updated"))
	}
	if s.ConfigSource != nil {
		errs = append(errs, validateNodeConfig(s.ConfigSource, false, specPath.Child("configSource"))...)
	}
	return append(errs, validateNodeAddresses(node.Status.Addresses)...) // A create does not check them.
}

// validateNodeStatus validates a heartbeat, and skips what it shares with the old node.
func validateNodeStatus(node, old *corev1.Node) field.ErrorList {
	errs := append(validateNodeResources(&node.Status, &old.Status), validateNodeAddresses(node.Status.Addresses)...)
	if !isSameMap(node.Annotations, old.Annotations) {
		errs = append(errs, validateNodeAnnotations(node.Annotations)...)
	}
	if c := node.Status.Config; c != nil {
		at := statusPath.Child("config")
		errs = slices.Concat(errs, validateNodeConfig(c.Assigned, true, at.Child("assigned")), validateNodeConfig(c.Active, true, at.Child("active")),
			validateNodeConfig(c.LastKnownGood, true, at.Child("lastKnownGood")))
	}
	return errs
}

func validateNodeAddresses(addresses []corev1.NodeAddress) (errs field.ErrorList) {
	for i, a := range addresses {
		if slices.Contains(addresses[:i], a) {
			errs = append(errs, field.Duplicate(statusPath.Child("addresses").Index(i), a))
		}
	}
	return errs
}

// validateNodeResources validates the resources and features that differ from the old ones.
func validateNodeResources(s, old *corev1.NodeStatus) (errs field.ErrorList) {
	amounts := func(l, old corev1.ResourceList, list string) {
		if isSameMap(l, old) {
			return
		}
		before := len(errs)
		for name, q := range l { //sim:unordered the errors are sorted below
			if q.Sign() < 0 || isFraction(q) && name != corev1.ResourceCPU {
				errs = append(errs, checkAmount(name, q, statusPath.Child(list, string(name)))...)
			}
		}
		slices.SortStableFunc(errs[before:], func(a, b *field.Error) int { return strings.Compare(a.Field, b.Field) })
	}
	amounts(s.Capacity, old.Capacity, "capacity")
	amounts(s.Allocatable, old.Allocatable, "allocatable")
	if !slices.Equal(s.DeclaredFeatures, old.DeclaredFeatures) {
		errs = append(errs, validateDeclaredFeatures(s.DeclaredFeatures)...)
	}
	return errs
}

func validateDeclaredFeatures(features []string) (errs field.ErrorList) {
	for i, name := range features {
		at := func() *field.Path { return statusPath.Child("declaredFeatures").Index(i) }
		switch {
		case len(name) > validation.DNS1123SubdomainMaxLength:
			errs = append(errs, field.Invalid(at(), name, fmt.Sprintf("invalid feature name %q: must be no more than %d characters", name, validation.DNS1123SubdomainMaxLength)))
		case !isFeatureName(name):
			errs = append(errs, field.Invalid(at(), name, fmt.Sprintf("invalid feature name %q: must start with an UpperCamelCase segment, with subsequent segments "+
				"separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes", name)))
		}
		if i > 0 && name == features[i-1] {
			errs = append(errs, field.Duplicate(at(), name))
		} else if i > 0 && name < features[i-1] {
			errs = append(errs, field.Invalid(at(), name, "list must be sorted alphabetically"))
		}
	}
	return errs
}

func isFeatureName(name string) bool {
	for i := 1; i < len(name); i++ {
		c := name[i]
		if letter := isLower(c) || isUpper(c); !letter && (name[i-1] == '/' || !isDigit(c) && c != '/') {
			return false
		}
	}
	return name != "" && isUpper(name[0]) && !strings.HasSuffix(name, "/")
}

// validateNodeAnnotations validates the annotations that held taints and pods to avoid in old versions.
func validateNodeAnnotations(annotations map[string]string) (errs field.ErrorList) {
	if text := annotations[corev1.TaintsAnnotationKey]; text != "" {
		var taints []corev1.Taint
		if err := stablejson.Unmarshal([]byte(text), &taints); err != nil {
			errs = append(errs, field.Invalid(annotationsPath, corev1.TaintsAnnotationKey, jsonProblem(err)))
		} else {
			errs = validateTaints(taints, annotationsPath.Child(corev1.TaintsAnnotationKey))
		}
	}
	text := annotations[corev1.PreferAvoidPodsAnnotationKey]
	if text == "" {
		return errs
	}
	var avoid corev1.AvoidPods
	if err := stablejson.Unmarshal([]byte(text), &avoid); err != nil {
		return append(errs, field.Invalid(annotationsPath.Child("AvoidPods"), corev1.PreferAvoidPodsAnnotationKey, err.Error()))
	}
	for i, entry := range avoid.PreferAvoidPods {
		at, owner := annotationsPath.Child(corev1.PreferAvoidPodsAnnotationKey).Index(i).Child("PodSignature"), entry.PodSignature.PodController
		errs = append(errs, requiredIf(owner == nil, at, "")...)
		errs = append(errs, invalidIf(owner != nil && !api.Deref(owner.Controller, false), at.Child("PodController", "Controller"), false, "must point to a controller")...)
	}
	return errs
}

// validateNodeConfig validates a reference to the kubelet's configuration. Only nodes of versions before v1.26 have one.
func validateNodeConfig(source *corev1.NodeConfigSource, inStatus bool, path *field.Path) field.ErrorList {
	if source == nil || source.ConfigMap == nil {
		return invalidIf(source != nil, path, source, "exactly one reference subfield must be non-nil")
	}
	c, at := source.ConfigMap, path.Child("configMap")
	errs := slices.Concat(requiredDNSLabel(c.Namespace, at.Child("namespace")), requiredSubdomain(c.Name, at.Child("name")), validateKey(c.KubeletConfigKey, at.Child("kubeletConfigKey")))
	if inStatus {
		return append(errs, requiredFields(at, "uid", string(c.UID), "resourceVersion", c.ResourceVersion)...)
	}
	return slices.Concat(errs, forbiddenIf(c.UID != "", at.Child("uid"), "uid must not be set in spec"),
		forbiddenIf(c.ResourceVersion != "", at.Child("resourceVersion"), "resourceVersion must not be set in spec"))
}

var taintEffects = []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute}

func validateTaints(taints []corev1.Taint, path *field.Path) (errs field.ErrorList) {
	for i, t := range taints {
		at := path.Index(i)
		errs = append(errs, checkQualified(t.Key, at.Child("key"))...)
		errs = append(errs, checkLabelValue(t.Value, at.Child("value"))...)
		errs = append(errs, oneOf(t.Effect, taintEffects, true, at.Child("effect"))...)
		if slices.ContainsFunc(taints[:i], func(earlier corev1.Taint) bool { return earlier.MatchTaint(&t) }) {
			duplicate := field.Duplicate(at, t)
			duplicate.Detail = "taints must be unique by key and effect pair"
			errs = append(errs, duplicate)
		}
	}
	return errs
}
