package surveys

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// joiningNode is a worker that a step or an autoscaler adds. left is 0 if it stays.
type joiningNode struct {
	name         string
	joined, left time.Duration
}

// followNodes records the nodes with machines that come after the steps have begun.
func followNodes(run *scenarios.Execution) *[]joiningNode {
	var all []joiningNode
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if change.Resource != api.Nodes || change.Old != nil && change.New != nil {
				continue
			}
			i := slices.IndexFunc(all, func(n joiningNode) bool { return n.name == change.Key })
			switch n := run.Cluster().Node(change.Key); {
			case i >= 0 && change.New == nil:
				all[i].left = run.Now()
			case i >= 0:
				all[i].left = 0
			case change.New != nil && run.Now() > 0 && n != nil && n.Machine() != nil:
				all = append(all, joiningNode{name: change.Key, joined: run.Now()})
			}
		}
	})
	return &all
}

// NodesAt lists the workers that exist at a time.
func (g *Facts) NodesAt(at time.Duration) []string {
	names := slices.Clip(g.Nodes)
	for _, n := range g.Joining {
		if n.joined <= at && (n.left == 0 || at < n.left) {
			names = append(names, n.name)
		}
	}
	return names
}

// findNodes lists the workers that were there when the steps began, at origin.
func (g *Facts) findNodes(c *cluster.Cluster, origin time.Time) {
	g.Zones = map[string][]string{}
	for _, o := range c.Store().List(api.Nodes, "", nil) {
		node := o.(*corev1.Node)
		if slices.Contains(g.Hosts, node.Name) || g.broken[refs.Of(node)] || c.Node(node.Name) == nil ||
			c.Node(node.Name).Machine() == nil || node.CreationTimestamp.After(origin) {
			continue
		}
		g.Nodes = append(g.Nodes, node.Name)
		if zone := node.Labels[corev1.LabelTopologyZone]; zone != "" {
			g.Zones[zone] = append(g.Zones[zone], node.Name)
		}
	}
	if len(g.Zones) < 2 {
		g.Zones = nil
	}
}

// ZoneNames are sorted.
func (g *Facts) ZoneNames() []string { return slices.Sorted(maps.Keys(g.Zones)) }

// ZoneOf returns the zone of a node, or the first one.
func (g *Facts) ZoneOf(node string) string {
	zones := g.ZoneNames()
	return zones[max(slices.IndexFunc(zones, func(zone string) bool { return slices.Contains(g.Zones[zone], node) }), 0)]
}

// NodesOf returns the workers with pods of a workload: first those with most ready pods, and among them those whose pods stay longest.
func (g *Facts) NodesOf(w *Workload, record *feedback.Record, at time.Duration) (used []string) {
	if w == nil {
		return nil
	}
	ready, until, workers := map[string]int{}, map[string]time.Duration{}, g.NodesAt(at)
	for _, s := range record.StaysAt(w.Key, at) {
		if !slices.Contains(used, s.Node) && slices.Contains(workers, s.Node) {
			used = append(used, s.Node)
		}
		if s.Ready <= at {
			ready[s.Node]++
		}
		until[s.Node] = max(until[s.Node], s.To)
	}
	slices.SortStableFunc(used, func(x, y string) int { return cmp.Or(ready[y]-ready[x], cmp.Compare(until[y], until[x])) })
	return used
}
