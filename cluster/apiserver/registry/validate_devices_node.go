package registry

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var nodeOperations = []resourcev1.SkipNodeOperation{
	resourcev1.SkipNodeOperationAll, resourcev1.SkipNodeOperationNodePrepareResources, resourcev1.SkipNodeOperationNodeUnprepareResources,
}

func validateSkippedOperations(skipped []resourcev1.SkipNodeOperation, at *field.Path) field.ErrorList {
	errs := distinctItems(skipped, at, func(o *resourcev1.SkipNodeOperation) resourcev1.SkipNodeOperation { return *o })
	for i, o := range skipped {
		if !slices.Contains(nodeOperations, o) {
			errs = append(errs, field.NotSupported(at.Index(i), o, nodeOperations))
		}
	}
	unpaired := slices.Contains(skipped, resourcev1.SkipNodeOperationNodePrepareResources) &&
		!slices.Contains(skipped, resourcev1.SkipNodeOperationNodeUnprepareResources) &&
		!slices.Contains(skipped, resourcev1.SkipNodeOperationAll)
	const why = "NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped"
	return append(errs, invalidIf(unpaired, at, skipped, why)...)
}

// validateNodeAllocatable validates what a device takes of its node's resources.
func validateNodeAllocatable(d *resourcev1.Device, path *field.Path) (errs field.ErrorList) {
	for _, name := range sortedKeys(d.NodeAllocatableResources) {
		r, at := d.NodeAllocatableResources[name], path.Key(string(name))
		known := name == corev1.ResourceCPU || name == corev1.ResourceMemory || isHugePages(name)
		errs = slices.Concat(errs, invalidIf(!known, at, name, "must be a node allocatable resource name"),
			requiredIf(r.Mapping == nil && r.Overhead == nil, at, "at least one of mapping or overhead must be set"))
		if r.Mapping != nil {
			errs = append(errs, validateAllocatableMapping(r.Mapping, d, at.Child("mapping"))...)
		}
		if o, at := r.Overhead, at.Child("overhead"); o != nil {
			empty := o.PerPod == nil && o.PerContainer == nil
			errs = slices.Concat(errs, invalidIf(empty, at, "", "at least one of perPod or perContainer must be set"),
				checkSign(o.PerPod, 0, at.Child("perPod"), "must be non-negative"),
				checkSign(o.PerContainer, 0, at.Child("perContainer"), "must be non-negative"))
		}
	}
	return errs
}

func validateAllocatableMapping(m *resourcev1.NodeAllocatableMapping, d *resourcev1.Device, at *field.Path) field.ErrorList {
	const members = "one of: `capacityKey`, `deviceMultiplier`"
	key, multiplier := at.Child("capacityKey"), at.Child("capacityMultiplier")
	errs := checkSign(m.DeviceMultiplier, 1, at.Child("deviceMultiplier"), "must be positive")
	if m.CapacityKey == nil {
		return slices.Concat(errs, invalidIf(m.DeviceMultiplier == nil, at, "", "must specify "+members),
			requiredIf(m.CapacityMultiplier != nil, key, "capacityKey is required when capacityMultiplier is set"))
	}
	if _, has := d.Capacity[*m.CapacityKey]; *m.CapacityKey == "" {
		errs = append(errs, field.Invalid(key, "", "capacityKey must not be an empty string"))
	} else if !has {
		errs = append(errs, field.NotFound(key, *m.CapacityKey))
	}
	return slices.Concat(errs, checkSign(m.CapacityMultiplier, 1, multiplier, "must be positive"),
		requiredIf(m.CapacityMultiplier == nil, multiplier, "capacityMultiplier is required when capacityKey is set"),
		invalidIf(m.DeviceMultiplier != nil, at, "{capacityKey, deviceMultiplier}", "must specify exactly "+members))
}

// checkSign rejects an optional quantity whose sign is below least.
func checkSign(q *resource.Quantity, least int, at *field.Path, why string) field.ErrorList {
	if q == nil || q.Sign() >= least {
		return nil
	}
	return field.ErrorList{field.Invalid(at, q.String(), why)}
}
