package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// maxNamedChecks is how many of the checks that paused are named in a note.
const maxNamedChecks = 3

func (h *Hunt) countPauses(r *trials.Result) {
	for check, share := range r.Paused { //sim:unordered each check has a sum of its own
		h.paused[check] += addend(share * (r.Simulated - r.Boot))
	}
}

// pauseNotes says for how much of the trials' time the checks judged.
func (h *Hunt) pauseNotes() []reports.Note {
	if len(h.paused) == 0 || h.Simulated <= 0 {
		return nil
	}
	percent := func(check reports.Guarantee) float64 { return math.Floor(1000*(1-h.paused[check]/h.Simulated)) / 10 }
	checks := slices.SortedFunc(maps.Keys(h.paused), func(a, b reports.Guarantee) int {
		return cmp.Or(cmp.Compare(percent(a), percent(b)), cmp.Compare(a, b))
	})
	var lowest []string
	for _, check := range checks[:min(len(checks), maxNamedChecks)] {
		lowest = append(lowest, fmt.Sprintf("%s %.1f %%", check, percent(check)))
	}
	return []reports.Note{findings.Skipped(reports.CodeChecksPaused, "trials",
		"%s paused while faults made exceptions to their guarantees; the lowest shares of the runs' time in which they judged: %s",
		units.Count(len(checks), "check"), strings.Join(lowest, ", "))}
}
