package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// harms returns the worst that the trials have done to the control plane and to workloads, whether or not that fails the drill.
// heading is that of the sheet without them.
func (r *Result) harms(heading string) (all []sheet.Harm) {
	if places := r.stopsControlPlane(); len(places) > 0 {
		text := "the loss of the " + places[0] + " stops the control plane"
		if len(places) > 1 {
			text += fmt.Sprintf(" (1 of %d such losses)", len(places))
		}
		all = append(all, sheet.Harm{Severity: sheet.ControlPlaneOutage, Text: text, Unpreventable: true})
	}
	for _, w := range r.worstOutcomes() {
		h := w.asHarm()
		h.InReason = slices.ContainsFunc(r.Causes, func(c *Cause) bool {
			return c.standsFor(w) && strings.Contains(heading, c.Effect) //wording:allow It only avoids saying the same twice.
		})
		all = append(all, h)
	}
	return all
}

// stopsControlPlane returns the nodes and zones whose loss stops the control plane, although other nodes remain.
func (r *Result) stopsControlPlane() (places []string) {
	if r.Cluster == nil {
		return nil
	}
	for _, p := range r.Cluster.SinglePoints {
		if p.ControlPlaneDown && !p.Total && p.Kind != PoolLoss {
			places = append(places, p.place())
		}
	}
	return places
}

// worstOutcomes returns the outcome with the most serious harm, and that with most lost requests among the others. It leaves out the
// second if the first lasts for so long that it costs more requests.
func (r *Result) worstOutcomes() (worst []*weakness) {
	var serious, mild *weakness
	for _, w := range r.harmfulOutcomes() {
		if w.harm.isSerious() {
			serious = worseOf(serious, w)
		} else {
			mild = worseOf(mild, w)
		}
	}
	if serious != nil {
		worst = append(worst, serious)
	}
	if mild != nil && (serious == nil || mild.extent() > serious.extent()*clients.Rate) {
		worst = append(worst, mild)
	}
	return worst
}

// worseOf returns the worse of two weaknesses, of which the first may be nil.
func worseOf(a, b *weakness) *weakness {
	if a == nil || cmp.Or(a.seriousness()-b.seriousness(), cmp.Compare(a.extent(), b.extent())) < 0 {
		return b
	}
	return a
}

// harmfulOutcomes returns the outcomes with a serious harm or lost requests. It leaves out those that no workload can avoid, and after
// a change those that are no worse than before.
func (r *Result) harmfulOutcomes() (all []*weakness) {
	for _, w := range r.Workloads {
		for i := range w.Outcomes {
			o := &w.Outcomes[i]
			found := &weakness{workload: w, outcome: o, harm: slices.MaxFunc(harmsOf(*o, w.Replicas), compareHarms)}
			if o.Blocked && found.harm == HarmBlocks {
				found.code = CodeDrainBlocked
			}
			isNew := o.Worse || !r.isCompared() || !found.harm.isSerious() && w.losesMoreThanBefore(o)
			if (found.harm.isSerious() || o.LostRequests > 0) && !o.Unavoidable && isNew {
				all = append(all, found)
			}
		}
	}
	return all
}

// losesMoreThanBefore reports whether a workload that a change has scaled down loses clearly more requests in a kind of trial.
func (w *Workload) losesMoreThanBefore(o *Outcome) bool {
	const clearlyMore = 1.1
	before, known := w.lostBefore[o.Trial]
	return known && float64(o.LostRequests) > clearlyMore*float64(before)
}

// seriousness is the rank of a serious harm, and 0 for all others. Outages are equal, whether or not they end with a repair.
func (w *weakness) seriousness() int {
	if !w.harm.isSerious() {
		return 0
	}
	return min(w.harm.rank(), HarmOutage.rank())
}

// extent orders weaknesses of equal seriousness. It is the duration in seconds of a serious harm, and otherwise the lost requests.
func (w *weakness) extent() float64 {
	switch o := w.outcome; {
	case !w.harm.isSerious():
		return float64(o.LostRequests)
	case !o.Recovered, o.Blocked:
		return forGood.Seconds()
	default:
		return cmp.Or(o.DownSeconds, o.RecoverySeconds)
	}
}

// aboutEqual is the ratio up to which a harm is not worth naming beside a smaller one of the same kind.
const aboutEqual = 1.05

// standsFor reports whether the effect of a cause says enough about a weakness, because it is no milder.
func (c *Cause) standsFor(w *weakness) bool {
	if len(c.weaknesses) == 0 {
		return false
	}
	named := &c.weaknesses[0]
	if !w.harm.isSerious() {
		return named.workload == w.workload && named.outcome.Trial == w.outcome.Trial
	}
	return named.seriousness() > w.seriousness() || named.seriousness() == w.seriousness() && w.extent() <= aboutEqual*named.extent()
}

func (w *weakness) asHarm() sheet.Harm {
	o, name := w.outcome, w.workload.Name
	switch {
	case !w.harm.isSerious():
		text := fmt.Sprintf("%s costs %s %s", eventOf(o), name, units.GroupedCount(int64(o.LostRequests), "request"))
		before, isScaledDown := w.workload.lostBefore[o.Trial]
		if isScaledDown {
			text = fmt.Sprintf("with fewer replicas, %s instead of %s", text, units.Grouped(int64(before)))
		}
		isSudden := slices.Contains([]TrialKind{NodeLoss, ZoneLoss, PoolLoss}, trialKinds[o.Trial])
		return sheet.Harm{Severity: sheet.Loss, Size: w.extent(), Text: text, Unpreventable: isSudden && !isScaledDown}
	case w.harm.includes(HarmOutage):
		return sheet.Harm{Severity: sheet.Outage, Size: w.extent(), Text: effectOf(w, name)}
	}
	return sheet.Harm{Severity: sheet.Outage, Text: effectOf(w, name)} // Some replicas do not serve, or an operation is blocked.
}
