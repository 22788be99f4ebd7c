package validation

import (
	"k8s.io/component-base/featuregate"
	"k8s.io/kubernetes/pkg/registry/core/node"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	"k8s.io/kubernetes/pkg/registry/resource/resourceslice"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// These kinds compare the fields whose feature gates are on from v1.38.
func init() {
	register(kind{
		resource: api.Pods, seeds: "pods-gated", strategy: pod.Strategy, attrs: pod.GetAttrs,
		subresources: subresources{"status": pod.StatusStrategy},
		gates: []featuregate.Feature{
			"AtomicWriteVolumeUserFields", "ContainerStopSignals", "EmptyDirVolumeMode", "GRPCContainerProbeTLS", "H2CContainerProbe",
		},
	}, kind{
		resource: api.Nodes, seeds: "nodes-gated", strategy: node.Strategy, attrs: node.GetAttrs,
		subresources: subresources{"status": node.StatusStrategy},
		gates:        []featuregate.Feature{"InPlacePodVerticalScalingSchedulerPreemption"},
	}, kind{
		resource: api.ResourceSlices, seeds: "resourceslices-gated", strategy: resourceslice.Strategy, attrs: resourceslice.GetAttrs,
		gates: []featuregate.Feature{"DRANodeAllocatableResources", "DRAOptionalNodeOperations"},
	})
}
