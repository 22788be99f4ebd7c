package patches

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// MakeWay lets the roll-out of a Deployment or DaemonSet remove an old pod before the new one is ready.
func MakeWay(workload api.Object) (all []Patch) {
	switch o := workload.(type) {
	case *appsv1.Deployment:
		r, replicas := o.Spec.Strategy.RollingUpdate, api.Deref(o.Spec.Replicas, 1)
		switch {
		case r == nil || podsOf(r.MaxSurge, replicas, true) == 0:
			return nil
		case podsOf(r.MaxUnavailable, replicas, false) > 0:
			return rolling(o, "", map[string]int{"maxSurge": 0})
		}
		all = rolling(o, "", map[string]int{"maxUnavailable": 1})
	case *appsv1.DaemonSet: // Only one of its two limits may be above 0.
		if r := o.Spec.UpdateStrategy.RollingUpdate; r == nil || o.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType || podsOf(r.MaxSurge, 1, true) == 0 {
			return nil
		}
	default:
		return nil
	}
	return append(all, rolling(workload, "", map[string]int{"maxUnavailable": 1, "maxSurge": 0})...)
}

// SurgeFirst makes the rolling update of a Deployment keep each old pod until its replacement is ready.
func SurgeFirst(workload api.Object) []Patch {
	d, isDeployment := workload.(*appsv1.Deployment)
	if !isDeployment || d.Spec.Strategy.RollingUpdate == nil {
		return nil
	}
	if podsOf(d.Spec.Strategy.RollingUpdate.MaxUnavailable, api.Deref(d.Spec.Replicas, 1), false) == 0 {
		return nil
	}
	return rolling(d, "", map[string]int{"maxUnavailable": 0, "maxSurge": 1})
}

// Recreate makes a Deployment stop all old pods before it starts new ones.
func Recreate(workload api.Object) []Patch {
	if api.ResourceOf(workload) != api.Deployments {
		return nil
	}
	p := Patch{Field: "spec.strategy", Text: "roll out with the strategy Recreate", action: setsRollOut}
	return p.of(workload, at(p.Field, fields{"type": appsv1.RecreateDeploymentStrategyType, "rollingUpdate": nil}))
}

// OneByOne replaces a strategy that stops all pods at once, unless the pods share a claim or can write to a hostPath.
func OneByOne(workload api.Object) (all []Patch) {
	const caveat = "the old and the new version must be able to run side by side"
	replicas, ok := api.ReplicasOf(workload)
	if !ok || slices.ContainsFunc(api.PodTemplate(workload).Spec.Volumes, isClaim) || writesToHost(api.PodSpecOf(workload)) {
		return nil
	}
	n := replicas.Desired
	var limit *intstr.IntOrString
	switch o := workload.(type) {
	case *appsv1.Deployment:
		if r := o.Spec.Strategy.RollingUpdate; r != nil && podsOf(r.MaxUnavailable, n, false) < int(n) {
			return nil
		}
		if all = rolling(o, caveat, map[string]int{"maxUnavailable": 0, "maxSurge": 1}); n > 1 { // The second one needs no room for another pod.
			all = append(all, rolling(o, caveat, map[string]int{"maxUnavailable": 1, "maxSurge": 0})...)
		}
		return all
	case *appsv1.DaemonSet:
		if s := o.Spec.UpdateStrategy; s.RollingUpdate != nil && s.Type != appsv1.OnDeleteDaemonSetStrategyType {
			limit = s.RollingUpdate.MaxUnavailable
		}
	case *appsv1.StatefulSet:
		if r := o.Spec.UpdateStrategy.RollingUpdate; r != nil {
			limit = r.MaxUnavailable
		}
	}
	if n < 2 || podsOf(limit, n, api.ResourceOf(workload) == api.DaemonSets) < int(n) {
		return nil
	}
	return rolling(workload, caveat, map[string]int{"maxUnavailable": 1})
}

func writesToHost(pod *corev1.PodSpec) bool {
	writes := func(m corev1.VolumeMount) bool {
		return !m.ReadOnly && slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.HostPath != nil })
	}
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool { return slices.ContainsFunc(c.VolumeMounts, writes) })
}

// rolling sets limits of a rolling update.
func rolling(workload api.Object, caveat string, limits map[string]int) []Patch {
	var words []string
	for _, name := range slices.Backward(api.SortedKeys(limits)) {
		words = append(words, fmt.Sprintf("%s: %d", name, limits[name]))
	}
	p := Patch{Field: "spec.updateStrategy", Text: "roll out with " + strings.Join(words, " and "), Caveat: caveat, action: setsRollOut}
	if api.ResourceOf(workload) == api.Deployments {
		p.Field = "spec.strategy"
	}
	return p.of(workload, at(p.Field, fields{"type": "RollingUpdate", "rollingUpdate": limits}))
}

// podsOf resolves a number or a percentage. It returns 0 for nil.
func podsOf(limit *intstr.IntOrString, total int32, roundUp bool) int {
	n, _ := intstr.GetScaledValueFromIntOrPercent(limit, int(total), roundUp)
	return n
}
