package jobs

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	schedulingv1alpha2 "github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
)

// wholeGPUs is the resource with which pods request whole GPUs.
const wholeGPUs corev1.ResourceName = "nvidia.com/gpu"

// ID returns the name of a job's objects. Names sort as the indexes do.
func ID(index int) string { return fmt.Sprintf("job-%07d", index) }

// GPURequest returns the request for GPUs. If GPUMilli is 0, they are whole.
func (r Resources) GPURequest() gpu.Request {
	if r.GPUs == 0 {
		return gpu.Request{}
	}
	return gpu.Request{GPUs: int(r.GPUs), Milli: int64(cmp.Or(r.GPUMilli, gpu.Whole)), Models: r.GPUModels}
}

// PodTemplate returns a member of a job. It has no priority, because the API server derives that from a PriorityClass. The members of a
// job with several belong to its PodGroup. Needs.Adapt makes the result suit GPUs of any vendor.
func PodTemplate(index int, j *Job) corev1.PodTemplateSpec {
	var t corev1.PodTemplateSpec
	id := ID(index)
	t.Annotations = jobinfo.Info{Job: id, Members: int(max(j.Members, 1)), Queue: j.Queue, Submit: j.Submit, Estimate: cmp.Or(j.Estimate, j.Duration)}.Annotations()
	if j.Name != "" {
		t.Annotations[jobinfo.AnnotationName] = j.Name
	}
	r := corev1.ResourceRequirements{Requests: corev1.ResourceList{}}
	if j.Each.MilliCPU > 0 {
		r.Requests[corev1.ResourceCPU] = *resource.NewMilliQuantity(j.Each.MilliCPU, resource.DecimalSI)
	}
	if j.Each.MemoryBytes > 0 {
		r.Requests[corev1.ResourceMemory] = *resource.NewQuantity(j.Each.MemoryBytes, resource.BinarySI)
	}
	gpus := j.Each.GPURequest()
	if gpus.Milli == gpu.Whole {
		r.Requests[wholeGPUs] = *resource.NewQuantity(int64(gpus.GPUs), resource.DecimalSI)
		r.Limits = corev1.ResourceList{wholeGPUs: r.Requests[wholeGPUs]}
	}
	if needsDevices(gpus) {
		maps.Copy(t.Annotations, gpus.Annotations())
	}
	t.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, TerminationGracePeriodSeconds: new(int64),
		Containers: []corev1.Container{{Name: "job", Image: "job", Resources: r}},
	}
	if gpus.GPUs > 0 {
		t.Spec.Tolerations = slices.Clone(gpuTolerations)
	}
	if j.Members > 1 {
		t.Spec.SchedulingGroup = &corev1.PodSchedulingGroup{PodGroupName: &id}
	}
	return t
}

// Continue makes a job's template that of a later attempt, if the job was interrupted.
func (p *Progress) Continue(t *corev1.PodTemplateSpec, j *Job) {
	if p.Attempts > 0 {
		t.Annotations[jobinfo.AnnotationAttempt] = strconv.Itoa(p.Attempts + 1)
		t.Annotations[jobinfo.AnnotationEstimate] = p.estimate(j).String()
	}
}

// gpuTolerations are those that the admission plugin ExtendedResourceToleration gives pods that request GPUs.
var gpuTolerations = func() (all []corev1.Toleration) {
	for _, name := range gpu.Resources {
		all = append(all, corev1.Toleration{Key: string(name), Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule})
	}
	return all
}()

// PodGroup returns the gang of a job, without a namespace. It returns nil for a job with one member.
func PodGroup(index int, j *Job) *schedulingv1alpha2.PodGroup {
	if j.Members <= 1 {
		return nil
	}
	g := &schedulingv1alpha2.PodGroup{}
	g.Name, g.Spec.SchedulingPolicy.Gang = ID(index), &schedulingv1alpha2.GangSchedulingPolicy{MinCount: j.Members}
	return g
}

func needsDevices(r gpu.Request) bool { return r.GPUs > 0 && (r.Milli < gpu.Whole || r.Models != "") }

// Needs is what a scheduler must support to run some jobs.
type Needs struct {
	// Gangs means that a job has several members. Devices means that a plugin of package gpushare must assign the GPUs.
	Gangs, Devices bool
	// otherVendor means that a node counts its GPUs with another resource than wholeGPUs.
	otherVendor bool
}

