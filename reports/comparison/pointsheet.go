package comparison

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// sheet has a table for each curve. The details of the points are folded.
func (v pointsView) sheet(drawn bool) *sheet.Sheet {
	s := &sheet.Sheet{Status: v.status(), Subject: units.Count(len(v.Scenarios), "point"), Reason: v.Partial}
	if v.Partial == "" {
		all := v.result()
		s.Reason, s.Also = all[0], all[1:]
	}
	s.Extent, s.Digest = v.extent(), v.Outcome
	v.addCloseness(s)
	if v.Partial == "" && v.Decided() {
		s.Sections = append(s.Sections, sheet.Section{Shown: sheet.EvenQuiet, Lines: v.next()})
	}
	s.Sections = append(s.Sections, sheet.Section{Lines: sheet.Lines(v.experiments()...)})
	for _, curve := range v.byCurve {
		s.Sections = append(s.Sections, v.ownFirst(curve[0].Name, v.ownMediansAlong(curve), v.table(curve), v.lastReasons(curve))...)
		if drawn {
			s.Sections = append(s.Sections, sheet.Section{Shown: sheet.InPage, Charts: v.curveCharts(curve)},
				sheet.Section{Shown: sheet.InPage, Charts: v.latencyChartsAlong(curve)})
		}
	}
	for _, p := range slices.Concat(v.byCurve...) {
		if !v.leftOut(p.Name) {
			s.Findings = append(s.Findings, v.findings(p.Name)...)
			s.Harms = append(s.Harms, v.handicaps(p.Name)...)
			s.Sections = append(s.Sections, v.pointDetails(p)...)
		}
	}
	s.Sections = append(s.Sections, v.host().shown(sheet.Verbose), v.method().shown(sheet.Verbose))
	wording.AddNotes(s, v.pointNotes()...)
	s.Next = append(s.Next, v.separation()...)
	return s
}

// pointDetails returns the main sections of a point, folded. It leaves out single jobs, and the tests of other metrics.
func (v pointsView) pointDetails(p point) []sheet.Section {
	if p.unfit > 0 {
		return nil
	}
	suffix := ", " + p.Name
	ranking := withoutColumns(v.ranking(p.Name, suffix), v.samples[p.Name].unsupported())
	view := jobsView{v.prose, p.Name, suffix}
	jobs, _ := view.accountSections()
	jobs = append(jobs, view.sections(false)...)
	jobs = slices.DeleteFunc(jobs, func(s sheet.Section) bool { return s.Shown == sheet.Folded })
	evidence := section{title: "Evidence" + suffix, lines: slices.Concat(v.conclusions(p.Name), v.reasons(p.Name), v.evidence(p.Name))}
	rest := []sheet.Section{v.medians(p.Name, suffix).shown(sheet.Folded), evidence.shown(sheet.Folded)}
	all := slices.Concat(v.ownFirst(p.Name, v.ownMedians(p.Name, suffix), ranking), jobs, rest)
	for i := range all {
		all[i].Shown = sheet.Folded
	}
	return all
}

// cannotWin marks the median of a candidate that cannot win at a point.
const cannotWin = "*"

// table has a row for each point. The user has asked for each of them, so a terminal leaves none out.
func (v pointsView) table(curve []point) sheet.Section {
	shown := v.cellsOfCurve(curve)
	s := sheet.Section{Title: fmt.Sprintf("%s (%s is better): medians%s", capital(shown.title()), v.deciding().Better, withCurve(curve))}
	s.Shown = sheet.Requested
	if v.Partial != "" {
		s.Shown = sheet.Verbose
	}
	s.Table = [][]sheet.Cell{sheet.Cells(slices.Concat([]string{curve[0].Varied}, v.candidates(), []string{"winner"})...)}
	for _, p := range curve {
		s.Table = append(s.Table, v.row(p, &shown))
	}
	if tableWidth(s.Table) > narrowTable {
		s.Lines = numberCandidates(s.Table[0])
	}
	if slices.ContainsFunc(curve, v.hasExclusion) {
		s.Lines = append(s.Lines, sheet.Line{Text: "A candidate with " + cannotWin + " cannot win at that point."})
	}
	return s
}

func (v pointsView) cellsOfCurve(curve []point) cells {
	var names []string
	for _, p := range curve {
		names = append(names, p.Name)
	}
	return v.cellsOf(v.deciding(), names...)
}

// lastReasons has the reasons of the last point that has any.
func (v pointsView) lastReasons(curve []point) sheet.Section {
	for _, p := range slices.Backward(curve) {
		if lines := v.reasons(p.Name); len(lines) > 0 && v.Partial == "" {
			lines[0] = v.prefix(p.Name) + lines[0]
			return sheet.Section{Lines: sheet.Lines(lines...)}
		}
	}
	return sheet.Section{}
}

func (v pointsView) hasExclusion(p point) bool {
	return p.unfit == 0 && slices.ContainsFunc(v.Excluded, func(e Exclusion) bool { return e.Scenario == p.Name })
}

func (v pointsView) row(p point, shown *cells) []sheet.Cell {
	row := sheet.Cells(p.label())
	for _, name := range v.candidates() {
		row = append(row, v.cell(p, name, shown))
	}
	switch {
	case p.unfit > 0:
		return append(row, sheet.Cell{Text: doNotFit(p.unfit), Status: sheet.Failed})
	case len(v.complete(p.Name)) == 0:
		return append(row, sheet.Cell{Text: "not run"})
	case len(v.candidates()) == 1:
		return append(row, sheet.Cell{Text: "-"})
	}
	return append(row, sheet.Cell{Text: cmp.Or(p.winner, "none")})
}

func (v pointsView) cell(p point, name string, shown *cells) sheet.Cell {
	m, c := v.deciding(), sheet.Cell{Text: "-"}
	if p.unfit > 0 {
		return c
	}
	if x := v.Summary(p.Name, name, m.Name, m.JudgedAt); x != nil {
		c.Text = shown.value(x.Median)
	}
	switch {
	case v.exclusion(p.Name, name, m).Code != "":
		c.Text, c.Status = c.Text+cannotWin, sheet.Failed
	case name == p.winner && len(v.candidates()) > 1:
		c.Status = sheet.Held
	}
	return c
}

// narrowTable is the room for a table in a terminal of 80 columns, and columnGap that between two of its columns.
const narrowTable, columnGap = 78, 2

func tableWidth(table [][]sheet.Cell) int {
	width := columnGap * (len(table[0]) - 1)
	for column := range table[0] {
		widest := 0
		for _, row := range table {
			widest = max(widest, layout.Width(row[column].Text))
		}
		width += widest
	}
	return width
}

// numberCandidates replaces the names in a header with numbers, and returns lines that explain them. Names that a terminal cuts off
// could look alike.
func numberCandidates(header []sheet.Cell) (lines []sheet.Line) {
	for i := 1; i < len(header)-1; i++ {
		number := fmt.Sprintf("(%d)", i)
		lines = append(lines, sheet.Line{Text: number + " " + header[i].Text})
		header[i].Text = number
	}
	return lines
}
