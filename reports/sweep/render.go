package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the result for people, without charts.
func (d *Document) Sheet() *sheet.Sheet { return d.sheet(false) }

// Page returns the Sheet with charts.
func (d *Document) Page() *sheet.Sheet { return d.sheet(true) }

func (d *Document) sheet(drawn bool) *sheet.Sheet {
	o := d.overview()
	s := &sheet.Sheet{
		Status: wording.Status(d.Verdict), Subject: d.Scenario, Question: d.Question,
		Reason: "the scenario " + d.describeRange(d.Whole), Also: d.aboutLimit(o.limits), HarmFirst: true,
		Harms: slices.Clone(d.Harms), Findings: append(d.causes(), d.limitFindings(o.limits)...),
		Extent: fmt.Sprintf("%s of %s, each with %s", units.Count(len(d.Values), "value"), d.Name, units.SeedRanges(d.Seeds)),
	}
	d.stateIdle(s)
	effect := d.effectSection(o.stateEffect(s))
	if d.isGrid() {
		s.Extent = d.gridExtent()
		s.Sections = append(o.gridTables(), effect)
	} else {
		s.Sections = []sheet.Section{effect, o.textTable()}
	}
	if drawn {
		o.draw(s)
	}
	s.Sections = append(s.Sections, o.flatLine(), d.splitSection(drawn && !d.isGrid()))
	if len(d.Checks) > 0 {
		s.Sections = append(s.Sections, d.checkTable())
	}
	for _, c := range inText(o.changing) {
		s.Sections = append(s.Sections, d.curveTable(c))
	}
	s.Sections = append(s.Sections, d.findings(), d.allCurves())
	wording.AddNotes(s, d.notes()...)
	for i, n := range s.Notes {
		if n.Code == string(CodeFewSeeds) { // No verdict depends on the intervals, and they are shown only together with details.
			s.Notes[i].Warning = false
		}
		if n.Code == string(reports.CodeGateDiffers) && d.varies(reports.KubernetesSetting) { // It may matter only in a later roll-out.
			s.Notes[i].Warning = true
		}
	}
	s.Notes = append(s.Notes, sheet.Note{Text: method})
	return s
}

// stateIdle names the axes that vary nothing in a sheet's first lines. A failure along the other axis stays the reason.
func (d *Document) stateIdle(s *sheet.Sheet) {
	for i, name := range d.idleNames() {
		text := name + " changes nothing in this scenario, so it has not been tested"
		if i > 0 || d.isGrid() && d.Verdict == reports.Failed {
			s.Also = append(s.Also, text)
		} else {
			s.Reason = text
		}
		s.Next = append(s.Next, sheet.Fact{Label: sheet.Hint, Text: "values that are further apart, or a scenario that depends on " + name})
	}
}

const method = "Figures are medians over the seeds, with their intervals. A check holds at a value if it holds with every seed. " +
	"Nothing is known between two values."

// broken returns the checks that do not always hold. Those that break where the whole run does come first, and of
// these the ones whose cause is known.
func (d *Document) broken() []*Check {
	first := max(d.valueToExplain(d.Whole), 0)
	rank := func(c *Check) int {
		r := c.Results[first]
		if r.Verdict == reports.Failed && r.Finding != nil && c.Source != reports.SourceObject && r.run.AnswerTo(r.Finding).Established {
			return -1
		}
		return slices.Index([]reports.Verdict{reports.Failed, reports.NotSeen, reports.Held}, r.Verdict)
	}
	broken := slices.DeleteFunc(slices.Clone(d.Checks), func(c *Check) bool { return d.valueToExplain(c) < 0 })
	slices.SortStableFunc(broken, func(a, b *Check) int { return rank(a) - rank(b) })
	return broken
}

// causes explains the broken checks. Those that break at the same value for the same known cause share a finding.
func (d *Document) causes() (all []sheet.Finding) {
	type place struct {
		text  string
		cause reports.CauseKey
	}
	known, repeated := map[place]int{}, ""
	failedStep := map[int]int{} // For each value, the finding of a failed step. Checks that are not decided go with it.
	for _, c := range d.broken() {
		i := d.valueToExplain(c)
		r, at, affected := c.Results[i], "at "+d.setting(i), c.Title
		if own := d.describeRange(c); own != d.describeRange(d.Whole) {
			affected += " (" + own + ")"
		}
		f, key := sheet.Finding{Text: at + ", some checks are not decided", Affects: []string{affected}}, place{text: at}
		if r.Finding != nil {
			a := r.run.AnswerTo(r.Finding)
			seen := strings.TrimPrefix(strings.TrimPrefix(a.Text, c.Title+": "), "not decided: ") //wording:allow Affects and seeds say both.
			f.Text = fmt.Sprintf("%s it %s: %s", at, d.seeds(r), seen)
			f.Facts = []sheet.Fact{{Label: "cause", Text: a.Cause}, d.advice(r)}
			switch cause := r.Finding.Cause; {
			case isFewerJobs(*r.Finding):
				key.text = string(codeFewerJobs)
			case cause != nil && cause.Kind != reports.CauseUntraced:
				key.cause = cause.Key()
			case a.Established:
				key.text += a.Cause
			default:
				key.text = f.Text
			}
		}
		j, found := known[key]
		if !found && r.Verdict != reports.Failed {
			j, found = failedStep[i]
		}
		if !found {
			j = len(all)
		}
		if c.Source == reports.SourceStep && r.Verdict == reports.Failed {
			failedStep[i] = j
		}
		if found {
			all[j].Affects = append(all[j].Affects, affected)
			continue
		}
		if r.Repeat != repeated {
			f.Facts, repeated = append(f.Facts, sheet.Repeat(r.Repeat)), r.Repeat
		}
		known[key], all = len(all), append(all, f)
	}
	return all
}

