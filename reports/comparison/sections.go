package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// section is a part of the report: some lines of text and a table.
type section struct {
	title  string
	lines  []string
	header []string
	rows   [][]string
}

func (s section) shown(where sheet.Shown) sheet.Section {
	return sheet.Section{Title: s.title, Shown: where, Lines: sheet.Lines(s.lines...), Table: sheet.Table(s.header, s.rows)}
}

// withoutColumns removes the columns with some headers from a section's table.
func withoutColumns(s sheet.Section, headers []string) sheet.Section {
	if len(s.Table) == 0 {
		return s
	}
	for column, header := range slices.Backward(s.Table[0]) {
		if slices.Contains(headers, header.Text) {
			for i, row := range s.Table {
				s.Table[i] = slices.Delete(row, column, column+1)
			}
		}
	}
	return s
}

// One screen has room for the rankings of so many scenarios, and for the columns of so many candidates.
const mostRankings, mostColumns = 3, 7

// sections returns the sections of a scenario, starting with the ranking.
func (d view) sections(scenario string, drawn bool) []sheet.Section {
	suffix, medians := "", sheet.Everywhere
	if len(d.Scenarios) > 1 {
		suffix = ", " + scenario
	}
	account, hasGroups := jobsView{d.prose, scenario, suffix}.accountSections()
	if hasGroups { // One screen has no room for both, and who waited matters more.
		medians = sheet.Verbose
	}
	if len(d.Scenarios) > 1 || len(d.Schedulers) > mostColumns || d.Partial != "" || !d.Decided() {
		medians = sheet.Verbose
	}
	supported := func(s sheet.Section) sheet.Section { return withoutColumns(s, d.samples[scenario].unsupported()) }
	ranking, own := supported(d.ranking(scenario, suffix)), d.ownMedians(scenario, suffix)
	remarks := sheet.Section{Shown: sheet.EvenQuiet, Lines: d.remarks(scenario)}
	if len(d.Scenarios) > mostRankings || d.Partial != "" {
		ranking.Shown, remarks.Shown, own.Shown = sheet.Verbose, sheet.Verbose, sheet.Verbose
	} else if len(d.Schedulers) > mostColumns {
		own.Shown = sheet.Verbose
	}
	all := append(d.ownFirst(scenario, own, ranking, remarks), account...)
	jobs := jobsView{d.prose, scenario, suffix}.sections(drawn)
	if drawn {
		overviews := sheet.Section{Shown: sheet.InPage, Charts: plots(d).overviews(scenario)}
		if len(jobs) > 0 {
			overviews.Title = "All metrics" + suffix
		}
		all = append(all, sheet.Section{Shown: sheet.InPage, Charts: plots(d).charts(scenario)})
		jobs = append(jobs, overviews)
	}
	all = append(all, jobs...)
	evidence := section{title: "Evidence" + suffix}
	evidence.lines = slices.Concat(d.conclusions(scenario), d.evidence(scenario), d.otherBounds(scenario), d.allSettingLines(scenario))
	all = append(all, supported(d.curves(scenario, suffix).shown(sheet.Verbose)), d.medians(scenario, suffix).shown(medians), evidence.shown(sheet.Verbose))
	for _, s := range d.challengers(scenario) {
		all = append(all, supported(d.differences(scenario, s, suffix).shown(sheet.Verbose)))
	}
	return append(all, supported(d.intervals(scenario, suffix).shown(sheet.Folded)))
}

// ranking has a row for each candidate, with the deciding metric and how it does against the baseline.
func (d view) ranking(scenario, suffix string) sheet.Section {
	m, baseline := d.Deciding(scenario), d.baseline(scenario)
	if baseline == "" || len(d.listed(scenario)) < 2 {
		return sheet.Section{}
	}
	shown := d.cellsOf(m, scenario)
	s := sheet.Section{Title: fmt.Sprintf("%s (%s is better)%s", capital(shown.title()), m.Better, suffix)}
	s.LeastRows = mostColumns + 1
	s.Table = [][]sheet.Cell{sheet.Cells(d.noun(), "median", "minus "+baseline+" by seed", "95 % interval", "verdict")}
	for _, name := range d.listed(scenario) {
		x := d.Summary(scenario, name, m.Name, m.JudgedAt)
		if x == nil {
			continue
		}
		v, difference, interval := d.pair(scenario, m.Name, name, baseline), "", ""
		if v.Pairs > 0 {
			difference, interval = shown.signed(v.Difference), shown.signed(v.Low)+" to "+shown.signed(v.High)
		}
		verdict := sheet.Cell{Text: v.word(), Status: map[string]sheet.Status{"better": sheet.Held, "worse": sheet.Failed}[v.word()]}
		switch {
		case d.exclusion(scenario, name, m).Code != "":
			verdict = sheet.Cell{Text: "cannot win", Status: sheet.Failed}
		case name == baseline:
			verdict.Text = "reference"
		case v.Pairs == 0:
			verdict.Text = "not compared"
		case v.Excluded == reports.CodeRealProgram:
			verdict.Text = notCounted
		case v.Excluded == CodeWithinError:
			verdict.Text = "within the error"
		case v.isBlurred():
			verdict.Text = "not judged"
		case v.Excluded != "": // It is behind a baseline that cannot win.
			verdict.Text = "can win"
		}
		s.Table = append(s.Table, append(sheet.Cells(name, shown.value(x.Median), difference, interval), verdict))
	}
	if x := d.bound(scenario, m); x != nil {
		s.Table = append(s.Table, sheet.Cells(BoundRow, shown.value(x.Median), "", "", "cannot be beaten"))
	}
	return s
}

