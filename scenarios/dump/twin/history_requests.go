package twin

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// A history has objects as the real cluster stored them. This file removes what that cluster had added to the requests, because the
// simulated one adds its own. The objects are deep copies.

func defaulted(o api.Object) api.Object {
	return registry.For(api.ResourceOf(o)).Defaulted(o).DeepCopyObject().(api.Object)
}

// withoutAdmission removes from the spec of a pod what the API server's own admission has set.
func withoutAdmission(spec *corev1.PodSpec) {
	spec.Priority, spec.PreemptionPolicy, spec.Overhead, spec.EphemeralContainers = nil, nil, nil, nil
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return isTokenVolume(v.Name) })
	for _, c := range containersOf(spec) {
		c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return isTokenVolume(m.Name) })
	}
	unmergeLabelKeys(spec)
}

// withoutGeneratedSelector removes the selector and the labels that have the real Job's UID.
func withoutGeneratedSelector(job *batchv1.Job) {
	if api.Deref(job.Spec.ManualSelector, false) {
		return
	}
	job.Spec.Selector = nil
	for _, labels := range []map[string]string{job.Labels, job.Spec.Template.Labels} {
		maps.DeleteFunc(labels, func(key, _ string) bool { return isJobLabel(key) })
	}
}

// allocatedFields are those of a Service that an API server sets, and keeps in an update.
var allocatedFields = []string{"spec.clusterIP", "spec.clusterIPs", "spec.ipFamilies", "spec.ipFamilyPolicy", "spec.healthCheckNodePort"}

// withoutAllocations removes the addresses and ports of a Service and the volume of a claim, and completes the resources of a node.
func withoutAllocations(c *history.Change) {
	switch o := c.Object.(type) {
	case *corev1.Service:
		s := &o.Spec
		if s.ClusterIP != corev1.ClusterIPNone {
			s.ClusterIP, s.ClusterIPs = "", nil
		}
		s.IPFamilies, s.IPFamilyPolicy, s.HealthCheckNodePort = nil, nil, 0
		for i := range s.Ports {
			s.Ports[i].NodePort = 0
		}
		c.Fields = slices.DeleteFunc(slices.Clone(c.Fields), func(name string) bool { return slices.Contains(allocatedFields, name) })
	case *corev1.PersistentVolumeClaim:
		o.Spec.VolumeName, o.Spec.DataSource, o.Spec.DataSourceRef = "", nil, nil
		bound := []string{claims.BindCompleted, claims.BoundByController, claims.SelectedNode, claims.Provisioner, claims.BetaProvisioner}
		maps.DeleteFunc(o.Annotations, func(key, _ string) bool { return slices.Contains(bound, key) })
	case *corev1.Node:
		o.Status.Capacity = capped(cluster.NodePool{Capacity: Capacity(o)}.FullCapacity())
		o.Status.Allocatable = capped(Allocatable(o))
	}
}

// laterClaims returns the claims that the changes create, and the templates of those of their StatefulSets.
func (b *builder) laterClaims() (later []*corev1.PersistentVolumeClaim) {
	if b.Replay == nil {
		return nil
	}
	for _, c := range b.Replay.Changes {
		switch o := c.Object.(type) {
		case *corev1.PersistentVolumeClaim:
			later = append(later, o)
		case *appsv1.StatefulSet:
			for i := range o.Spec.VolumeClaimTemplates {
				later = append(later, &o.Spec.VolumeClaimTemplates[i])
			}
		}
	}
	return later
}

// PoolOf returns the name of the pool that a node of a history belongs to. It need not be among the pools of the dump.
func PoolOf(pools []Pool, n *corev1.Node) string {
	key := poolKeyOf(n)
	if i := slices.IndexFunc(pools, func(p Pool) bool { return poolKeyOf(p.Nodes[0]) == key }); i >= 0 {
		return pools[i].Name
	}
	return nodeNamePart(key.name)
}
