package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
	"github.com/fauxkube/fauxkube/workloads/meter"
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
	a := &cluster.Autoscaler{Name: c.Autoscaler, ClusterAutoscaler: clusterautoscaler.DefaultSettings(), Karpenter: karpenter.DefaultSettings(), PriceOf: priceOfNode}
	arguments, _, err := b.configs.Arguments(clusterautoscaler.Name, &a.ClusterAutoscaler, c.ClusterAutoscaler.ExtraArgs)
	return a, errors.Join(
		err, settings.Apply(clusterautoscaler.Name, &a.ClusterAutoscaler, arguments),
		settings.Apply(karpenter.Name, &a.Karpenter, c.Karpenter.Settings),
	)
}

// InstanceTypes returns the table of the machines that Karpenter's NodePools can launch.
func (b *Builder) InstanceTypes() (*karpenter.InstanceTypes, error) {
	if b.imported != nil && b.scenario.Spec.Cluster.InstanceTypes == nil {
		return b.seenTypes()
	}
	return b.givenTypes()
}

// givenTypes returns the scenario's table of instance types, or else the built-in one.
func (b *Builder) givenTypes() (*karpenter.InstanceTypes, error) {
	given := cmp.Or(b.scenario.Spec.Cluster.InstanceTypes, &format.InstanceTypes{})
	if given.File != "" {
		data, err := b.read(given.File)
		if err != nil {
			return nil, b.placed("spec.cluster.instanceTypes.file", err)
		}
		if given, err = format.DecodeInstanceTypes(given.File, data); err != nil {
			return nil, err
		}
	}
	var rows []karpenter.InstanceType
	for _, t := range given.Types {
		capacity, err1 := resources(t.Capacity)
		reserved, err2 := resources(t.Reserved)
		if err := cmp.Or(err1, err2); err != nil {
			return nil, b.placed("spec.cluster.instanceTypes", err)
		}
		rows = append(rows, karpenter.InstanceType{Name: t.Name, Capacity: capacity, Reserved: reserved, Labels: t.Labels, Price: t.Price, SpotPrice: t.SpotPrice})
	}
	table, err := karpenter.NewInstanceTypes(rows, given.Zones)
	wrong := new(karpenter.FieldError)
	if !errors.As(err, &wrong) {
		return table, err
	}
	e := &format.Error{File: given.Source, Line: given.Line, Field: wrong.Field, What: wrong.Problem}
	for i, t := range given.Types {
		if strings.HasPrefix(wrong.Field, fmt.Sprintf("types[%d]", i)) {
			e.Line = t.Line
		}
	}
	if given.Source == "" {
		e.File, e.Field = b.scenario.File, "spec.cluster.instanceTypes."+e.Field
	}
	return nil, e
}

func resources(given map[string]string) (list corev1.ResourceList, err error) {
	list = corev1.ResourceList{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if list[corev1.ResourceName(name)], err = resource.ParseQuantity(given[name]); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return list, nil
}

// offer gives a pool its price and its scaling, in a cluster with an autoscaler.
func (b *Builder) offer(a *format.Autoscaling, pool *cluster.NodePool) error {
	if b.scenario.Spec.Cluster.Autoscaler == "" {
		return nil
	}
	rate := estimatedRate(pool.Labels, pool.FullCapacity())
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

func estimatedRate(labels map[string]string, capacity corev1.ResourceList) prices.Rate {
	return meter.AmountsOf(capacity).Rate(gpu.ModelOf(labels))
}

// priceOfNode returns the price of a Node that a provider has created. Karpenter's provider for KWOK has a label of its own for it.
func priceOfNode(labels map[string]string, capacity corev1.ResourceList) (price int64, assumed bool) {
	given := map[string]string{prices.CostLabel: cmp.Or(labels[prices.CostLabel], labels["eks-node-viewer/instance-price"])}
	if prices.CheckLabels(given) == nil {
		return prices.Rate{}.WithLabels(given).MicroDollarsPerHour, false
	}
	if price = estimatedRate(labels, capacity).MicroDollarsPerHour; labels[karpenter.CapacityTypeLabel] == "spot" {
		price = price * spotPercent / 100
	}
	return price, true
}
