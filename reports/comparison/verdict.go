package comparison

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Decision is the result of comparing two schedulers.
type Decision string

// Values of Decision.
const (
	Better    Decision = "better"
	Undecided Decision = "undecided"
	Equal     Decision = "no difference" // in the displayed decimals
)

// significance is the probability of declaring one of two equal schedulers better.
const significance = .05

// Verdict is the comparison of two schedulers in one metric and scenario. A is the one that is ahead.
type Verdict struct {
	Scenario string   `json:"scenario"`
	Metric   string   `json:"metric"`
	At       *float64 `json:"at"`
	A        string   `json:"a"`
	B        string   `json:"b"`
	Decision Decision `json:"decision"`
	Pairs    int      `json:"pairs"`
	MedianA  float64  `json:"median_a"`
	MedianB  float64  `json:"median_b"`
	// Difference is the median of A's value minus B's over all seeds. Low and High are the limits of its 95 %
	// confidence interval; see Summary for when there is none.
	Difference float64 `json:"difference"`
	Low        float64 `json:"low"`
	High       float64 `json:"high"`
	// Ahead, Behind and Even are the numbers of seeds for which A is better, worse or equal.
	Ahead  int `json:"ahead"`
	Behind int `json:"behind"`
	Even   int `json:"even"`
	// P is the p-value of Wilcoxon's signed-rank test. Corrected allows for the number of candidates, and decides.
	P         float64 `json:"p"`
	Corrected float64 `json:"p_corrected"`
	// Effect is the rank-biserial correlation: 1 if A is better for all seeds, and -1 if it is worse for all.
	Effect float64 `json:"effect"`
	// Exact is true if the seeds are one observation. The values then decide, and both p-values are 1, or null in JSON.
	Exact bool `json:"exact,omitempty"`
	// Excluded is the reason why A's lead does not count, if there is one. The Decision is then Undecided.
	Excluded reports.Code `json:"excluded,omitempty"`
	Sentence string       `json:"sentence"`
	// ReplayError is the smallest lead that counts on a replayed history.
	ReplayError float64 `json:"replay_error,omitempty"`
}

// judge compares all pairs of schedulers in a metric.
func (d *Document) judge(scenario string, m *Metric) {
	if m.Better == catalogue.Neither || len(d.complete(scenario)) == 0 {
		return
	}
	order := d.ranked(scenario, m)
	var values [][]float64
	for _, s := range order {
		values = append(values, m.rounded(d.values(scenario, s, m.Name, m.JudgedAt)))
	}
	limits := statistics.StepDown(values)
	for i, a := range order {
		for j := i + 1; j < len(order); j++ {
			v := d.compare(scenario, m, a, order[j])
			if v.Effect < 0 {
				v = v.turned() // The scheduler with the better median may still be behind for most seeds.
			}
			v.Corrected = max(v.P, limits[i][j])
			v.decide(m)
			if !hasInterval(v.Pairs, v.Exact) {
				v.Low, v.High = v.Difference, v.Difference
			}
			d.withdrawVerdict(&v, m)
			d.withdrawUnknown(&v, m)
			d.withdrawWithinError(&v)
			v.Sentence = v.sentence(m)
			d.Verdicts = append(d.Verdicts, v)
		}
	}
}

// rounded rounds values in place to two more decimals than displayed, to eliminate rounding errors.
func (m *Metric) rounded(values []float64) []float64 {
	scale := math.Pow10(m.Digits + 2)
	for i, x := range values {
		values[i] = math.Round(x*scale) / scale
	}
	return values
}

// byMedian returns the schedulers sorted by their median of a metric, best first. Bounds are not included.
func (d *Document) byMedian(scenario string, m *Metric) []string {
	var order []string
	for _, s := range d.candidates() {
		if d.Summary(scenario, s, m.Name, m.JudgedAt) != nil {
			order = append(order, s)
		}
	}
	slices.SortStableFunc(order, func(a, b string) int {
		x := d.Summary(scenario, a, m.Name, m.JudgedAt).Median
		y := d.Summary(scenario, b, m.Name, m.JudgedAt).Median
		if m.Better == catalogue.Lower {
			return cmp.Compare(x, y)
		}
		return cmp.Compare(y, x)
	})
	return order
}

// Ranked returns the schedulers sorted by the deciding metric, best first. Those that cannot win come last; see Excluded.
func (d *Document) Ranked(scenario string) []string { return d.ranked(scenario, d.Deciding(scenario)) }

// Deciding returns the metric that determines the ranking for a scenario.
func (d *Document) Deciding(scenario string) *Metric {
	for i := range d.Scenarios {
		if d.Scenarios[i].Name != scenario {
			continue
		}
		for j := range d.Metrics {
			if d.Metrics[j].Name == d.Scenarios[i].Decides {
				return &d.Metrics[j]
			}
		}
	}
	return &d.Metrics[0]
}

