package registry

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func volumeEntries() []*Entry {
	return []*Entry{{
		Resource:       api.PersistentVolumes,
		returnsDeleted: true,
		deep:           true,
		name:           subdomainName,
		defaults:       fill(defaultPersistentVolume),
		admit:          []admission{inUseProtection(volumeProtection)},
		prepareCreate:  on(preparePersistentVolume),
		prepareUpdate:  pair(func(_ *Context, pv, old *corev1.PersistentVolume) { pv.Status = old.Status }),
		prepareStatus:  pair(preparePersistentVolumeStatus),
		validateNew:    with(validatePersistentVolume),
		warnCreate:     with(volumeWarnings),
		warnUpdate:     asOnCreate(volumeWarnings),
		update:         both(validatePersistentVolumeUpdate),
	}, {
		Resource:       api.PersistentVolumeClaims,
		returnsDeleted: true,
		deep:           true,
		name:           subdomainName,
		defaults: fill(func(c *corev1.PersistentVolumeClaim) {
			defaultClaimStatus(&c.Status)
			defaultClaimSpec(&c.Spec)
		}),
		admit:  []admission{limitRanger, defaultStorageClass, inUseProtection(claimProtection)},
		refuse: []admission{withinLimits, resizeClaim},
		prepareCreate: on(func(_ *Context, c *corev1.PersistentVolumeClaim) {
			c.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}
			prepareDataSource(&c.Spec, &corev1.PersistentVolumeClaimSpec{})
		}),
		prepareUpdate: pair(func(_ *Context, c, old *corev1.PersistentVolumeClaim) {
			c.Status = old.Status
			prepareDataSource(&c.Spec, &old.Spec)
		}),
		prepareStatus: pair(func(_ *Context, c, old *corev1.PersistentVolumeClaim) {
			if c.Spec = old.Spec; old.Status.HealthStatus == nil {
				c.Status.HealthStatus = nil // CSIVolumeHealth
			}
			defaultClaimStatus(&c.Status)
		}),
		validateNew:  with(validateClaim),
		update:       both(validateClaimUpdate),
		updateStatus: both(validateVolumeClaimStatus),
		warnCreate:   with(claimWarnings),
		warnUpdate:   asOnCreate(claimWarnings),
	}}
}

func defaultPersistentVolume(pv *corev1.PersistentVolume) {
	if pv.Status.Phase == "" {
		pv.Status.Phase = corev1.VolumePending
	}
	if pv.Spec.PersistentVolumeReclaimPolicy == "" {
		pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	}
	if pv.Spec.VolumeMode == nil {
		pv.Spec.VolumeMode = filesystemMode
	}
	defaultVolumeSpec(&pv.Spec)
}

func defaultClaimStatus(s *corev1.PersistentVolumeClaimStatus) {
	s.Phase = cmp.Or(s.Phase, corev1.ClaimPending)
	s.Capacity, s.AllocatedResources = wholeMillis(s.Capacity), wholeMillis(s.AllocatedResources)
}

func preparePersistentVolume(ctx *Context, pv *corev1.PersistentVolume) {
	now := ctx.time()
	pv.Status = corev1.PersistentVolumeStatus{Phase: corev1.VolumePending, LastPhaseTransitionTime: &now}
}

// preparePersistentVolumeStatus sets the time of a phase change, unless the client has set it.
func preparePersistentVolumeStatus(ctx *Context, pv, old *corev1.PersistentVolume) {
	pv.Spec, pv.Status.Phase = old.Spec, cmp.Or(pv.Status.Phase, corev1.VolumePending)
	stamp, was := pv.Status.LastPhaseTransitionTime, old.Status.LastPhaseTransitionTime
	switch {
	case old.Status.Phase == pv.Status.Phase:
		if stamp == nil {
			pv.Status.LastPhaseTransitionTime = was
		}
	case stamp == nil || stamp.Equal(was):
		now := ctx.time()
		pv.Status.LastPhaseTransitionTime = &now
	}
}

// dropDisabledClaimFields removes a source in another namespace, which needs the feature gate CrossNamespaceVolumeDataSource.
func dropDisabledClaimFields(s *corev1.PersistentVolumeClaimSpec) {
	if s.DataSourceRef != nil && api.Deref(s.DataSourceRef.Namespace, "") != "" {
		s.DataSourceRef = nil
	}
}

// prepareDataSource drops the sources that a claim cannot get. As in old versions, dataSource alone can only be a claim or a snapshot.
func prepareDataSource(s, old *corev1.PersistentVolumeClaimSpec) {
	if old.DataSourceRef == nil {
		dropDisabledClaimFields(s)
	}
	if d := s.DataSource; d != nil && s.DataSourceRef == nil && old.DataSource == nil && old.DataSourceRef == nil {
		group := api.Deref(d.APIGroup, "")
		if known := group == "" && d.Kind == "PersistentVolumeClaim" || group == "snapshot.storage.k8s.io" && d.Kind == "VolumeSnapshot"; !known {
			s.DataSource = nil
		}
	}
	syncDataSource(s)
}

// syncDataSource keeps a claim's dataSource and dataSourceRef equal.
func syncDataSource(s *corev1.PersistentVolumeClaimSpec) {
	switch {
	case s.DataSource != nil && s.DataSourceRef == nil:
		s.DataSourceRef = &corev1.TypedObjectReference{APIGroup: s.DataSource.APIGroup, Kind: s.DataSource.Kind, Name: s.DataSource.Name}
	case s.DataSourceRef != nil && s.DataSource == nil && api.Deref(s.DataSourceRef.Namespace, "") == "":
		s.DataSource = localSource(s.DataSourceRef)
	}
}