// advice says what to do about a result that has a finding.
func (d *Document) advice(r *Result) sheet.Fact {
	if isFewerJobs(*r.Finding) {
		return sheet.Fact{Label: sheet.Hint, Text: "a value of " + d.Name + " at which these jobs fit, or a table without them"}
	}
	for _, f := range wording.SheetFindings(r.run, []reports.Finding{*r.Finding})[0].Facts {
		//wording:allow The flags of one run do not apply to a sweep.
		if f.Label == sheet.NotTried || f.Label == sheet.Hint && !strings.HasPrefix(f.Text, "run --") {
			return f
		}
	}
	if slices.ContainsFunc(d.Whole.Results, func(r *Result) bool { return r.Verdict == reports.Held }) {
		text := "keep " + d.Name + " at a value that holds, or repeat this run to see what to change"
		return sheet.Fact{Label: sheet.Hint, Text: text}
	}
	return sheet.Fact{Label: sheet.Hint, Text: "other values of " + d.Name + ", or repeat this run to see what to change"}
}

func (d *Document) checkTable() sheet.Section {
	s := sheet.Section{Title: "Checks", Shown: sheet.Verbose, Table: [][]sheet.Cell{sheet.Cells(append([]string{d.Name}, d.Values...)...)}}
	for _, c := range append(slices.Clone(d.Checks), d.Whole) {
		row := sheet.Cells(c.Title)
		for _, r := range c.Results {
			row = append(row, sheet.Cell{Text: d.seeds(r), Status: wording.Status(r.Verdict)})
		}
		s.Table = append(s.Table, row)
	}
	return s
}

func (d *Document) curveTable(c *baseline.Curve) sheet.Section {
	s := sheet.Section{Title: titleWithBound(c), Shown: sheet.Folded, Table: [][]sheet.Cell{sheet.Cells(d.Name, "median", "interval")}}
	for i, p := range c.Points {
		s.Table = append(s.Table, sheet.Cells(d.Values[i], c.Median(p)+d.share(p), c.Interval(p)))
	}
	return s
}

func titleWithBound(c *baseline.Curve) string {
	if bound := c.Bound(); bound != "" && reports.IsThreshold(bound) {
		return c.Title + " (wanted: " + bound + ")"
	}
	return c.Title
}

// share says how many seeds have a metric, unless all or none have.
func (d *Document) share(p *baseline.Point) string {
	if p == nil || p.Seeds == len(d.Seeds) {
		return ""
	}
	return fmt.Sprintf(" [%d of %d seeds]", p.Seeds, len(d.Seeds))
}

func (d *Document) allCurves() sheet.Section {
	s := sheet.Section{Title: "All figures", Shown: sheet.Folded, Table: [][]sheet.Cell{sheet.Cells(append([]string{d.Name}, d.Values...)...)}}
	boot := catalogue.Figure{Metric: catalogue.Convergence, Step: "boot"}.String() // Only JSON has it.
	for _, c := range d.Curves {
		if c.Name == boot {
			continue
		}
		row := sheet.Cells(c.Title)
		for _, p := range c.Points {
			row = append(row, sheet.Cell{Text: curves.WithInterval(c, p) + d.share(p)})
		}
		s.Table = append(s.Table, row)
	}
	return s
}

func (d *Document) findings() sheet.Section {
	s := sheet.Section{Title: "All findings", Shown: sheet.Folded}
	for i, t := range d.Tallies {
		for _, f := range t.Findings {
			text := fmt.Sprintf("%s, seeds %s: %s", d.setting(i), units.Numbers(f.Seeds), f.Finding)
			s.Lines = append(s.Lines, sheet.Line{Text: text, Details: f.Details, Command: f.Repeat})
		}
	}
	return s
}

// notes returns each note once, with the values that have it. Its text is that at the value at which the scenario breaks, if
// that value has it.
func (d *Document) notes() []reports.Note {
	type key struct {
		code    reports.Code
		subject string
	}
	var keys []key
	values, texts := map[key][]int{}, map[key][]string{}
	for i, t := range d.Tallies {
		for _, n := range t.Notes {
			k := key{n.Code, n.Subject}
			if values[k] == nil {
				keys = append(keys, k)
			}
			values[k], texts[k] = append(values[k], i), append(texts[k], n.Message)
		}
	}
	all := slices.Clone(d.Notes)
	for _, k := range keys {
		i := max(slices.Index(values[k], max(d.valueToExplain(d.Whole), 0)), 0)
		text := texts[k][i]
		if len(slices.Compact(slices.Clone(texts[k]))) > 1 {
			others := slices.Delete(slices.Clone(values[k]), i, i+1)
			text = fmt.Sprintf("at %s: %s; similarly %s", d.setting(values[k][i]), text, d.list("", others))
		} else if len(values[k]) < len(d.Values) {
			text = d.list(d.prefix(), values[k]) + ": " + text
		}
		all = append(all, reports.Note{Code: k.code, Message: text})
	}
	return all
}

// list names some values, as in "at 10, 20". prefix comes before the first.
func (d *Document) list(prefix string, values []int) string {
	if d.isGrid() {
		return d.whereInGrid(values)
	}
	var texts []string
	for _, i := range values {
		texts = append(texts, d.Values[i])
	}
	return "at " + prefix + strings.Join(texts, ", ")
}
