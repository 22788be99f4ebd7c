package autoscaler

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
)

// Fit decides on which nodes a pod fits. It is valid until the snapshot changes.
type Fit struct {
	pod *Pod
	fit nodefit.Fit
}

// Fit prepares the placement of a pod. With preferences, its soft constraints are treated as hard ones.
func (s *Snapshot) Fit(p *Pod, preferences bool) *Fit {
	options := nodefit.Options{Preferences: preferences, Possible: staying(s.Possible)}
	return &Fit{p, *nodefit.NewFit(p.constraints(), staying(s.Nodes), options)}
}

// staying yields the nodes that are not leaving.
func staying(nodes []*Node) iter.Seq[nodefit.Node] {
	return func(yield func(nodefit.Node) bool) {
		for _, n := range nodes {
			if !n.Leaving && !yield(n.loaded()) {
				return
			}
		}
	}
}

// Obstacle returns why the pod does not fit on a node, in the scheduler's words, or "". The node need not be in the snapshot.
// A cordon is no obstacle, because each autoscaler has its own rules for that.
func (f *Fit) Obstacle(n *Node) string {
	first := f.fit.First(n.loaded())
	switch {
	case len(f.pod.Spec.ResourceClaims) > 0 && first.Rule != nodefit.Resources && first.Rule != nodefit.Claim:
		return "autoscaling for resource claims is not simulated"
	case first.Rule == nodefit.Cordon:
		return ""
	}
	return first.Text
}

// Crowding returns how many pods the pod's topology spread constraints count in a node's domains.
func (f *Fit) Crowding(n *Node) (pods int) { return f.fit.Crowding(n.Node) }

// SameDomains reports whether two nodes are in the same domain for each of the pod's topology constraints.
func (f *Fit) SameDomains(a, b *Node) bool { return f.fit.SameDomains(a.Node, b.Node) }

// Summarize counts equal reasons, as in "2 Insufficient cpu, 1 Too many pods".
func Summarize(reasons []string) string {
	counts := map[string]int{}
	for _, reason := range reasons {
		counts[reason]++
	}
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[reason], reason))
	}
	return strings.Join(parts, ", ")
}
