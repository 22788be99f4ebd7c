package volume

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// The node is in zone b of region r, and its pool has the label rack=7, by which the class restricts volumes.
func TestDriversReportTheirTopology(t *testing.T) {
	const zone = "topology.kubernetes.io/zone"
	for _, c := range []struct{ driver, keys, affinity string }{
		{DefaultDriver, zone, zone + "=b"},
		{"ebs.csi.aws.com", "kubernetes.io/os topology.ebs.csi.aws.com/zone " + zone, zone + "=b"},
		{
			driver: "ebs.csi.eks.amazonaws.com", affinity: "topology.ebs.csi.eks.amazonaws.com/zone=b",
			keys: "eks.amazonaws.com/compute-type topology.ebs.csi.eks.amazonaws.com/zone " + zone,
		},
		{"pd.csi.storage.gke.io", "topology.gke.io/zone", "topology.gke.io/zone=b"},
		{"disk.csi.azure.com", "topology.disk.csi.azure.com/zone " + zone, "topology.disk.csi.azure.com/zone=b"},
		{"cinder.csi.openstack.org", "topology.cinder.csi.openstack.org/zone", "topology.cinder.csi.openstack.org/zone=b"},
		{"diskplugin.csi.alibabacloud.com", "topology.diskplugin.csi.alibabacloud.com/zone topology.kubernetes.io/region " + zone, "topology.diskplugin.csi.alibabacloud.com/zone=b"},
		{"csi.hetzner.cloud", "csi.hetzner.cloud/location", "csi.hetzner.cloud/location=b"},
		{"dobs.csi.digitalocean.com", "region", "region=r"},
		{"csi.vsphere.vmware.com", "topology.csi.vmware.com/k8s-region topology.csi.vmware.com/k8s-zone", "topology.csi.vmware.com/k8s-region=r topology.csi.vmware.com/k8s-zone=b"},
		{"disks.example.com", zone, zone + "=b rack=7"},
	} {
		n, d := &corev1.Node{}, NewDisks(c.driver)
		n.Labels = map[string]string{zone: "b", corev1.LabelTopologyRegion: "r", corev1.LabelOSStable: "linux", "rack": "7"}
		n.Labels["eks.amazonaws.com/compute-type"] = "auto"
		AddNodeLabels(n.Labels, c.driver, "b", "r")
		keys := d.OnNode("n").TopologyKeys
		for _, key := range keys {
			if n.Labels[key] == "" {
				t.Errorf("%s: the node lacks the label %s", c.driver, key)
			}
		}
		allowed := []corev1.TopologySelectorTerm{{MatchLabelExpressions: []corev1.TopologySelectorLabelRequirement{{Key: "rack", Values: []string{"7", "8"}}}}}
		var affinity []string
		for _, e := range d.AffinityFor(n, allowed).Required.NodeSelectorTerms[0].MatchExpressions {
			affinity = append(affinity, fmt.Sprint(e.Key, "=", strings.Join(e.Values, ",")))
		}
		if strings.Join(keys, " ") != c.keys || strings.Join(affinity, " ") != c.affinity {
			t.Errorf("%s: keys %v, affinity %v", c.driver, keys, affinity)
		}
	}
}
