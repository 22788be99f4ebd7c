package traces

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Node returns a node of a trace. Traces have no limit of pods, so it takes a thousand, or one for each core if that is more.
func Node(name string, size jobs.Resources) *corev1.Node {
	labels := map[string]string{corev1.LabelHostname: name}
	has := corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewMilliQuantity(size.MilliCPU, resource.DecimalSI),
		corev1.ResourceMemory: *resource.NewQuantity(size.MemoryBytes, resource.BinarySI),
		corev1.ResourcePods:   *resource.NewQuantity(max(1000, size.MilliCPU/1000), resource.DecimalSI),
	}
	if size.GPUs > 0 {
		has[gpu.Resources[0]], labels[gpu.LabelModel] = *resource.NewQuantity(int64(size.GPUs), resource.DecimalSI), size.GPUModels
	}
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}, Status: corev1.NodeStatus{Capacity: has, Allocatable: has}}
}

// SizeOf returns the cores, memory and GPUs that a node offers.
func SizeOf(n *corev1.Node) jobs.Resources {
	has := n.Status.Allocatable
	size := jobs.Resources{MilliCPU: has.Cpu().MilliValue(), MemoryBytes: has.Memory().Value()}
	for _, name := range gpu.Resources {
		size.GPUs = max(size.GPUs, int32(min(has.Name(name, resource.DecimalSI).Value(), math.MaxInt32)))
	}
	return size
}
