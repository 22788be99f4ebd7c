package registry

import (
	"github.com/fauxkube/fauxkube/cluster/api"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func runtimeClassEntries() []*Entry {
	return []*Entry{{
		Resource:        api.RuntimeClasses,
		meta:            anyFinalizers,
		CreateOnUpdate:  true,
		conditionalOnly: true,
		warnCreate:      onCreate(runtimeClassWarnings),
		warnUpdate:      both(runtimeClassWarnings),
		deep:            true,
		name:            subdomainName,
		validateNew:     onCreate(validateRuntimeClass),
		update:          both(validateRuntimeClass),
	}}
}

// validateRuntimeClass validates a class. old is nil on create.
func validateRuntimeClass(c, old *nodev1.RuntimeClass) field.ErrorList {
	handler := field.NewPath("handler")
	errs := requiredFormat(validate.ShortName, c.Handler, handler)
	if old != nil { // Upstream words these errors differently for an update.
		errs = append(requiredDNSLabel(c.Handler, handler), immutable(c.Handler == old.Handler, nil, handler)...)
	}
	if c.Overhead != nil {
		errs = append(errs, validateResources(&corev1.ResourceRequirements{Limits: c.Overhead.PodFixed}, field.NewPath("overhead"))...)
	}
	if s := c.Scheduling; s != nil {
		errs = append(errs, checkLabels(s.NodeSelector, field.NewPath("scheduling", "nodeSelector"))...)
		list, seen := field.NewPath("scheduling", "tolerations"), map[corev1.Toleration]bool{}
		errs = append(errs, validateTolerations(s.Tolerations, list)...)
		for i, t := range s.Tolerations {
			if t.TolerationSeconds = nil; seen[t] {
				errs = append(errs, field.Duplicate(list.Index(i), s.Tolerations[i]))
			}
			seen[t] = true
		}
	}
	return errs
}

func runtimeClassWarnings(c, _ *nodev1.RuntimeClass) (warnings []string) {
	if c.Scheduling == nil {
		return nil
	}
	for _, key := range sortedKeys(c.Scheduling.NodeSelector) {
		if advice, deprecated := deprecatedNodeLabel(key); deprecated {
			warnings = append(warnings, "scheduling.nodeSelector: "+advice)
		}
	}
	return warnings
}