// heading returns a one-line description of the comparison.
func (d view) heading() string {
	var names []string
	for _, s := range d.Scenarios {
		names = append(names, fmt.Sprintf("%s (%s)", s.Name, s.About))
	}
	return fmt.Sprintf("%s: %s on %s, %s",
		d.Subject, units.Count(len(d.named()), d.noun()), strings.Join(names, ", "), units.Count(len(d.Seeds), "seed"))
}

// PolicyFiles is the value of Compared if the candidates are manifests that say how Jobs are queued.
const PolicyFiles = "policy file"

func (d view) tieRule() string {
	if d.Compared == PolicyFiles {
		return "Each file replaces the scenario's step policy; times count from the first Job to the end of the last"
	}
	if d.Compared != "" && d.Reference == Recording {
		return "Every run is measured until the end of the recording, with the scenario's scheduler"
	}
	if d.Compared != "" {
		return "Every run lasts until the scenario's timeout, with the scenario's scheduler"
	}
	return "Ties between nodes of equal score: " + d.Ties
}

// noun returns what is compared.
func (d prose) noun() string {
	if d.Compared != "" {
		return d.Compared
	}
	return "scheduler"
}

// conclusions says how each candidate does against the baseline and which is best.
func (d view) conclusions(scenario string) []string {
	return slices.Concat(d.answer(scenario), d.reservations(scenario))
}

// remarks says what the leader's gain costs, and how it compares with the reference and the bounds.
func (d view) remarks(scenario string) (lines []sheet.Line) {
	order := d.eligible(scenario)
	if len(order) == 0 {
		return nil
	}
	other := d.baseline(scenario)
	if other == order[0] && len(order) > 1 {
		other = order[1]
	}
	caveats := slices.Concat(d.undecidedIntervals(scenario), d.losses(scenario, order[0], other), d.freeLeads(scenario))
	for _, text := range slices.Concat(d.reasons(scenario), caveats, d.againstReference(scenario), d.reach(scenario, order[0])) {
		lines = append(lines, sheet.Line{Text: d.prefix(scenario) + text})
	}
	return lines
}

// undecidedIntervals explains the rows of the ranking whose interval seems to contradict their verdict.
func (d view) undecidedIntervals(scenario string) []string {
	for _, s := range d.challengers(scenario) {
		v := d.pair(scenario, d.Deciding(scenario).Name, s, d.baseline(scenario))
		if v.Decision != Undecided || v.Excluded != "" || !hasInterval(v.Pairs, v.Exact) || v.Low <= 0 && v.High >= 0 {
			continue
		}
		text := "An interval without 0 is not enough: the verdict also needs a rank test"
		if len(d.Ranked(scenario)) > 2 {
			text += ", which allows for the number of candidates"
		}
		return []string{text + "."}
	}
	return nil
}

// mostElsewhere is the number of candidates whose other metrics are told. With more, these sentences would be too long.
const mostElsewhere = 2

