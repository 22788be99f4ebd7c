package registry

import (
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// storageEntries returns the entries of the storage group.
func storageEntries() []*Entry {
	return []*Entry{{
		Resource: api.StorageClasses,
		deep:     true,
		name:     subdomainName,
		defaults: fill(func(c *storagev1.StorageClass) {
			if c.ReclaimPolicy == nil {
				c.ReclaimPolicy = new(corev1.PersistentVolumeReclaimDelete)
			}
			if c.VolumeBindingMode == nil {
				c.VolumeBindingMode = new(storagev1.VolumeBindingImmediate)
			}
		}),
		validate:   with(validateStorageClass),
		update:     both(validateStorageClassUpdate),
		warnCreate: onCreate(storageClassWarnings),
		warnUpdate: both(storageClassWarnings),
	}, {
		Resource:        api.CSIDrivers,
		meta:            nameOnCreateOnly,
		conditionalOnly: true,
		deep:            true,
		name:            subdomainName,
		defaults:        fill(defaultCSIDriver),
		prepareCreate:   on(func(ctx *Context, d *storagev1.CSIDriver) { gateSchedulingIfMissing(ctx, &d.Spec, nil) }),
		validateNew:     onCreate(validateCSIDriver),
		update:          both(validateCSIDriver),
		warnCreate:      onCreate(csiDriverWarnings),
		warnUpdate:      both(csiDriverWarnings),
		prepareUpdate: pair(func(ctx *Context, d, old *storagev1.CSIDriver) {
			gateSchedulingIfMissing(ctx, &d.Spec, old.Spec.PreventPodSchedulingIfMissing)
			if !api.Equal(&d.Spec, &old.Spec) {
				d.Generation++
			}
		}),
	}, {
		Resource:        api.CSINodes,
		conditionalOnly: true,
		deep:            true,
		name:            subdomainName,
		validate:        with(validateCSINode),
		update:          both(validateCSINodeUpdate),
		// From v1.37 there is a status subresource. It changes nothing, because CSIVolumeHealth is off.
		prepareCreate: on(func(_ *Context, n *storagev1.CSINode) { n.Status = storagev1.CSINodeStatus{} }),
		prepareUpdate: pair(func(_ *Context, n, old *storagev1.CSINode) { n.Status = old.Status }),
		prepareStatus: pair(func(_ *Context, n, old *storagev1.CSINode) {
			n.Spec, n.Status = old.Spec, old.Status
			metav1.ResetObjectMetaForStatus(n, old)
		}),
	}, attachmentEntry()}
}

func attachmentEntry() *Entry {
	return &Entry{
		Resource:        api.VolumeAttachments,
		conditionalOnly: true,
		deep:            true,
		name:            subdomainName,
		prepareCreate: on(func(_ *Context, a *storagev1.VolumeAttachment) {
			a.Status = storagev1.VolumeAttachmentStatus{}
		}),
		prepareUpdate: pair(func(_ *Context, a, old *storagev1.VolumeAttachment) { a.Status = old.Status }),
		prepareStatus: pair(func(_ *Context, a, old *storagev1.VolumeAttachment) {
			a.Spec = old.Spec
			metav1.ResetObjectMetaForStatus(a, old)
		}),
		defaults: fill(func(a *storagev1.VolumeAttachment) {
			if s := a.Spec.Source.InlineVolumeSpec; s != nil {
				defaultInlineVolume(s)
			}
		}),
		validateNew:  onCreate(validateAttachment),
		updateStatus: both(validateAttachmentStatus),
		update:       both(validateAttachment),
	}
}

func defaultCSIDriver(d *storagev1.CSIDriver) {
	unset := func(p **bool, v bool) {
		if *p == nil {
			*p = &v
		}
	}
	unset(&d.Spec.AttachRequired, true)
	unset(&d.Spec.PodInfoOnMount, false)
	unset(&d.Spec.StorageCapacity, false)
	unset(&d.Spec.RequiresRepublish, false)
	unset(&d.Spec.SELinuxMount, false)
	if d.Spec.FSGroupPolicy == nil {
		d.Spec.FSGroupPolicy = new(storagev1.ReadWriteOnceWithFSTypeFSGroupPolicy)
	}
	if len(d.Spec.VolumeLifecycleModes) == 0 {
		d.Spec.VolumeLifecycleModes = []storagev1.VolumeLifecycleMode{storagev1.VolumeLifecyclePersistent}
	}
}

// defaultInlineVolume sets the defaults of a volume's source. Those of a PersistentVolume itself do not apply.
func defaultInlineVolume(s *corev1.PersistentVolumeSpec) {
	reclaim, mode := s.PersistentVolumeReclaimPolicy, s.VolumeMode
	defaultVolumeSpec(s)
	s.PersistentVolumeReclaimPolicy, s.VolumeMode = reclaim, mode
}

// gateSchedulingIfMissing sets the default of preventPodSchedulingIfMissing, or drops the field while its gate is off and it is not stored.
func gateSchedulingIfMissing(ctx *Context, s *storagev1.CSIDriverSpec, stored *bool) {
	if ctx.enabled("VolumeLimitScaling") {
		orDefault(&s.PreventPodSchedulingIfMissing, false)
	} else if stored == nil {
		s.PreventPodSchedulingIfMissing = nil
	}
}
