package usage

import (
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/meter"
)

// Names of NVIDIA's device plugin for MIG instances and for time slices.
const (
	migPrefix     = "nvidia.com/mig-"
	sharedGPU     = "nvidia.com/gpu.shared"
	replicasLabel = "nvidia.com/gpu.replicas"
	// migSlices is the number of compute slices of an A100 or H100.
	migSlices = 7
)

// GPUs counts thousandths of GPUs, whether they come as extended resources, shares, MIG instances, time slices or claimed devices.
// A device is a GPU if the name of its driver contains "gpu".
type GPUs struct {
	devices map[deviceID]device
	// published and replicas are by node: the GPUs in its ResourceSlices, and the time slices of each GPU.
	published, replicas map[string]int64
	slices              map[string]*resourcev1.ResourceSlice
	claims              map[string]*resourcev1.ResourceClaim
}

type deviceID struct{ driver, pool, name string }

type device struct {
	node  string
	milli int64
}

// NewGPUs returns a counter that knows no devices yet.
func NewGPUs() *GPUs {
	return &GPUs{
		devices: map[deviceID]device{}, published: map[string]int64{}, replicas: map[string]int64{},
		slices: map[string]*resourcev1.ResourceSlice{}, claims: map[string]*resourcev1.ResourceClaim{},
	}
}

// Commit follows Nodes, ResourceSlices and ResourceClaims. It must see every commit.
func (g *GPUs) Commit(c cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Nodes:
			if change.New != nil && change.New.GetLabels()[replicasLabel] != "" {
				g.replicas[change.Key], _ = strconv.ParseInt(change.New.GetLabels()[replicasLabel], 10, 64) // A wrong label counts as 1.
			}
		case api.ResourceSlices:
			g.publish(g.slices[change.Key], -1)
			g.slices[change.Key], _ = change.New.(*resourcev1.ResourceSlice)
			g.publish(g.slices[change.Key], 1)
		case api.ResourceClaims:
			if g.claims[change.Key], _ = change.New.(*resourcev1.ResourceClaim); change.New == nil {
				delete(g.claims, change.Key)
			}
		}
	}
}

func (g *GPUs) publish(s *resourcev1.ResourceSlice, sign int64) {
	if s == nil || s.Spec.NodeName == nil || !strings.Contains(s.Spec.Driver, "gpu") {
		return
	}
	for i := range s.Spec.Devices {
		d, milli := &s.Spec.Devices[i], int64(gpu.Whole)
		if part := migMilli(api.Deref(d.Attributes["profile"].StringValue, "")); part > 0 {
			milli = part
		}
		g.devices[deviceID{s.Spec.Driver, s.Spec.Pool.Name, d.Name}] = device{*s.Spec.NodeName, milli}
		g.published[*s.Spec.NodeName] += sign * milli
	}
}

// migMilli returns the size of a MIG profile such as 3g.20gb, or 0.
func migMilli(profile string) int64 {
	count, _, found := strings.Cut(profile, "g.")
	n, err := strconv.ParseInt(count, 10, 8)
	if !found || err != nil {
		return 0
	}
	return n * gpu.Whole / migSlices
}

// parts counts the MIG instances and time slices among resources of a node.
func (g *GPUs) parts(list corev1.ResourceList, node string) (milli int64) {
	for name, q := range list { //sim:unordered a sum of whole numbers
		if profile, ok := strings.CutPrefix(string(name), migPrefix); ok {
			milli += q.Value() * migMilli(profile)
		} else if name == sharedGPU {
			milli += q.Value() * (gpu.Whole / max(g.replicas[node], 1))
		}
	}
	return milli
}

// OfNode returns what a node has. If it offers GPUs both as resources and as devices, they are taken to be the same ones.
func (g *GPUs) OfNode(node *corev1.Node) int64 {
	_, whole := gpu.CountOf(node.Status.Allocatable)
	return max(int64(whole)*gpu.Whole+g.parts(node.Status.Allocatable, node.Name), g.published[node.Name])
}

// OfPod returns what a pod asks for. Its claims count while they are allocated, in equal parts for the pods that share them.
func (g *GPUs) OfPod(pod *corev1.Pod) int64 {
	milli := g.requested(pod, resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}))
	add := func(name *string) {
		claim := g.claims[api.Key(pod.Namespace, api.Deref(name, ""))]
		for _, id := range g.allocated(claim) {
			milli += g.devices[id].milli / int64(max(len(claim.Status.ReservedFor), 1))
		}
	}
	for _, c := range pod.Spec.ResourceClaims {
		add(c.ResourceClaimName)
	}
	for _, c := range pod.Status.ResourceClaimStatuses {
		add(c.ResourceClaimName)
	}
	return milli
}

// requested returns what a pod asks for without claims. A request that makes no sense counts as none: the kubelet refuses the pod.
func (g *GPUs) requested(pod *corev1.Pod, requests corev1.ResourceList) int64 {
	milli := g.parts(requests, pod.Spec.NodeName)
	if r, err := gpu.RequestOf(pod); err == nil {
		milli += int64(r.GPUs) * r.Milli
	}
	return milli
}

// allocated returns the GPUs of a claim, which may be nil. A claim that stands for an extended resource is counted as that.
func (g *GPUs) allocated(claim *resourcev1.ResourceClaim) (all []deviceID) {
	if claim == nil || claim.Status.Allocation == nil || claim.Annotations[resourcev1.ExtendedResourceClaimAnnotation] != "" {
		return nil
	}
	for i := range claim.Status.Allocation.Devices.Results {
		r := &claim.Status.Allocation.Devices.Results[i]
		if id := (deviceID{r.Driver, r.Pool, r.Device}); g.devices[id].milli > 0 && !api.Deref(r.AdminAccess, false) {
			all = append(all, id)
		}
	}
	return all
}

func (g *GPUs) capacityOf(node *corev1.Node) meter.Amounts {
	list := node.Status.Allocatable
	return meter.Amounts{CPU: list.Cpu().MilliValue(), Memory: list.Memory().Value(), GPU: g.OfNode(node)}
}

// requestOf is what a pod asks for, without its claims.
func (g *GPUs) requestOf(pod *corev1.Pod) meter.Amounts {
	list := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	return meter.Amounts{CPU: list.Cpu().MilliValue(), Memory: list.Memory().Value(), GPU: g.requested(pod, list)}
}