// NeedsOf returns what jobs need on these nodes.
func NeedsOf(jobs []Job, nodes []*corev1.Node) (n Needs) {
	n.otherVendor = slices.ContainsFunc(nodes, func(node *corev1.Node) bool {
		name, count := gpu.CountOf(node.Status.Allocatable)
		return count > 0 && name != wholeGPUs
	})
	n.Devices = n.otherVendor
	for i := range jobs {
		n.Gangs = n.Gangs || jobs[i].Members > 1
		n.Devices = n.Devices || needsDevices(jobs[i].Each.GPURequest())
	}
	return n
}

// Adapt makes a job's template request GPUs only by annotations, if the nodes require it.
func (n Needs) Adapt(t *corev1.PodTemplateSpec, j *Job) {
	if n.otherVendor {
		r := &t.Spec.Containers[0].Resources
		delete(r.Requests, wholeGPUs)
		delete(r.Limits, wholeGPUs)
		maps.Copy(t.Annotations, j.Each.GPURequest().Annotations())
	}
}

// CheckGPUs refuses jobs with GPUs if the cluster has those only as devices of a DRA driver. driver is "" if there is none.
func CheckGPUs(jobs []Job, nodes []*corev1.Node, driver string) error {
	if driver == "" || !slices.ContainsFunc(jobs, func(j Job) bool { return j.Each.GPUs > 0 }) ||
		slices.ContainsFunc(nodes, func(n *corev1.Node) bool { return sizeOf(n).gpus > 0 }) {
		return nil
	}
	return fmt.Errorf("the cluster's GPUs are DRA devices of %s, but the jobs of a table make no ResourceClaims: give the nodes a capacity of %s", driver, wholeGPUs)
}

// NeverFit reports for each job whether even the empty nodes cannot hold all its members.
func NeverFit(jobs []Job, nodes []*corev1.Node) []bool {
	sizes, counts := sizesOf(nodes)
	never := make([]bool, len(jobs))
	for i := range jobs {
		missing := int64(max(jobs[i].Members, 1))
		for k := 0; k < len(sizes) && missing > 0; k++ {
			missing -= sizes[k].room(jobs[i].Each) * counts[sizes[k]]
		}
		never[i] = missing > 0
	}
	return never
}

// nodeSize is what an empty node offers to jobs.
type nodeSize struct {
	pods, milliCPU, memoryBytes, gpus int64
	model                             string
	onlyGPUJobs                       bool
}

// sizesOf returns the different sizes of nodes, and how many have each.
func sizesOf(nodes []*corev1.Node) (sizes []nodeSize, counts map[nodeSize]int64) {
	counts = map[nodeSize]int64{}
	for _, node := range nodes {
		size := sizeOf(node)
		if counts[size]++; counts[size] == 1 {
			sizes = append(sizes, size)
		}
	}
	return sizes, counts
}

func sizeOf(node *corev1.Node) nodeSize {
	if node.Spec.Unschedulable {
		return nodeSize{}
	}
	has := node.Status.Allocatable
	_, gpus := gpu.CountOf(has)
	s := nodeSize{pods: has.Pods().Value(), milliCPU: has.Cpu().MilliValue(), memoryBytes: has.Memory().Value(), gpus: int64(gpus), model: gpu.ModelOf(node.Labels)}
	for _, taint := range node.Spec.Taints {
		switch {
		case taint.Effect == corev1.TaintEffectNoSchedule && slices.Contains(gpu.Resources, corev1.ResourceName(taint.Key)):
			s.onlyGPUJobs = true
		case taint.Effect != corev1.TaintEffectPreferNoSchedule:
			return nodeSize{}
		}
	}
	return s
}

// room returns the number of members that the node holds.
func (s nodeSize) room(each Resources) int64 {
	n, r := s.pods, each.GPURequest()
	if s.onlyGPUJobs && r.GPUs == 0 || int64(r.GPUs) > s.gpus || !(&policies.Pod{Models: r.Models}).Accepts(s.model) {
		return 0
	}
	if each.MilliCPU > 0 {
		n = min(n, s.milliCPU/each.MilliCPU)
	}
	if each.MemoryBytes > 0 {
		n = min(n, s.memoryBytes/each.MemoryBytes)
	}
	if r.GPUs > 0 {
		n = min(n, s.gpus*(gpu.Whole/r.Milli)/int64(r.GPUs))
	}
	return n
}
