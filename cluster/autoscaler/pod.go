package autoscaler

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	resourcehelpers "k8s.io/component-helpers/resource"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Pod is a pod with its scheduling constraints parsed.
type Pod struct {
	*corev1.Pod
	// Daemon is true for static pods and those of DaemonSets, which don't move to other nodes.
	Daemon bool

	requests     []request
	ports        []corev1.ContainerPort
	nodeAffinity nodeaffinity.RequiredNodeAffinity
	volumes      []*nodeaffinity.LazyErrorNodeSelector
	// impossible is the reason why no node helps the pod.
	impossible string
	terms
	preferred     terms
	preferredNode *nodeaffinity.LazyErrorNodeSelector
}

type request struct {
	name     corev1.ResourceName
	amount   int64
	shortage string
}

// terms are the constraints that depend on other pods.
type terms struct{ affinity, antiAffinity, spread []*term }

// term selects pods, which are counted for each value of a node label.
type term struct {
	key        string
	namespaces []string
	selector   labels.Selector
	spread     *corev1.TopologySpreadConstraint
	// identity is equal for terms that select the same pods.
	identity string
}

func newTerm(key string, namespaces []string, selector *metav1.LabelSelector, spread *corev1.TopologySpreadConstraint) *term {
	t := &term{key: key, namespaces: namespaces, selector: labels.Nothing(), spread: spread}
	if selector != nil {
		t.selector = api.Selector(selector) // The API server has merged matchLabelKeys into it.
		t.identity = fmt.Sprint(namespaces, t.selector.String(), spread != nil)
	}
	return t
}

func (t *term) matches(p *Pod) bool {
	return slices.Contains(t.namespaces, p.Namespace) && (t.spread == nil || p.DeletionTimestamp == nil) && t.selector.Matches(labels.Set(p.Labels))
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
func (p *Pod) Request(name corev1.ResourceName) int64 {
	for _, r := range p.requests {
		if r.name == name {
			return r.amount
		}
	}
	return 0
}

// HasPreferences reports whether the pod has soft scheduling constraints.
func (p *Pod) HasPreferences() bool {
	return p.preferredNode != nil || len(p.preferred.affinity)+len(p.preferred.antiAffinity)+len(p.preferred.spread) > 0
}

func amountOf(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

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
	p := s.newPod(pod)
	s.addVolumes(p)
	return p
}

func (s *State) newPod(pod *corev1.Pod) *Pod {
	p := &Pod{Pod: pod, Daemon: IsDaemon(pod), nodeAffinity: nodeaffinity.GetRequiredNodeAffinity(pod)}
	requests := resourcehelpers.PodRequests(pod, resourcehelpers.PodResourcesOptions{})
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		if amount := amountOf(name, requests[name]); amount > 0 {
			p.requests = append(p.requests, request{name, amount, "Insufficient " + string(name)})
		}
	}
	p.requests = append(p.requests, request{corev1.ResourcePods, 1, "Too many pods"})
	for i := range pod.Spec.Containers {
		for _, port := range pod.Spec.Containers[i].Ports {
			if port.HostPort != 0 {
				p.ports = append(p.ports, port)
			}
		}
	}
	for i := range pod.Spec.TopologySpreadConstraints {
		c, to := &pod.Spec.TopologySpreadConstraints[i], &p.spread
		if c.WhenUnsatisfiable == corev1.ScheduleAnyway {
			to = &p.preferred.spread
		}
		*to = append(*to, newTerm(c.TopologyKey, []string{pod.Namespace}, c.LabelSelector, c))
	}
	if pod.Spec.Affinity != nil {
		s.addAffinity(p, pod.Spec.Affinity)
	}
	if len(pod.Spec.ResourceClaims) > 0 {
		p.impossible = "autoscaling for resource claims is not simulated"
	}
	return p
}

