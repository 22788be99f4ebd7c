package format

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
)

// Autoscaling lets the cluster's autoscaler add and remove nodes of a pool.
type Autoscaling struct {
	Min              int     `json:"min,omitempty" jsonschema:"minimum=0,maximum=200000" jsonschema_description:"The autoscaler does not shrink the pool below this number of nodes."`
	Max              int     `json:"max" jsonschema:"minimum=1,maximum=200000" jsonschema_description:"The largest number of nodes, in all zones together."`
	ProvisioningTime Latency `json:"provisioningTime,omitempty" jsonschema_description:"The time from the launch of a machine until its kubelet starts. Default: {p50: 1m, p99: 2m}."`
	Spot             bool    `json:"spot,omitempty" jsonschema_description:"The machines are spot instances, which the cloud can reclaim with two minutes of notice."`

	MeanLifetime       Duration `json:"meanLifetime,omitempty" jsonschema_description:"With spot: the mean time until an instance is interrupted. Without this field, only steps interrupt instances."`
	TerminationHandler bool     `json:"terminationHandler,omitempty" jsonschema_description:"With spot: drain a node when it gets its notice. Karpenter always does."`
}

func (d *decoder) validateAutoscaling(c *ClusterSpec, n *yaml.Node) {
	const missing = "requires spec.cluster.autoscaler: cluster-autoscaler, karpenter, real-karpenter, external or none"
	scaled := false
	for i := range c.NodePools {
		p, field := &c.NodePools[i], fmt.Sprintf("spec.cluster.nodePools[%d].autoscaling", i)
		a, at := p.Autoscaling, n
		if list := child(n, "nodePools"); list != nil && i < len(list.Content) {
			at = orNode(child(list.Content[i], "autoscaling"), n)
		}
		switch scaled = scaled || a != nil; {
		case a == nil:
		case c.Autoscaler == "" && c.From == "":
			d.fail(at, field, missing)
		case p.Count < a.Min || p.Count > a.Max:
			d.fail(at, field, "the pool starts with %d nodes: want a count between min %d and max %d", p.Count, a.Min, a.Max)
		case p.Kubelet.Stages != "" || len(p.Devices) > 0:
			d.fail(at, field, "is not simulated for pools with devices or KWOK stages")
		case !a.Spot && (a.MeanLifetime > 0 || a.TerminationHandler):
			d.fail(at, field, "meanLifetime and terminationHandler require spot: true")
		default:
			d.validateScaling(a, at, field)
		}
	}
	if c.InstanceTypes != nil {
		d.validateInstanceTypes(c.InstanceTypes, orNode(child(n, "instanceTypes"), n), "spec.cluster.instanceTypes")
	}
	switch {
	case c.From != "" && c.Karpenter.Path == "": // The dump may have an autoscaler and pools for it.
	case c.Autoscaler != "" && !needsNoPools(c.Autoscaler) && !scaled:
		d.fail(orNode(child(n, "autoscaler"), n), "spec.cluster.autoscaler", "no node pool can be scaled: add autoscaling: {max: N} to one")
	case c.Karpenter.Path != "":
		d.fail(orNode(child(n, "karpenter"), n), "spec.cluster.karpenter", "want the settings themselves, not a file")
	case c.Autoscaler == "" && c.Karpenter.Given():
		d.fail(orNode(child(n, "karpenter"), n), "spec.cluster.karpenter", missing)
	case c.Autoscaler == "" && len(c.ClusterAutoscaler.ExtraArgs) > 0:
		d.fail(orNode(child(n, "clusterAutoscaler"), n), "spec.cluster.clusterAutoscaler", missing)
	}
}

// needsNoPools reports whether an autoscaler can get its kinds of machines from the objects of steps.
func needsNoPools(autoscaler string) bool {
	return autoscaler == "karpenter" || autoscaler == "real-karpenter" || autoscaler == "external"
}

func (d *decoder) validateScaling(a *Autoscaling, at *yaml.Node, field string) {
	switch {
	case a.Max < a.Min:
		d.fail(at, field, "max %d is below min %d", a.Max, a.Min)
	case a.ProvisioningTime.P99 < a.ProvisioningTime.P50 || a.ProvisioningTime.P50 == 0 && a.ProvisioningTime.P99 > 0:
		d.fail(at, field+".provisioningTime", "want a p50 above 0, and a p99 of at least p50")
	}
}

// UseAutoscaler replaces the scenario's node autoscaler, and adds to its settings. It does not affect shallow copies of the scenario.
func (s *Scenario) UseAutoscaler(name string, changed ...Setting) error {
	switch c := &s.Spec.Cluster; {
	case (name == "cluster-autoscaler" || name == "none") && c.From == "" && !slices.ContainsFunc(c.NodePools, func(p NodePool) bool { return p.Autoscaling != nil }):
		return fmt.Errorf("scenario %s has no node pool with autoscaling", s.Metadata.Name)
	case name == "karpenter" || name == "real-karpenter":
		c.Karpenter.Settings = slices.Concat(c.Karpenter.Settings, changed)
	case name == "cluster-autoscaler":
		c.ClusterAutoscaler.ExtraArgs = append(slices.Clip(c.ClusterAutoscaler.ExtraArgs), changed...)
	case name != "none" && name != "external":
		return fmt.Errorf("no autoscaler is called %q: want cluster-autoscaler, karpenter, real-karpenter, external or none", name)
	case len(changed) > 0:
		return fmt.Errorf("%s has no settings", name)
	}
	s.Spec.Cluster.Autoscaler = name
	return nil
}

// setAutoscaler applies a setting from the command line, unless it would have no effect.
func (s *Scenario) setAutoscaler(name string, setting Setting) error {
	if name == "karpenter" && s.Spec.Cluster.Autoscaler == "real-karpenter" {
		name = "real-karpenter"
	}
	if running := s.Spec.Cluster.Autoscaler; running != name && (running != "" || name != "karpenter" && s.Spec.Cluster.From == "") { // NodePools and dumps bring one.
		return setting.Errorf("the scenario does not run %s; put --set autoscaler=%[1]s first", name)
	}
	return s.UseAutoscaler(name, setting)
}
