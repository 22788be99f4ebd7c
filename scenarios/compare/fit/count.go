package fit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// The codes of the notes of a Room.
const (
	codeNoRequests    reports.Code = "fit-no-requests"
	codeLacksReplicas reports.Code = "fit-lacks-replicas"
	codeOthersPending reports.Code = "fit-others-pending"
	codeNoPreemption  reports.Code = "fit-no-preemption"
	codeNoAutoscaler  reports.Code = "fit-no-autoscaler"
	codePodAutoscaler reports.Code = "fit-pod-autoscaler"
	codeOrderMatters  reports.Code = "fit-order-matters"
	codeGatesRemoved  reports.Code = "fit-gates-removed"
)

// room sums up the replicas that were placed.
func (f *filler) room(twin *planning.Twin, u usage) *Room {
	further := slices.Concat(f.bound(), f.placed)
	further = f.withinUsage(further[min(f.before, len(further)):], u)
	sample := cmp.Or(f.sample, &corev1.Pod{Spec: f.template.Spec})
	r := &Room{
		Version: RoomVersion, Workload: nameOf(f.Object), Replicas: f.before, Wanted: wanted(f.Object), Unplaced: wanted(f.Object) - len(f.bound()), More: len(further), Stop: *f.stop,
		Requests: resourcehelper.PodRequests(sample, resourcehelper.PodResourcesOptions{}), Pools: []PoolRoom{}, Nodes: []NodeRoom{},
	}
	more, reasons, poolOf := map[string]int{}, f.reasonsByNode(), poolsByNode(twin)
	for _, pod := range further {
		more[pod.Spec.NodeName]++
	}
	pools, counts := map[string]PoolRoom{}, map[string]int{}
	for _, o := range f.store.List(api.Nodes, "", nil) {
		name, labels := o.GetName(), o.GetLabels()
		n := NodeRoom{Name: name, Pool: poolOf(o.(*corev1.Node)), Zone: labels[corev1.LabelTopologyZone], More: more[name], Reasons: reasons[name]}
		r.Nodes = append(r.Nodes, n)
		pools[n.Pool] = PoolRoom{Name: n.Pool, Nodes: pools[n.Pool].Nodes + 1, More: pools[n.Pool].More + n.More}
		for _, reason := range n.Reasons {
			counts[reason]++
		}
	}
	for _, name := range api.SortedKeys(pools) {
		r.Pools = append(r.Pools, pools[name])
	}
	for _, reason := range api.SortedKeys(counts) {
		r.Stop.Reasons = append(r.Stop.Reasons, Reason{reason, counts[reason]})
	}
	slices.SortStableFunc(r.Stop.Reasons, func(a, b Reason) int { return b.Nodes - a.Nodes })
	return r
}

// reasonsByNode returns the reasons of the first filter that rejects each node, as the scheduler counts them in its message.
func (f *filler) reasonsByNode() map[string][]string {
	if f.stop.Cause != StopScheduler {
		return nil
	}
	reasons := map[string][]string{}
	for _, n := range f.explanation.Nodes {
		reasons[n.Node] = []string{"node(s) had room only without the pods that are nominated for them"}
		if len(n.Refusals) > 0 {
			reasons[n.Node] = n.Refusals[0].Reasons()
		}
	}
	return reasons
}

