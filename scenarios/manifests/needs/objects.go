package needs

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Objects are all objects that a scenario applies.
type Objects struct {
	// all has each object once, in its last version.
	all   []api.Object
	index map[reports.Ref]int
	// volumes has the PersistentVolumes by the names of their classes.
	volumes map[string][]*corev1.PersistentVolume
	// least has the number of replicas that other objects give to a workload.
	least map[reports.Ref]int
	// isExcused reports whether an object need not work.
	isExcused func(api.Object) bool
}

// Of indexes objects. Those for which isExcused returns true need nothing but their namespace.
func Of(objects []api.Object, isExcused func(api.Object) bool) *Objects {
	s := &Objects{
		index: map[reports.Ref]int{}, volumes: map[string][]*corev1.PersistentVolume{}, least: map[reports.Ref]int{}, isExcused: isExcused,
	}
	for _, o := range objects {
		if i, twice := s.index[refs.Of(o)]; twice {
			s.all[i] = o
			continue
		}
		s.index[refs.Of(o)] = len(s.all)
		s.all = append(s.all, o)
	}
	for _, o := range s.all {
		if v, ok := o.(*corev1.PersistentVolume); ok {
			s.volumes[v.Spec.StorageClassName] = append(s.volumes[v.Spec.StorageClassName], v)
		}
		if target, least := ScaleTarget(o); least > 0 && (api.ResourceOf(o) != api.HorizontalPodAutoscalers || s.hasPods(target)) {
			s.least[target] = max(s.least[target], least)
		}
	}
	return s
}

// All returns the objects, each once.
func (s *Objects) All() []api.Object { return s.all }

// Get returns one of the objects, or nil.
func (s *Objects) Get(ref reports.Ref) api.Object {
	if i, known := s.index[ref]; known {
		return s.all[i]
	}
	return nil
}

func (s *Objects) get(r *api.Resource, namespace, name string) api.Object {
	return s.Get(refs.To(r, api.Key(namespace, name)))
}

// ScaleTarget returns the workload whose pods an autoscaler or a Rollout runs, and their least number while it is active. That is 0 if the
// object has no target.
func ScaleTarget(o api.Object) (target reports.Ref, least int) {
	type reference = autoscalingv2.CrossVersionObjectReference
	var to reference
	var replicas *int32
	switch r := api.ResourceOf(o); {
	case r == api.HorizontalPodAutoscalers:
		spec := &o.(*autoscalingv2.HorizontalPodAutoscaler).Spec
		to, replicas = spec.ScaleTargetRef, spec.MinReplicas
	case keda.Is(r):
		spec := specOf[struct {
			Target reference `json:"scaleTargetRef"`
			Least  *int32    `json:"minReplicaCount"`
		}](o)
		to, replicas = spec.Target, spec.Least
	case api.IsRollout(r):
		spec := specOf[struct {
			Target   reference `json:"workloadRef"`
			Replicas *int32    `json:"replicas"`
		}](o)
		to, replicas = spec.Target, spec.Replicas
	}
	if to.Name == "" {
		return reports.Ref{}, 0
	}
	version, _ := schema.ParseGroupVersion(cmp.Or(to.APIVersion, api.Deployments.APIVersion())) // A wrong one finds no target.
	target = reports.Ref{Group: version.Group, Kind: cmp.Or(to.Kind, api.Deployments.Kind), Namespace: o.GetNamespace(), Name: to.Name}
	return target, int(max(api.Deref(replicas, 1), 1))
}

func (s *Objects) hasPods(ref reports.Ref) bool {
	o := s.Get(ref)
	return o != nil && s.replicas(o) > 0
}

// replicas returns how many pods an object runs at a time. It is 1 for a DaemonSet, and for an object without pods.
func (s *Objects) replicas(o api.Object) int {
	own := int32(1)
	if r := api.ResourceOf(o); r.HasScale() && !r.Custom {
		own = api.Deref(*r.Scale(o).Replicas, 1)
	}
	switch o := o.(type) {
	case *api.Custom:
		if api.IsRollout(api.ResourceOf(o)) {
			own = api.Deref(specOf[struct {
				Replicas *int32 `json:"replicas"`
			}](o).Replicas, 1)
		}
	case *batchv1.Job:
		own = unlessSuspended(o.Spec.Suspend, o.Spec.Parallelism)
	case *batchv1.CronJob:
		own = unlessSuspended(o.Spec.Suspend, o.Spec.JobTemplate.Spec.Parallelism)
	}
	return max(int(own), s.least[refs.Of(o)])
}

