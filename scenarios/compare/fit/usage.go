package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// measurable are the resources whose usage a dump can have.
var measurable = []corev1.ResourceName{corev1.ResourceMemory, corev1.ResourceCPU}

// usage has the measurements of each workload, the largest first.
type usage map[string][]planning.PodUsage

// usageOf returns the measurements of a twin, which may be nil.
func usageOf(t *planning.Twin, store *cluster.Store) usage {
	if t == nil {
		return nil
	}
	u, all := usage{}, t.Usage()
	slices.SortStableFunc(all, func(a, b planning.PodUsage) int {
		return cmp.Or(cmp.Compare(b.MemoryBytes, a.MemoryBytes), cmp.Compare(b.MilliCPU, a.MilliCPU))
	})
	for _, sample := range all {
		name := workloadOf(store, sample.Pod)
		u[name] = append(u[name], sample)
	}
	return u
}

func workloadOf(store *cluster.Store, o api.Object) string {
	owner := health.OwnerOf(store, o).Ref
	return api.ObjectName(owner.Kind, owner.Namespace, owner.Name)
}

// apply gives pods their usage. A new pod takes over that of a pod of its workload that is gone, or else gets the workload's mean.
func (u usage) apply(pods []*resident) {
	byWorkload := map[string][]*resident{}
	for _, r := range pods {
		byWorkload[r.workload] = append(byWorkload[r.workload], r)
	}
	for _, name := range api.SortedKeys(u) {
		rest := byWorkload[name]
		var gone []planning.PodUsage
		for _, sample := range u[name] {
			if i := slices.IndexFunc(rest, func(r *resident) bool { return r.Name == sample.Pod.Name }); i >= 0 {
				rest[i].setUsage(sample)
				rest = slices.Delete(rest, i, i+1)
			} else {
				gone = append(gone, sample)
			}
		}
		for i, r := range rest {
			if i < len(gone) {
				r.setUsage(gone[i])
			} else {
				r.setUsage(u[name]...)
			}
		}
	}
}

// setUsage gives the pod the mean of some measurements, if there are any.
func (r *resident) setUsage(samples ...planning.PodUsage) {
	if len(samples) == 0 {
		return
	}
	r.used, r.need = amounts{}, maps.Clone(r.request)
	for _, s := range samples {
		r.used[corev1.ResourceCPU] += s.MilliCPU
		r.used[corev1.ResourceMemory] += s.MemoryBytes
	}
	for _, name := range measurable {
		r.used[name] /= int64(len(samples))
		r.need[name] = max(r.request[name], r.used[name])
	}
}

// excess returns what the pod uses beyond its request.
func (r *resident) excess(name corev1.ResourceName) int64 { return r.need[name] - r.request[name] }

func needOf(r *resident) amounts { return r.need }
func usedBy(r *resident) amounts { return r.used }

// overload is a node that has less of a resource than its pods take.
type overload struct {
	node               string
	resource           corev1.ResourceName
	taken, allocatable int64
	// workload is that of the pod that exceeds its request most.
	workload string
}

// overloadsOf returns the resources that a node lacks because pods use more than they request.
func overloadsOf(n *corev1.Node, pods []*resident, takes func(*resident) amounts) (all []overload) {
	allocatable := amountsOf(n.Status.Allocatable)
	for _, name := range measurable {
		o, most := overload{node: n.Name, resource: name, allocatable: allocatable[name]}, int64(0)
		for _, r := range pods {
			if o.taken += takes(r)[name]; r.excess(name) > most {
				o.workload, most = r.workload, r.excess(name)
			}
		}
		if most > 0 && o.taken > o.allocatable {
			all = append(all, o)
		}
	}
	return all
}

func (o overload) share() float64 { return float64(o.taken) / float64(max(1, o.allocatable)) }

func (o overload) String() string {
	unit, size := "GiB of memory", float64(1<<30)
	if o.resource == corev1.ResourceCPU {
		unit, size = "CPUs", 1000
	}
	return fmt.Sprintf("the pods on %s need %s of its %s %s, because %s uses more than it requests",
		o.node, units.Number(float64(o.taken)/size), units.Number(float64(o.allocatable)/size), unit, o.workload)
}

// withinUsage returns the further replicas up to the first one that overloads its node, and makes that the reason to stop.
func (f *filler) withinUsage(further []*corev1.Pod, u usage) []*corev1.Pod {
	if len(u) == 0 {
		return further
	}
	isFurther := map[string]bool{}
	for _, pod := range further {
		isFurther[api.KeyOf(pod)] = true
	}
	p := placementOf(f.store, slices.DeleteFunc(f.found, func(pod *corev1.Pod) bool { return isFurther[api.KeyOf(pod)] }), u)
	workload := workloadOf(f.store, f.Object)
	for i, pod := range further {
		n := p.nodes[pod.Spec.NodeName]
		r := newResident(pod, n, f.store)
		r.workload = workload
		r.setUsage(u[workload]...)
		p.pods[n.Name] = append(p.pods[n.Name], r)
		for _, o := range overloadsOf(n, p.pods[n.Name], needOf) {
			if r.need[o.resource] > 0 {
				f.stop = &Stop{Cause: StopUsage, Message: fmt.Sprintf("with it, %s; by requests alone, %d were placed", o, len(further))}
				return further[:i]
			}
		}
	}
	return further
}
