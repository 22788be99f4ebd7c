package registry

import (
	"math"
	"slices"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	unversioned "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

var (
	reservedForPath = field.NewPath("status", "reservedFor")
	allocationPath  = field.NewPath("status", "allocation")
	configSources   = []resourcev1.AllocationConfigSource{resourcev1.AllocationConfigSourceClaim, resourcev1.AllocationConfigSourceClass}
)

// deviceShare identifies a device, or a share of one.
type deviceShare struct{ Driver, Pool, Device, ShareID string }

func deviceShareOf(d *resourcev1.AllocatedDeviceStatus) deviceShare {
	return deviceShare{d.Driver, d.Pool, d.Device, api.Deref(d.ShareID, "")}
}

func allocatedDevices(a *resourcev1.AllocationResult) map[deviceShare]bool {
	if a == nil {
		return nil
	}
	all := map[deviceShare]bool{}
	for _, r := range a.Devices.Results {
		all[deviceShare{r.Driver, r.Pool, r.Device, string(api.Deref(r.ShareID, ""))}] = true
	}
	return all
}

// validateDeviceClaimStatus also checks what keeps two pods from getting the same devices: an allocation never changes, and only an
// allocated claim can be reserved.
func validateDeviceClaimStatus(c, old *resourcev1.ResourceClaim) field.ErrorList {
	s := &c.Status
	errs := checkKeyed(s.ReservedFor, resourcev1.ResourceClaimReservedForMaxSize, reservedForPath,
		func(r *resourcev1.ResourceClaimConsumerReference) types.UID { return r.UID },
		func(r *resourcev1.ResourceClaimConsumerReference, at *field.Path) field.ErrorList {
			return requiredFields(at, "resource", r.Resource, "name", r.Name, "uid", string(r.UID))
		})
	if len(s.Devices) > 0 {
		allocated := allocatedDevices(s.Allocation)
		errs = append(errs, checkSet(s.Devices, math.MaxInt, field.NewPath("status", "devices"), deviceShareOf, func(d *resourcev1.AllocatedDeviceStatus, at *field.Path) field.ErrorList {
			return validateDeviceStatus(d, allocated, at)
		})...)
	}
	isNew := func(r resourcev1.ResourceClaimConsumerReference) bool {
		return !slices.Contains(old.Status.ReservedFor, r)
	}
	switch {
	case len(s.ReservedFor) > 0 && s.Allocation == nil:
		errs = append(errs, field.Forbidden(reservedForPath, "may not be specified when `allocated` is not set"))
	case c.DeletionTimestamp != nil && slices.ContainsFunc(s.ReservedFor, isNew):
		errs = append(errs, field.Forbidden(reservedForPath, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set"))
	}
	switch before := old.Status.Allocation; {
	case s.Allocation == nil:
		return errs
	case before != nil:
		return append(errs, invalidIf(!api.Equal(before, s.Allocation), allocationPath, nil, "field cannot be modified once set")...)
	}
	return append(errs, validateAllocation(s.Allocation, &c.Spec.Devices)...)
}

func validateAllocation(a *resourcev1.AllocationResult, claim *resourcev1.DeviceClaim) field.ErrorList {
	path := allocationPath.Child("devices")
	errs := checkList(a.Devices.Results, resourcev1.AllocationResultsMaxSize, path.Child("results"), func(r *resourcev1.DeviceRequestAllocationResult, at *field.Path) field.ErrorList {
		return slices.Concat(validateRequestRef(r.Request, claim, at.Child("request")),
			requiredFormat(driverFormat, r.Driver, at.Child("driver")), requiredFormat(validate.ResourcePoolName, r.Pool, at.Child("pool")),
			validateDeviceShare(r.Device, (*string)(r.ShareID), at),
			validateBindingConditions(r.BindingConditions, r.BindingFailureConditions, at), validateDeviceTolerations(r.Tolerations, at),
			validateSkippedOperations(r.SkipNodeOperations, at.Child("skipNodeOperations")))
	})
	// A class and a claim can each have the largest number of configurations.
	errs = append(errs, checkList(a.Devices.Config, 2*resourcev1.DeviceConfigMaxSize, path.Child("config"), func(c *resourcev1.DeviceAllocationConfiguration, at *field.Path) field.ErrorList {
		return slices.Concat(oneOf(c.Source, configSources, true, at.Child("source")), validateRequestRefs(c.Requests, claim, at.Child("requests")),
			validateDeviceConfig(&c.DeviceConfiguration, at))
	})...)
	if a.NodeSelector != nil {
		errs = append(errs, validateNodeSelector(a.NodeSelector, allocationPath.Child("nodeSelector"))...)
	}
	return errs
}

func validateDeviceShare(device string, share *string, at *field.Path) field.ErrorList {
	errs := checkDNSLabel(device, at.Child("device"))
	if share == nil {
		return errs
	}
	return append(errs, checkFormat(validate.UUID, *share, at.Child("shareID"))...)
}

func validateDeviceStatus(d *resourcev1.AllocatedDeviceStatus, allocated map[deviceShare]bool, at *field.Path) field.ErrorList {
	errs := slices.Concat(checkDriverName(d.Driver, at.Child("driver")), checkPoolName(d.Pool, at.Child("pool")),
		validateDeviceShare(d.Device, d.ShareID, at))
	if share := deviceShareOf(d); !allocated[share] {
		errs = append(errs, field.Invalid(at, share, "must be an allocated device in the claim"))
	}
	errs = slices.Concat(errs, atMostItems(len(d.Conditions), resourcev1.AllocatedDeviceStatusMaxConditions, at.Child("conditions")),
		unversioned.ValidateConditions(d.Conditions, at.Child("conditions")))
	if d.Data != nil && len(d.Data.Raw) > 0 {
		errs = append(errs, checkJSONObject(d.Data.Raw, resourcev1.AllocatedDeviceStatusDataMaxLength, at.Child("data"))...)
	}
	n, at := d.NetworkData, at.Child("networkData")
	if n == nil {
		return errs
	}
	return slices.Concat(errs, atMostBytes(len(n.InterfaceName), resourcev1.NetworkDeviceDataInterfaceNameMaxLength, at.Child("interfaceName")),
		atMostBytes(len(n.HardwareAddress), resourcev1.NetworkDeviceDataHardwareAddressMaxLength, at.Child("hardwareAddress")),
		checkSet(n.IPs, resourcev1.NetworkDeviceDataMaxIPs, at.Child("ips"), itself, func(ip *string, at *field.Path) field.ErrorList {
			return validation.IsValidInterfaceAddress(at, *ip)
		}))
}

// adminResult returns the index of the first allocated device to which a claim has administrative access, or -1.
func adminResult(c *resourcev1.ResourceClaim) int {
	if c.Status.Allocation == nil {
		return -1
	}
	return slices.IndexFunc(c.Status.Allocation.Devices.Results, func(r resourcev1.DeviceRequestAllocationResult) bool { return api.Deref(r.AdminAccess, false) })
}
