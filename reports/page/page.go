package page

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

var (
	//go:embed drawings.html
	drawingsText string
	//go:embed page.css
	pageStyle template.CSS
	//go:embed page.js
	pageScript template.JS
)

var drawings = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("drawings").Funcs(template.FuncMap{
		// A short cell stays in one line, so that a number keeps its unit.
		"wrapping": func(text string) string {
			return map[bool]string{true: "word", false: "words"}[layout.Width(text) <= 16]
		},
		"moment": units.Moment, "count": units.Count,
	}).Parse(drawingsText))
})

// render executes a template of drawings.html.
func render[T any](name string, data T) template.HTML {
	var b strings.Builder
	if err := drawings().ExecuteTemplate(&b, name, data); err != nil {
		panic(fmt.Sprintf("page: %v", err))
	}
	return template.HTML(b.String()) //nolint:gosec // The template has escaped all text.
}

// maxRuns is the number of parts from which on scenarios that held get none.
const maxRuns = 12

// Illustrate adds to the finished sheet of runs what only a page has. Of several runs, the worst of each scenario becomes a part.
// compared is the comparison with a baseline, or nil.
func Illustrate(s *sheet.Sheet, runs []*reports.Report, compared *baseline.Result) {
	s.Style, s.Script = s.Style+pageStyle, s.Script+pageScript
	shortenFindings(s)
	groups := byScenario(runs, compared)
	if len(runs) == 1 {
		groups[0].illustrate(s, compared)
		return
	}
	for i, g := range groups {
		if i >= maxRuns && g.state == "held" {
			break
		}
		part := wording.RunSheet(g.shown)
		if part.ID = fmt.Sprint("run-", slices.Index(runs, g.shown)+1); g.state == "worse" {
			part.Status = sheet.Failed
			part.Lead(compared.Worse(g.shown))
		}
		shortenFindings(part)
		g.illustrate(part, compared)
		if len(groups) == 1 {
			g.promote(s, part)
		} else {
			part.Page.Beside = append(part.Page.Beside, g.spreadSection())
		}
		s.Parts, g.link = append(s.Parts, part), "#"+part.ID
	}
	linkScenarios(s, groups)
}

// promote moves the drawings of the only scenario from its part to the first screen.
func (g *group) promote(s, part *sheet.Sheet) {
	p := &s.Page
	p.Beside, part.Page.Beside = append(p.Beside, part.Page.Beside...), nil
	p.Overview = append(p.Overview, timing(s, g.shown))
	raiseMeasures(s, g.shown)
	p.Overview = append(p.Overview, tiles(g.shown, fmt.Sprint(" with seed ", g.shown.Seed))...)
	if len(s.Findings) > 0 {
		p.Beside = append(p.Beside, g.spreadSection())
	} else { // The left column has room.
		p.Overview = append(p.Overview, g.spreadSection())
	}
}

// shortenFindings leaves out of the page the advice to write a page, and the facts without a label, which are excerpts of the details.
func shortenFindings(s *sheet.Sheet) {
	for _, f := range s.Findings {
		f.Facts = slices.DeleteFunc(slices.Clone(f.Facts), func(fact sheet.Fact) bool {
			isExcerpt := fact.Label == "" && len(f.Details) > 0
			//wording:allow only shortens what is shown
			return isExcerpt || fact.Label == sheet.Hint && strings.Contains(fact.Text, "--html FILE")
		})
		s.Page.Findings = append(s.Page.Findings, f)
	}
}

