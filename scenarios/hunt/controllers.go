package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// mostVarying is how many objects and fields a note names that differ between the runs without faults.
const mostVarying = 6

// controllerNotes says what a hunt has not tried or compared with real controllers.
func (h *Hunt) controllerNotes() (notes []reports.Note) {
	c := h.ground.Controllers
	if c == nil || c.Plain {
		return nil
	}
	tried := 0
	for n := range h.ground.Aimed {
		if h.known[trials.ID{Seed: uint64(2*n + 1)}] {
			tried++
		}
	}
	text := fmt.Sprintf("tried by themselves: %d of %d faults that aim at the controller's %s and %s", tried, len(h.ground.Aimed),
		units.Count(len(c.Writes), "write"), units.Count(len(c.Watched), "watched resource"))
	if tried < len(h.ground.Aimed) {
		notes = append(notes, findings.Skipped("aimed-faults", "", "%s; --seeds %d tries all", text, 2*len(h.ground.Aimed)))
	} else {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: "aimed-faults", Message: text})
	}
	if !c.ListsAnyVersion && !h.ground.Excludes(plans.StaleRestart) {
		why := "cannot happen to this controller: it never lists with resourceVersion=0"
		if c.LacksServer {
			why = "needs a second API server: set spec.cluster.controlPlane.apiservers"
		}
		notes = append(notes, findings.Skipped("stale-restart-impossible", "", "not tried: a restart with a stale cache, which %s", why))
	}
	return append(notes, h.endStateNotes()...)
}

func (h *Hunt) countEndState(t *trials.Trial, r *trials.Result) {
	if why := cmp.Or(t.Origin.Uncompared, r.Uncompared); why != "" {
		h.uncompared[why]++
	} else if t.EndState != nil && r.Digest != "" {
		h.compared++
	}
}

// endStateNotes says what was compared, and how often.
func (h *Hunt) endStateNotes() (notes []reports.Note) {
	c := h.ground.Controllers
	if c.Reference == nil {
		return []reports.Note{findings.Skipped("end-state-unchecked", "", "not checked: the end state, because %s", c.NoReference)}
	}
	objects, varying := c.Reference.Extent()
	notes = append(notes, reports.Note{Kind: reports.Remark, Code: "end-state-compared", Message: fmt.Sprintf(
		"the end state was compared with that without faults in %d of %d runs: %s that the controller writes, and what it deletes",
		h.compared, h.Tried, units.Count(objects, "object"))})
	notes = append(notes, findings.Skipped("end-state-masked", "",
		"not compared: messages, entries under the name of a node, and which time, UID, address, node or zone a field has; only that it has one"))
	for _, why := range slices.Sorted(maps.Keys(h.uncompared)) {
		notes = append(notes, findings.Skipped("end-state-unchecked", why, "not checked: the end state in %s, because %s",
			units.Count(h.uncompared[why], "run"), why))
	}
	if len(varying) > 0 {
		text := strings.Join(varying[:min(len(varying), mostVarying)], ", ")
		if more := len(varying) - mostVarying; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
		notes = append(notes, findings.Skipped("end-state-varies", "",
			"not compared, because they differ between runs without faults: %s", text))
	}
	for _, pair := range c.Reference.Duplicated {
		notes = append(notes, findings.Skipped("end-state-varies", pair,
			"the controller sometimes creates an object twice even without faults: %s", pair))
	}
	if accepted := h.ground.Scenario.Spec.Hunt.AcceptDifferences; len(accepted) > 0 {
		notes = append(notes, reports.Note{
			Kind: reports.Accepted, Code: reports.CodeEndStateDiffers,
			Message: "may end differently (spec.hunt.acceptDifferences): " + plans.Quoted(accepted),
		})
	}
	return notes
}

// endStateGap says what the verdict must admit about the controller's objects, or returns "".
func (h *Hunt) endStateGap() string {
	if h == nil || h.ground.Controllers == nil || h.ground.Controllers.Plain {
		return ""
	}
	switch r := h.ground.Controllers.Reference; {
	case r == nil:
		return "the controller's objects were not compared"
	case len(r.Duplicated) > 0:
		return "the controller creates duplicates even without faults"
	case len(r.VaryingKinds()) > 0:
		return "some of the controller's objects were not compared (" + strings.Join(r.VaryingKinds(), ", ") + ")"
	}
	return ""
}
