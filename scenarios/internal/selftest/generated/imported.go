package generated

import "github.com/fauxkube/fauxkube/scenarios/format"

// imported lets a cluster with an external control plane begin with a dump, beside its own pools.
func (d *draft) imported() {
	c := &d.spec.Cluster
	if d.store || !c.ControlPlane.External || len(c.NodePools) == 0 || !d.oneIn(2) {
		return
	}
	c.From, c.PlaceAfresh = "cluster.yaml", d.maybe()
	pool := format.ImportedPool{Name: "imported"}
	if d.oneIn(2) {
		pool.Count, pool.InstanceType, pool.Price = new(d.number(1, 2)), "m6i.xlarge", 0.2
		if c.InstanceTypes != nil { // That table replaces the built-in one, so only the type in the dump is known.
			pool.InstanceType = "m6i.large"
		}
	}
	if d.maybe() {
		pool.Capacity = map[string]string{"cpu": "3"}
	}
	if d.maybe() {
		pool.KubeletConfiguration.Settings = []format.Setting{{Name: "syncFrequency", Value: "30s"}}
		pool.KubeProxyConfiguration.Settings = []format.Setting{{Name: "iptables.minSyncPeriod", Value: "2s"}}
	}
	if d.maybe() {
		pool.Autoscaling = &format.Autoscaling{Min: 1, Max: 3}
	}
	c.ImportedPools = []format.ImportedPool{pool}
}
