package drill

import (
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// view explains missing replicas by the causes that the run has traced at one moment.
type view struct {
	tracker   *tracker
	unsettled func() []reports.Finding
	nodes     func() nodefit.Nodes
	tied      []TiedVolume
}

func (a *attempt) view() view {
	store := a.cluster.Store()
	nodes := func() nodefit.Nodes {
		pods := api.Items[*corev1.Pod](store.List(api.Pods, "", nil))
		return nodefit.NewNodes(store, api.Items[*corev1.Node](store.List(api.Nodes, "", nil)), pods)
	}
	return view{a.tracker, sync.OnceValue(a.run.Unsettled), sync.OnceValue(nodes), a.drill.cluster.TiedVolumes}
}

// explain sets the reason and the obstacle of a hit, and returns its pods without a node.
func (v view) explain(h *hit) unplaced {
	store := v.tracker.cluster.Store()
	w := v.tracker.inventory.workloads[h.Workload]
	pods := v.tracker.podsOf(h.Workload)
	h.explain(v.unsettled(), store, w, pods)
	waiting := findUnplaced(store, v.nodes, pods)
	switch h.Recorded {
	case "", reports.CauseNode, reports.CauseScheduling: // A lost node says why a pod is gone, but not why its replacement waits.
		v.blameScheduling(h, waiting)
	}
	if w.pinnedBy() == "nodeName" && !isReadyNode(store, api.PodSpecOf(w.object).NodeName) { // No scheduler sees such pods.
		h.Cause.NoNode = true
	}
	return waiting
}

// blameScheduling makes the scheduler's refusal of a pod the cause of a hit, if there is such a pod.
func (v view) blameScheduling(h *hit, waiting unplaced) {
	if waiting.refused == nil {
		return
	}
	if f := findingAbout(v.unsettled(), refs.Of(waiting.refused)); f != nil && h.Recorded != reports.CauseScheduling {
		h.Reason = firstSentence(strings.TrimSuffix(f.Message, "."))
	}
	h.Recorded = reports.CauseScheduling
	h.Cause = waiting.obstacle
	// A new node would reach the volumes of its zone, but not those of a lost machine.
	local := slices.ContainsFunc(v.tied, func(volume TiedVolume) bool { return volume.Claim == h.Cause.Claim && volume.Node != "" })
	if scaler := v.tracker.inventory.autoscaler; scaler != nil && !local && !scaler.isPassive() && scaler.serving(v.tracker.record) == 0 {
		h.Cause.Autoscaler = scaler.Name
	}
}

// findingAbout returns the first finding about an object, or nil.
func findingAbout(all []reports.Finding, ref reports.Ref) *reports.Finding {
	for i := range all {
		if slices.Contains(all[i].Objects, ref) {
			return &all[i]
		}
	}
	return nil
}

func isReadyNode(store *cluster.Store, name string) bool {
	n, exists := store.Get(api.Nodes, name)
	return exists && api.IsNodeReady(n.(*corev1.Node))
}
