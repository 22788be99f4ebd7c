package drill

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// The trials of a drill depend on where its first run has put the pods, and so on the build. The merge of another build's parts
// therefore takes from each result which trial it is of.

// misfit is the error for results that cannot be assigned to the workloads and nodes of this build's first run.
func (d *drill) misfit() error {
	return fmt.Errorf("the parts have other workloads or nodes than this build finds: merge them with the build that wrote them (%s)", d.options.Batch.Split.Build())
}

const notInParts = "the parts have no outcome of it"

// areOf reports whether the indices in a trial's outcomes can be those of a list of workloads. Only roll-outs also name their workload.
func areOf(outcomes []hit, workloads []*Workload) bool {
	named := map[string]bool{}
	for _, o := range outcomes {
		if o.Workload < 0 || o.Workload >= len(workloads) {
			return false
		}
		named[workloads[o.Workload].Name] = true
	}
	return !slices.ContainsFunc(outcomes, func(o hit) bool { return o.Trial == rollOut && !named[o.Target] })
}

// takeParts is try for the parts of another build.
func (d *drill) takeParts(before *drill) error {
	o := &d.options.Batch
	results, err := batch.Listed[trialResult](o.Split, o.Name)
	take := (*drill).takeNamed
	if err == nil && !slices.ContainsFunc(results, func(r trialResult) bool { return r.Of != nil }) {
		d.forgetRepairs()
		if d.isImported() {
			take = (*drill).takeOwn
		} else if !migrateOutcomes(d.inventory, results) {
			err = d.misfit()
		}
	}
	if err == nil && before != nil {
		results = take(before, results)
	}
	if err == nil && (len(take(d, results)) > 0 || d.result.Trials == 0) {
		err = d.misfit()
	}
	if err != nil {
		d.stopped(len(d.plan))
	}
	d.result.Notes = append(d.result.Notes, o.Split.BuildNotes()...)
	return err
}

// forgetRepairs replaces the assumptions of this build by those of release f030d107.
func (d *drill) forgetRepairs() {
	const text = "in the trials of these parts, lost nodes stayed down, operators replaced no pods, and no requests were sent"
	r := d.result
	r.Notes = slices.DeleteFunc(r.Notes, func(n reports.Note) bool { return n.Code == CodeDrillAssumes || n.Code == codeOperatorsAssumed })
	r.Notes, d.cluster.Assumptions = append(r.Notes, reports.Note{Kind: reports.Assumed, Code: codeOperatorsAssumed, Subject: "loss", Message: text}), []string{text}
}

// migrateOutcomes converts the results that release f030d107 wrote for manifests, and reports whether they fit. It numbered the workloads
// by kind and name.
func migrateOutcomes(inv *inventory, results []trialResult) bool {
	kinds := api.Resources()
	order := slices.DeleteFunc(slices.Clone(inv.workloads), func(w *Workload) bool { return w.finite || w.ofOperator })
	slices.SortFunc(order, func(a, b *Workload) int {
		return cmp.Or(slices.Index(kinds, api.ResourceOf(a.object))-slices.Index(kinds, api.ResourceOf(b.object)), cmp.Compare(api.KeyOf(a.object), api.KeyOf(b.object)))
	})
	for i := range results {
		r := &results[i]
		if !areOf(r.Outcomes, order) {
			return false
		}
		r.Of = &Trial{Name: "unknown", Target: fmt.Sprintf("run %d of the parts", i+1)}
		for _, h := range r.Outcomes {
			h.Workload = inv.index[order[h.Workload].Name]
			r.Of, r.Hits = &Trial{Kind: trialKinds[h.Trial], Name: h.Trial, Target: h.Target}, append(r.Hits, h)
		}
	}
	return true
}

// takeNamed counts the first results, as far as they are of this drill, and returns the others. Each result names its trial.
func (d *drill) takeNamed(results []trialResult) []trialResult {
	tried := map[TrialKind]bool{}
	for ; len(results) > 0; results = results[1:] {
		r := &results[0]
		if r.Of == nil || r.Changed != (d.options.Before != nil) || !areOf(r.Hits, d.inventory.workloads) {
			break
		}
		tried[r.Of.Kind] = true
		d.count(&trial{Trial: *r.Of, drill: d}, r)
	}
	for _, t := range d.plan {
		if !tried[t.Kind] {
			d.result.leaveOut(t.Name, notInParts)
		}
	}
	return results
}

// takeOwn is takeNamed for the results of release f030d107, which do not name their trials. The losses of nodes come first. Only
// they depend on where pods are, because one node stands for all that have the same pods.
func (d *drill) takeOwn(results []trialResult) []trialResult {
	isNodeLoss := func(t trial) bool { return t.Kind == NodeLoss }
	others := slices.DeleteFunc(slices.Clone(d.plan), isNodeLoss)
	planned, lost := d.plan[:len(d.plan)-len(others)], []trial{}
	for i, r := range results {
		t := d.newTrial(nodeLoss, "unknown", nil)
		if len(r.Lost) == 1 && slices.ContainsFunc(d.cluster.Nodes, func(n Node) bool { return n.Name == r.Lost[0] }) {
			t = d.newTrial(nodeLoss, r.Lost[0], r.Lost)
		}
		again := slices.ContainsFunc(lost, func(earlier trial) bool { return earlier.Target == t.Target }) // A zone or pool of one node.
		if r.Aborted && i >= len(planned) || !r.Aborted && (len(planned) == 0 || t.Lost == nil || again || !t.fits(&r)) {
			break
		}
		lost = append(lost, t)
	}
	if !slices.EqualFunc(planned, lost, func(a, b trial) bool { return a.Target == b.Target }) {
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
func (t *trial) fits(r *trialResult) bool {
	for _, h := range r.Hits {
		if h.Trial != t.Name || t.Kind != RollOut && h.Target != t.Target {
			return false
		}
	}
	switch {
	case !areOf(r.Hits, t.drill.inventory.workloads):
		return false
	case r.Aborted:
		return true
	case t.Kind == PoolLoss: // That release lost all nodes of a mixed pool.
		return r.Upgrade == nil && slices.Contains(r.Lost, t.Lost[0])
	case t.Kind == PoolUpgrade:
		return r.Upgrade != nil && r.Upgrade.Pool == t.Target
	}
	return r.Upgrade == nil && slices.Equal(r.Lost, t.Lost)
}
