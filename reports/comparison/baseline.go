package comparison

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// defaultScheduler is the name of kube-scheduler with its default configuration.
const defaultScheduler = "default"

// wantedBaselines returns the candidates in the order in which they are tried as the baseline.
func (d prose) wantedBaselines() []string {
	all := d.candidates()
	return slices.DeleteFunc(append([]string{d.Baseline, defaultScheduler}, all...), func(s string) bool { return !slices.Contains(all, s) })
}

// baseline returns the candidate that the others are compared with: Header.Baseline, else the default scheduler, else the first that
// was named. It skips those without a value in the deciding metric, and returns "" if there is no other.
func (d prose) baseline(scenario string) string {
	measured := d.Ranked(scenario)
	for _, s := range d.wantedBaselines() {
		if slices.Contains(measured, s) {
			return s
		}
	}
	return ""
}

// Winner returns the candidate that is better than all others in a scenario's deciding metric, or "" if there is none.
func (d *Document) Winner(scenario string) string {
	eligible := d.eligible(scenario)
	if len(eligible) == 0 || len(d.candidates()) < 2 || d.unfit(scenario) > 0 || len(prose{d}.rivals(scenario)) > 0 {
		return ""
	}
	placesLess := func(e Exclusion) bool { return e.Scenario == scenario && e.Code == CodePlacesLess }
	if d.Reference == Recording && len(eligible) == 1 && slices.ContainsFunc(d.Excluded, placesLess) { // It has no lead to judge.
		return ""
	}
	return eligible[0]
}

// Where continues a metric's title with a point of its axis, as in " at the 99th percentile".
func (m *Metric) Where(point float64) string { return " at " + m.at(point) }

// challengers returns the measured candidates other than the baseline, by rank.
func (d prose) challengers(scenario string) []string {
	baseline := d.baseline(scenario)
	return slices.DeleteFunc(d.Ranked(scenario), func(s string) bool { return s == baseline })
}

// standings returns a sentence for each candidate other than the baseline.
func (d prose) standings(scenario string) (all []string) {
	baseline, m := d.baseline(scenario), d.Deciding(scenario)
	if baseline == "" {
		return nil
	}
	for _, s := range d.challengers(scenario) {
		all = append(all, d.standingOf(scenario, s, baseline))
	}
	measured := d.Ranked(scenario)
	for _, s := range d.candidates() {
		if slices.Contains(measured, s) {
			continue
		}
		text := fmt.Sprintf("%s cannot be compared with %s: not all of its runs have measured %s.", s, baseline, m.Title)
		all = append(all, text)
	}
	return all
}

func (d prose) standingOf(scenario, candidate, baseline string) string {
	m := d.Deciding(scenario)
	v := d.pair(scenario, m.Name, candidate, baseline)
	amount := layout.OneLine(m.amount(v.Difference))
	if v.MedianB != 0 && m.Difference != "points" {
		amount += " (" + units.RoundedPercent(math.Abs(v.Difference/v.MedianB)) + ")"
	}
	if v.Decision == Equal {
		amount = "no difference"
	}
	own, theirs := d.whyExcluded(scenario, candidate), d.whyExcluded(scenario, baseline)
	switch word := v.word(); {
	case own != "":
		return fmt.Sprintf("%s cannot win, because it %s. Against %s in %s: %s.", candidate, own, baseline, m.Title, amount)
	case theirs != "":
		return fmt.Sprintf("%s can win and %s cannot, because it %s. Against it in %s: %s.", candidate, baseline, theirs, m.Title, amount)
	case v.Excluded == reports.CodeRealProgram:
		return fmt.Sprintf("%s against %s in %s: %s, but the model's computation can explain that.", candidate, baseline, m.Title, amount)
	case v.isBlurred():
		return v.whyBlurred(m) + "."
	case word == "better":
		return fmt.Sprintf("%s is better than %s in %s: %s.", candidate, baseline, m.Title, amount)
	case word == "worse":
		return fmt.Sprintf("%s is worse than %s in %s: %s.", candidate, baseline, m.Title, amount)
	case v.Decision == Equal:
		return fmt.Sprintf("%s does not differ from %s in %s.", candidate, baseline, m.Title)
	}
	return fmt.Sprintf("%s against %s in %s: %s, but with %s the data can't tell.",
		candidate, baseline, m.Title, amount, units.Count(v.Pairs, "seed"))
}

// reservations says in which other metrics each candidate is worse than the baseline.
func (d prose) reservations(scenario string) (lines []string) {
	baseline := d.baseline(scenario)
	for _, s := range d.challengers(scenario) {
		lines = append(lines, d.losses(scenario, s, baseline)...)
	}
	return lines
}

// losses returns a sentence with the other metrics in which a is worse than b, if there are any.
func (d prose) losses(scenario, a, b string) []string {
	var worse []string
	for _, m := range d.worseIn(scenario, a, b) {
		worse = append(worse, m.Title+m.point())
	}
	if len(worse) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("In other metrics, %s is worse than %s in: %s.", a, b, strings.Join(worse, "; "))}
}

// answer returns the standings, followed by the conclusion about all candidates.
func (d prose) answer(scenario string) (lines []string) {
	lines = d.standings(scenario)
	if text := d.furtherConclusion(scenario); text != "" {
		lines = append(lines, text)
	}
	return lines
}

// furtherConclusion returns the conclusion, or "" if it would repeat the only standing.
func (d prose) furtherConclusion(scenario string) string {
	if len(d.candidates()) == 2 && len(d.eligible(scenario)) == 2 {
		return ""
	}
	return d.conclusion(scenario)
}
