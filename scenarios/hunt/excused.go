package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// excusedOutages sums up Result.Excused for the trials within the budget.
type excusedOutages struct {
	workloads []string
	first     trials.ID
	runs      int
}

func (h *Hunt) countExcused(t *trials.Trial, r *trials.Result) {
	if len(r.Excused) == 0 || t.Beyond != "" || t.Origin.Plan != nil &&
		h.ground.ForSeed(t.Origin.ID.Seed).ExceedsInEffect(t.Origin.Plan, t.Origin.Items, h.budget) != "" {
		return
	}
	e := &h.excused
	if e.runs++; e.runs == 1 || t.Origin.ID.Compare(e.first) < 0 {
		e.first = t.Origin.ID
	}
	e.workloads = slices.Compact(slices.Sorted(slices.Values(slices.Concat(e.workloads, r.Excused))))
}

func (e *excusedOutages) notes() []reports.Note {
	if e.runs == 0 {
		return nil
	}
	const mostNamed = 3
	names := strings.Join(e.workloads[:min(len(e.workloads), mostNamed)], ", ")
	if more := len(e.workloads) - mostNamed; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return []reports.Note{findings.Skipped(judges.CodeExcused, "", "in %s, as with seed %d, %s %s", units.Count(e.runs, "run"),
		e.first.Seed, names, judges.Excuse)}
}
