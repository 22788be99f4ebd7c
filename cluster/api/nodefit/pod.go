package nodefit

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Objects finds namespaces, claims, volumes and storage classes. A *cluster.Store is one.
type Objects interface {
	Get(r *api.Resource, key string) (api.Object, bool)
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}

// Pod is a pod with its scheduling constraints parsed.
type Pod struct {
	*corev1.Pod
	// requested caches the result of requests.
	requested           []request
	ports               []corev1.ContainerPort
	selects             func(*corev1.Node) bool
	storage             storage
	required, preferred terms
	// preferredNode is the heaviest term of its preferred node affinity.
	preferredNode Selector
}

// NewPod parses a pod. If objects is nil, its volumes are ignored, and selectors of namespaces match none.
func NewPod(objects Objects, pod *corev1.Pod) *Pod {
	p := WithoutVolumes(objects, pod)
	if objects != nil {
		p.storage.addClaimsOf(objects, pod)
	}
	return p
}

// WithoutVolumes is NewPod for a pod whose volumes do not matter, such as one that stays on its node.
func WithoutVolumes(objects Objects, pod *corev1.Pod) *Pod {
	return &Pod{
		Pod: pod, ports: hostPortsOf(pod), selects: Selects(pod),
		required: requiredTerms(objects, pod), preferred: preferredTerms(objects, pod), preferredNode: preferredNodeOf(pod),
	}
}

func preferredNodeOf(pod *corev1.Pod) Selector {
	all := api.Deref(affinityOf(pod).NodeAffinity, corev1.NodeAffinity{}).PreferredDuringSchedulingIgnoredDuringExecution
	if len(all) == 0 {
		return Selector{}
	}
	heaviest := slices.MaxFunc(all, func(a, b corev1.PreferredSchedulingTerm) int { return cmp.Compare(a.Weight, b.Weight) })
	return AnyOf(heaviest.Preference)
}

// HasPreferences reports whether the pod has soft scheduling constraints.
func (p *Pod) HasPreferences() bool {
	return p.preferredNode != (Selector{}) || !p.preferred.isEmpty()
}

// Suits reports whether a node's labels and taints suit the pod and its volumes, whatever runs on it.
func (p *Pod) Suits(n *corev1.Node) bool {
	return p.selects(n) && Tolerates(p.Pod, n) && unreached(p.storage.bound, n).Rule == None && unreached(p.storage.future, n).Rule == None
}

// ConflictsWith reports whether two pods cannot share a node, whatever its size and its labels other than the hostname.
func (p *Pod) ConflictsWith(other *Pod) bool {
	return p.sharesPortWith(other) || p.avoidsHostOf(other) || other.avoidsHostOf(p)
}

func (p *Pod) avoidsHostOf(other *Pod) bool {
	return slices.ContainsFunc(p.required.antiAffinity, func(t *term) bool { return t.key == corev1.LabelHostname && t.matches(other) })
}
