package registry

import (
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Limits of the storage group (pkg/apis/storage/validation).
const (
	maxClassParameters = 512
	maxStorageMapBytes = 256 << 10 // of a class's parameters, and of an attachment's metadata
	longestVolumeError = 1024
	longestCSINodeID   = 256
)

var (
	classReclaimPolicies = []corev1.PersistentVolumeReclaimPolicy{corev1.PersistentVolumeReclaimDelete, corev1.PersistentVolumeReclaimRetain}
	volumeBindingModes   = []storagev1.VolumeBindingMode{storagev1.VolumeBindingImmediate, storagev1.VolumeBindingWaitForFirstConsumer}
	csiGroupPolicies     = []storagev1.FSGroupPolicy{storagev1.FileFSGroupPolicy, storagev1.NoneFSGroupPolicy, storagev1.ReadWriteOnceWithFSTypeFSGroupPolicy}
	csiLifecycleModes    = []storagev1.VolumeLifecycleMode{storagev1.VolumeLifecyclePersistent, storagev1.VolumeLifecycleEphemeral}
)

func validateStorageClass(c *storagev1.StorageClass) field.ErrorList {
	errs := checkQualified(strings.ToLower(c.Provisioner), field.NewPath("provisioner"))
	if c.Provisioner == "" {
		errs = field.ErrorList{field.Required(field.NewPath("provisioner"), "")}
	}
	return slices.Concat(errs, validateClassParameters(c.Parameters, field.NewPath("parameters")),
		oneOf(*c.ReclaimPolicy, classReclaimPolicies, false, field.NewPath("reclaimPolicy")),
		optionalOneOf(c.VolumeBindingMode, volumeBindingModes, nil, "volumeBindingMode"), validateAllowedTopologies(c.AllowedTopologies))
}

func validateClassParameters(parameters map[string]string, at *field.Path) field.ErrorList {
	if len(parameters) > maxClassParameters {
		return field.ErrorList{field.TooLong(at, "", maxClassParameters)}
	}
	errs := atMostBytes(mapBytes(parameters), maxStorageMapBytes, at)
	if _, has := parameters[""]; has {
		errs = append(errs, field.Invalid(at, "", "field can not be empty."))
	}
	return errs
}

func mapBytes(m map[string]string) (size int) {
	for k, v := range m { //sim:unordered a sum
		size += len(k) + len(v)
	}
	return size
}

func validateAllowedTopologies(terms []corev1.TopologySelectorTerm) (errs field.ErrorList) {
	seen := map[string]bool{fmt.Sprintf("%q", map[string][]string{}): true} // Upstream takes an empty term for a duplicate.
	for i, term := range terms {
		list, values := field.NewPath("allowedTopologies").Index(i).Child("matchLabelExpressions"), map[string][]string{}
		for k, r := range term.MatchLabelExpressions {
			at := list.Index(k)
			if len(r.Values) == 0 {
				errs = append(errs, field.Required(at.Child("values"), ""))
			}
			errs = slices.Concat(errs, distinctItems(r.Values, at.Child("values"), itself), checkQualified(r.Key, at.Child("key")))
			if _, twice := values[r.Key]; twice {
				errs = append(errs, field.Duplicate(at.Child("key"), r.Key))
			}
			values[r.Key] = slices.Compact(slices.Sorted(slices.Values(r.Values)))
		}
		text := fmt.Sprintf("%q", values) // with sorted keys
		if seen[text] {
			errs = append(errs, field.Duplicate(list, ""))
		}
		seen[text] = true
	}
	return errs
}

func validateStorageClassUpdate(c, old *storagev1.StorageClass) field.ErrorList {
	return slices.Concat(immutable(sameStrings(c.Parameters, old.Parameters), nil, field.NewPath("parameters")),
		immutable(c.Provisioner == old.Provisioner, nil, field.NewPath("provisioner")),
		immutable(*c.ReclaimPolicy == *old.ReclaimPolicy, nil, field.NewPath("reclaimPolicy")),
		immutable(*c.VolumeBindingMode == *old.VolumeBindingMode, nil, field.NewPath("volumeBindingMode")))
}

func storageClassWarnings(c, _ *storagev1.StorageClass) (warnings []string) {
	for i, term := range c.AllowedTopologies {
		for k, r := range term.MatchLabelExpressions {
			if advice, deprecated := deprecatedNodeLabel(r.Key); deprecated {
				warnings = append(warnings, fmt.Sprintf("allowedTopologies[%d].matchLabelExpressions[%d].key: %s", i, k, advice))
			}
		}
	}
	return warnings
}

// validateAttachment validates an attachment. old is nil on create.
func validateAttachment(a, old *storagev1.VolumeAttachment) field.ErrorList {
	const one = "must specify exactly one of inlineVolumeSpec and persistentVolumeName"
	errs := requiredFormat(driverFormat, a.Spec.Attacher, specPath.Child("attacher"))
	if old != nil { // Upstream words these errors differently for an update.
		errs = append(checkDriverName(a.Spec.Attacher, specPath.Child("attacher")),
			immutable(api.Equal(&a.Spec, &old.Spec), nil, specPath)...)
	}
	inline, name, at := a.Spec.Source.InlineVolumeSpec, a.Spec.Source.PersistentVolumeName, specPath.Child("source")
	switch {
	case inline == nil && name == nil:
		errs = append(errs, field.Required(at, one))
	case inline != nil && name != nil:
		errs = append(errs, field.Forbidden(at, one))
	case inline != nil:
		inline = api.Shallow(inline)
		inline.VolumeAttributesClassName = nil // Upstream does not check it here.
		errs = append(errs, validateVolumeSpec(inline, "", true, at.Child("inlineVolumeSpec"))...)
	case *name == "":
		errs = append(errs, field.Required(at.Child("persistentVolumeName"), "must specify non empty persistentVolumeName"))
	}
	if name != nil {
		errs = append(errs, checkSubdomain(*name, at.Child("persistentVolumeName"))...)
	}
	return append(errs, checkSubdomain(a.Spec.NodeName, specPath.Child("nodeName"))...)
}

func validateAttachmentStatus(a, _ *storagev1.VolumeAttachment) field.ErrorList {
	errs := atMostBytes(mapBytes(a.Status.AttachmentMetadata), maxStorageMapBytes, field.NewPath("status", "attachmentMetadata"))
	if a.GenerateName != "" { // Upstream validates the whole object again.
		errs = append(errs, invalid(metadataPath.Child("generateName"), a.GenerateName, subdomainName.explain(a.GenerateName, true))...)
	}
	check := func(e *storagev1.VolumeError, name string) {
		if e != nil && len(e.Message) > longestVolumeError {
			errs = append(errs, field.TooLong(field.NewPath("status", name, "message"), "", longestVolumeError))
		}
		if e != nil && api.Deref(e.ErrorCode, 0) < 0 {
			errs = append(errs, field.Invalid(field.NewPath("status", name, "errorCode"), *e.ErrorCode, validation.InclusiveRangeError(0, math.MaxInt32)))
		}
	}
	check(a.Status.AttachError, "attachError")
	check(a.Status.DetachError, "detachError")
	return errs
}

func validateCSINode(n *storagev1.CSINode) (errs field.ErrorList) {
	names := map[string]bool{}
	for i := range n.Spec.Drivers {
		d, at := &n.Spec.Drivers[i], specPath.Child("drivers").Index(i)
		errs = append(errs, checkDriverName(d.Name, at.Child("name"))...)
		if d.NodeID == "" {
			errs = append(errs, field.Required(at.Child("nodeID"), ""))
		} else if len(d.NodeID) > longestCSINodeID {
			errs = append(errs, field.Invalid(at.Child("nodeID"), d.NodeID, "must be "+itoa(longestCSINodeID)+" characters or less"))
		}
		if d.Allocatable != nil {
			errs = append(errs, nonNegative(api.Deref(d.Allocatable.Count, 0), at.Child("allocatable", "count"))...)
		}
		if names[d.Name] {
			errs = append(errs, field.Duplicate(at.Child("name"), d.Name))
		}
		names[d.Name] = true
		keys := map[string]bool{}
		for _, key := range d.TopologyKeys {
			if key == "" {
				errs = append(errs, field.Required(at, ""))
			}
			if keys[key] {
				errs = append(errs, field.Duplicate(at, key))
			}
			keys[key] = true
			errs = append(errs, checkQualified(key, at)...)
		}
	}
	return errs
}

// validateCSINodeUpdate allows adding and removing drivers, and changing how many volumes they can attach.
func validateCSINodeUpdate(n, old *storagev1.CSINode) (errs field.ErrorList) {
	before := map[string]*storagev1.CSINodeDriver{}
	for i := range old.Spec.Drivers {
		before[old.Spec.Drivers[i].Name] = &old.Spec.Drivers[i]
	}
	for _, d := range n.Spec.Drivers {
		if was := before[d.Name]; was != nil {
			errs = append(errs, immutable(d.NodeID == was.NodeID && slices.Equal(d.TopologyKeys, was.TopologyKeys), d, specPath.Child("drivers"))...)
		}
	}
	return errs
}

// validateCSIDriver validates a driver. old is nil on create.
func validateCSIDriver(d, old *storagev1.CSIDriver) field.ErrorList {
	s := &d.Spec
	errs := append(optionalOneOf(s.FSGroupPolicy, csiGroupPolicies, specPath, "fsGroupPolicy"), validateDriverTokens(s.TokenRequests)...)
	for i := range s.VolumeLifecycleModes {
		errs = append(errs, optionalOneOf(&s.VolumeLifecycleModes[i], csiLifecycleModes, specPath, "volumeLifecycleModes")...)
	}
	if period := s.NodeAllocatableUpdatePeriodSeconds; period != nil && *period < 10 {
		errs = append(errs, field.Invalid(specPath.Child("nodeAllocatableUpdatePeriodSeconds"), *period, "must be greater than or equal to 10 seconds"))
	}
	if s.ServiceAccountTokenInSecrets != nil && len(s.TokenRequests) == 0 {
		errs = append(errs, field.Invalid(specPath.Child("serviceAccountTokenInSecrets"), *s.ServiceAccountTokenInSecrets,
			"serviceAccountTokenInSecrets is set but no tokenRequests are specified"))
	}
	if old == nil {
		return errs
	}
	return slices.Concat(errs, fixedField(s.AttachRequired, old.Spec.AttachRequired, "attachedRequired"), // Upstream spells it so.
		fixedField(&s.VolumeLifecycleModes, &old.Spec.VolumeLifecycleModes, "volumeLifecycleModes"))
}

func validateDriverTokens(requests []storagev1.TokenRequest) (errs field.ErrorList) {
	audiences := map[string]bool{}
	for i, r := range requests {
		switch at := specPath.Child("tokenRequests").Index(i); {
		case audiences[r.Audience]:
			errs = append(errs, field.Duplicate(at.Child("audience"), r.Audience))
		case r.ExpirationSeconds == nil:
		case *r.ExpirationSeconds < 600:
			errs = append(errs, field.Invalid(at.Child("expirationSeconds"), *r.ExpirationSeconds, "may not specify a duration less than 10 minutes"))
		case *r.ExpirationSeconds > 1<<32:
			errs = append(errs, field.Invalid(at.Child("expirationSeconds"), *r.ExpirationSeconds, "may not specify a duration larger than 2^32 seconds"))
		}
		audiences[r.Audience] = true
	}
	return errs
}

func csiDriverWarnings(d, old *storagev1.CSIDriver) []string {
	s := &d.Spec
	if len(s.TokenRequests) == 0 || s.ServiceAccountTokenInSecrets != nil || old != nil && api.Same(&s.TokenRequests, &old.Spec.TokenRequests) {
		return nil
	}
	return []string{"spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes"}
}
