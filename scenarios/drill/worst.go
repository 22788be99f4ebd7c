package drill

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// harms returns the worst that the trials have done to the control plane and to a workload, whether or not that fails the drill.
func (r *Result) harms() (all []sheet.Harm) {
	if places := r.stopsControlPlane(); len(places) > 0 {
		text := "the loss of the " + places[0] + " stops the control plane"
		if len(places) > 1 {
			text += fmt.Sprintf(" (1 of %d such losses)", len(places))
		}
		all = append(all, sheet.Harm{Severity: sheet.ControlPlaneOutage, Text: text})
	}
	if w := r.worstOutcome(); w != nil {
		all = append(all, w.asHarm(r.isNamed(w)))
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

// worstOutcome returns the outcome with the most serious harm, or else with most lost requests, or nil if there is neither. It leaves out
// those that no workload can avoid, and after a change those that are no worse than before.
func (r *Result) worstOutcome() *weakness {
	var all []*weakness
	for _, w := range r.Workloads {
		for i := range w.Outcomes {
			o := &w.Outcomes[i]
			found := &weakness{workload: w, outcome: o, harm: slices.MaxFunc(harmsOf(*o, w.Replicas), compareHarms)}
			if o.Blocked && found.harm == HarmBlocks {
				found.code = CodeDrainBlocked
			}
			if (found.harm.isSerious() || o.LostRequests > 0) && !o.Unavoidable && (o.Worse || !r.isCompared()) {
				all = append(all, found)
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	return slices.MaxFunc(all, func(a, b *weakness) int {
		return cmp.Or(a.seriousness()-b.seriousness(), cmp.Compare(a.extent(), b.extent()))
	})
}

// seriousness is the rank of a serious harm, and 0 for all others.
func (w *weakness) seriousness() int {
	if !w.harm.isSerious() {
		return 0
	}
	return w.harm.rank()
}

// extent orders weaknesses of equal seriousness.
func (w *weakness) extent() float64 {
	switch o := w.outcome; {
	case !w.harm.isSerious():
		return float64(o.LostRequests)
	case !o.Recovered:
		return forGood.Seconds()
	default:
		return cmp.Or(o.DownSeconds, o.RecoverySeconds)
	}
}

// isNamed reports whether the heading names a cause that stands for a weakness: its own, or a serious one that is no milder.
func (r *Result) isNamed(w *weakness) bool {
	if len(r.Causes) == 0 || len(r.Causes[0].weaknesses) == 0 {
		return false
	}
	lead := r.Causes[0]
	if failing := r.failing(); lead.Accepted || r.PartlyReady != nil || len(failing) > 0 && r.causeOf(failing[0]) != lead {
		return false
	}
	named := &lead.weaknesses[0]
	if named.harm.isSerious() {
		return named.seriousness() >= w.seriousness()
	}
	return !w.harm.isSerious() && named.workload == w.workload && named.outcome.Trial == w.outcome.Trial
}

func (w *weakness) asHarm(isNamed bool) sheet.Harm {
	o, name := w.outcome, w.workload.Name
	h := sheet.Harm{Severity: sheet.Loss, Size: w.extent(), InReason: isNamed}
	switch {
	case !w.harm.isSerious():
		h.Text = fmt.Sprintf("%s costs %s %s", eventOf(o), name, requestCount(o.LostRequests))
	case w.harm.includes(HarmOutage):
		h.Severity, h.Text = sheet.Outage, effectOf(w, name)
	default:
		h.Size, h.Text = math.Inf(1), effectOf(w, name)
	}
	return h
}

func requestCount(n int) string {
	if n == 1 {
		return "1 request"
	}
	return layout.Grouped(int64(n)) + " requests"
}
