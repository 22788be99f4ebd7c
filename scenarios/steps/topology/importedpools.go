package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// ImportedPool is a pool of a dump after the changes of spec.cluster.importedPools.
type ImportedPool struct {
	twin.Pool
	// given has the fields of all entries that match the pool.
	given format.ImportedPool
	// model has at least one node, even if the pool has none left. New nodes are like its nodes.
	model   twin.Pool
	copies  []twin.Copy
	removed []string
}

// ImportedPools returns the pools with which the cluster begins.
func (b *Builder) ImportedPools() ([]ImportedPool, error) {
	if err := b.checkPoolNames(); err != nil {
		return nil, err
	}
	taken, total := map[string]bool{}, 0
	for _, n := range b.imported.Nodes {
		taken[n.Name] = true
	}
	var pools []ImportedPool
	for _, original := range b.imported.Pools {
		p := ImportedPool{Pool: original, model: original, given: b.changesOf(original.Name)}
		count := len(p.Nodes)
		if p.given.Count != nil {
			count = *p.given.Count
		}
		machine, err := b.machine(&original, p.given.InstanceType, p.given.Capacity)
		switch total += count; {
		case err != nil:
		case count < 0 || total > format.MaxNodes:
			err = fmt.Errorf("%d nodes: want from 0 to %d in all pools", count, format.MaxNodes)
		case count == 0 && p.ControlPlane:
			err = errors.New("the control plane needs a node")
		}
		if err != nil {
			return nil, b.poolProblem(&p.given, fmt.Errorf("pool %s: %w", p.Name, err))
		}
		if machine != nil {
			p.model, _ = original.Resized(len(original.Nodes), machine, maps.Clone(taken))
		}
		if machine != nil || count != len(p.Nodes) {
			p.Pool, p.copies = original.Resized(count, machine, taken)
			for _, n := range original.Nodes[len(p.Nodes)-len(p.copies):] {
				p.removed = append(p.removed, n.Name)
			}
		}
		pools = append(pools, p)
	}
	return pools, nil
}

func (b *Builder) poolProblem(given *format.ImportedPool, err error) error {
	return &format.Error{File: b.scenario.File, Line: given.Line, Field: "spec.cluster.importedPools", What: err.Error()}
}

func matches(pattern, pool string) bool {
	matched, err := path.Match(pattern, pool)
	return matched && err == nil
}

func (b *Builder) checkPoolNames() error {
	var names []string
	for i := range b.imported.Pools {
		names = append(names, b.imported.Pools[i].Name)
	}
	for i := range b.scenario.Spec.Cluster.ImportedPools {
		given := &b.scenario.Spec.Cluster.ImportedPools[i]
		if !slices.ContainsFunc(names, func(name string) bool { return matches(given.Name, name) }) {
			return b.poolProblem(given, fmt.Errorf("the cluster has no pool %q; its pools are %s", given.Name, strings.Join(names, ", ")))
		}
	}
	return nil
}

// changesOf merges the entries of importedPools that match a pool.
func (b *Builder) changesOf(pool string) (all format.ImportedPool) {
	join := func(to *format.Configuration, more format.Configuration) {
		to.Path, to.Settings = cmp.Or(more.Path, to.Path), slices.Concat(to.Settings, more.Settings)
	}
	for _, p := range b.scenario.Spec.Cluster.ImportedPools {
		if !matches(p.Name, pool) {
			continue
		}
		all.Count, all.InstanceType, all.Price = cmp.Or(p.Count, all.Count), cmp.Or(p.InstanceType, all.InstanceType), cmp.Or(p.Price, all.Price)
		all.Autoscaling, all.Line = cmp.Or(p.Autoscaling, all.Autoscaling), cmp.Or(p.Line, all.Line)
		if len(p.Capacity) > 0 {
			all.Capacity = p.Capacity
		}
		join(&all.KubeletConfiguration, p.KubeletConfiguration)
		join(&all.KubeProxyConfiguration, p.KubeProxyConfiguration)
	}
	return all
}

// importedPool describes the nodes that a pool has, and those that it gets.
func (b *Builder) importedPool(p *ImportedPool) (cluster.NodePool, error) {
	typical := p.model.Typical()
	pool := cluster.NodePool{
		Name: p.Name, Count: len(p.Nodes), Zones: p.model.Zones(), Region: typical.Labels[corev1.LabelTopologyRegion],
		Capacity: twin.Capacity(typical), Allocatable: twin.Allocatable(typical), WithoutPoolLabel: true,
	}
	pool.Labels, pool.Taints = p.model.Template()
	price, err := b.Price(p.Name, typical)
	if err != nil {
		return pool, err
	}
	pool.MicroDollarsPerHour = price.Micro()
	for _, n := range p.Nodes {
		price, _ := b.Price(p.Name, n) // The error is the same for all nodes.
		pool.Names, pool.Prices = append(pool.Names, n.Name), append(pool.Prices, price.Micro())
	}
	if p.given.KubeletConfiguration.Given() && !slices.ContainsFunc(b.notes, func(n reports.Note) bool { return n.Code == codeSettingsReserved }) {
		b.note(reports.Remark, codeSettingsReserved, "", "the nodes of the dump keep their capacity and what is allocatable, whatever the settings of their kubelets reserve")
	}
	settings := format.NodePool{Name: p.Name, KubeletConfiguration: p.given.KubeletConfiguration, KubeProxyConfiguration: p.given.KubeProxyConfiguration}
	return pool, b.nodeSettings(&settings, &pool)
}