func (s *State) addAffinity(p *Pod, all *corev1.Affinity) {
	if a := all.PodAffinity; a != nil {
		p.affinity, p.preferred.affinity = s.affinityTerms(p, a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if a := all.PodAntiAffinity; a != nil {
		p.antiAffinity, p.preferred.antiAffinity = s.affinityTerms(p, a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if a := all.NodeAffinity; a != nil && len(a.PreferredDuringSchedulingIgnoredDuringExecution) > 0 {
		heaviest := slices.MaxFunc(a.PreferredDuringSchedulingIgnoredDuringExecution, func(a, b corev1.PreferredSchedulingTerm) int { return cmp.Compare(a.Weight, b.Weight) })
		p.preferredNode = anyOf(heaviest.Preference)
	}
}

func anyOf(choices ...corev1.NodeSelectorTerm) *nodeaffinity.LazyErrorNodeSelector {
	return nodeaffinity.NewLazyErrorNodeSelector(&corev1.NodeSelector{NodeSelectorTerms: choices})
}

func (s *State) affinityTerms(p *Pod, hard []corev1.PodAffinityTerm, soft []corev1.WeightedPodAffinityTerm) (required, preferred []*term) {
	for i := range hard {
		required = append(required, s.affinityTerm(p, &hard[i]))
	}
	for i := range soft {
		preferred = append(preferred, s.affinityTerm(p, &soft[i].PodAffinityTerm))
	}
	return required, preferred
}

func (s *State) affinityTerm(p *Pod, t *corev1.PodAffinityTerm) *term {
	namespaces := slices.Clone(t.Namespaces)
	if t.NamespaceSelector != nil {
		for _, o := range s.namespaces.List("", api.Selector(t.NamespaceSelector)) {
			namespaces = append(namespaces, o.GetName())
		}
	} else if len(namespaces) == 0 {
		namespaces = []string{p.Namespace}
	}
	return newTerm(t.TopologyKey, namespaces, t.LabelSelector, nil)
}

// addVolumes restricts a pod to the nodes that can reach its volumes, or for which they can be provisioned.
func (s *State) addVolumes(p *Pod) {
	for i := range p.Spec.Volumes {
		name, _ := api.ClaimOf(p.Pod, &p.Spec.Volumes[i])
		if name == "" {
			continue
		}
		o, ok := s.claims.Get(p.Namespace, name)
		if !ok {
			p.impossible = fmt.Sprintf("persistentvolumeclaim %q not found", name)
			return
		}
		claim := o.(*corev1.PersistentVolumeClaim)
		if o, bound := s.volumes.Get("", claim.Spec.VolumeName); !bound {
			s.addUnboundClaim(p, claim)
		} else if a := o.(*corev1.PersistentVolume).Spec.NodeAffinity; a != nil && a.Required != nil {
			p.volumes = append(p.volumes, anyOf(a.Required.NodeSelectorTerms...))
		}
	}
}

func (s *State) addUnboundClaim(p *Pod, claim *corev1.PersistentVolumeClaim) {
	o, _ := s.classes.Get("", api.Deref(claim.Spec.StorageClassName, ""))
	switch class, _ := o.(*storagev1.StorageClass); {
	case class == nil || api.Deref(class.VolumeBindingMode, "") != storagev1.VolumeBindingWaitForFirstConsumer:
		p.impossible = "pod has unbound immediate PersistentVolumeClaims"
	case class.Provisioner == "kubernetes.io/no-provisioner":
		s.addAvailableVolumes(p, claim)
	case len(class.AllowedTopologies) > 0:
		choices := make([]corev1.NodeSelectorTerm, len(class.AllowedTopologies))
		for i, allowed := range class.AllowedTopologies {
			for _, e := range allowed.MatchLabelExpressions {
				choices[i].MatchExpressions = append(choices[i].MatchExpressions, corev1.NodeSelectorRequirement{Key: e.Key, Operator: corev1.NodeSelectorOpIn, Values: e.Values})
			}
		}
		p.volumes = append(p.volumes, anyOf(choices...))
	}
}
