package manifests

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// addPools adds the Nodes of the stubs to the scenario's cluster. The default cluster also grows for well-known labels.
func (in *Version) addPools(s *format.Scenario) {
	c := &s.Spec.Cluster
	var added []format.NodePool
	if s.DefaultNodes {
		added = in.wellKnownPools(s)
	}
	added = append(added, stubPools(slices.Concat(in.Platform.nodes, in.machines))...)
	if len(added) > 0 && len(c.NodePools) == 0 && c.From == "" {
		c.NodePools = []format.NodePool{format.DefaultPool}
	}
	c.NodePools = append(slices.Clip(c.NodePools), added...)
}

// stubPools returns a pool for each set of Nodes that differ only in their names and zones.
func stubPools(nodes []*corev1.Node) (pools []format.NodePool) {
	var shapes []format.NodePool
	for _, n := range nodes {
		shape := shapeOf(n)
		i := slices.IndexFunc(shapes, func(other format.NodePool) bool { return reflect.DeepEqual(other, shape) })
		if i < 0 {
			i = len(pools)
			shapes, pools = append(shapes, shape), append(pools, shape)
			pools[i].Name = numbered("stubs", i)
		}
		p := &pools[i]
		p.Count++
		p.Names = append(p.Names, n.Name)
		p.Zones = append(p.Zones, cmp.Or(n.Labels[corev1.LabelTopologyZone], format.DefaultPool.Zones[0]))
	}
	return pools
}

func numbered(name string, index int) string {
	if index == 0 {
		return name
	}
	return fmt.Sprintf("%s-%d", name, index+1)
}

// shapeOf returns an empty pool of nodes like n.
func shapeOf(n *corev1.Node) format.NodePool {
	p := format.NodePool{Region: n.Labels[corev1.LabelTopologyRegion], Labels: maps.Clone(n.Labels), Capacity: map[string]string{}}
	maps.DeleteFunc(p.Labels, func(key, value string) bool {
		return key == corev1.LabelTopologyZone || key == corev1.LabelTopologyRegion || key == corev1.LabelHostname && value == n.Name
	})
	for _, list := range []corev1.ResourceList{n.Status.Allocatable, n.Status.Capacity} {
		for _, name := range api.SortedKeys(list) {
			p.Capacity[string(name)] = new(list[name]).String()
		}
	}
	for _, t := range n.Spec.Taints {
		p.Taints = append(p.Taints, format.Taint{Key: t.Key, Value: t.Value, Effect: string(t.Effect)})
	}
	return p
}

// wellKnownPools returns pools for the pods that only lack nodes with well-known labels, and adds a warning. With Karpenter, the
// manifests say themselves which nodes there can be.
func (in *Version) wellKnownPools(s *format.Scenario) (pools []format.NodePool) {
	if slices.ContainsFunc(in.All(), func(m kubectl.Manifest) bool { return karpenter.IsNodePool(m.Resource()) }) {
		return nil
	}
	note := reports.Note{Kind: reports.Assumed, Code: codeNodesAdded}
	var texts []string
	for _, n := range in.Needs(s).SelectedNodes(in.firstNodes(&s.Spec.Cluster)) {
		if !n.IsWellKnown() {
			continue
		}
		p := shapeOf(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: n.Labels}})
		p.Name, p.Count, p.Zones = numbered("added", len(pools)), n.Count(), n.Zones
		pools = append(pools, p)
		texts = append(texts, fmt.Sprintf("%d %s, for %s", p.Count, n, needs.Users(n.Users)))
		note.Objects = append(note.Objects, n.Users...)
	}
	if len(pools) > 0 {
		note.Message = "the default cluster gets " + strings.Join(texts, "; ") + "; --cluster FILE tests your own nodes"
		s.AddNote(note)
	}
	return pools
}

// firstNodes returns the Nodes of the default cluster and of the stubs, as far as selectors tell them apart.
func (in *Surroundings) firstNodes(c *format.ClusterSpec) (all []*corev1.Node) {
	add := func(name, zone, key, value string) {
		labels := map[string]string{corev1.LabelTopologyZone: zone, key: value}
		all = append(all, needs.Registered(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}}))
	}
	pool := &c.NodePools[0]
	for i, zone := range pool.Zones {
		add(fmt.Sprint(pool.Name, "-", i), zone, "pool", pool.Name)
		if !c.ControlPlane.External {
			add(fmt.Sprint("cp-", i), zone, "node-role.kubernetes.io/control-plane", "")
		}
	}
	for _, n := range in.Platform.nodes {
		all = append(all, needs.Registered(n))
	}
	return all
}

// Needs returns an index of the objects of the manifests and the platform, which can find what they refer to and lack.
func (in *Version) Needs(s *format.Scenario) *needs.Objects {
	var all []api.Object
	for _, m := range in.WithPlatform() {
		all = append(all, m.Object())
	}
	return needs.Of(all, func(o api.Object) bool {
		return tolerates(s.Spec.AcceptUnready, o) || AcceptsInactive(s, api.ResourceOf(o))
	})
}

// ZonesFor returns the zones of the first nodes: those that Karpenter's NodePools list, if they list any. Other zones would count for
// topology spread although no node can be launched there.
func ZonesFor(objects []kubectl.Manifest, otherwise []string) []string {
	var zones []string
	for _, m := range objects {
		if karpenter.IsNodePool(m.Resource()) {
			zones = append(zones, karpenter.NamedZones(m.Object().(*api.Custom))...)
		}
	}
	if slices.Sort(zones); len(zones) == 0 {
		return otherwise
	}
	return slices.Compact(zones)
}
