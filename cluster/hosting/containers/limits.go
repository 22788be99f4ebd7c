package containers

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ControllerLimits says where the containers of a real controller differed from real ones in a way that may matter.
type ControllerLimits struct {
	// Controller is the image as it is registered.
	Controller string
	// Outside lists addresses outside of the simulation that it has tried to reach.
	Outside []string
	// Shared lists the mounts whose files another built program has had at the same time. Neither sees what the other writes.
	Shared []string
	// Unowned lists the mounts of claims that a real container may be unable to write, because it is not root and has no fsGroup.
	Unowned []string
	// Unset lists variables whose source is not simulated.
	Unset []string
	// Policies lists the NetworkPolicies for the egress of its pods, which do not apply to its connection to the API.
	Policies []string
	// MemoryLimits lists the limits under which it has run while the scenario does not say how much memory it uses.
	MemoryLimits []string
	// MissedStep says that the clock of its node has jumped, and its own has not.
	MissedStep bool
	// Probes names the probes that a built program does not answer itself.
	Probes []string
	// OtherPorts lists the ports at which a built program has got requests, and speaks another protocol than HTTP.
	OtherPorts []string
	// Unanswered lists its first calls to pods for which the scenario has no answer.
	Unanswered []UnansweredCall
	// Unreached lists the addresses in the cluster at which all its calls have failed, each with the last error.
	Unreached []string
}

// ControllerLimits returns the limits that each real controller has met.
func (run *Runner) ControllerLimits() (all []ControllerLimits) {
	for _, image := range run.images {
		l := ControllerLimits{Controller: image, Unanswered: run.unanswered[image], Unreached: run.outcomes[image].unreached()}
		union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(append(a, b...)))) }
		for _, k := range run.starts {
			state := k.last
			if k.gate != nil {
				state = k.gate.State()
			}
			if k.Controller == image {
				l.Outside, l.Unset = union(l.Outside, state.Outside), union(l.Unset, k.unset)
				l.Policies, l.MissedStep = union(l.Policies, run.egressPolicies(k.pod)), l.MissedStep || state.MissedStep
				l.Shared = union(l.Shared, k.disks.sharedPaths())
				l.Unowned = union(l.Unowned, unownedMounts(k.pod, k.container))
				l.Probes = union(l.Probes, assumedProbes(k.container))
				l.OtherPorts = union(l.OtherPorts, k.otherPorts)
				l.MemoryLimits = union(l.MemoryLimits, k.unjudgedMemoryLimit())
			}
		}
		all = append(all, l)
	}
	return all
}

func (k *realController) unjudgedMemoryLimit() []string {
	if image, _ := k.cluster.Catalogue.Lookup(k.container.Image); len(image.Memory) == 0 && !k.memoryLimit().IsZero() {
		return []string{k.memoryLimit().String()}
	}
	return nil
}

func unownedMounts(pod *corev1.Pod, c *corev1.Container) (paths []string) {
	shared, own := api.Deref(pod.Spec.SecurityContext, corev1.PodSecurityContext{}), api.Deref(c.SecurityContext, corev1.SecurityContext{})
	isRoot := api.Deref(cmp.Or(own.RunAsUser, shared.RunAsUser), 0) == 0 && !api.Deref(cmp.Or(own.RunAsNonRoot, shared.RunAsNonRoot), false)
	if isRoot || shared.FSGroup != nil {
		return nil
	}
	for _, m := range c.VolumeMounts {
		isClaim := func(v corev1.Volume) bool {
			return v.Name == m.Name && (v.PersistentVolumeClaim != nil || v.Ephemeral != nil)
		}
		if !m.ReadOnly && slices.ContainsFunc(pod.Spec.Volumes, isClaim) {
			paths = append(paths, m.MountPath)
		}
	}
	return paths
}

func (run *Runner) egressPolicies(pod *corev1.Pod) (keys []string) {
	for _, p := range api.Items[*networkingv1.NetworkPolicy](run.cluster.Store.List(api.NetworkPolicies, pod.Namespace, nil)) {
		selector, err := metav1.LabelSelectorAsSelector(&p.Spec.PodSelector)
		if err == nil && selector.Matches(labels.Set(pod.Labels)) && slices.Contains(p.Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			keys = append(keys, api.KeyOf(p))
		}
	}
	return keys
}
