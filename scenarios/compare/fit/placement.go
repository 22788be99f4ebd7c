package fit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
)

// placement says which pods are on which node. The keys are the names of the nodes.
type placement struct {
	nodes map[string]*corev1.Node
	pods  map[string][]*resident
	// all has the same pods in one list.
	all []*resident
}

func allPods(store *cluster.Store) []*corev1.Pod {
	return api.Items[*corev1.Pod](store.List(api.Pods, "", nil))
}

func placementOf(store *cluster.Store, pods []*corev1.Pod, u usage) *placement {
	p := &placement{nodes: map[string]*corev1.Node{}, pods: map[string][]*resident{}}
	for _, n := range api.Items[*corev1.Node](store.List(api.Nodes, "", nil)) {
		p.nodes[n.Name] = n
	}
	for _, pod := range pods {
		if n := p.nodes[pod.Spec.NodeName]; n != nil && api.IsPodActive(pod) {
			r := newResident(pod, n, store)
			p.all, p.pods[n.Name] = append(p.all, r), append(p.pods[n.Name], r)
		}
	}
	u.apply(p.all)
	return p
}

// overloads returns those of the nodes at rest, where each pod keeps at least its requests.
func (p *placement) overloads() (all []overload) {
	for _, name := range api.SortedKeys(p.nodes) {
		all = append(all, overloadsOf(p.nodes[name], p.pods[name], needOf)...)
	}
	return all
}

// overloadsAfter returns those of the remaining nodes after a loss. Until the repair, pods may use what others request and leave idle.
func (p *placement) overloadsAfter(t *drill.Trial) (all []overload) {
	pods := maps.Clone(p.pods)
	for _, v := range t.Victims {
		own := slices.DeleteFunc(slices.Clone(p.all), func(r *resident) bool { return inDrill(r.workload) != v.Workload })
		for _, move := range v.Moves {
			if len(own) > 0 { // A generated name may differ between runs. Another pod of the workload then stands for it.
				r := own[max(0, slices.IndexFunc(own, func(r *resident) bool { return r.Name == move.Pod }))]
				pods[move.From] = slices.DeleteFunc(slices.Clone(pods[move.From]), func(other *resident) bool { return other == r })
				pods[move.To] = api.Append(pods[move.To], r)
			}
		}
	}
	for _, name := range api.SortedKeys(p.nodes) {
		if !slices.Contains(t.Lost, name) {
			all = append(all, overloadsOf(p.nodes[name], pods[name], usedBy)...)
		}
	}
	return all
}

// spread is the number of a workload's replicas, and the most that one loss takes.
type spread struct{ replicas, together int }

func (s spread) lowest() int { return s.replicas - s.together }

// spreads returns how the ready replicas of each workload are spread for the loss of a node or of a zone.
func (p *placement) spreads(loss drill.TrialKind) map[string]spread {
	all, counts := map[string]spread{}, map[[2]string]int{}
	for _, r := range p.all {
		if r.staysWithNode() || r.isOfJob() || !api.IsPodReady(r.Pod) {
			continue
		}
		key := [2]string{r.workload, r.node.Name}
		if loss == drill.ZoneLoss {
			key[1] = twin.Zone(r.node)
		}
		if key[1] != "" {
			counts[key]++
		}
		all[r.workload] = spread{all[r.workload].replicas + 1, max(all[r.workload].together, counts[key])}
	}
	return all
}
