package volume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// topology describes the node labels by which a driver says where its disks can be used.
type topology struct {
	// The driver reports these keys for each node, with the node's zone or region. givenKey, if any, is a label that it does not set.
	zoneKeys, regionKeys []string
	givenKey             string
	// ofVolumes are the keys in the node affinity of a new volume.
	ofVolumes []string
}

// topologyOf returns what a driver's NodeGetInfo and CreateVolume report, and whether the driver is a known one. Others use TopologyKey.
func topologyOf(driver string) (t topology, known bool) {
	own := "topology." + driver + "/zone"
	only := func(key string) topology { return topology{zoneKeys: []string{key}, ofVolumes: []string{key}} }
	switch driver {
	case "ebs.csi.aws.com": // kubernetes-sigs/aws-ebs-csi-driver v1.64
		return topology{zoneKeys: []string{own, TopologyKey}, givenKey: corev1.LabelOSStable, ofVolumes: []string{TopologyKey}}, true
	case "ebs.csi.eks.amazonaws.com": // EKS Auto Mode has no public source. These keys are those of its CSINodes and volumes.
		return topology{zoneKeys: []string{own, TopologyKey}, givenKey: "eks.amazonaws.com/compute-type", ofVolumes: []string{own}}, true
	case "pd.csi.storage.gke.io": // kubernetes-sigs/gcp-compute-persistent-disk-csi-driver v1.26
		return only("topology.gke.io/zone"), true
	case "disk.csi.azure.com": // kubernetes-sigs/azuredisk-csi-driver v1.34
		return topology{zoneKeys: []string{own, TopologyKey}, ofVolumes: []string{own}}, true
	case "cinder.csi.openstack.org": // kubernetes/cloud-provider-openstack, chart openstack-cinder-csi 2.36
		return only(own), true
	case "diskplugin.csi.alibabacloud.com": // kubernetes-sigs/alibaba-cloud-csi-driver v1.37
		return topology{zoneKeys: []string{own, TopologyKey}, regionKeys: []string{corev1.LabelTopologyRegion}, ofVolumes: []string{own}}, true
	case "csi.hetzner.cloud": // hetznercloud/csi-driver v2.22. Locations are what a cluster is spread over, so they are zones here.
		return only("csi.hetzner.cloud/location"), true
	case "dobs.csi.digitalocean.com": // digitalocean/csi-digitalocean v4.14
		return topology{regionKeys: []string{"region"}, ofVolumes: []string{"region"}}, true
	case "csi.vsphere.vmware.com": // kubernetes-sigs/vsphere-csi-driver. Administrators name the keys; these are those of its examples.
		const zone, region = "topology.csi.vmware.com/k8s-zone", "topology.csi.vmware.com/k8s-region"
		return topology{zoneKeys: []string{zone}, regionKeys: []string{region}, ofVolumes: []string{region, zone}}, true
	}
	return only(TopologyKey), driver == DefaultDriver
}

func (t topology) keys() []string {
	all := slices.Concat(t.zoneKeys, t.regionKeys)
	if t.givenKey != "" {
		all = append(all, t.givenKey)
	}
	slices.Sort(all)
	return all
}

// HasKnownTopology reports whether simulated nodes get the labels that the real driver of this name sets.
func HasKnownTopology(driver string) bool {
	_, known := topologyOf(driver)
	return known
}

// AddNodeLabels adds a driver's own topology labels to those of a node, unless the node has them. Kubernetes' labels for zone and region
// are left to the kubelet or the cloud.
func AddNodeLabels(labels map[string]string, driver, zone, region string) {
	add := func(keys []string, value string) {
		for _, key := range keys {
			if _, has := labels[key]; !has && key != TopologyKey && key != corev1.LabelTopologyRegion {
				labels[key] = value
			}
		}
	}
	t, _ := topologyOf(driver)
	add(t.zoneKeys, zone)
	add(t.regionKeys, region)
}

// AffinityFor returns the node affinity of a disk that is created for a node. A driver that is not known is taken to report the keys by
// which the StorageClass restricts its volumes, too.
func (d *Disks) AffinityFor(node *corev1.Node, allowed []corev1.TopologySelectorTerm) *corev1.VolumeNodeAffinity {
	t, known := topologyOf(d.Driver)
	keys := t.ofVolumes
	switch d.Reach {
	case Everywhere:
		return nil
	case OnNode:
		keys = []string{corev1.LabelHostname}
	}
	for _, term := range allowed {
		for _, e := range term.MatchLabelExpressions {
			if !known && !slices.Contains(keys, e.Key) {
				keys = append(keys, e.Key)
			}
		}
	}
	var term corev1.NodeSelectorTerm
	for _, key := range keys {
		if value, ok := node.Labels[key]; ok {
			term.MatchExpressions = append(term.MatchExpressions, corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}})
		}
	}
	if len(term.MatchExpressions) == 0 { // Somebody has removed the driver's labels from the node.
		term.MatchExpressions = []corev1.NodeSelectorRequirement{{Key: TopologyKey, Operator: corev1.NodeSelectorOpIn, Values: []string{node.Labels[TopologyKey]}}}
	}
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}}}
}
