package autoscaler

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// Pod is a pod with its scheduling constraints parsed.
type Pod struct {
	*corev1.Pod
	// Daemon is true for static pods and those of DaemonSets, which don't move to other nodes.
	Daemon bool

	parsed *nodefit.Pod
}

// constraints also works for a Pod that no State has made.
func (p *Pod) constraints() *nodefit.Pod {
	if p.parsed == nil {
		p.parsed = nodefit.NewPod(nil, p.Pod)
	}
	return p.parsed
}

// IsUnschedulable reports whether the scheduler found no node for a pod that could use a new one.
func IsUnschedulable(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.PodScheduled)
	return pod.Spec.NodeName == "" && c != nil && c.Reason == corev1.PodReasonUnschedulable && api.IsPodActive(pod) && !IsDaemon(pod)
}

// IsDaemon reports whether a pod is static or belongs to a DaemonSet.
func IsDaemon(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && (owner.Kind == "DaemonSet" || owner.Kind == "Node")
}

// Request returns how much of a resource the pod requests; CPU is in thousandths.
func (p *Pod) Request(name corev1.ResourceName) int64 { return p.constraints().Request(name) }

// HasPreferences reports whether the pod has soft scheduling constraints.
func (p *Pod) HasPreferences() bool { return p.constraints().HasPreferences() }

// Tolerates reports whether the pod tolerates a taint.
func (p *Pod) Tolerates(t corev1.Taint) bool { return nodefit.ToleratesTaint(p.Pod, t) }

func (s *State) parse(pod *corev1.Pod) *Pod {
	p := s.parsed[pod.UID]
	if p == nil || p.Pod != pod {
		p = s.ParseVariant(pod)
		s.parsed[pod.UID] = p
	}
	return p
}

// ParseVariant parses a changed copy of a pod.
func (s *State) ParseVariant(pod *corev1.Pod) *Pod {
	return &Pod{Pod: pod, Daemon: IsDaemon(pod), parsed: nodefit.NewPod(s.objects, pod)}
}

// informers implements nodefit.Objects.
type informers map[*api.Resource]*client.Informer

func (all informers) Get(r *api.Resource, key string) (api.Object, bool) {
	return all[r].Get(api.SplitKey(key))
}

func (all informers) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	return all[r].List(namespace, selector)
}
