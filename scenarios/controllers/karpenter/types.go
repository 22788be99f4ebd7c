package main

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	v1 "sigs.k8s.io/karpenter/pkg/apis/v1"
	"sigs.k8s.io/karpenter/pkg/cloudprovider"
	"sigs.k8s.io/karpenter/pkg/scheduling"
	"sigs.k8s.io/karpenter/pkg/utils/resources"

	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
)

// avoidance is how long an offering is not used after it had no capacity or was interrupted, as in the provider for AWS.
const avoidance = 3 * time.Minute

// declareLabels tells Karpenter that instance types decide the labels that they have. It returns their names.
func declareLabels(catalogue *provider.Catalogue) (keys []string) {
	for _, t := range catalogue.Types {
		keys = slices.AppendSeq(keys, maps.Keys(t.Labels))
	}
	keys = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(keys))), func(key string) bool { return v1.NormalizedLabels[key] != "" })
	v1.WellKnownLabels.Insert(keys...)
	return keys
}

func oneOf(key string, values ...string) *scheduling.Requirement {
	return scheduling.NewRequirement(key, corev1.NodeSelectorOpIn, values...)
}

// instanceTypes returns the types with what is available now. They are made again only if that has changed.
func (p *cloud) instanceTypes() []*cloudprovider.InstanceType {
	p.lock.Lock()
	defer p.lock.Unlock()
	before := len(p.avoided)
	maps.DeleteFunc(p.avoided, func(_ provider.Offering, until time.Time) bool { return !time.Now().Before(until) })
	if p.types == nil || len(p.avoided) != before {
		p.types = nil
		for i := range p.catalogue.Types {
			p.types = append(p.types, p.instanceType(&p.catalogue.Types[i]))
		}
	}
	return slices.Clone(p.types) // Karpenter sorts them.
}

func (p *cloud) avoid(offerings ...provider.Offering) {
	p.lock.Lock()
	defer p.lock.Unlock()
	for _, o := range offerings {
		p.avoided[o], p.types = time.Now().Add(avoidance), nil
	}
}

func (p *cloud) instanceType(t *provider.InstanceType) *cloudprovider.InstanceType {
	made := &cloudprovider.InstanceType{
		Name: t.Name, Capacity: t.Capacity, Requirements: scheduling.NewRequirements(oneOf(corev1.LabelTopologyZone, t.Zones...)),
		Overhead: &cloudprovider.InstanceTypeOverhead{KubeReserved: resources.Subtract(t.Capacity, t.Allocatable)},
	}
	for _, key := range p.labelKeys {
		if value, ok := t.Labels[key]; ok {
			made.Requirements.Add(oneOf(key, value))
		} else {
			made.Requirements.Add(scheduling.NewRequirement(key, corev1.NodeSelectorOpDoesNotExist))
		}
	}
	var capacityTypes []string
	for _, capacityType := range slices.Sorted(maps.Keys(t.Prices)) {
		capacityTypes = append(capacityTypes, string(capacityType))
		for _, zone := range t.Zones {
			_, avoided := p.avoided[provider.Offering{Type: t.Name, Zone: zone, CapacityType: capacityType}]
			made.Offerings = append(made.Offerings, &cloudprovider.Offering{
				Requirements: scheduling.NewRequirements(oneOf(v1.CapacityTypeLabelKey, string(capacityType)), oneOf(corev1.LabelTopologyZone, zone)),
				Price:        t.Prices[capacityType], Available: !avoided,
			})
		}
	}
	made.Requirements.Add(oneOf(v1.CapacityTypeLabelKey, capacityTypes...))
	return made
}

// offeringsFor returns what could be launched for a claim: spot before on-demand, then by price, then the one that has been used least.
func (p *cloud) offeringsFor(claim *v1.NodeClaim) (all []provider.Offering) {
	required, prices := scheduling.NewNodeSelectorRequirementsWithMinValues(claim.Spec.Requirements...), map[provider.Offering]float64{}
	for _, t := range p.instanceTypes() {
		if !required.IsCompatible(t.Requirements, scheduling.AllowUndefinedWellKnownLabels) || !resources.Fits(claim.Spec.Resources.Requests, t.Allocatable()) {
			continue
		}
		for _, o := range t.Offerings.Available().Compatible(required) {
			offering := provider.Offering{Type: t.Name, Zone: o.Zone(), CapacityType: provider.CapacityType(o.CapacityType())}
			all, prices[offering] = append(all, offering), o.Price
		}
	}
	p.lock.Lock()
	defer p.lock.Unlock()
	slices.SortStableFunc(all, func(a, b provider.Offering) int {
		return cmp.Or(cmp.Compare(b.CapacityType, a.CapacityType), cmp.Compare(prices[a], prices[b]), cmp.Compare(p.used[a], p.used[b]))
	})
	if len(all) > 0 {
		p.used[all[0]]++
	}
	return all
}
