package fit

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	resourcehelper "k8s.io/component-helpers/resource"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
)

// group is the running pods of one workload that have the same requests and may use the same nodes.
type group struct {
	name    string
	count   int64
	request amounts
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
	request  amounts
	// volumes are the node affinities of its volumes.
	volumes []*corev1.NodeSelector
}

func newResident(pod *corev1.Pod, node *corev1.Node, store *cluster.Store) *resident {
	owner := health.OwnerOf(store, pod).Ref
	r := &resident{Pod: pod, node: node, workload: api.ObjectName(owner.Kind, owner.Namespace, owner.Name)}
	r.request = amountsOf(resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}))
	r.request[corev1.ResourcePods] = 1
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		claim, ok := store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name))
		if !ok {
			continue
		}
		if volume, ok := store.Get(api.PersistentVolumes, claim.(*corev1.PersistentVolumeClaim).Spec.VolumeName); ok {
			if a := volume.(*corev1.PersistentVolume).Spec.NodeAffinity; a != nil && a.Required != nil {
				r.volumes = append(r.volumes, a.Required)
			}
		}
	}
	return r
}

// staysWithNode reports whether a pod comes and goes with its node.
func (r *resident) staysWithNode() bool {
	owner := api.ControllerOf(&r.ObjectMeta)
	return r.Annotations[corev1.MirrorPodAnnotationKey] != "" || owner != nil && owner.Kind == api.DaemonSets.Kind
}

// accepts reports whether a node's labels and taints suit the pod and its volumes.
func (r *resident) accepts(n *corev1.Node) bool {
	if ok, err := nodeaffinity.GetRequiredNodeAffinity(r.Pod).Match(n); !ok || err != nil {
		return false
	}
	repels := func(t corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule && !corev1helpers.TolerationsTolerateTaint(klog.Logger{}, r.Spec.Tolerations, &t, false)
	}
	excludes := func(s *corev1.NodeSelector) bool {
		ok, err := corev1helpers.MatchNodeSelectorTerms(n, s)
		return !ok || err != nil
	}
	return !slices.ContainsFunc(n.Spec.Taints, repels) && !slices.ContainsFunc(r.volumes, excludes)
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
	return r.accepts(n)
}

// isExclusive reports whether the pod keeps others like it off its node.
func (r *resident) isExclusive() bool {
	for _, c := range r.Spec.Containers {
		if slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort != 0 }) {
			return true
		}
	}
	terms := api.Deref(api.Deref(r.Spec.Affinity, corev1.Affinity{}).PodAntiAffinity, corev1.PodAntiAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution
	return slices.ContainsFunc(terms, func(t corev1.PodAffinityTerm) bool {
		return t.TopologyKey == corev1.LabelHostname && len(t.Namespaces) == 0 && t.NamespaceSelector == nil && api.Selector(t.LabelSelector).Matches(labels.Set(r.Labels))
	})
}

// addGroups sorts the pods of all pools into groups.
func (m *model) addGroups() {
	groups := map[string]*group{}
	for _, p := range m.pools {
		for _, r := range p.residents {
			key := fmt.Sprint(r.workload, r.request, r.volumes, r.Spec.NodeSelector, r.Spec.Affinity)
			g := groups[key]
			if g == nil {
				g = &group{name: r.workload, request: r.request, exclusive: r.isExclusive()}
				g.large = amountsOf(r.node.Status.Allocatable).times(r.request) < fewPerNode
				m.findCells(g, r)
				groups[key], m.groups = g, append(m.groups, g)
			}
			g.count, g.onSpot = g.count+1, g.onSpot || p.Spot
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
			case (set[cell] == 0 || others == 0) && r.accepts(n.Node):
				set[cell], others = 1, others+1
			}
		}
	}
	g.cells, g.tied = cells(set), others == 0
}
