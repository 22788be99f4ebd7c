package registry

import (
	"cmp"
	"slices"
	"strings"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// resourceEntries returns the entries of the group for devices, resource.k8s.io.
func resourceEntries() []*Entry {
	return []*Entry{{
		Resource: api.DeviceClasses,
		deep:     true,
		name:     nameRule{isSubdomain, longName},
		validate: with(validateDeviceClass),
		prepareCreate: on(func(_ *Context, c *resourcev1.DeviceClass) {
			c.Generation = 1
		}),
		prepareUpdate: pair(func(_ *Context, c, old *resourcev1.DeviceClass) {
			if !api.Equal(&c.Spec, &old.Spec) {
				c.Generation++
			}
		}),
	}, {
		Resource: api.ResourceClaims,
		deep:     true,
		name:     subdomainName,
		defaults: fill(func(c *resourcev1.ResourceClaim) { defaultDeviceRequests(&c.Spec) }),
		prepareCreate: on(func(ctx *Context, c *resourcev1.ResourceClaim) {
			claimFields.drop(ctx, &c.Spec, nil)
			c.Status = resourcev1.ResourceClaimStatus{}
		}),
		prepareUpdate: pair(func(ctx *Context, c, old *resourcev1.ResourceClaim) {
			claimFields.drop(ctx, &c.Spec, &old.Spec)
			c.Status = old.Status
		}),
		prepareStatus: pair(prepareDeviceClaimStatus),
		validateNew:   with(func(c *resourcev1.ResourceClaim) field.ErrorList { return validateDeviceClaim(&c.Spec, specPath) }),
		update: both(func(c, old *resourcev1.ResourceClaim) field.ErrorList {
			return immutable(api.Equal(&c.Spec, &old.Spec), nil, specPath)
		}),
		updateStatus: both(validateDeviceClaimStatus),
		permit:       checkClaimAccess,
	}, {
		Resource: api.ResourceClaimTemplates,
		deep:     true,
		name:     subdomainName,
		defaults: fill(func(t *resourcev1.ResourceClaimTemplate) { defaultDeviceRequests(&t.Spec.Spec) }),
		validate: with(validateClaimTemplate),
		permit:   checkAdminAccess,

		prepareCreate: on(func(ctx *Context, t *resourcev1.ResourceClaimTemplate) { claimFields.drop(ctx, &t.Spec.Spec, nil) }),
		prepareUpdate: pair(func(ctx *Context, t, old *resourcev1.ResourceClaimTemplate) {
			claimFields.drop(ctx, &t.Spec.Spec, &old.Spec.Spec)
		}),
		update: both(func(t, old *resourcev1.ResourceClaimTemplate) field.ErrorList {
			return immutable(api.Equal(&t.Spec, &old.Spec), t.Spec, specPath)
		}),
	}, resourceSliceEntry()}
}

func resourceSliceEntry() *Entry {
	return &Entry{
		Resource:    api.ResourceSlices,
		meta:        nameOnCreateOnly,
		deep:        true,
		name:        subdomainName,
		validateNew: onCreate(validateResourceSlice),
		update:      both(validateResourceSlice),
		warnCreate:  onCreate(resourceSliceWarnings),
		warnUpdate:  both(resourceSliceWarnings),
		selectable:  []string{"spec.nodeName", "spec.driver", "spec.pool.name"},
		value: func(o api.Object, name string) string {
			s := o.(*resourcev1.ResourceSlice)
			switch name {
			case "spec.driver":
				return s.Spec.Driver
			case "spec.pool.name":
				return s.Spec.Pool.Name
			}
			return api.Deref(s.Spec.NodeName, "")
		},
		prepareCreate: on(func(ctx *Context, s *resourcev1.ResourceSlice) {
			s.Generation = 1
			stampTaints(ctx, s.Spec.Devices)
			sliceFields.drop(ctx, &s.Spec, nil)
			dropListAttributes(s.Spec.Devices)
		}),
		prepareUpdate: pair(func(ctx *Context, s, old *resourcev1.ResourceSlice) {
			stampTaints(ctx, s.Spec.Devices)
			if !api.Equal(&s.Spec, &old.Spec) {
				s.Generation++
			}
			sliceFields.drop(ctx, &s.Spec, &old.Spec)
			dropListAttributes(s.Spec.Devices)
		}),
	}
}

// defaultDeviceRequests asks for one device unless the request says otherwise.
func defaultDeviceRequests(spec *resourcev1.ResourceClaimSpec) {
	set := func(mode *resourcev1.DeviceAllocationMode, count *int64, tolerations []resourcev1.DeviceToleration) {
		defaultDeviceTolerations(tolerations)
		if *mode == "" {
			*mode = resourcev1.DeviceAllocationModeExactCount
		}
		if *mode == resourcev1.DeviceAllocationModeExactCount && *count == 0 {
			*count = 1
		}
	}
	for i := range spec.Devices.Requests {
		r := &spec.Devices.Requests[i]
		if r.Exactly != nil {
			set(&r.Exactly.AllocationMode, &r.Exactly.Count, r.Exactly.Tolerations)
		}
		for k := range r.FirstAvailable {
			set(&r.FirstAvailable[k].AllocationMode, &r.FirstAvailable[k].Count, r.FirstAvailable[k].Tolerations)
		}
	}
}

func defaultDeviceTolerations(tolerations []resourcev1.DeviceToleration) {
	for i := range tolerations {
		tolerations[i].Operator = cmp.Or(tolerations[i].Operator, resourcev1.DeviceTolerationOpEqual)
	}
}

// longName is the name check of declarative validation, which leaves a prefix alone.
func longName(name string, prefix bool) []string {
	if prefix {
		return nil
	}
	return content.IsDNS1123Subdomain(name)
}

func prepareDeviceClaimStatus(ctx *Context, c, old *resourcev1.ResourceClaim) {
	c.Spec = old.Spec
	metav1.ResetObjectMetaForStatus(c, old)
	if a := c.Status.Allocation; a != nil && slices.ContainsFunc(a.Devices.Results, func(r resourcev1.DeviceRequestAllocationResult) bool { return len(r.Tolerations) > 0 }) {
		c.Status.Allocation = a.DeepCopy()
		for _, r := range c.Status.Allocation.Devices.Results {
			defaultDeviceTolerations(r.Tolerations)
		}
	}
	claimStatusFields.drop(ctx, &c.Status, &old.Status)
	dropDeallocated(&c.Status, &old.Status)
}

// dropDeallocated removes the status of the devices that a claim gives up.
func dropDeallocated(s, old *resourcev1.ResourceClaimStatus) {
	if len(s.Devices) == 0 {
		return
	}
	before, now := allocatedDevices(old.Allocation), allocatedDevices(s.Allocation)
	s.Devices = slices.DeleteFunc(slices.Clone(s.Devices), func(d resourcev1.AllocatedDeviceStatus) bool {
		return before[deviceShareOf(&d)] && !now[deviceShareOf(&d)]
	})
}

func resourceSliceWarnings(s, _ *resourcev1.ResourceSlice) []string {
	if s.Spec.Driver == strings.ToLower(s.Spec.Driver) {
		return nil
	}
	return []string{`spec.driver: driver names should be lowercase; "` + s.Spec.Driver + `" contains uppercase characters`}
}

// stampTaints notes when taints were added.
func stampTaints(ctx *Context, devices []resourcev1.Device) {
	for i := range devices {
		for k := range devices[i].Taints {
			if t := &devices[i].Taints[k]; t.TimeAdded == nil {
				t.TimeAdded = new(ctx.time())
			}
		}
	}
}

// dropListAttributes clears the fields of DRAListTypeAttributes. That gate is on from v1.38, but is not simulated.
func dropListAttributes(devices []resourcev1.Device) {
	for i := range devices {
		d := &devices[i]
		for name, a := range d.Attributes { //sim:unordered each is changed by itself
			d.Attributes[name] = resourcev1.DeviceAttribute{IntValue: a.IntValue, BoolValue: a.BoolValue, StringValue: a.StringValue, VersionValue: a.VersionValue}
		}
	}
}
