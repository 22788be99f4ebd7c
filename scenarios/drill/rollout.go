package drill

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// rollOut restarts the workloads one after another, and removes them from a.restarts. It returns early if the cluster is no longer as it was.
func (a *attempt) rollOut(ctx context.Context) error {
	for len(a.restarts) > 0 {
		i := a.restarts[0]
		w := a.drill.inventory.workloads[i]
		a.restarts = a.restarts[1:]
		a.tracker.begin()
		a.meter.Begin()
		target := fmt.Sprintf("%s/%s -n %s", strings.ToLower(w.ref.Kind), w.ref.Name, w.ref.Namespace)
		if _, err := a.run.Kubectl(ctx, a.restartCommand(w, target)); err != nil {
			return fmt.Errorf("restart %s: %w", w.Name, err)
		}
		finished := func() bool {
			return a.hasRolledOut(i) && len(a.tracker.replicasOf(i)) == w.serving(a.tracker.record)
		}
		wait, err := a.await(ctx, 0, func() bool {
			return a.tracker.hasRecovered() && finished()
		})
		if err != nil {
			return err
		}
		if err := a.letClientsCatchUp(ctx); err != nil {
			return err
		}
		a.noteUnmovedVolume(w, i)
		hits := a.hits(w.Name, wait, map[int]bool{i: true})
		a.result.Hits = append(a.result.Hits, hits...)
		if slices.ContainsFunc(hits, func(h hit) bool { return !h.Recovered && h.Workload != i }) {
			return nil
		}
		if finished() || len(a.restarts) == 0 {
			continue
		}
		if a.updated == w { // kubectl cannot undo it.
			return nil
		}
		if _, err := a.run.Kubectl(ctx, "rollout undo "+target); err != nil {
			return context.Cause(ctx) // The next run begins with the cluster as it was.
		}
		if _, err := a.await(ctx, undoReach, finished); err != nil || !finished() {
			return err
		}
	}
	return nil
}

// updateMark is the value of the annotation by which a drill updates a Rollout.
const updateMark = "drill"

// restartCommand returns the arguments of kubectl that replace the pods of a workload, and notes what a Rollout's update assumes.
func (a *attempt) restartCommand(w *Workload, target string) string {
	if !api.IsRollout(api.ResourceOf(w.object)) {
		return "rollout restart " + target
	}
	a.updated = w
	for _, text := range rollouts.Assumptions(w.object) {
		a.result.Notes = append(a.result.Notes, reports.Note{Kind: reports.Assumed, Code: "rollout-assumed", Subject: text, Objects: []reports.Ref{w.ref}, Message: text})
	}
	return rollouts.UpdateCommand(w.object, updateMark)
}

// hasRolledOut reports whether a workload's own status says that all its pods are updated and available.
func (a *attempt) hasRolledOut(i int) bool {
	w := a.drill.inventory.workloads[i]
	if a.updated == w { // The update of a workloadRef is no new generation.
		_, o, exists := refs.Get(a.cluster.Store(), w.ref)
		if exists && rollouts.View(o).Status.CurrentPodHash == rollouts.View(w.object).Status.CurrentPodHash {
			return false
		}
	}
	return w.isReady(a.cluster.Store())
}

// noteUnmovedVolume warns of a roll-out that has finished only because the new pod came to the node of the old one. On the nodes of
// the default cluster, the new pod has been offered another node if that could have blocked it.
func (a *attempt) noteUnmovedVolume(w *Workload, i int) {
	if a.drill.scenario.DefaultNodes && canGetSecondNode(a.cluster, w.pods[0]) {
		return
	}
	if w.singleNode != "" && a.hasRolledOut(i) && a.tracker.standings[i].lowest > 0 && api.ResourceOf(w.object) == api.Deployments {
		const text = "the roll-out of %s finished because the new pod came to the node of the old one; " +
			"no other node can use its volume %s at the same time; " + sheet.NotTried + ": use the strategy Recreate"
		a.result.Notes = append(a.result.Notes, reports.Note{
			Kind: reports.Remark, Code: codeSameNode, Subject: w.Name, Objects: []reports.Ref{w.ref},
			Message: fmt.Sprintf(text, w.Name, w.singleNode),
		})
	}
}
