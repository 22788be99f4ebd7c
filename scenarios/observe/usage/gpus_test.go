package usage

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestSlicesCountAsPartsOfGPUs(t *testing.T) {
	for name, milli := range map[corev1.ResourceName]float64{"nvidia.com/mig-3g.20gb": 428, sharedGPU: 250} {
		node, pod := usageNode("n", 64, 64, 0, map[string]string{replicasLabel: "4"}), usagePod("p", "", 1000, 1)
		node.Status.Allocatable[name], pod.Spec.Containers[0].Resources.Requests[name] = resource.MustParse("4"), resource.MustParse("1")
		f := &follower{Usage: NewUsage()}
		f.put(api.Nodes, "n", node)
		f.pod(pod)
		pod.Spec.NodeName = "n"
		f.pod(pod)
		f.Begin(f.now)
		f.wait(10)
		u := f.Finish(f.now)
		near(t, "allocation of "+string(name), u.Allocation, 25)
		near(t, "use of "+string(name), float64(u.UsedGPUMilli), milli)
	}
}
