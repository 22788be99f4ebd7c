package past

import (
	"cmp"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// RefOf returns the reference to an object, or an empty one if its kind is unknown.
func RefOf(o decision.Object) reports.Ref {
	if o.Resource == nil {
		return reports.Ref{}
	}
	return refs.To(o.Resource, o.Key)
}

// GroupOf returns the API group of an apiVersion.
func GroupOf(apiVersion string) string {
	if group, _, hasGroup := strings.Cut(apiVersion, "/"); hasGroup {
		return group
	}
	return ""
}

// DeepestOwner ends the search where owners form a cycle.
const DeepestOwner = 4

// IsWorkload reports whether an object creates pods, itself or through others.
func IsWorkload(o api.Object) bool {
	r := api.ResourceOf(o)
	return r != nil && (r.HasPodTemplate() || api.IsRollout(r))
}

// NameOf returns the name of a reference. Its resource is nil if the cluster has no such kind.
func (run *Run) NameOf(ref reports.Ref) decision.Object {
	for _, r := range run.Store.Resources() {
		if r.Kind == ref.Kind && r.Group == ref.Group {
			return decision.Named(r, ref.Namespace, ref.Name)
		}
	}
	return decision.Object{}
}

// Controller returns the object that controls another one, as it was last known, or nil.
func (run *Run) Controller(o api.Object, at sim.Time) api.Object {
	ref := health.ManagerOf(o)
	if ref == nil {
		return nil
	}
	name := run.NameOf(reports.Ref{Group: GroupOf(ref.APIVersion), Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name})
	if owner := run.LastKnown(name, at); owner != nil && owner.GetUID() == ref.UID {
		return owner
	}
	return nil
}

// Top returns the topmost controller of an object that has a pod template, or the object itself.
func (run *Run) Top(o api.Object, at sim.Time) api.Object {
	for range DeepestOwner {
		owner := run.Controller(o, at)
		if owner == nil || !IsWorkload(owner) {
			break
		}
		o = owner
	}
	return o
}

// Children returns the objects that an object controls or has controlled.
func (run *Run) Children(o api.Object) []decision.Object {
	if run.present == nil {
		run.present = map[types.UID][]decision.Object{}
		for _, r := range run.Store.Resources() {
			run.indexPresent(r)
		}
	}
	all := slices.Concat(run.controlled[o.GetUID()], run.present[o.GetUID()])
	slices.SortFunc(all, func(a, b decision.Object) int {
		return cmp.Or(cmp.Compare(a.Resource.Name, b.Resource.Name), cmp.Compare(a.Key, b.Key))
	})
	return slices.Compact(all)
}

func (run *Run) indexPresent(r *api.Resource) {
	if r == api.Events || r == api.EventsV1 {
		return
	}
	for _, o := range run.Store.List(r, "", nil) {
		if owner := health.ManagerOf(o); owner != nil {
			run.present[owner.UID] = append(run.present[owner.UID], decision.Object{Resource: r, Key: api.KeyOf(o)})
		}
	}
}

// Family returns an object, followed by the workloads below it, and all pods that they have had up to a time.
func (run *Run) Family(o api.Object, at sim.Time) (workloads []api.Object, pods []*corev1.Pod) {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return nil, []*corev1.Pod{pod}
	}
	workloads = []api.Object{o}
	for i := 0; i < len(workloads); i++ {
		for _, name := range run.Children(workloads[i]) {
			switch child := run.LastKnown(name, at).(type) {
			case nil:
			case *corev1.Pod:
				pods = append(pods, child)
			default:
				if IsWorkload(child) && !slices.Contains(workloads, child) {
					workloads = append(workloads, child)
				}
			}
		}
	}
	return workloads, pods
}

// Members is Family as one list.
func (run *Run) Members(o api.Object, at sim.Time) []api.Object {
	all, pods := run.Family(o, at)
	for _, pod := range pods {
		all = append(all, pod)
	}
	return all
}

// Exists reports whether an object of that name existed at a time.
func (run *Run) Exists(o api.Object, at sim.Time) bool { return run.Get(decision.Of(o), at) != nil }

// CreatedAt returns when an object was created, or 0 if that is unknown.
func (run *Run) CreatedAt(o decision.Object, at sim.Time) sim.Time {
	if all := run.History(o, at); len(all) > 0 && all[0].Old == nil {
		return all[0].At
	}
	return 0
}

// TargetOf returns the workload that an autoscaler scales.
func (run *Run) TargetOf(h *autoscalingv2.HorizontalPodAutoscaler) decision.Object {
	ref := h.Spec.ScaleTargetRef
	return run.NameOf(reports.Ref{Group: GroupOf(ref.APIVersion), Kind: ref.Kind, Namespace: h.Namespace, Name: ref.Name})
}

// WorkloadOf returns the workload of a pod by its key, or nothing for the outside.
func (run *Run) WorkloadOf(pod string) decision.Object {
	if o := run.LastKnown(decision.Pod(pod), run.Now); o != nil {
		return decision.Of(run.Top(o, run.Now))
	}
	return decision.Object{}
}

// ServicesOf returns the Services that select a pod.
func (run *Run) ServicesOf(pod *corev1.Pod, at sim.Time) (all []*corev1.Service) {
	for _, s := range api.Items[*corev1.Service](run.List(api.Services, pod.Namespace, nil, at)) {
		if len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			all = append(all, s)
		}
	}
	return all
}

// Producers returns the workloads whose pods a selector matches, and the pods without a workload that it matches.
func (run *Run) Producers(namespace string, selector labels.Selector, at sim.Time) (all []api.Object) {
	for _, r := range run.Store.Resources() {
		if r != api.Pods && !r.HasPodTemplate() {
			continue
		}
		for _, o := range run.List(r, namespace, nil, at) {
			set := o.GetLabels()
			if template := api.PodTemplate(o); template != nil {
				set = template.Labels
			}
			if selector != nil && !selector.Matches(labels.Set(set)) {
				continue
			}
			if top := run.Top(o, at); !slices.Contains(all, top) {
				all = append(all, top)
			}
		}
	}
	return all
}
