package topology

import (
	"errors"
	"maps"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/settings"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// spotPercent is the assumed price of a spot instance, in percent of the on-demand price. Clouds advertise discounts of 60 to 90 %.
const spotPercent = 35

// autoscaler configures the node autoscaler. It returns nil if there is none.
func (b *Builder) autoscaler() (*cluster.Autoscaler, error) {
	c := &b.scenario.Spec.Cluster
	if c.Autoscaler == "" {
		return nil, nil
	}
	a := &cluster.Autoscaler{Name: c.Autoscaler, ClusterAutoscaler: clusterautoscaler.DefaultSettings(), Karpenter: karpenter.DefaultSettings()}
	return a, errors.Join(
		settings.Apply(clusterautoscaler.Name, &a.ClusterAutoscaler, c.ClusterAutoscaler.ExtraArgs),
		settings.Apply(karpenter.Name, &a.Karpenter, c.Karpenter.Settings),
	)
}

// offer gives a pool its price and its scaling, in a cluster with an autoscaler.
func (b *Builder) offer(a *format.Autoscaling, pool *cluster.NodePool) error {
	if b.scenario.Spec.Cluster.Autoscaler == "" {
		return nil
	}
	capacity := pool.FullCapacity()
	_, gpus := gpu.CountOf(capacity)
	rate := prices.Node{
		CPUMilli: capacity.Cpu().MilliValue(), MemoryBytes: capacity.Memory().Value(), GPUMilli: int64(gpus) * gpu.Whole, GPUModel: gpu.ModelOf(pool.Labels),
	}.Rate()
	if a != nil {
		pool.Scaling = &fleet.Scaling{
			Min: a.Min, Max: a.Max, Provisioning: latency(a.ProvisioningTime), Spot: a.Spot, MeanLifetime: a.MeanLifetime.Duration(), TerminationHandler: a.TerminationHandler,
		}
		capacityType := "on-demand"
		if a.Spot {
			capacityType, rate.MicroDollarsPerHour = "spot", rate.MicroDollarsPerHour*spotPercent/100
		}
		// The nodes have these labels under every autoscaler, so that the same manifests work with all of them.
		all := map[string]string{karpenter.CapacityTypeLabel: capacityType, karpenter.NodePoolLabel: karpenter.NodePool}
		maps.Copy(all, pool.Labels)
		pool.Labels = all
	}
	pool.MicroDollarsPerHour = rate.WithLabels(pool.Labels).MicroDollarsPerHour
	return prices.CheckLabels(pool.Labels)
}
