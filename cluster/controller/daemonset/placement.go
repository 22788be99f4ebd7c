package daemonset

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
)

// placement has a DaemonSet's pods by the node that they are on or for. It is kept from one sync to the next. Pods that have ended and are
// being deleted are on no node: nothing more is to be done about them.
type placement struct {
	pods   []*corev1.Pod
	byNode map[string][]*corev1.Pod
	// ordered means that pods are in order of name. Adopted ones come last at first.
	ordered bool
}

func newPlacement(pods []*corev1.Pod) *placement {
	p := &placement{pods: pods, byNode: make(map[string][]*corev1.Pod, len(pods)), ordered: slices.IsSortedFunc(pods, byName)}
	for i, pod := range pods {
		node := nodeOf(pod)
		switch known := p.byNode[node]; {
		case node == "":
		case known == nil:
			p.byNode[node] = pods[i : i+1 : i+1] // Most nodes have one pod, which takes no slice of its own.
		default:
			p.byNode[node] = append(known, pod)
		}
	}
	return p
}

func byName(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) }

func nodeOf(pod *corev1.Pod) string {
	if api.IsPodTerminal(pod) && pod.DeletionTimestamp != nil {
		return ""
	}
	return api.TargetNode(pod)
}

// update takes over the pods that the set controls now, in order of name. If one must be released, it returns false and is invalid.
func (p *placement) update(ds *appsv1.DaemonSet, pods []*corev1.Pod) (valid bool) {
	if valid = p.ordered; !valid {
		return false
	}
	controller.EachChange(p.pods, pods, func(old, cur *corev1.Pod) {
		if old != nil {
			p.remove(old)
		}
		if cur != nil {
			p.add(cur)
			valid = valid && api.Selects(ds.Spec.Selector, cur.Labels)
		}
	})
	p.pods = pods
	return valid
}

func (p *placement) remove(pod *corev1.Pod) {
	node := nodeOf(pod)
	p.byNode[node] = slices.DeleteFunc(slices.Clone(p.byNode[node]), func(other *corev1.Pod) bool { return other == pod })
	if len(p.byNode[node]) == 0 {
		delete(p.byNode, node)
	}
}

func (p *placement) add(pod *corev1.Pod) {
	if node := nodeOf(pod); node != "" {
		at, _ := slices.BinarySearchFunc(p.byNode[node], pod, byName)
		p.byNode[node] = slices.Insert(slices.Clone(p.byNode[node]), at, pod)
	}
}
