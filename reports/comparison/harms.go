package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// harms returns what is bad in a scenario that has a result: work that is left undone, candidates that cannot win, and the price
// of the winner's lead.
func (d prose) harms(scenario string) []sheet.Harm {
	return slices.Concat(d.leftByLeader(scenario), d.handicaps(scenario), d.price(scenario))
}

// leftByLeader returns the work that even the best candidate has left undone.
func (d prose) leftByLeader(scenario string) (all []sheet.Harm) {
	if eligible := d.eligible(scenario); d.Partial == "" && len(eligible) > 0 {
		for _, h := range d.LostWork(scenario, eligible[0]) {
			h.Text = d.where(scenario) + eligible[0] + " " + h.Text
			all = append(all, h)
		}
	}
	return all
}

// CountsLostWork reports whether a metric counts pods or jobs that did not run.
func (d *Document) CountsLostWork(m *Metric) bool {
	isGuard := slices.ContainsFunc(d.Metrics, func(other Metric) bool { return other.Guard == m.Name })
	return m.Name == metricNeverFit || m.Better == catalogue.Lower && isGuard && m.Name != catalogue.MeanPending
}

// LostWork returns the pods or jobs that a candidate did not run. Each text continues a sentence that begins with the candidate.
func (d *Document) LostWork(scenario, candidate string) (all []sheet.Harm) {
	for i := range d.Metrics {
		m := &d.Metrics[i]
		if x := d.Summary(scenario, candidate, m.Name, m.JudgedAt); d.CountsLostWork(m) && x != nil && x.Median > 0 {
			text := fmt.Sprintf("left work undone (%s: %s)", m.Title, m.Amount(x.Median))
			if m.Name == metricNeverFit {
				text = "ran without " + units.Count(int(math.Ceil(x.Median)), "job") + " that can never fit the cluster"
			}
			all = append(all, sheet.Harm{Severity: sheet.Loss, Size: x.Median, Text: text})
		}
	}
	return all
}

// handicaps has a harm for each candidate that fails, or leaves work undone. It has none if the heading is about the lack of a result.
func (d prose) handicaps(scenario string) (all []sheet.Harm) {
	if d.Partial != "" || !d.Decided() {
		return nil
	}
	for _, name := range d.candidates() {
		h := sheet.Harm{Text: d.where(scenario) + name + " " + d.whyExcluded(scenario, name), InReason: len(d.Scenarios) == 1}
		switch d.exclusion(scenario, name, d.Deciding(scenario)).Code {
		case CodeRunsFail:
			h.Severity, h.Size = sheet.FailedRuns, float64(len(d.failingSeeds(scenario, name)))
			all = append(all, h)
		case CodePlacesLess:
			h.Severity = sheet.Loss
			all = append(all, h)
		}
	}
	return all
}

// price returns a harm if the winner is worse in other metrics than the candidate with which the heading compares it.
func (d prose) price(scenario string) []sheet.Harm {
	eligible := d.eligible(scenario)
	if d.Partial != "" || len(eligible) < 2 {
		return nil
	}
	winner, other := eligible[0], d.opponent(scenario, eligible)
	if lead := d.pair(scenario, d.Deciding(scenario).Name, winner, other); lead.word() != "better" {
		return nil
	}
	worse := d.worseIn(scenario, winner, other)
	if len(worse) == 0 {
		return nil
	}
	verdict := func(m *Metric) Verdict { return d.pair(scenario, m.Name, winner, other) }
	m := slices.MaxFunc(worse, func(a, b *Metric) int { return cmp.Compare(relativeSize(verdict(a)), relativeSize(verdict(b))) })
	v := verdict(m)
	text := fmt.Sprintf("%s is worse in %s (%s)", winner, m.Title+m.point(), m.against(v.MedianA, v.MedianB))
	if len(worse) > 1 {
		text += " and " + units.Count(len(worse)-1, "other metric")
	}
	return []sheet.Harm{{Severity: sheet.Degradation, Size: relativeSize(v), Text: d.where(scenario) + text}}
}

// relativeSize is the difference of two medians as a share of the larger one.
func relativeSize(v Verdict) float64 {
	if v.MedianA == v.MedianB {
		return 0
	}
	return math.Abs(v.MedianA-v.MedianB) / max(math.Abs(v.MedianA), math.Abs(v.MedianB))
}

// where begins a clause about one of several scenarios.
func (d prose) where(scenario string) string {
	if len(d.Scenarios) == 1 {
		return ""
	}
	return "in “" + scenario + "”, "
}

// worseIn returns the metrics, other than the deciding one, in which a is worse than b.
func (d prose) worseIn(scenario, a, b string) (all []*Metric) {
	for _, m := range d.judged(scenario) {
		if v := d.pair(scenario, m.Name, a, b); m != d.Deciding(scenario) && v.word() == "worse" {
			all = append(all, m)
		}
	}
	return all
}
