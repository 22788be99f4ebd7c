package manifests

import (
	"cmp"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
	"github.com/fauxkube/fauxkube/sim"
)

// onLargeNodes gives the workloads in Allowances.Large a toleration for the large nodes that are added for them. The taint keeps
// other pods off these nodes, so that their verdicts do not change.
func (r *reader) onLargeNodes(objects []kubectl.Manifest) []kubectl.Manifest {
	for i, m := range objects {
		if m.Object() == nil || !slices.Contains(r.variant.Large, RefOf(m.Object())) {
			continue
		}
		edited, err := m.Edited(tolerateLargeNodes)
		if err != nil {
			r.problems = append(r.problems, err)
			continue
		}
		objects[i] = edited
	}
	return objects
}

func tolerateLargeNodes(document map[string]any) {
	for _, spec := range specsOf(document) {
		if spec["containers"] != nil {
			tolerations, _ := spec["tolerations"].([]any)
			spec["tolerations"] = append(tolerations, map[string]any{"key": needs.LargeKey, "operator": "Exists"})
		}
	}
}

// assumesMachines reports whether the manifests are a version of a change on the default cluster.
func (o Options) assumesMachines() bool {
	return o.Variant.Flaws != nil && o.Cluster == nil && o.Nodes == 0
}

// defaultNodeName matches the names that the default cluster uses.
var defaultNodeName = regexp.MustCompile(`^(cp|` + format.DefaultPool.Name + `)-\d+$`)

// addMachines adds a simulated machine for each Node in the manifests. A repository has such Nodes to set the labels and taints of
// machines that exist.
func (in *Version) addMachines(o Options) {
	if !o.assumesMachines() {
		return
	}
	seen := map[string]bool{}
	for _, object := range ObjectsIn(in.All()) {
		n, isNode := object.(*corev1.Node)
		if !isNode || seen[n.Name] || defaultNodeName.MatchString(n.Name) || len(validation.IsDNS1123Subdomain(n.Name)) > 0 {
			continue
		}
		seen[n.Name] = true
		zones := format.DefaultPool.Zones
		zone := cmp.Or(n.Labels[corev1.LabelTopologyZone], zones[sim.HashString(n.Name)%uint64(len(zones))])
		machine := &corev1.Node{}
		machine.Name, machine.Labels = n.Name, map[string]string{corev1.LabelTopologyZone: zone}
		in.machines = append(in.machines, machine)
	}
}
