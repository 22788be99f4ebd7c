package comparison

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Figure writes a value without its unit. It has three significant digits, and no more decimals than the metric.
func (m *Metric) Figure(x float64) string { return units.Number(m.shown(x)) }

// shown rounds a value to the metric's decimals.
func (m *Metric) shown(x float64) float64 {
	rounded, _ := strconv.ParseFloat(m.value(x), 64) // value has written a number.
	return rounded
}

// Amount writes a value like Figure, with its unit.
func (m *Metric) Amount(x float64) string { return m.withUnit(x, m.Unit) }

func (m *Metric) withUnit(x float64, unit string) string {
	if seconds, isTime := inSeconds(m.shown(x), unit); isTime && math.Abs(seconds) >= longTime || unit == "ms" && math.Abs(seconds) >= 1 {
		return units.Seconds(seconds)
	}
	if period, isMoney := strings.CutPrefix(unit, "$"); isMoney {
		return units.Dollars(m.shown(x)) + period
	}
	return strings.TrimSpace(m.Figure(x) + " " + unit)
}

// MedianRow returns a row of a table: the name and unit of a metric, and its median for each scheduler, or "-".
func (d *Document) MedianRow(scenario string, m *Metric, schedulers []string) []string {
	shown := d.cellsOf(m, scenario)
	row := []string{shown.title()}
	for _, name := range schedulers {
		cell := "-"
		if x := d.Summary(scenario, name, m.Name, m.JudgedAt); x != nil {
			if cell = shown.value(x.Median); m.Simulated && d.assumesCost(name) {
				cell += " assumed"
			}
			values := d.values(scenario, name, m.Name, m.JudgedAt)
			isCount := m.Unit == "" && m.Better == catalogue.Lower // A single seed can keep a candidate from winning.
			if most := slices.Max(append([]float64{0}, values...)); x.Median == 0 && most > 0 && isCount {
				cell += " (at worst " + shown.value(most) + ")"
			}
		}
		row = append(row, cell)
	}
	return row
}

// margin writes the size of a verdict's difference, such as "4.79 s (33 %)".
func (m *Metric) margin(v *Verdict) string {
	text := m.withUnit(math.Abs(v.Difference), m.Difference)
	if v.MedianB != 0 && m.Difference != "points" && !m.nothing(v.Difference) {
		text += " (" + units.RoundedPercent(math.Abs(v.Difference/v.MedianB)) + ")"
	}
	return text
}

// rivals returns the candidates that can win, and that the first of them is not shown to beat.
func (d prose) rivals(scenario string) (all []string) {
	eligible := d.eligible(scenario)
	for i := 1; i < len(eligible); i++ {
		if v := d.pair(scenario, d.Deciding(scenario).Name, eligible[0], eligible[i]); v.word() != "better" {
			all = append(all, eligible[i])
		}
	}
	return all
}

// headline is the summary of a scenario in one line.
func (d prose) headline(scenario string) string { return strings.Join(d.summary(scenario), "; ") }

// summary names the winner of a scenario and its margin, or says why there is none. Further sentences qualify that.
func (d prose) summary(scenario string) []string {
	eligible, bound := d.eligible(scenario), d.aboveBound(scenario, d.Deciding(scenario))
	if len(d.complete(scenario)) == 0 || len(eligible) < 2 {
		return append([]string{d.withoutContest(scenario, eligible)}, bound...)
	}
	all := append(d.contest(scenario, eligible), bound...)
	if d.samples[scenario].exact {
		all = append(all, "the result rests on one observation")
	}
	return all
}

// withoutContest is the summary if at most one candidate can win.
func (d prose) withoutContest(scenario string, eligible []string) string {
	m := d.Deciding(scenario)
	passing := slices.DeleteFunc(d.candidates(), func(s string) bool { return d.exclusion(scenario, s, m).Code == CodeRunsFail })
	switch {
	case len(d.complete(scenario)) == 0:
		return "nothing to compare: no seed has been run by every " + d.noun()
	case len(passing) == 0:
		return "no " + d.noun() + " passes every check of the scenario, so none wins"
	case len(eligible) == 0:
		return fmt.Sprintf("no %s that can win has been measured in %s", d.noun(), m.Title+m.point())
	}
	winner := eligible[0]
	switch {
	case len(d.candidates()) == 1:
		value := m.Amount(d.Summary(scenario, winner, m.Name, m.JudgedAt).Median)
		return winner + " reaches " + value + " in " + m.Title + m.point() + d.spread(scenario, winner)
	case len(passing) == 1:
		return "only " + winner + " passes every check"
	}
	measured := slices.DeleteFunc(d.ranked(scenario, m), func(s string) bool { return !slices.Contains(passing, s) })
	if d.Reference == Recording && len(measured) > 1 {
		return fmt.Sprintf("no winner in %s: what is ahead of %s leaves more pods without a node", m.Title+m.point(), winner)
	} else if d.Reference == Recording {
		return fmt.Sprintf("no winner: only %s has been measured in %s", winner, m.Title+m.point())
	}
	if len(measured) > 1 {
		other := d.opponent(scenario, measured)
		if v := d.pair(scenario, m.Name, winner, other); v.word() == "better" {
			return m.Advantage(winner, other, v.MedianA, v.MedianB)
		}
	}
	return winner + " wins, because no other " + d.noun() + " qualifies"
}

