package comparison

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// prose puts the results of a document into sentences.
type prose struct{ *Document }

// conclusion returns the main result: the best scheduler by the deciding metric, and whether the difference is
// significant.
func (d prose) conclusion(scenario string) string {
	m := d.Deciding(scenario)
	order := d.ranked(scenario, m)
	switch {
	case len(d.complete(scenario)) == 0:
		return "No seed has been run by every " + d.noun() + ": there is nothing to compare."
	case d.exclusionsDecide(scenario):
		return d.conclusionWithExclusions(scenario)
	case len(order) == 0:
		return fmt.Sprintf("No %s has been measured in %s%s.", d.noun(), m.Title, m.where())
	case len(order) == 1:
		s := d.Summary(scenario, order[0], m.Name, m.JudgedAt)
		return fmt.Sprintf("%s reaches %s%s%s (median of %s). Name another "+d.noun()+" to compare it with.",
			order[0], m.value(s.Median), m.unit(), m.where(), units.Count(s.Seeds, "seed"))
	}
	var level, ahead []string
	against := d.Against(scenario, order[0], m.Name)
	if !slices.ContainsFunc(against, func(v Verdict) bool { return v.Decision != Equal }) {
		return fmt.Sprintf("There is no difference in %s between %s and %s.", m.Title, order[0], everyOther(order[1:]))
	}
	for _, v := range against {
		switch v.word() {
		case "worse":
			ahead = append(ahead, v.B)
		case "can't tell", string(Equal), notCounted:
			level = append(level, v.B)
		}
	}
	if len(ahead) > 0 {
		return fmt.Sprintf("%s has the best median in %s, but seed by seed it is behind %s.", order[0], m.Title, list(ahead))
	}
	if len(level) == 0 {
		return fmt.Sprintf("%s is best in %s: better than %s, by %s.", order[0], m.Title, everyOther(order[1:]), d.lead(scenario, m, order))
	}
	return fmt.Sprintf("%s has the best median in %s, but the data can't tell it from %s.", order[0], m.Title, list(level))
}

// reach returns a sentence for each bound that says how close the first scheduler is to it.
func (d prose) reach(scenario, leader string) []string {
	m := d.Deciding(scenario)
	var lines []string
	for _, bound := range d.Bounds {
		best, most := d.Summary(scenario, leader, m.Name, m.JudgedAt), d.Summary(scenario, bound, m.Name, m.JudgedAt)
		if most == nil || best == nil || most.Median == 0 {
			continue
		}
		lines = append(lines, fmt.Sprintf("No scheduler could exceed %s%s%s (%s, median): %s reaches %.1f %% of that.",
			m.value(most.Median), m.unit(), m.where(), bound, leader, 100*best.Median/most.Median))
	}
	return lines
}

// lead returns the smallest and largest lead of the first scheduler. If there is only one other, it also returns the
// lead in percent.
func (d prose) lead(scenario string, m *Metric, order []string) string {
	var leads []float64
	verdicts := d.Against(scenario, order[0], m.Name)
	for _, v := range verdicts {
		leads = append(leads, math.Abs(v.Difference))
	}
	least, most := m.value(slices.Min(leads)), m.value(slices.Max(leads))
	if least != most {
		return strings.TrimSpace(least + " to " + most + " " + m.Difference)
	}
	text := strings.TrimSpace(least + " " + m.Difference)
	if len(verdicts) == 1 && verdicts[0].MedianB != 0 && m.Difference != "points" {
		text += " (" + units.RoundedPercent(leads[0]/math.Abs(verdicts[0].MedianB)) + ")"
	}
	return text
}

