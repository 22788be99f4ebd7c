package hunt

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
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

// programNotes names the real programs of the control plane, and says how many encounters were tried.
func (h *Hunt) programNotes() (notes []reports.Note) {
	g := h.ground
	for i := range g.Programs {
		notes = append(notes, g.Programs[i].Note())
	}
	if first, _ := g.EncounterAt(1); first == nil {
		return notes
	}
	if g.OfPrograms != nil {
		notes = append(notes, h.noteOfManagersEnd())
	}
	total, tried, seeds := len(slices.Concat(g.Encounters...)), 0, uint64(0)
	for seen := 0; seen < total; {
		seeds++
		if e, round := g.EncounterAt(seeds); e != nil && round == 0 {
			if seen++; h.known[trials.ID{Seed: seeds}] {
				tried++
			}
		}
	}
	text := fmt.Sprintf("tried %d of %d pairs of a change and a fault of the real programs", tried, total)
	if tried < total {
		return append(notes, findings.Skipped("aimed-faults", "control plane", "%s; --seeds 1-%d tries all", text, seeds))
	}
	return append(notes, reports.Note{Kind: reports.Remark, Code: "aimed-faults", Subject: "control plane", Message: text})
}

// noteOfManagersEnd says how often the end state was compared.
func (h *Hunt) noteOfManagersEnd() reports.Note {
	end := h.ground.OfPrograms
	if end.Reference == nil {
		return findings.Skipped("end-state-unchecked", "", "not checked: the end state, because %s", end.NoReference)
	}
	objects, _ := end.Reference.Extent()
	const text = "the end state of %s was compared with that without faults in %d of %d runs"
	message := fmt.Sprintf(text, units.Count(objects, "object"), h.compared, h.Tried)
	return reports.Note{Kind: reports.Remark, Code: "end-state-compared", Message: message}
}
