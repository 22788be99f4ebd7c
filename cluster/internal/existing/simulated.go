package existing

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Simulated is New for the objects of another simulation. Their addresses, statuses and attachments need no repair.
func Simulated(objects []api.Object) (*Cluster, error) {
	b, err := newBuilder(objects)
	if err != nil {
		return nil, err
	}
	for _, n := range b.sortedNodes() {
		n.Disks = map[types.UID]map[string]corev1.UniqueVolumeName{}
		for _, pod := range n.Pods {
			n.Disks[pod.UID] = b.disksInUse(n, pod)
		}
	}
	return b.finish(), nil
}

// disksInUse returns the disks of a pod that its node reports, by the name of the pod's volume.
func (b *builder) disksInUse(n *Node, pod *corev1.Pod) map[string]corev1.UniqueVolumeName {
	disks := map[string]corev1.UniqueVolumeName{}
	for i := range pod.Spec.Volumes {
		pv := b.volumeOf(pod, &pod.Spec.Volumes[i])
		if pv == nil || pv.Spec.CSI == nil {
			continue
		}
		if name := api.UniqueVolumeName(pv.Spec.CSI); slices.Contains(n.Object.Status.VolumesInUse, name) {
			disks[pod.Spec.Volumes[i].Name] = name
		}
	}
	return disks
}