// evidence returns the verdicts of each candidate against the baseline, including other metrics, and then those between the best ones.
func (d view) evidence(scenario string) (lines []string) {
	order, baseline, challengers := d.Ranked(scenario), d.baseline(scenario), d.challengers(scenario)
	if len(order) < 2 {
		return nil
	}
	told := append([]*Metric{d.Deciding(scenario)}, d.judgedCurves(scenario)...)
	tell := func(a, b string, metrics []*Metric, elsewhere bool) {
		for _, m := range metrics {
			lines = append(lines, d.pair(scenario, m.Name, a, b).Sentence)
		}
		if elsewhere {
			lines = append(lines, d.elsewhere(scenario, a, b, metrics))
		}
	}
	tell(challengers[0], baseline, told, true)
	for _, s := range challengers[1:] {
		tell(s, baseline, told[:1], len(challengers) <= mostElsewhere)
	}
	for i := 1; i < len(order) && (i == 1 || d.Compared != ""); i++ { // The cheapest autoscaler is often only there for reference.
		if order[i-1] != baseline && order[i] != baseline {
			tell(order[i-1], order[i], told[:1], len(challengers) <= mostElsewhere)
		}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// pair returns the verdict for two schedulers from the point of view of a.
func (d *Document) pair(scenario, metric, a, b string) Verdict {
	for _, v := range d.Against(scenario, a, metric) {
		if v.B == b {
			return v
		}
	}
	return Verdict{}
}

// curves contains the means of the deciding metric along its axis, and of other metrics at the point to which verdicts
// refer.
func (d view) curves(scenario, suffix string) section {
	m := d.Deciding(scenario)
	if len(m.At) == 0 || len(d.complete(scenario)) == 0 {
		return section{}
	}
	s := section{
		title: fmt.Sprintf("%s, %s, by %s: mean over %s, sd = standard deviation%s",
			capital(m.Title), m.Unit, m.Axis, units.Count(len(d.complete(scenario)), "seed"), suffix),
		header: []string{"scheduler"},
	}
	if d.samples[scenario].exact {
		s.title = fmt.Sprintf("%s, %s, by %s%s", capital(m.Title), m.Unit, m.Axis, suffix)
	}
	wide := func(at float64) bool { return at == *m.JudgedAt || at == m.At[len(m.At)-1] }
	for _, at := range m.At {
		s.header = append(s.header, fmt.Sprintf("%g", at))
		if wide(at) {
			s.header = append(s.header, "sd")
		}
	}
	others := d.judgedCurves(scenario)
	for _, other := range others {
		s.header = append(s.header, fmt.Sprintf("%s at %g", other.Title, *other.JudgedAt), "sd")
	}
	for _, scheduler := range d.listed(scenario) {
		row := []string{d.label(scenario, scheduler)}
		for i := range m.At {
			row = append(row, d.meanCells(scenario, scheduler, m, &m.At[i], wide(m.At[i]))...)
		}
		for _, other := range others {
			row = append(row, d.meanCells(scenario, scheduler, other, other.JudgedAt, true)...)
		}
		s.rows = append(s.rows, row)
	}
	return s
}

// listed returns the schedulers by rank, followed by the bounds and the reference.
func (d prose) listed(scenario string) []string {
	all := append(d.Ranked(scenario), d.Bounds...)
	if m := d.Deciding(scenario); d.Summary(scenario, d.Reference, m.Name, m.JudgedAt) != nil {
		all = append(all, d.Reference)
	}
	return all
}

// judgedCurves returns the other metrics whose verdicts refer to the same point of the same axis as the deciding
// metric.
func (d view) judgedCurves(scenario string) []*Metric {
	first := d.Deciding(scenario)
	var found []*Metric
	for _, m := range d.judged(scenario) {
		if m != first && m.Chart && m.JudgedAt != nil && same(m.JudgedAt, first.JudgedAt) && m.Axis == first.Axis {
			found = append(found, m)
		}
	}
	return found
}

func (d view) meanCells(scenario, scheduler string, m *Metric, at *float64, deviation bool) []string {
	cells := []string{"-", "-"}
	if s := d.Summary(scenario, scheduler, m.Name, at); s != nil {
		cells = []string{units.Number(s.Mean), m.Figure(s.Deviation)}
	}
	if !deviation {
		return cells[:1]
	}
	return cells
}

// medians has a row for each further metric with verdicts. Those in which the candidates differ come first.
func (d view) medians(scenario, suffix string) section {
	listed := d.listed(scenario)
	s := section{title: "Medians of the other metrics" + suffix, header: append([]string{"metric"}, d.labels(scenario, listed)...)}
	var equal [][]string
	for _, m := range d.judged(scenario) {
		switch row := d.MedianRow(scenario, m, listed); {
		case !slices.ContainsFunc(row[1:], func(cell string) bool { return cell != "-" }), m == d.Deciding(scenario):
		case slices.Contains(d.own(scenario), m): // ownMedians has it.
		case len(slices.Compact(slices.Clone(row[1:]))) == 1:
			equal = append(equal, row)
		default:
			s.rows = append(s.rows, row)
		}
	}
	s.rows = append(s.rows, equal...)
	return s
}

// intervals has all medians with their intervals.
func (d view) intervals(scenario, suffix string) section {
	s := section{title: "All medians" + d.samples[scenario].ifInterval(", with 95 % intervals") + suffix, header: []string{d.noun() + " and metric", "median", "interval"}}
	for _, m := range d.judged(scenario) {
		for _, name := range d.listed(scenario) {
			if x := d.Summary(scenario, name, m.Name, m.JudgedAt); x != nil {
				s.rows = append(s.rows, []string{name + ": " + m.rowTitle(), m.Figure(x.Median), fmt.Sprintf("[%s, %s]", m.Figure(x.Low), m.Figure(x.High))})
			}
		}
	}
	return s
}

// rowTitle returns the metric's title with its unit and the point to which verdicts refer.
func (m *Metric) rowTitle() string {
	unit, _, _ := strings.Cut(m.Unit, " of ")
	return strings.TrimSuffix(m.Title+m.point()+", "+unit, ", ")
}

func (d *Document) assumesCost(scheduler string) bool {
	return slices.ContainsFunc(d.Details, func(x Detail) bool { return x.Name == scheduler && x.AssumedCost })
}

// differences contains the differences between a candidate and the baseline, for all metrics with verdicts.
func (d view) differences(scenario, candidate, suffix string) section {
	baseline := d.baseline(scenario)
	s := section{
		title:  fmt.Sprintf("%s minus %s on the same seed: median%s%s", candidate, baseline, d.samples[scenario].ifInterval(", 95 % interval, signed-rank test"), suffix),
		header: []string{"metric", "median", "interval", "ahead", "p", "corrected", "effect", "verdict"},
	}
	for _, m := range d.judged(scenario) {
		if v := d.pair(scenario, m.Name, candidate, baseline); v.Pairs > 0 {
			s.rows = append(s.rows, []string{
				m.rowTitle(), m.signed(v.Difference), fmt.Sprintf("[%s, %s]", m.signed(v.Low), m.signed(v.High)),
				fmt.Sprintf("%d of %d", v.Ahead, v.Pairs), probability(v.P), probability(v.Corrected), fmt.Sprintf("%.2f", v.Effect), v.word(),
			})
		}
	}
	return s
}

// notCounted is the word for a verdict that is excluded.
const notCounted = "not counted"

// word returns the verdict on A as a single word.
func (v *Verdict) word() string {
	switch {
	case v.Excluded != "":
		return notCounted
	case v.Decision == Better && v.Effect > 0:
		return "better"
	case v.Decision == Better:
		return "worse"
	case v.Decision == Equal:
		return string(Equal)
	}
	return "can't tell"
}

func (m *Metric) signed(x float64) string { return (&cells{metric: *m, scale: 1}).signed(x) }

func (d view) host() section {
	s := section{
		title:  "Host CPU per decision on the machines that ran this, µs: not simulated, and no part of the verdict",
		header: []string{"scheduler", "least", "median", "runs"},
	}
	if d.HostCost != "" {
		s.title += " (" + d.HostCost + ")"
	}
	for _, h := range d.Host {
		s.rows = append(s.rows, []string{h.Scheduler, units.Number(h.Least / 1000), units.Number(h.Median / 1000), fmt.Sprint(h.Runs)})
	}
	if len(s.rows) == 0 {
		return section{}
	}
	return s
}

func (d view) method() section {
	s := section{title: "How to read this", lines: append([]string{d.heading() + ".", d.tieRule() + ".", d.pairing()}, d.rules()...)}
	if d.Reference == Recording {
		s.lines = append(s.lines,
			"A lead is "+notCounted+" if it is smaller than the replay's error in that metric, or if that is unknown.")
	}
	cannotWin := func(v Verdict) bool {
		return v.Excluded != "" && v.Excluded != reports.CodeRealProgram && !v.isBlurred()
	}
	if slices.ContainsFunc(d.Verdicts, cannotWin) {
		s.lines = append(s.lines, notCounted+": the "+d.noun()+" that is ahead cannot win, because its runs fail or it leaves more pods without a node.")
	}
	for _, x := range d.Details {
		text := x.Name + ": " + x.About + "."
		if x.AssumedCost {
			text += " The duration of its scheduling attempts is an assumed cost: it declares none of its own."
		}
		s.lines = append(s.lines, text)
	}
	for _, x := range d.Scenarios {
		if x.CostTable != "" {
			s.lines = append(s.lines, "Cost table of "+x.Name+": "+x.CostTable+".")
		}
	}
	return s
}

func capital(text string) string {
	if text == "" {
		return ""
	}
	return strings.ToUpper(text[:1]) + text[1:]
}
