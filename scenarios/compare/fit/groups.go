package fit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
)

// group is the running pods of one workload that have the same requests and may use the same nodes.
type group struct {
	name  string
	count int64
	// least is what each of the pods needs at least, total their sum, and excess the part of that beyond their requests.
	least, total, excess amounts
	// cells are those with a node that the pods may use. tied is true if that is only one node.
	cells cells
	tied  bool
	// exclusive is true if no two of the pods can share a node, and large if only a few can.
	exclusive, large bool
	onSpot           bool
}

// fewPerNode is the number of pods on a node below which the unusable rest of each node matters to a bound.
const fewPerNode = 4

// resident is a pod on a node, with what the scheduler requires of another node for it.
type resident struct {
	*corev1.Pod
	node     *corev1.Node
	workload string
	// used is what was measured, or else the request. need is the larger of the two.
	request, used, need amounts
	constraints         *nodefit.Pod
}

func newResident(pod *corev1.Pod, node *corev1.Node, store *cluster.Store) *resident {
	r := &resident{Pod: pod, node: node, workload: workloadOf(store, pod), constraints: nodefit.NewPod(store, pod)}
	r.request = amountsOf(resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}))
	r.request[corev1.ResourcePods] = 1
	r.used, r.need = r.request, r.request
	return r
}

func (r *resident) isOfJob() bool {
	owner := api.ControllerOf(&r.ObjectMeta)
	return owner != nil && owner.Kind == api.Jobs.Kind
}

// staysWithNode reports whether a pod comes and goes with its node.
func (r *resident) staysWithNode() bool {
	owner := api.ControllerOf(&r.ObjectMeta)
	return r.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == api.DaemonSets.Kind
}

// acceptsInstead reports whether the pod could use a new node, if that were in the zone of its present one.
func (r *resident) acceptsInstead(template *corev1.Node) bool {
	n := api.Shallow(template)
	n.Name, n.Labels = "", api.Without(n.Labels, corev1.LabelHostname)
	for _, key := range api.SortedKeys(r.node.Labels) {
		if strings.Contains(key, "zone") { // Each CSI driver has a label of its own for the zone.
			n.Labels = api.With(n.Labels, key, r.node.Labels[key])
		}
	}
	return r.constraints.Suits(n)
}

// conflictsWith reports whether two pods cannot share a node.
func (r *resident) conflictsWith(other *resident) bool {
	return r.constraints.ConflictsWith(other.constraints)
}

// addGroups sorts the pods of all pools into groups.
func (m *model) addGroups() {
	groups := map[string]*group{}
	for _, p := range m.pools {
		for _, r := range p.residents {
			key := fmt.Sprint(r.workload, r.request, r.constraints.VolumeTerms(), r.Spec.NodeSelector, r.Spec.Affinity)
			g := groups[key]
			if g == nil {
				g = &group{name: r.workload, least: maps.Clone(r.need), total: amounts{}, excess: amounts{}, exclusive: r.conflictsWith(r)}
				g.large = amountsOf(r.node.Status.Allocatable).times(r.need) < fewPerNode
				m.findCells(g, r)
				groups[key], m.groups = g, append(m.groups, g)
			}
			g.count, g.onSpot = g.count+1, g.onSpot || p.Spot
			g.total.add(r.need, 1)
			for _, name := range measurable {
				g.least[name], g.excess[name] = min(g.least[name], r.need[name]), g.excess[name]+r.excess(name)
			}
			if g.tied {
				p.least = max(p.least, 1+slices.IndexFunc(p.nodes, func(n node) bool { return n.Node == r.node }))
			}
		}
	}
}

// findCells sets where the pods of a group may run. r is one of them.
func (m *model) findCells(g *group, r *resident) {
	set, others := make([]byte, len(m.pools)*len(m.zones)), 0
	for i, p := range m.pools {
		for _, n := range p.nodes {
			cell := i*len(m.zones) + slices.Index(m.zones, n.zone)
			switch {
			case n.Node == r.node:
				set[cell] = 1
			case (set[cell] == 0 || others == 0) && r.constraints.Suits(n.Node):
				set[cell], others = 1, others+1
			}
		}
	}
	g.cells, g.tied = cells(set), others == 0
}
