package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

const codeClusterIdle reports.Code = "cluster-idle"

// nearlyIdle is a percentage of capacity.
const nearlyIdle = 5

// idleNotes warns if the times of jobs decide, and no job waited in any run or the cluster was hardly used.
// A whole cluster takes a moment even to place a job that fits.
func (d prose) idleNotes(scenario string) []reports.Note {
	decides := func(part string) bool { return strings.Contains(d.Deciding(scenario).Name, part) }
	if !slices.ContainsFunc([]string{"waiting_seconds", "pending_seconds", "completion_seconds", "bounded_slowdown"}, decides) {
		return nil
	}
	if len(jobsView{prose: d, scenario: scenario}.losses()) > 0 { // Jobs can differ in those without waiting.
		return nil
	}
	values := func(metric string) (all []float64) {
		for _, s := range d.candidates() {
			all = append(all, d.values(scenario, s, metric, nil)...)
		}
		return all
	}
	var uses, facts []string
	most := 0.0
	for _, resource := range []string{"GPU", "CPU"} {
		if use := values(strings.ToLower(resource) + "_use"); len(use) > 0 && slices.Max(use) > 0 {
			uses, most = append(uses, fmt.Sprintf("%.1f %% of its %s time", slices.Max(use), resource)), max(most, slices.Max(use))
		}
	}
	if waits := values("waiting_seconds_max"); len(waits) > 0 && slices.Max(waits) < 1 {
		facts = append(facts, "no job waited as long as a second")
	}
	used := ", with at most " + strings.Join(uses, " and ") + " used until the last job ended"
	switch {
	case most > 0 && most < nearlyIdle:
		facts = append(facts, "the cluster was nearly idle"+used)
	case len(facts) == 0:
		return nil
	case most > 0:
		facts = append(facts, "the cluster always had room"+used)
	}
	return []reports.Note{{Kind: reports.Remark, Code: codeClusterIdle, Message: strings.Join(facts, ": ") + "; compare on fewer nodes (for a trace: --cluster FILE)"}}
}