// Advantage says in a sentence that one candidate is better than another, and gives their medians.
func (m *Metric) Advantage(winner, other string, better, worse float64) string {
	margin := ""
	const almostNothing = .01 // The margin would be rounded to 100 %.
	if worse != 0 && better/worse >= almostNothing && m.Difference != "points" && m.Amount(better) != m.Amount(worse) {
		margin = units.RoundedPercent(math.Abs(better/worse-1)) + " "
	}
	if strings.HasPrefix(m.Unit, "$") && m.Better == catalogue.Lower {
		const format = "%s is %scheaper than %s: %s against %s"
		return fmt.Sprintf(format, winner, margin, other, m.Amount(better), units.Dollars(m.shown(worse)))
	}
	return fmt.Sprintf("%s is %sbetter than %s in %s: %s", winner, margin, other, m.Title+m.point(), m.against(better, worse))
}

// against writes two values in one unit, as a table does.
func (m *Metric) against(a, b float64) string {
	x, isTime := inSeconds(m.shown(a), m.Unit)
	y, _ := inSeconds(m.shown(b), m.Unit)
	if isTime && max(x, y) >= longTime {
		return units.Seconds(x) + " against " + units.Seconds(y)
	}
	unit, _, _ := strings.Cut(m.Unit, " of ")
	return m.withUnit(a, unit) + " against " + m.withUnit(b, unit)
}

// spread says that the value of a single candidate is a median, if its seeds differ. No table shows that.
func (d prose) spread(scenario, name string) string {
	m := d.Deciding(scenario)
	values := d.values(scenario, name, m.Name, m.JudgedAt)
	shown := d.cellsOf(m, scenario)
	if low, high := shown.value(slices.Min(values)), shown.value(slices.Max(values)); low != high {
		return fmt.Sprintf(" (median; from %s to %s)", low, high)
	}
	return ""
}

// opponent returns the candidate with which the headline compares the first of several: the baseline, or else the second.
func (d prose) opponent(scenario string, eligible []string) string {
	if baseline := d.baseline(scenario); slices.Contains(eligible[1:], baseline) {
		return baseline
	}
	return eligible[1]
}

// contest is the summary if several candidates can win.
func (d prose) contest(scenario string, eligible []string) []string {
	m, leader, other, rivals := d.Deciding(scenario), eligible[0], d.opponent(scenario, eligible), d.rivals(scenario)
	v, title := d.pair(scenario, m.Name, leader, other), m.Title+m.point()
	lead := m.Advantage(leader, other, v.MedianA, v.MedianB)
	switch {
	case len(rivals) == 0 && len(eligible) > 2:
		rest := slices.DeleteFunc(slices.Clone(eligible[1:]), func(name string) bool { return name == other })
		return []string{lead, "it also beats " + list(rest)}
	case len(rivals) == 0:
		return []string{lead}
	case v.word() == "better":
		return []string{lead, "it has no clear lead over " + list(rivals)}
	case v.word() == "worse":
		return []string{fmt.Sprintf("no winner: %s has the best median in %s, but seed by seed it is behind %s", leader, title, other)}
	case v.Excluded == reports.CodeRealProgram && d.doubtAbout(leader, other) != "":
		return []string{fmt.Sprintf("no winner: %s may lead %s in %s only because %s", leader, other, title, d.doubtAbout(leader, other))}
	case v.isBlurred():
		return []string{"no winner: " + v.whyBlurred(m)}
	case v.Decision == Equal:
		return []string{fmt.Sprintf("no winner: %s and %s do not differ in %s", leader, other, title)}
	}
	return []string{fmt.Sprintf("no winner: %s can't tell %s from %s in %s", units.Count(v.Pairs, "seed"), leader, other, title)}
}

// score is the headline of several scenarios.
func (d prose) score() string {
	var parts, lost []string
	wins, open := map[string]int{}, 0
	for _, s := range d.Scenarios {
		switch eligible := d.eligible(s.Name); {
		case len(eligible) == 0:
			lost = append(lost, s.Name)
		case len(d.rivals(s.Name)) > 0:
			open++
		default:
			wins[eligible[0]]++
		}
	}
	candidates := d.candidates()
	switch {
	case len(lost) > 0:
		return "no " + d.noun() + " can win in " + list(lost)
	case len(candidates) == 1:
		return candidates[0] + " passes every check"
	}
	slices.SortStableFunc(candidates, func(a, b string) int { return wins[b] - wins[a] })
	for _, s := range candidates {
		if wins[s] > 0 {
			parts = append(parts, fmt.Sprintf("%s wins in %d", s, wins[s]))
		}
	}
	if len(parts) == 0 {
		return "none has a single winner"
	}
	if open > 0 {
		parts = append(parts, fmt.Sprintf("no single winner in %d", open))
	}
	return strings.Join(parts, ", ")
}