// linkScenarios gives the page its own table of scenarios, with links to the parts.
func linkScenarios(s *sheet.Sheet, groups []*group) {
	i := slices.IndexFunc(s.Sections, func(s sheet.Section) bool { return len(s.Table) > 0 && s.Table[0][0].Text == "scenario" })
	if i < 0 {
		return
	}
	linked := sheet.Section{Title: s.Sections[i].Title, Table: slices.Clone(s.Sections[i].Table)}
	s.Sections[i].Shown = sheet.AsText
	verdict := slices.Index(linked.Table[0], sheet.Cell{Text: "verdict"})
	for j, row := range linked.Table[1:] {
		k := slices.IndexFunc(groups, func(g *group) bool { return g.isCalled(row[0].Text) })
		if k < 0 {
			continue
		}
		g, row := groups[k], slices.Clone(row)
		if row[0].Link = g.link; g.link == "" && g.shown.Scenario.Description != "" { // No part has its question.
			row[0].Text += ": " + g.shown.Scenario.Description
		}
		if g.state == "worse" && verdict >= 0 {
			row[verdict] = sheet.Cell{Text: g.state, Status: sheet.Failed}
		}
		linked.Table[j+1] = row
	}
	if len(groups) > 1 && len(s.Findings) > 0 {
		s.Page.Beside = append(s.Page.Beside, linked)
	} else {
		s.Page.Overview = append(s.Page.Overview, linked)
	}
}

// group is the runs of a scenario.
type group struct {
	runs []*reports.Report
	// shown is the first run with the worst state: failed, undecided, worse (than the baseline), or held. If all held, it is the
	// first that lost most requests.
	shown *reports.Report
	state string
	// link leads to its part, if it has one.
	link string
}

// isCalled reports whether a table means this scenario by a name. Scenarios of the same name have their files after it.
func (g *group) isCalled(name string) bool {
	s := &g.shown.Scenario
	return name == layout.OneLine(s.Name) || name == layout.OneLine(s.Name+" ("+s.File+")")
}

// byScenario groups runs, the worst scenario first.
func byScenario(runs []*reports.Report, compared *baseline.Result) (all []*group) {
	for _, r := range runs {
		state := stateOf(r.Verdict())
		if r.Held() && compared.Worse(r) != "" {
			state = "worse"
		}
		i := slices.IndexFunc(all, func(g *group) bool {
			return g.shown.Scenario.Name == r.Scenario.Name && g.shown.Scenario.File == r.Scenario.File
		})
		if i < 0 {
			i, all = len(all), append(all, &group{shown: r, state: state})
		}
		g := all[i]
		g.runs = append(g.runs, r)
		if order(state) < order(g.state) || state == "held" && g.state == "held" && mostHarmedFirst(r, g.shown) < 0 {
			g.shown, g.state = r, state
		}
	}
	slices.SortStableFunc(all, func(a, b *group) int {
		if a.state == "held" && b.state == "held" {
			return mostHarmedFirst(a.shown, b.shown)
		}
		return order(a.state) - order(b.state)
	})
	return all
}

// mostHarmedFirst orders runs as a heading orders their harms.
func mostHarmedFirst(a, b *reports.Report) int {
	x, y := sheet.WorstOfEach(wording.Harms(a)), sheet.WorstOfEach(wording.Harms(b))
	common := min(len(x), len(y))
	return cmp.Or(slices.CompareFunc(x[:common], y[:common], sheet.WorstFirst), len(y)-len(x))
}

// failedSeeds says with which seeds the scenario failed, or is empty.
func (g *group) failedSeeds() string {
	var seeds []uint64
	for _, r := range g.runs {
		if r.Verdict() == reports.Failed {
			seeds = append(seeds, r.Seed)
		}
	}
	switch len(seeds) {
	case 0:
		return ""
	case 1:
		return fmt.Sprint("with seed ", seeds[0])
	case len(g.runs):
		return "with all seeds"
	}
	return "with seeds " + units.Numbers(seeds)
}

// cause is something that led to the failure.
type cause struct{ At, Text string }

func causes(all []reports.Cause) (rows []cause) {
	more := len(all) - firstCauses - lastCauses
	for i, c := range all {
		switch {
		case more < 2 || i < firstCauses || i >= firstCauses+more:
			rows = append(rows, cause{clock(c.At), answer.ReplaceAllString(c.Text, "")})
		case i == firstCauses:
			rows = append(rows, cause{Text: fmt.Sprintf("... %d more ...", more)})
		}
	}
	return rows
}

// answer matches what the log says about the answer to a request.
var answer = regexp.MustCompile(` \(20\d from [^)]+\)`)
