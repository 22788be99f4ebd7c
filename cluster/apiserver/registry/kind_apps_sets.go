package registry

import (
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func daemonSetEntry() *Entry {
	return &Entry{
		Resource:      api.DaemonSets,
		meta:          nameOnCreateOnly,
		deep:          true,
		name:          subdomainName,
		defaults:      fill(defaultDaemonSet),
		prepareCreate: on(prepareDaemonSet),
		prepareUpdate: pair(prepareDaemonSetUpdate),
		prepareStatus: pair(func(_ *Context, d, old *appsv1.DaemonSet) {
			d.Spec = old.Spec
			setTemplateGeneration(d, old.Annotations[appsv1.DeprecatedTemplateGeneration])
		}),
		validateNew:  onCreate(validateDaemonSet),
		update:       both(validateDaemonSet),
		warnCreate:   onCreate(daemonSetWarnings),
		warnUpdate:   both(daemonSetWarnings),
		updateStatus: both(validateDaemonSetStatus),
	}
}

func prepareDaemonSet(ctx *Context, d *appsv1.DaemonSet) {
	d.Status, d.Generation = appsv1.DaemonSetStatus{}, 1
	dropDisabledTemplateFields(ctx, &d.Spec.Template, nil)
	setTemplateGeneration(d, itoa(max(1, atoi(d.Annotations[appsv1.DeprecatedTemplateGeneration]))))
}

// setTemplateGeneration sets the annotation that upstream keeps in the spec. One that is not a number stays, for validation to refuse it.
func setTemplateGeneration(d *appsv1.DaemonSet, generation string) {
	if d.Annotations[appsv1.DeprecatedTemplateGeneration] != generation && len(validateTemplateGeneration(d)) == 0 {
		d.Annotations = api.With(d.Annotations, appsv1.DeprecatedTemplateGeneration, generation)
	}
}

// prepareDaemonSetUpdate increments the generation, and the template generation in the deprecated annotation.
func prepareDaemonSetUpdate(ctx *Context, d, old *appsv1.DaemonSet) {
	dropDisabledTemplateFields(ctx, &d.Spec.Template, &old.Spec.Template)
	d.Status = old.Status
	generation := old.Annotations[appsv1.DeprecatedTemplateGeneration]
	if !api.Equal(&d.Spec.Template, &old.Spec.Template) {
		generation = itoa(atoi(generation) + 1)
	}
	setTemplateGeneration(d, generation)
	if !api.Equal(&d.Spec, &old.Spec) {
		d.Generation++
	}
}

func defaultDaemonSet(d *appsv1.DaemonSet) {
	u := &d.Spec.UpdateStrategy
	if u.Type == "" {
		u.Type = appsv1.RollingUpdateDaemonSetStrategyType
	}
	if u.Type == appsv1.RollingUpdateDaemonSetStrategyType {
		if u.RollingUpdate == nil {
			u.RollingUpdate = &appsv1.RollingUpdateDaemonSet{}
		}
		if u.RollingUpdate.MaxUnavailable == nil {
			u.RollingUpdate.MaxUnavailable = new(intstr.FromInt32(1))
		}
		if u.RollingUpdate.MaxSurge == nil {
			u.RollingUpdate.MaxSurge = new(intstr.FromInt32(0))
		}
	}
	unsetInt32(&d.Spec.RevisionHistoryLimit, defaultRevisionHistory)
	defaultTemplate(&d.Spec.Template)
}

func statefulSetEntry() *Entry {
	return &Entry{
		Resource: api.StatefulSets,
		meta:     nameOnCreateOnly,
		deep:     true,
		name:     labelName,
		defaults: fill(defaultStatefulSet),
		prepareCreate: on(func(ctx *Context, s *appsv1.StatefulSet) {
			s.Status, s.Generation = appsv1.StatefulSetStatus{}, 1
			gateMaxUnavailable(ctx, s, nil)
			dropDisabledTemplateFields(ctx, &s.Spec.Template, nil)
		}),
		prepareUpdate: pair(func(ctx *Context, s, old *appsv1.StatefulSet) {
			s.Status = old.Status
			gateMaxUnavailable(ctx, s, old)
			dropDisabledTemplateFields(ctx, &s.Spec.Template, &old.Spec.Template)
			if !api.Equal(&s.Spec, &old.Spec) {
				s.Generation++
			}
		}),
		prepareStatus: pair(func(_ *Context, s, old *appsv1.StatefulSet) { s.Spec = old.Spec }),
		validateNew:   onCreate(validateStatefulSet),
		update:        both(validateStatefulSet),
		warnCreate:    onCreate(statefulSetWarnings),
		warnUpdate:    both(statefulSetWarnings),
		updateStatus:  both(validateStatefulSetStatus),
	}
}

// gateMaxUnavailable drops maxUnavailable unless the feature gate MaxUnavailableStatefulSet, which is off before v1.37, is on or the
// field is in use. With the gate on, the default is 1.
func gateMaxUnavailable(ctx *Context, s, old *appsv1.StatefulSet) {
	r := s.Spec.UpdateStrategy.RollingUpdate
	if r == nil {
		return
	}
	inUse := old != nil && old.Spec.UpdateStrategy.RollingUpdate != nil && old.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable != nil
	limit := r.MaxUnavailable
	switch on := ctx.enabled("MaxUnavailableStatefulSet"); {
	case on && limit == nil:
		limit = new(intstr.FromInt32(1))
	case !on && !inUse:
		limit = nil
	}
	if limit != r.MaxUnavailable {
		changed := api.Shallow(r)
		changed.MaxUnavailable = limit
		s.Spec.UpdateStrategy.RollingUpdate = changed
	}
}

func defaultStatefulSet(s *appsv1.StatefulSet) {
	if s.Spec.PodManagementPolicy == "" {
		s.Spec.PodManagementPolicy = appsv1.OrderedReadyPodManagement
	}
	u := &s.Spec.UpdateStrategy
	if u.Type == "" {
		u.Type = appsv1.RollingUpdateStatefulSetStrategyType
		if u.RollingUpdate == nil {
			u.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{}
		}
	}
	if u.Type == appsv1.RollingUpdateStatefulSetStrategyType && u.RollingUpdate != nil {
		unsetInt32(&u.RollingUpdate.Partition, 0)
	}
	defaultRetention(&s.Spec)
	unsetInt32(&s.Spec.Replicas, 1)
	unsetInt32(&s.Spec.RevisionHistoryLimit, defaultRevisionHistory)
	defaultTemplate(&s.Spec.Template)
	for i := range s.Spec.VolumeClaimTemplates {
		c := &s.Spec.VolumeClaimTemplates[i]
		c.APIVersion, c.Kind = "v1", "PersistentVolumeClaim"
		For(api.PersistentVolumeClaims).defaults(c)
	}
}

func defaultRetention(s *appsv1.StatefulSetSpec) {
	if s.PersistentVolumeClaimRetentionPolicy == nil {
		s.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{}
	}
	p := s.PersistentVolumeClaimRetentionPolicy
	if p.WhenDeleted == "" {
		p.WhenDeleted = appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
	if p.WhenScaled == "" {
		p.WhenScaled = appsv1.RetainPersistentVolumeClaimRetentionPolicyType
	}
}
