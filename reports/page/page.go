package page

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
)

var (
	//go:embed page.html
	pageText string
	//go:embed run.html
	runText string
	//go:embed timeline.html
	timelineText string
	//go:embed page.css
	pageStyle template.CSS
	//go:embed page.js
	pageScript template.JS
)

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"style":  func() template.CSS { return layout.Style + layout.AnswerStyle + chart.Style + pageStyle },
	"script": func() template.JS { return pageScript },
	// A short cell stays in one line, so that a number keeps its unit.
	"wrapping": func(text string) string {
		return map[bool]string{true: "word", false: "words"}[layout.Width(text) <= 16]
	},
	"moment": layout.Moment, "grouped": layout.Grouped, "count": layout.Count,
	"seconds": func(seconds float64) string { return layout.Seconds(seconds) },
	"at": func(seconds *float64) string {
		if seconds == nil {
			return ""
		}
		return clock(*seconds)
	},
	"simulated": func(r *runData) string {
		return time.Duration(r.SimulatedSeconds * float64(time.Second)).Round(time.Second).String()
	},
	"ms": func(ms float64) string {
		if ms >= 1000 {
			return fmt.Sprintf("%.0f", ms)
		}
		return fmt.Sprintf("%.4g", ms)
	},
	"clock": clock,
	"milli": func(seconds float64) float64 { return seconds * 1000 },
}).Parse(pageText + runText + timelineText))

// pageData is the whole page.
type pageData struct {
	Title string
	State string // of all runs together
	// Baseline says what has become worse, if the runs were compared with earlier ones.
	Baseline  []string
	Regressed bool
	// OtherCosts goes before it.
	OtherCosts []string
	// Summary has a line for each scenario, where there are several.
	Summary []*group
	Runs    []*runData
}

// group is the runs of a scenario.
type group struct {
	Name, File, State, Headline string
	Rest                        string // of a long headline
	ID                          string // of the run that is shown in full
	Held, Of                    int
	Seed                        uint64 // of the run that Headline is about
	Failed                      []uint64
	Seeds                       string // describes Failed
	Answer                      reports.Answer
	// Saturated is the first sentence about saturation in any of the runs.
	Saturated string

	runs []*reports.Report
}

// maxRuns limits the successful runs that are shown in full.
const maxRuns = 12

// Write writes the page. It shows in full the first failed run of each scenario, or its first run. compared is the comparison with a
// baseline, or nil.
func Write(w io.Writer, runs []*reports.Report, compared *baseline.Result) error {
	data := pageData{}
	if compared != nil {
		data.OtherCosts, data.Baseline, data.Regressed = compared.OtherCosts, compared.Lines()[len(compared.OtherCosts):], compared.Regressed()
	}
	for i, r := range runs {
		d := newRun(r)
		d.ID = fmt.Sprintf("run-%d", i+1)
		if r.Held() {
			if worse := compared.Worse(r); worse != "" {
				d.State, d.Headline, d.Rest = "worse", "everything held, but it has become worse", worse
			}
		}
		data.add(d)
	}
	data.sumUp(len(runs))
	data.Runs = slices.DeleteFunc(data.Runs, func(d *runData) bool { return d.Group.ID != d.ID })
	if len(data.Summary) == 1 {
		data.Title, data.Summary = data.Runs[0].Scenario.Name+": "+data.Runs[0].Headline, nil
	}
	slices.SortStableFunc(data.Runs, func(a, b *runData) int { return order(a.State) - order(b.State) })
	slices.SortStableFunc(data.Summary, func(a, b *group) int { return order(a.State) - order(b.State) })
	for _, d := range data.Runs {
		d.draw(compared)
	}
	return page.Execute(w, data)
}

// sumUp sets the suite's title and state, which is that of its worst scenario.
func (p *pageData) sumUp(runs int) {
	p.State = "held"
	for _, g := range p.Summary {
		if order(g.State) < order(p.State) {
			p.State = g.State
		}
	}
	count := 0
	for _, g := range p.Summary {
		if g.State == p.State {
			count++
		}
		if len(g.Failed) == 1 {
			g.Seeds = fmt.Sprint("with seed ", g.Failed[0])
		} else if len(g.Failed) == g.Of {
			g.Seeds = "with all seeds"
		} else if len(g.Failed) > 0 {
			g.Seeds = "with seeds " + layout.Numbers(g.Failed)
		}
	}
	what := map[string]string{"held": "held", "failed": "failed", "undecided": "were not decided", "worse": "became worse"}[p.State]
	p.Title = fmt.Sprintf("%d of %s %s, in %s", count, layout.Count(len(p.Summary), "scenario"), what, layout.Count(runs, "run"))
}

// add adds a run to its scenario's group.
func (p *pageData) add(d *runData) {
	i := slices.IndexFunc(p.Summary, func(g *group) bool { return g.Name == d.Scenario.Name && g.File == d.Scenario.File })
	if i < 0 {
		i, p.Summary = len(p.Summary), append(p.Summary, &group{Name: d.Scenario.Name, File: d.Scenario.File})
	}
	g := p.Summary[i]
	d.Group, g.runs = g, append(g.runs, d.Report)
	if saturated := d.Saturated(); g.Saturated == "" && len(saturated) > 0 {
		g.Saturated = fmt.Sprintf("seed %d: %s", d.Seed, saturated[0])
	}
	if g.Of++; d.Held() {
		g.Held++
	} else {
		g.Failed = append(g.Failed, d.Seed)
	}
	worse := g.State != "" && order(d.State) < order(g.State)
	if g.ID == "" && (d.State != "held" || len(p.Runs) < maxRuns) || worse {
		g.ID = d.ID
		p.Runs = append(p.Runs, d)
	}
	if g.State == "" || worse {
		g.Seed, g.State, g.Headline, g.Rest, g.Answer = d.Seed, d.State, d.Headline, d.Rest, d.Answer
		if d.State == "worse" {
			g.Headline, g.Rest = d.Rest, ""
		}
	}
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