func unlessSuspended(suspend *bool, parallelism *int32) int32 {
	if api.Deref(suspend, false) {
		return 0
	}
	return api.Deref(parallelism, 1)
}

func (s *Objects) mustWork(o api.Object) bool {
	return s.replicas(o) > 0 && !refs.IsStub(o) && !s.isExcused(o)
}

// Provides reports whether an object is among them, or is not needed because of them.
func (s *Objects) Provides(ref reports.Ref) bool {
	switch {
	case s.Get(ref) != nil:
		return true
	case ref.Kind == api.StorageClasses.Kind: // Claims bind to the volumes of a class even if it does not exist.
		return slices.ContainsFunc(s.volumes[ref.Name], func(v *corev1.PersistentVolume) bool { return !refs.IsStub(v) })
	case ref.Kind == api.ConfigMaps.Kind, ref.Kind == api.Secrets.Kind:
		return slices.ContainsFunc(s.all, func(o api.Object) bool { return isGeneratedAs(o, ref) })
	case ref.Kind == api.PersistentVolumeClaims.Kind:
		return slices.ContainsFunc(s.all, func(o api.Object) bool { return createsClaim(o, ref) })
	}
	return false
}

// isGeneratedAs reports whether a reference lacks only the suffix that kustomize has given an object. The mistake is then in the
// manifests, and neither a stub nor a skipped source must hide it.
func isGeneratedAs(o api.Object, ref reports.Ref) bool {
	return o.GetNamespace() == ref.Namespace && gitops.HasHash(o.GetName(), ref.Name) && api.ResourceOf(o).Kind == ref.Kind
}

// createsClaim reports whether an object is a StatefulSet that creates a claim for one of its pods.
func createsClaim(o api.Object, claim reports.Ref) bool {
	set, ok := o.(*appsv1.StatefulSet)
	if !ok || set.Namespace != claim.Namespace {
		return false
	}
	first := int(api.Deref(set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start)
	return slices.ContainsFunc(set.Spec.VolumeClaimTemplates, func(c corev1.PersistentVolumeClaim) bool {
		rest, isOwn := strings.CutPrefix(claim.Name, c.Name+"-"+set.Name+"-")
		ordinal, err := strconv.Atoi(rest)
		return isOwn && err == nil && ordinal >= first && ordinal < first+int(api.Deref(set.Spec.Replicas, 1))
	})
}

// Needs returns what the objects need, except that for which has returns true. Nothing is known about the real volume of a missing claim,
// so it gets one that restricts no pod.
func (s *Objects) Needs(has func(reports.Ref) bool) *List {
	l := &List{Has: has, sharesClaims: true}
	for _, o := range s.all {
		if !refs.IsStub(o) {
			l.AddNamespace(o, o.GetNamespace())
		}
		if s.mustWork(o) {
			l.Add(o)
			l.addBackends(o)
			s.addDeviceClasses(l, o)
		}
	}
	return l
}

// addDeviceClasses adds the classes of the devices that the pods of an object claim.
func (s *Objects) addDeviceClasses(l *List, user api.Object) {
	var requests []resourcev1.DeviceRequest
	for _, c := range api.Deref(api.PodSpecOf(user), corev1.PodSpec{}).ResourceClaims {
		claim := s.get(api.ResourceClaims, user.GetNamespace(), api.Deref(c.ResourceClaimName, ""))
		template := s.get(api.ResourceClaimTemplates, user.GetNamespace(), api.Deref(c.ResourceClaimTemplateName, ""))
		switch o := cmp.Or(claim, template).(type) {
		case *resourcev1.ResourceClaim:
			requests = append(requests, o.Spec.Devices.Requests...)
		case *resourcev1.ResourceClaimTemplate:
			requests = append(requests, o.Spec.Spec.Devices.Requests...)
		}
	}
	for _, r := range requests {
		if r.Exactly != nil {
			need(l, user, &resourcev1.DeviceClass{ObjectMeta: named(r.Exactly.DeviceClassName)})
		}
		for _, option := range r.FirstAvailable {
			need(l, user, &resourcev1.DeviceClass{ObjectMeta: named(option.DeviceClassName)})
		}
	}
}
