package drill

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Whether a roll-out finishes can depend on the number of nodes, which the default cluster only guesses. If the old version has the same
// rules, the user's cluster is taken to suit them, and a change does not fail for them.

// surveyLikeOld is survey, but first tries the nodes that the old version has needed. They stay if the change needs no others.
func (d *drill) surveyLikeOld(ctx context.Context) error {
	old := d.options.change.drillBefore()
	if !d.hasOldVersion() || d.options.Full || old.enlarged == 0 && !old.secondNodes {
		return d.survey(ctx)
	}
	usual, err := newDrill(d.scenario, d.options)
	if err != nil {
		return err
	}
	d.enlarged, d.secondNodes = old.enlarged, old.secondNodes
	if err := d.survey(ctx); err != nil {
		return err
	}
	if d.baseline == nil || !d.baseline.neutral {
		*d = *usual
		return d.survey(ctx)
	}
	if n := findNote(old.result.Notes, &reports.Note{Code: codeEnlarged}); n != nil {
		d.result.Notes = append(d.result.Notes, *n)
	}
	return nil
}

// nodesForSurge returns how many nodes the default cluster needs so that a change can replace pods that each need a node. The old
// version runs with the same rules, so the user's cluster has them. It is 0 if no such pod waits.
func (d *drill) nodesForSurge(c *cluster.Cluster, first *reports.Report) (nodes int) {
	if !d.hasOldVersion() || !lacksRoom(first) {
		return 0
	}
	today := c.Topology().NodePools[0].Count
	for _, w := range health.Of(c).Replicated() {
		old := d.options.Baseline.inventory.find(w.Ref)
		waits := slices.ContainsFunc(w.Replicas, func(p *health.Replica) bool { return p.Pod.Spec.NodeName == "" })
		if waits && old != nil && shapeOf(&Workload{object: w.Object, budgets: old.budgets}).placement == old.shape.placement {
			nodes = max(nodes, min((w.Desired/today+1)*today, mostNodes))
		}
	}
	return nodes
}

const needsSameNode = "its roll-out finishes only if the new pod comes to the node that has its volume"

// waitingForOwnVolumes returns the workloads with unchanged rules whose new pod has come to another node than the pod with their volume.
func (d *drill) waitingForOwnVolumes(c *cluster.Cluster) (all []reports.Ref) {
	if !d.hasOldVersion() {
		return nil
	}
	for _, w := range health.Of(c).Replicated() {
		old := d.options.Baseline.inventory.find(w.Ref)
		if old == nil || old.singleNode == "" || len(old.pods) == 0 || w.Desired > old.Replicas || !keepsOldPods(old.object) {
			continue
		}
		waits := slices.ContainsFunc(w.Replicas, func(p *health.Replica) bool {
			return p.Pod.Status.Phase == corev1.PodPending && p.Pod.Spec.NodeName != "" && p.Pod.Spec.NodeName != old.pods[0].Spec.NodeName
		})
		if waits && shapeOf(&Workload{object: w.Object, budgets: old.budgets}).rules == old.shape.rules {
			all = append(all, w.Ref)
		}
	}
	return all
}

// notYetStaying returns the old workloads that wait for their own volumes, and that Options.staying lacks.
func (d *drill) notYetStaying() (all []*Workload) {
	for _, ref := range d.awaitVolumes {
		if !slices.ContainsFunc(d.options.staying, func(w *Workload) bool { return w.ref == ref }) {
			all = append(all, d.options.Baseline.inventory.find(ref))
		}
	}
	return all
}

// noteStaying warns that a change begins roll-outs that were seen to hang, for a weakness of both versions.
func (d *drill) noteStaying(workloads []*Workload) {
	const text = "the change restarts %s, and %s; the old version has the same weakness; the strategy Recreate avoids it"
	for _, w := range workloads {
		d.result.Notes = append(d.result.Notes, reports.Note{
			Kind: reports.Skipped, Code: change.CodeSetAside, Subject: "roll-out of " + w.Name, Objects: []reports.Ref{w.ref},
			Message: fmt.Sprintf(text, w.Name, needsSameNode),
		})
	}
}

// workloadsOf returns those that the findings of a run are about.
func (d *drill) workloadsOf(run *reports.Report) (all []*Workload) {
	for _, f := range run.Findings() {
		for _, ref := range objectsAndCause(&f) {
			if w := d.inventory.find(ref); w != nil {
				all = appendNew(all, w)
			}
		}
	}
	return all
}

// waitsForOldVolumes reports whether a run with second nodes has failed only for workloads whose volumes and strategies are as before.
// The drill's own first run, without those nodes, has succeeded.
func (d *drill) waitsForOldVolumes(failed *reports.Report) bool {
	stuck := d.workloadsOf(failed)
	return d.hasOldVersion() && len(stuck) > 0 && !slices.ContainsFunc(stuck, func(w *Workload) bool {
		old := d.options.Baseline.inventory.find(w.ref)
		return w.singleNode == "" || old == nil || old.singleNode == "" || old.shape.rules != w.shape.rules || old.Replicas < w.Replicas
	})
}

// keepOldVolumes compares the drill with the old version on the same nodes, and notes the weakness that both have.
func (d *drill) keepOldVolumes(failed *reports.Report) {
	if c := d.options.change; c.before.withFirstNodes != nil {
		*c.before = *c.before.withFirstNodes // Its trials point to this drill.
		d.options.Baseline = c.before.finish()
		d.baseline = newBaseline(d.options.Baseline, d.inventory, true)
	}
	const text = "a roll-out of %s never finishes if its new pod comes to another node; its volume %s is for one node, so use Recreate"
	d.noteStaying(d.workloadsOf(failed))
	for _, w := range d.workloadsOf(failed) {
		d.result.Notes = append(d.result.Notes, reports.Note{
			Kind: reports.Remark, Code: codeSameNode, Subject: w.Name, Objects: []reports.Ref{w.ref}, Known: true,
			Message: fmt.Sprintf(text, w.Name, w.singleNode),
		})
	}
}