// notes says what the number leaves out or depends on.
func (f *filler) notes(r *Room, twin *planning.Twin) (notes []reports.Note) {
	add := func(applies bool, kind reports.NoteKind, code reports.Code, format string, args ...any) {
		if applies {
			notes = append(notes, reports.Note{Kind: kind, Code: code, Message: fmt.Sprintf(format, args...)})
		}
	}
	var unrequested []string
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if q := r.Requests[name]; q.IsZero() && f.sample != nil {
			unrequested = append(unrequested, string(name))
		}
	}
	add(len(unrequested) > 0, reports.Remark, codeNoRequests, "a replica requests no %s, so the count ignores what it uses of that, unless the dump has measured it", strings.Join(unrequested, " and no "))
	add(r.Unplaced > 0, reports.Remark, codeLacksReplicas, "the workload wants %s, and lacks a node for %d",
		units.Count(r.Wanted, "replica"), r.Unplaced)
	pending, lower := f.otherPods()
	add(pending > 0, reports.Remark, codeOthersPending,
		"other workloads have %s without a node; the scheduler has tried them first, and no room is kept for them",
		units.Count(pending, "pod"))
	add(lower > 0 && r.Stop.Cause == StopScheduler, reports.Remark, codeNoPreemption,
		"further replicas might preempt some of %s with a lower priority; that is not counted as room", units.Count(lower, "pod"))
	if twin != nil {
		add(twin.Autoscaler != "", reports.Skipped, codeNoAutoscaler, "nodes that %s would add are not counted", twin.Autoscaler)
	}
	for _, o := range f.store.List(api.HorizontalPodAutoscalers, f.GetNamespace(), nil) {
		h := o.(*autoscalingv2.HorizontalPodAutoscaler)
		if target := h.Spec.ScaleTargetRef; target.Name == f.GetName() && target.Kind == api.ResourceOf(f.Object).Kind {
			reach := "all of which fit"
			if short := int(h.Spec.MaxReplicas) - r.Replicas - r.More; short > 0 || r.Unplaced > 0 && r.More == 0 {
				reach = "not all of which fit"
			}
			add(r.Stop.Cause != StopLimit, reports.Remark, codePodAutoscaler, "%s scales the workload to at most %s, %s",
				nameOf(h), units.Count(int(h.Spec.MaxReplicas), "replica"), reach)
		}
	}
	add(f.orderMatters(), reports.Assumed, codeOrderMatters,
		"the number can depend on the scheduler's choices among equally good nodes, because of the replicas' affinity or spread constraints; this is one outcome")
	add(f.gated, reports.Assumed, codeGatesRemoved, "the scheduling gates of the replicas are taken as lifted")
	return notes
}

// otherPods counts the pods of other workloads that have no node, and those that a replica may preempt.
func (f *filler) otherPods() (pending, lower int) {
	preempts := f.sample != nil && api.Deref(f.sample.Spec.PreemptionPolicy, "") != corev1.PreemptNever
	own := f.pods()
	for _, o := range f.store.List(api.Pods, "", nil) {
		switch pod := o.(*corev1.Pod); {
		case !api.IsPodActive(pod):
		case pod.Spec.NodeName == "":
			if api.KeyOf(pod) != f.alone && !slices.Contains(own, pod) {
				pending++
			}
		case preempts && api.Deref(pod.Spec.Priority, 0) < api.Deref(f.sample.Spec.Priority, 0):
			lower++
		}
	}
	return pending, lower
}

// orderMatters reports whether one placement of replicas can leave room for more of them than another. That takes two constraints between
// replicas, or one that lets the first replica choose the domain for all. Anti-affinity by host only limits each node, as resources do.
func (f *filler) orderMatters() bool {
	spec, constraints := &f.template.Spec, 0
	selectsReplicas := func(t corev1.PodAffinityTerm) bool {
		return api.Selector(t.LabelSelector).Matches(labels.Set(f.template.Labels))
	}
	for _, c := range spec.TopologySpreadConstraints {
		if c.WhenUnsatisfiable == corev1.DoNotSchedule {
			constraints++
		}
	}
	affinity := api.Deref(spec.Affinity, corev1.Affinity{})
	for _, t := range api.Deref(affinity.PodAntiAffinity, corev1.PodAntiAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution {
		if t.TopologyKey != corev1.LabelHostname && selectsReplicas(t) {
			constraints++
		}
	}
	return constraints > 1 || f.before == 0 && slices.ContainsFunc(api.Deref(affinity.PodAffinity, corev1.PodAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution, selectsReplicas)
}

// poolsByNode returns a function that gives a node's pool. Nodes that are not in the dump have the label of the scenario's pools.
func poolsByNode(twin *planning.Twin) func(*corev1.Node) string {
	pools := map[string]string{}
	for _, p := range api.Deref(twin, planning.Twin{}).Pools {
		for _, node := range p.Nodes {
			pools[node] = p.Name
		}
	}
	return func(n *corev1.Node) string { return cmp.Or(pools[n.Name], n.Labels["pool"]) }
}

// notesOf returns the notes of a scenario's twin and of the scenario.
func notesOf(s *scenarios.Scenario, twin *planning.Twin) []reports.Note {
	return distinct(api.Deref(twin, planning.Twin{}).Notes, s.AllNotes())
}

// distinct joins lists of notes. Of the notes with one code and subject, it keeps the first.
func distinct(lists ...[]reports.Note) (notes []reports.Note) {
	for _, n := range slices.Concat(lists...) {
		if !slices.ContainsFunc(notes, func(known reports.Note) bool { return known.Code == n.Code && known.Subject == n.Subject }) {
			notes = append(notes, n)
		}
	}
	return notes
}
