package helper

import corev1 "k8s.io/api/core/v1"

// Tolerates reports whether any toleration matches the taint. The operators Lt and Gt never match, because their
// feature gate (TaintTolerationComparisonOperators) is disabled by default.
func Tolerates(tolerations []corev1.Toleration, taint *corev1.Taint) bool {
	for i := range tolerations {
		if tolerates(&tolerations[i], taint) {
			return true
		}
	}
	return false
}

// tolerates reports whether a toleration matches a taint. An empty effect or key matches any, and the operator Exists
// matches any value.
func tolerates(t *corev1.Toleration, taint *corev1.Taint) bool {
	if t.Effect != "" && t.Effect != taint.Effect || t.Key != "" && t.Key != taint.Key {
		return false
	}
	switch t.Operator {
	case "", corev1.TolerationOpEqual:
		return t.Value == taint.Value
	case corev1.TolerationOpExists:
		return true
	}
	return false
}

// FindUntolerated returns the first NoSchedule or NoExecute taint that no toleration matches, or nil.
func FindUntolerated(taints []corev1.Taint, tolerations []corev1.Toleration) *corev1.Taint {
	for i := range taints {
		effect := taints[i].Effect
		if (effect == corev1.TaintEffectNoSchedule || effect == corev1.TaintEffectNoExecute) && !Tolerates(tolerations, &taints[i]) {
			return &taints[i]
		}
	}
	return nil
}