// elsewhere summarises in which other metrics the first scheduler is better or worse than the second. It returns "" if
// there are none.
func (d prose) elsewhere(scenario string, leader, other string, told []*Metric) string {
	var better, worse []string
	undecided := 0
	for _, m := range d.judged(scenario) {
		v := d.pair(scenario, m.Name, leader, other)
		if v.Pairs == 0 || v.Excluded != "" || slices.Contains(told, m) {
			continue
		}
		text := fmt.Sprintf("%s%s (%s against %s%s)", m.Title, m.point(), m.value(v.MedianA), m.value(v.MedianB), m.unit())
		switch word := v.word(); {
		case m.value(v.MedianA) == m.value(v.MedianB):
			undecided++ // Differences that are not significant explain nothing.
		case word == "better":
			better = append(better, text)
		case word == "worse":
			worse = append(worse, text)
		default:
			undecided++
		}
	}
	var parts []string
	for _, part := range []struct {
		word string
		list []string
	}{{"better", better}, {"worse", worse}} {
		if len(part.list) > 0 {
			parts = append(parts, part.word+" in "+strings.Join(part.list, ", "))
		}
	}
	switch rest := fmt.Sprintf("in %s they are about equal, or the data can't tell", units.Count(undecided, "other metric")); {
	case len(parts) == 0 && undecided == 0:
		return ""
	case len(parts) == 0:
		return fmt.Sprintf("%s and %s: %s.", leader, other, rest)
	case undecided > 0:
		parts = append(parts, rest)
	}
	return fmt.Sprintf("%s against %s elsewhere (medians): %s.", leader, other, strings.Join(parts, "; "))
}

func everyOther(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return fmt.Sprintf("each of the other %d", len(names))
}

func list(names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// label returns the name of a scheduler for tables and charts.
func (d prose) label(scenario, scheduler string) string {
	if d.exclusion(scenario, scheduler, d.Deciding(scenario)).Code != "" {
		return scheduler + " (cannot win)"
	}
	return scheduler
}

func (d prose) labels(scenario string, schedulers []string) (all []string) {
	for _, s := range schedulers {
		all = append(all, d.label(scenario, s))
	}
	return all
}

// exclusionsDecide reports whether exclusions decide the result: the best median is that of a scheduler that cannot win, or no other was measured.
func (d prose) exclusionsDecide(scenario string) bool {
	order := d.byMedian(scenario, d.Deciding(scenario))
	if len(order) < 2 && slices.ContainsFunc(d.Excluded, func(e Exclusion) bool { return e.Scenario == scenario }) {
		return true
	}
	return len(order) > 0 && d.whyExcluded(scenario, order[0]) != ""
}

// conclusionWithExclusions is the conclusion if exclusionsDecide is true. It begins with the schedulers that can win.
func (d prose) conclusionWithExclusions(scenario string) string {
	eligible, m := d.eligible(scenario), d.Deciding(scenario)
	var text string
	switch {
	case !slices.ContainsFunc(d.candidates(), func(s string) bool { return d.exclusion(scenario, s, m).Code == "" }):
		return "No " + d.noun() + " passes every check of the scenario, so none wins."
	case len(eligible) == 0:
		return fmt.Sprintf("No %s that passes every check has been measured in %s.", d.noun(), m.Title)
	case slices.ContainsFunc(d.Excluded, func(e Exclusion) bool { return e.Scenario == scenario && e.Code == CodePlacesLess }):
		text = fmt.Sprintf("Of the %ss that pass every check and place the most pods, %s has the best median in %s.", d.noun(), eligible[0], m.Title)
	case slices.ContainsFunc(d.Excluded, func(e Exclusion) bool { return e.Scenario == scenario && e.Code == CodeTakesLonger }):
		text = fmt.Sprintf("Of the %ss that can win, %s has the best median in %s.", d.noun(), eligible[0], m.Title)
	case len(eligible) == 1:
		text = "Only " + eligible[0] + " passes every check of the scenario."
	default:
		text = fmt.Sprintf("Of the %d that pass every check of the scenario, %s has the best median in %s.", len(eligible), eligible[0], m.Title)
	}
	if best := d.byMedian(scenario, m)[0]; best != eligible[0] {
		text += fmt.Sprintf(" %s has the best median of all in %s, but %s.", best, m.Title, d.whyExcluded(scenario, best))
	}
	return text
}

// exclusionLines has a sentence for each scheduler that cannot win, with its first finding.
func (d prose) exclusionLines(scenario string) (lines []string) {
	for _, e := range d.Excluded {
		if e.Scenario != scenario {
			continue
		}
		text := fmt.Sprintf("%s cannot win: it %s.", e.Scheduler, d.whyExcluded(scenario, e.Scheduler))
		if all := d.tally(scenario, e.Scheduler).Findings; len(all) > 0 {
			text += fmt.Sprintf(" Seed %d: %s", all[0].Seeds[0], all[0].Finding)
		}
		lines = append(lines, text)
	}
	return lines
}