// PoolOf returns the pool of a node of the dump or of its history, and the node's price in millionths of a dollar an hour.
func (b *Builder) PoolOf(n *corev1.Node) (pool string, price int64) {
	pool = twin.PoolOf(b.imported.Pools, n)
	p, _ := b.Price(pool, n) // The error is the same for all nodes, and Topology returns it.
	return pool, p.Micro()
}

// HasAutoscaling reports whether a scenario gives bounds to a pool.
func HasAutoscaling(c *format.ClusterSpec) bool {
	return slices.ContainsFunc(c.ImportedPools, func(p format.ImportedPool) bool { return p.Autoscaling != nil }) ||
		slices.ContainsFunc(c.NodePools, func(p format.NodePool) bool { return p.Autoscaling != nil })
}

// Autoscaler returns the name of the node autoscaler that runs if a scenario names none, or "".
func (i *Imported) Autoscaler(c *format.ClusterSpec) string {
	switch {
	case len(i.Autoscalers.NodePools) > 0:
		return karpenter.Name
	case len(i.Autoscalers.Bounds) > 0, HasAutoscaling(c):
		return clusterautoscaler.Name
	}
	return ""
}

const howToBound = "--set pool.NAME.autoscaling=MIN:MAX or spec.cluster.importedPools gives them"

// importAutoscaler gives pools their bounds, and says what is assumed. The imported pools are the first of the topology.
func (b *Builder) importAutoscaler(t *cluster.Topology, pools []ImportedPool) error {
	seen, name := &b.imported.Autoscalers, b.scenario.Spec.Cluster.Autoscaler
	// One autoscaler runs at a time. If Karpenter has NodePools, the bounds of the cluster autoscaler are not its own.
	usesStatus := name == clusterautoscaler.Name || name == karpenter.Name && len(seen.NodePools) == 0
	var fixed []string
	for i := range pools {
		p, a := &pools[i], pools[i].given.Autoscaling
		if bounds, known := seen.Bounds[p.Name]; a == nil && known && usesStatus {
			a = &format.Autoscaling{Min: min(bounds.Min, len(p.Nodes)), Max: bounds.Max}
		}
		switch {
		case a == nil || name == "":
			if !p.ControlPlane && !p.Serverless && (p.Karpenter && (name != karpenter.Name || len(seen.NodePools) == 0) || !p.Karpenter && seen.ClusterAutoscaler) {
				fixed = append(fixed, p.Name)
			}
		case p.ControlPlane && b.isOnlyMatchedByPatterns(p.Name):
		case p.ControlPlane:
			return b.poolProblem(&p.given, errors.New("the nodes of the control plane cannot be autoscaled"))
		case p.given.Autoscaling != nil && (len(p.Nodes) < a.Min || len(p.Nodes) > a.Max):
			return b.poolProblem(&p.given, fmt.Errorf("pool %s starts with %d nodes: want a min and a max around that, or another count", p.Name, len(p.Nodes)))
		default:
			t.NodePools[i].Scaling = &fleet.Scaling{
				Min: a.Min, Max: a.Max, Provisioning: latency(a.ProvisioningTime), Spot: a.Spot || twin.IsSpot(p.model.Typical()),
				MeanLifetime: a.MeanLifetime.Duration(), TerminationHandler: a.TerminationHandler,
			}
		}
	}
	scaled := slices.ContainsFunc(t.NodePools, func(p cluster.NodePool) bool { return p.Scaling != nil })
	if name == clusterautoscaler.Name && !scaled {
		return b.placed("spec.cluster.autoscaler", errors.New("no node pool can be scaled, because the dump has no bounds; "+howToBound))
	}
	if list := format.Abridge(fixed); len(fixed) > 0 && name != cluster.NoAutoscaler && b.imported.Replay == nil {
		b.note(reports.Assumed, codeBoundsUnknown, list, "an autoscaler may manage these pools, but they keep their size, because their bounds are not known: %s; %s", list, howToBound)
	}
	if name != "" {
		b.notePrices(pools)
	}
	return nil
}

// isOnlyMatchedByPatterns reports whether no entry of importedPools has the name of a pool.
func (b *Builder) isOnlyMatchedByPatterns(pool string) bool {
	return !slices.ContainsFunc(b.scenario.Spec.Cluster.ImportedPools, func(p format.ImportedPool) bool { return p.Name == pool && p.Autoscaling != nil })
}

// AssumeSettled makes the autoscaler of a topology keep the nodes that the real one has kept, and says so.
func (b *Builder) AssumeSettled(t *cluster.Topology) {
	t.Autoscaler.Settled = true
	b.note(reports.Assumed, codeImportedScaler, t.Autoscaler.Name, "%s runs with its default arguments, and is assumed to keep each node of the dump until that loses a pod; "+
		"with --set autoscaler=%[1]s it may remove any", t.Autoscaler.Name)
}

// NoteUnsupported says which NodePools of the dump Karpenter cannot simulate. Their nodes stay as they are.
func (b *Builder) NoteUnsupported(t *cluster.Topology) {
	for _, o := range b.imported.Autoscalers.NodePools {
		if err := t.CheckKarpenter(o); err != nil {
			b.note(reports.Skipped, codeNodePoolIgnored, o.Name, "nodepool %s keeps its nodes and gets no new ones: %v", o.Name, err)
		}
	}
}