// compare compares two schedulers.
func (d *Document) compare(scenario string, m *Metric, a, b string) Verdict {
	x, y := d.values(scenario, a, m.Name, m.JudgedAt), d.values(scenario, b, m.Name, m.JudgedAt)
	differences := make([]float64, len(x))
	for i := range x {
		differences[i] = x[i] - y[i]
	}
	test := statistics.SignedRank(m.rounded(differences))
	if m.Better == catalogue.Lower {
		test.Up, test.Down, test.Effect = test.Down, test.Up, 0-test.Effect // Subtract from 0 to avoid -0.
	}
	v := Verdict{
		Scenario: scenario, Metric: m.Name, At: m.JudgedAt, A: a, B: b, Pairs: len(x),
		MedianA: statistics.Median(x), MedianB: statistics.Median(y), Difference: statistics.Median(differences),
		Ahead: test.Up, Behind: test.Down, Even: test.Equal, P: test.P, Effect: test.Effect,
	}
	v.Low, v.High = statistics.Interval(differences)
	if d.samples[scenario].exact {
		v.Exact, v.P = true, 1
	}
	return v
}

func (v *Verdict) decide(m *Metric) {
	beyond := v.Low > 0
	if m.Better == catalogue.Lower {
		beyond = v.High < 0
	}
	significant := beyond && v.Corrected < significance
	if v.Exact {
		significant = v.Ahead == v.Pairs // Seeds may still break ties differently.
	}
	switch {
	case v.Pairs == 1 && !v.Exact: // Equal values with one seed say nothing about the others.
		v.Decision = Undecided
	case v.Even == v.Pairs, m.nothing(v.Low) && m.nothing(v.High), significant && m.nothing(v.Difference):
		v.Decision = Equal
	case significant:
		v.Decision = Better
	default:
		v.Decision = Undecided
	}
}

// nothing reports whether a difference is zero in the displayed decimals.
func (m *Metric) nothing(difference float64) bool {
	return strings.Trim(m.value(difference), "0.") == ""
}

// sentence returns the verdict as a sentence.
func (v *Verdict) sentence(m *Metric) string {
	if v.Decision == Equal {
		return fmt.Sprintf("There is no difference between %s and %s in %s on %s: %s.",
			v.A, v.B, m.Title, units.Count(v.Pairs, "seed"), m.value(v.MedianA)+m.unit()+m.where())
	}
	numbers := v.numbers(m)
	switch {
	case v.Excluded == CodeRunsFail:
		return fmt.Sprintf("%s against %s in %s does not count, because runs of %[1]s fail: %[4]s.", v.A, v.B, m.Title, numbers)
	case v.Excluded == CodeTakesLonger:
		return fmt.Sprintf("%s against %s in %s does not count, because runs of %[1]s take longer: %[4]s.", v.A, v.B, m.Title, numbers)
	case v.Excluded == CodePlacesLess:
		return fmt.Sprintf("%s against %s in %s does not count, because %[1]s runs fewer pods: %[4]s.", v.A, v.B, m.Title, numbers)
	case v.Excluded == reports.CodeRealProgram:
		return fmt.Sprintf("The lead of %s over %s in %s does not count, because %s: %s.", v.A, v.B, m.Title, freeComputation, numbers)
	case v.isBlurred():
		return v.whyBlurred(m) + ": " + numbers + "."
	case v.Decision == Better:
		return fmt.Sprintf("%s is better than %s in %s: %s.", v.A, v.B, m.Title, numbers)
	}
	return fmt.Sprintf("The data can't tell %s from %s in %s: %s.%s", v.A, v.B, m.Title, numbers, v.whyUndecided())
}

// numbers returns the evidence for a verdict.
func (v *Verdict) numbers(m *Metric) string {
	values := fmt.Sprintf("%s and %s%s%s", m.value(v.MedianA), m.value(v.MedianB), m.unit(), m.where())
	if v.Exact {
		return fmt.Sprintf("%s in one observation; %s", m.amount(v.Difference), values)
	}
	interval := ""
	if hasInterval(v.Pairs, v.Exact) {
		interval = " (95 % interval " + m.span(v.Low, v.High) + ")"
	}
	return fmt.Sprintf("%s on the same seed%s; medians %s; ahead on %d of %s, p %s",
		m.amount(v.Difference), interval, values, v.Ahead, units.Count(v.Pairs, "seed"), is(probability(v.P)))
}

// amount formats a difference, for example "2.38 points more".
func (m *Metric) amount(x float64) string {
	direction := "more"
	if x < 0 {
		direction = "less"
	}
	return strings.TrimSpace(m.value(math.Abs(x))+" "+m.Difference) + " " + direction
}

