package hunt

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// This file is about what a hunt learns and says of the real programs of the control plane.

// refuseBugsOfModels returns an error for a planted bug in a model that does not run.
func refuseBugsOfModels(bugs []string) error {
	for _, c := range foreign.Components() {
		for _, bug := range bugs {
			if foreign.RegisteredControlPlane().File(c) != "" && cluster.IsInModel(bug, c) {
				return cluster.OnlyModel("the planted bug "+bug, c)
			}
		}
	}
	return nil
}

// managerWrites has the times at which the controller manager has written each resource.
type managerWrites map[string][]time.Duration

// followManagerWrites records nothing for a model.
func followManagerWrites(run *scenarios.Execution) managerWrites {
	writes := managerWrites{api.Pods.Name: nil, api.Nodes.Name: nil}
	if cluster.ProgramOf(run.Cluster(), foreign.ControllerManager.Program()) == nil {
		return writes
	}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		if c.Author == nil || c.Author.User == nil || c.Author.User.Candidate == "" || c.Author.User.Name == "system:kube-scheduler" {
			return
		}
		for i := range c.Changes {
			change := &c.Changes[i]
			if r := change.Resource; !change.IsRoutine() && !r.Custom && r != api.ServiceAccounts && r != api.ConfigMaps { // Of namespaces.
				writes[r.Name] = append(writes[r.Name], run.Now())
			}
		}
	})
	return writes
}

// during reports whether a resource was written in a span of time.
func (all managerWrites) during(resource string, when span) bool {
	return slices.ContainsFunc(all[resource], func(at time.Duration) bool { return at > 0 && when.from <= at && at < when.to })
}

// surveyManager finds the end state that a real controller manager must reach after an encounter.
func (g *Ground) surveyManager(ctx context.Context, run *scenarios.Execution, report *reports.Report, watch func(*sim.Simulation)) error {
	if first, _ := g.encounterAt(1); first == nil || !slices.Contains(g.replaced, foreign.ControllerManager) {
		return nil
	}
	g.ofPrograms, g.commands = &endStates{}, commandsOf(g.scenario, report, nil)
	state, _ := run.EndState()
	err := g.findReference(ctx, report.Seed, state, g.ofPrograms, watch)
	g.ofPrograms.deletions = nil // Controllers remove the surplus that a lost answer has caused.
	if r := g.ofPrograms.reference; r != nil {
		// A controller that is behind skips revisions. The number of slices may vary, and a step checks their addresses.
		r.Accepted = append(slices.Clip(r.Accepted), api.ReplicaSets.Kind, api.ControllerRevisions.Kind, api.EndpointSlices.Kind)
		r.WithoutMetadata = true
	}
	return err
}

// programNotes names the real programs of the control plane, and says how many encounters were tried.
func (h *Hunt) programNotes() (notes []reports.Note) {
	g := h.ground
	for i := range g.programs {
		notes = append(notes, g.programs[i].Note())
	}
	if first, _ := g.encounterAt(1); first == nil {
		return notes
	}
	if g.ofPrograms != nil {
		notes = append(notes, h.noteOfManagersEnd())
	}
	total, tried, seeds := len(slices.Concat(g.encounters...)), 0, uint64(0)
	for seen := 0; seen < total; {
		seeds++
		if e, round := g.encounterAt(seeds); e != nil && round == 0 {
			if seen++; h.known[id{Seed: seeds}] {
				tried++
			}
		}
	}
	text := fmt.Sprintf("tried %d of %d pairs of a change and a fault of the real programs", tried, total)
	if tried < total {
		return append(notes, skipped("aimed-faults", "control plane", "%s; --seeds 1-%d tries all", text, seeds))
	}
	return append(notes, reports.Note{Kind: reports.Remark, Code: "aimed-faults", Subject: "control plane", Message: text})
}

// noteOfManagersEnd says how often the end state was compared.
func (h *Hunt) noteOfManagersEnd() reports.Note {
	end := h.ground.ofPrograms
	if end.reference == nil {
		return skipped("end-state-unchecked", "", "not checked: the end state, because %s", end.noReference)
	}
	objects, _ := end.reference.Extent()
	const text = "the end state of %s was compared with that without faults in %d of %d runs"
	message := fmt.Sprintf(text, count(objects, "object"), h.compared, h.Tried)
	return reports.Note{Kind: reports.Remark, Code: "end-state-compared", Message: message}
}

// hitsControlPlane is isOfControlPlane for this scenario. Without controllers in pods, their faults hit the real programs.
func (g *Ground) hitsControlPlane(kind string) bool {
	return isOfControlPlane(kind) || g.controllers == nil && isOfController(kind)
}
