package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// placement is where the volume of a claim is, or may be created.
type placement struct {
	// source names the object that says so.
	source, driver string
	// terms are alternatives.
	terms [][]corev1.TopologySelectorLabelRequirement
}

// placementOf reads the node affinity of a claim's volume, or else the allowed topologies of its class.
func (d *diagnosis) placementOf(claim *corev1.PersistentVolumeClaim) (p placement) {
	if o, bound := d.store.Get(api.PersistentVolumes, claim.Spec.VolumeName); bound {
		pv := o.(*corev1.PersistentVolume)
		if pv.Spec.CSI == nil || pv.Spec.NodeAffinity == nil || pv.Spec.NodeAffinity.Required == nil || pv.Spec.CSI.Driver == volume.DefaultDriver {
			return p
		}
		p = placement{source: "persistentvolume " + pv.Name, driver: pv.Spec.CSI.Driver}
		for _, term := range pv.Spec.NodeAffinity.Required.NodeSelectorTerms {
			var wanted []corev1.TopologySelectorLabelRequirement
			for _, e := range term.MatchExpressions {
				if e.Operator == corev1.NodeSelectorOpIn {
					wanted = append(wanted, corev1.TopologySelectorLabelRequirement{Key: e.Key, Values: e.Values})
				}
			}
			p.terms = append(p.terms, wanted)
		}
	} else if o, ok := d.store.Get(api.StorageClasses, claims.Class(claim)); ok {
		class := o.(*storagev1.StorageClass)
		p = placement{source: "storageclass " + class.Name, driver: class.Provisioner}
		for _, term := range class.AllowedTopologies {
			p.terms = append(p.terms, term.MatchLabelExpressions)
		}
	}
	return p
}

// labelValues returns the values of a label on the nodes that exist or could be launched.
func (d *diagnosis) labelValues(key string) (values []string) {
	nodes := api.Items[*corev1.Node](d.store.List(api.Nodes, "", nil))
	if f := d.tracker.Cluster.Fleet(); f != nil {
		for _, g := range f.Groups {
			nodes = append(nodes, g.Template)
		}
	}
	for _, n := range nodes {
		if value, ok := n.Labels[key]; ok {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// missingTopology says that the simulated cluster has no place for the volume of a claim, and how to describe one.
func (d *diagnosis) missingTopology(o api.Object) (first judges.Cause) {
	claim, ok := o.(*corev1.PersistentVolumeClaim)
	if !ok {
		return judges.Cause{}
	}
	p := d.placementOf(claim)
	for _, term := range p.terms {
		var c judges.Cause
		for _, e := range term {
			c = cmp.Or(c, d.missingLabel(p, e))
		}
		if !c.Found() {
			return judges.Cause{}
		}
		first = cmp.Or(first, c)
	}
	return first
}

func (d *diagnosis) missingLabel(p placement, e corev1.TopologySelectorLabelRequirement) judges.Cause {
	values := d.labelValues(e.Key)
	if slices.ContainsFunc(values, func(v string) bool { return slices.Contains(e.Values, v) }) {
		return judges.Cause{}
	}
	wants := fmt.Sprintf("%s needs a node whose label %s is %s", p.source, e.Key, strings.Join(e.Values, " or "))
	switch {
	case len(values) > 0:
		const shown = 6
		if len(values) > shown {
			values = append(values[:shown], "...")
		}
		return judges.NewCausef("MissingTopology",
			"%s, and the simulated nodes have %s: zones, region and labels are set in spec.cluster.nodePools",
			wants, strings.Join(values, ", "))
	case d.lacksDriver(p.driver):
		return noDriver(p.driver)
	case volume.HasKnownTopology(p.driver), strings.Contains(p.driver, "/"):
		return judges.NewCausef("MissingTopology",
			"%s, and no simulated node has that label: if your nodes do, add it to the labels of spec.cluster.nodePools", wants)
	}
	return judges.NewCausef("UnknownTopologyKey",
		"%s; the labels that the driver %s sets on nodes are not simulated: add this one to the labels of spec.cluster.nodePools",
		wants, p.driver)
}

// missingTopologyOf applies missingTopology to the claims of a pod.
func (d *diagnosis) missingTopologyOf(pod *corev1.Pod) (c judges.Cause) {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if o, ok := d.store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name)); ok {
			c = cmp.Or(c, d.missingTopology(o))
		}
	}
	return c
}