// span formats an interval of differences. It omits the signs if both limits have the same sign.
func (m *Metric) span(low, high float64) string {
	switch {
	case low >= 0:
		return m.value(low) + " to " + m.value(high)
	case high <= 0:
		return m.value(-high) + " to " + m.value(-low)
	}
	return m.amount(low) + " to " + m.amount(high)
}

// whyUndecided returns a further sentence if the numbers do not explain why there is no verdict.
func (v *Verdict) whyUndecided() string {
	switch {
	case v.Exact:
		return " The lead depends on the schedulers' own random choices."
	case v.Pairs < leastSeeds:
		return fmt.Sprintf(" No outcome of %s could: it takes at least %d.", units.Count(v.Pairs, "seed"), leastSeeds)
	case v.lostByCorrection():
		return " Corrected for the number of candidates, p " + is(probability(v.Corrected)) + "."
	}
	return ""
}

// lostByCorrection reports whether a lead passes the test only if the other candidates are ignored.
func (v *Verdict) lostByCorrection() bool {
	return v.Decision == Undecided && v.Excluded == "" && v.P < significance && v.Corrected >= significance
}

// Hopeless returns a sentence if the comparison has too few seeds for any verdict, or "".
func (h *Header) Hopeless() string {
	exact := len(h.Scenarios) > 0 && !slices.ContainsFunc(h.Scenarios, func(s Scenario) bool { return !s.Exact })
	if len(h.named()) > 1 && len(h.Seeds) < leastSeeds && !exact {
		return fmt.Sprintf("%s can't tell which is better: it takes at least %d", units.Count(len(h.Seeds), "seed"), leastSeeds)
	}
	return ""
}

// leastSeeds is the smallest number of seeds whose statistics.LeastP is significant. It is enough for any number of candidates.
const leastSeeds = 6

// probability formats a p-value with two significant digits. It never returns 0.
func probability(p float64) string {
	switch {
	case p < .0001:
		return "<0.0001"
	case p < .1:
		return fmt.Sprintf("%.2g", p)
	}
	return fmt.Sprintf("%.2f", p)
}

// is adds an equals sign to a probability without a relational operator.
func is(probability string) string {
	if rest, below := strings.CutPrefix(probability, "<"); below {
		return "< " + rest
	}
	return "= " + probability
}

func (m *Metric) value(x float64) string {
	if math.Abs(x) >= 1000 {
		return units.Number(x)
	}
	text := fmt.Sprintf("%.*f", m.Digits, x)
	if strings.Trim(text, "-0.") == "" {
		return strings.TrimPrefix(text, "-")
	}
	return text
}

func (m *Metric) unit() string {
	if m.Unit == "" {
		return ""
	}
	return " " + m.Unit
}

// point returns the point to which verdicts refer, in a short form for lists.
func (m *Metric) point() string {
	if m.JudgedAt == nil {
		return ""
	}
	if strings.HasPrefix(m.Axis, percentileAxis) {
		return fmt.Sprintf(", p%g", *m.JudgedAt)
	}
	return fmt.Sprintf(" at %g", *m.JudgedAt)
}

// percentileAxis is the prefix of axes whose points are percentiles.
const percentileAxis = "th "

// where returns the point to which verdicts refer, as part of a sentence.
func (m *Metric) where() string {
	if m.JudgedAt == nil {
		return ""
	}
	return fmt.Sprintf(" at %s", m.at(*m.JudgedAt))
}

// at formats a point of the axis, for example "100 % arrived" or "the 99th percentile".
func (m *Metric) at(point float64) string {
	if strings.HasPrefix(m.Axis, percentileAxis) {
		return fmt.Sprintf("the %g%s", point, m.Axis)
	}
	return fmt.Sprintf("%g %s", point, m.Axis)
}

// Against returns the verdicts for a scheduler compared with each other one, from its point of view.
func (d *Document) Against(scenario, scheduler, metric string) []Verdict {
	var found []Verdict
	for _, v := range d.Verdicts {
		if v.Scenario != scenario || v.Metric != metric {
			continue
		}
		switch scheduler {
		case v.A:
			found = append(found, v)
		case v.B:
			found = append(found, v.turned())
		}
	}
	return found
}

// turned returns the verdict with A and B swapped. The sentence stays the same, because it names both.
func (v Verdict) turned() Verdict {
	v.A, v.B, v.MedianA, v.MedianB = v.B, v.A, v.MedianB, v.MedianA
	v.Difference, v.Low, v.High = -v.Difference, -v.High, -v.Low
	v.Ahead, v.Behind, v.Effect = v.Behind, v.Ahead, 0-v.Effect
	return v
}
