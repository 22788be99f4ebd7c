package drill

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// The trials of a drill depend on where its first run has put the pods, and so on the build. The merge of another build's parts
// therefore takes from each result which trial it is of.

// misfit is the error for results that cannot be assigned to the workloads and nodes of this build's first run.
func (d *drill) misfit() error {
	return fmt.Errorf("the parts have other workloads or nodes than this build finds: merge them with the build that wrote them (%s)", d.options.Batch.Split.Build())
}

// takeParts is try for the parts of another build.
func (d *drill) takeParts(planned []trial) error {
	o := &d.options.Batch
	results, err := batch.Listed[trialResult](o.Split, o.Name)
	if err == nil && slices.ContainsFunc(results, func(r trialResult) bool { return !areOf(r.Outcomes, d.result.Workloads) }) {
		err = d.misfit()
	}
	if err != nil {
		d.stopped(len(planned))
		return err
	}
	d.result.Notes = append(d.result.Notes, o.Split.BuildNotes()...)
	tried := map[string]bool{}
	for i, r := range results {
		t := trial{kind: "unknown", target: fmt.Sprintf("run %d of the parts", i+1)}
		if len(r.Outcomes) > 0 {
			t.kind, t.target = r.Outcomes[0].Trial, r.Outcomes[0].Target
		}
		tried[t.kind] = true
		d.count(&t, &r)
	}
	for _, t := range planned {
		if !tried[t.kind] {
			tried[t.kind] = true
			d.result.leaveOut(t.kind, notInParts)
		}
	}
	return nil
}

const notInParts = "the parts have no outcome of it"

// areOf reports whether the indices in a trial's outcomes can be those of a list of workloads. Only roll-outs also name their workload.
func areOf(outcomes []trialOutcome, workloads []*Workload) bool {
	named := map[string]bool{}
	for _, o := range outcomes {
		if o.Workload < 0 || o.Workload >= len(workloads) {
			return false
		}
		named[workloads[o.Workload].Name] = true
	}
	return !slices.ContainsFunc(outcomes, func(o trialOutcome) bool { return o.Trial == rollOut && !named[o.Target] })
}

// takeParts is try for the parts of another build.
func (d *clusterDrill) takeParts(before *clusterDrill) error {
	o := &d.options.Batch
	results, err := batch.Listed[clusterResult](o.Split, o.Name)
	if err == nil && before != nil {
		results = before.takeOwn(results)
	}
	if err == nil && (len(d.takeOwn(results)) > 0 || d.result.Trials == 0) {
		err = d.misfit()
	}
	if err != nil {
		d.stopped(len(d.plan))
	}
	d.result.Notes = append(d.result.Notes, o.Split.BuildNotes()...)
	return err
}

// takeOwn counts the first results, as far as they are of this drill, and returns the others. The losses of nodes come first. Only
// they depend on where pods are, because one node stands for all that have the same pods.
func (d *clusterDrill) takeOwn(results []clusterResult) []clusterResult {
	isNodeLoss := func(t clusterTrial) bool { return t.Kind == NodeLoss }
	others := slices.DeleteFunc(slices.Clone(d.plan), isNodeLoss)
	planned, lost := d.plan[:len(d.plan)-len(others)], []clusterTrial{}
	for i, r := range results {
		t := d.newTrial(nodeLoss, "unknown", nil)
		if len(r.Lost) == 1 && slices.ContainsFunc(d.result.Cluster.Nodes, func(n Node) bool { return n.Name == r.Lost[0] }) {
			t = d.newTrial(nodeLoss, r.Lost[0], r.Lost)
		}
		again := slices.ContainsFunc(lost, func(earlier clusterTrial) bool { return earlier.Target == t.Target }) // A zone or pool of one node.
		if r.Aborted && i >= len(planned) || !r.Aborted && (len(planned) == 0 || t.Lost == nil || again || !t.fits(&r)) {
			break
		}
		lost = append(lost, t)
	}
	if !slices.EqualFunc(planned, lost, func(a, b clusterTrial) bool { return a.Target == b.Target }) {
		d.plan = append(lost, others...)
	}
	for i := range d.plan {
		if t := &d.plan[i]; len(results) > 0 && t.fits(&results[0]) {
			d.count(t, &results[0])
			results = results[1:]
		} else {
			d.result.leaveOut(t.Name+" ("+t.Target+")", notInParts)
		}
	}
	return results
}

// fits reports whether a result can be that of the trial.
func (t *clusterTrial) fits(r *clusterResult) bool {
	var outcomes []trialOutcome
	for _, h := range r.Hits {
		if h.Trial != t.Name || t.Kind != RollOut && h.Target != t.Target {
			return false
		}
		outcomes = append(outcomes, h.trialOutcome)
	}
	switch {
	case !areOf(outcomes, t.drill.inventory.workloads):
		return false
	case r.Aborted:
		return true
	case t.Kind == PoolUpgrade:
		return r.Upgrade != nil && r.Upgrade.Pool == t.Target
	}
	return r.Upgrade == nil && slices.Equal(r.Lost, t.Lost)
}
