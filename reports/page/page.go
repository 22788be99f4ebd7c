package page

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
)

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{
	"style": func() template.CSS { return layout.Style },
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
}).Parse(pageText))

// pageData is the whole page.
type pageData struct {
	Title string
	State string // of all runs together
	// Baseline says what has become worse, if the runs were compared with earlier ones.
	Baseline  []string
	Regressed bool
	// OtherCosts goes before it.
	OtherCosts []string
	// Summary has a line for each scenario, where there are several runs.
	Summary []*group
	Runs    []*runData
}

// group is the runs of a scenario.
type group struct {
	Name, File, State, Headline string
	ID                          string // of the run that is shown in full
	Held, Of                    int
	Failed                      []uint64
	Seeds                       string // describes Failed
	Reason                      string
	// Saturated is the first sentence about saturation in any of the runs.
	Saturated string
}

// runData is a report with its charts and tables.
type runData struct {
	*reports.Report
	ID    string
	State string // held, failed, undecided, or worse: held, but worse than the baseline
	// Headline is the beginning of the first finding, and Rest what follows in it.
	Headline, Rest string
	Findings       []reports.Finding
	More           int // findings that the first screen leaves out
	Causes         []cause
	Details        []string // of the first finding
	Unready        []string // objects at the time of the first finding, if its causes are unknown
	Losses         []string // a sentence for each step whose requests did not all succeed
	Timeline       *timeline
	Trials         []trial
	Objectives     []objective
	Compared       bool // with a baseline
	Start          []part
	Startup        string
	Clients        []row
	Components     []row
	Latencies      []interval
}

// objective is a measure or an expectation.
type objective struct {
	Name, Value, Bound, State, Note string
	// Change is that against the baseline.
	Change string
}

const (
	// maxRuns limits the successful runs that are shown in full.
	maxRuns = 12
	// shownFindings is how many findings the first screen has.
	shownFindings = 3
	// A long chain of causes is cut to this many at its start and its end.
	firstCauses, lastCauses = 3, 6
)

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
	switch len(runs) {
	case 0:
	case 1:
		data.Title, data.Summary = data.Runs[0].Scenario.Name+": "+data.Runs[0].Headline, nil
	default:
		data.sumUp(len(runs))
		data.Runs = slices.DeleteFunc(data.Runs, func(d *runData) bool {
			return !slices.ContainsFunc(data.Summary, func(g *group) bool { return g.ID == d.ID })
		})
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
		if len(g.Failed) == g.Of {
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
		g.State, g.Headline, g.Reason = d.State, d.Headline, d.Reason()
		if d.State == "worse" {
			g.Headline = d.Rest
		}
	}
}

// newRun prepares what the summary of a suite needs.
func newRun(r *reports.Report) *runData {
	d := &runData{Report: r, State: stateOf(r.Verdict())}
	d.Findings = r.Findings()
	switch {
	case len(d.Findings) > 0:
		d.Headline = d.Findings[0].String()
		if len(r.Causes) > 0 {
			d.Headline = revision.ReplaceAllString(d.Headline, "") // It is the last cause.
		}
		d.Headline, d.Rest = headline(d.Headline)
	default:
		d.Headline = fmt.Sprintf("everything held: %s, %s, and all built-in checks", layout.Count(len(r.Expectations), "expectation"), layout.Count(len(r.Measures), "measure"))
		if n := len(r.NotMeasured()); n > 0 {
			d.Headline += fmt.Sprintf("; %d not measured", n)
		}
	}
	if len(d.Findings) > shownFindings {
		d.More = len(d.Findings) - shownFindings
	}
	d.Causes = causes(r.Causes)
	if len(d.Findings) > 0 {
		d.Details = d.Findings[0].Details
		if unready := r.Unready[d.Findings[0].Object]; len(d.Causes) == 0 {
			d.Unready = unready[:min(len(unready), shownFindings)]
		}
	}
	return d
}

// Reason explains the failure in one line, or returns "".
func (d *runData) Reason() string {
	if len(d.Unready) > 0 {
		return d.Unready[0]
	}
	var chain []string
	for i, c := range d.Causes {
		if i < firstCauses || i == len(d.Causes)-1 {
			chain = append(chain, c.Text)
		} else if i == firstCauses {
			chain = append(chain, "…")
		}
	}
	return strings.Join(chain, " → ")
}

// draw adds the charts and tables of a run that is shown in full.
func (d *runData) draw(compared *baseline.Result) {
	r := d.Report
	d.Timeline, d.Trials = newTimeline(r), newTrials(r)
	d.Objectives, d.Compared = d.objectives(compared), compared != nil
	d.Start, d.Startup = starts(r.Starts)
	d.Clients, d.Components = clients(r.Requests), components(r.Costs)
	d.Latencies = intervals(r.Latencies)
	for i := range r.Traffic {
		if t := &r.Traffic[i]; t.Failed+t.Unsent > 0 {
			d.Losses = append(d.Losses, t.String())
		}
	}
}

// longestHeadline is in characters, about two lines.
const longestHeadline = 110

// headline divides a finding into its beginning, which says what is wrong, and the rest.
func headline(text string) (first, rest string) {
	first, rest, _ = strings.Cut(text, "; ")
	for len(first) > longestHeadline {
		i := strings.LastIndex(first, ": ")
		if i < 0 {
			break
		}
		first, rest = first[:i], text[i+2:]
	}
	return first, rest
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

// revision matches what the message of a broken expectation says about its cause.
var revision = regexp.MustCompile(` \(revision \d+ changed [^)]+\)`)

// stateOf is a verdict in a word, which is also a class of the style sheet.
func stateOf(v reports.Verdict) string {
	return map[reports.Verdict]string{reports.Held: "held", reports.Failed: "failed", reports.NotSeen: "undecided"}[v]
}

func (d *runData) objectives(compared *baseline.Result) (all []objective) {
	for i := range d.Measures {
		m := &d.Measures[i]
		o := objective{Name: m.Metric, Bound: m.Bound, State: stateOf(m.Verdict), Change: compared.Change(d.Report, m.Metric)}
		if m.Value == nil {
			o.Note = m.Message
		} else {
			o.Value = fmt.Sprintf("%.4g", *m.Value)
			if _, err := time.ParseDuration(m.Bound[strings.LastIndexByte(m.Bound, ' ')+1:]); err == nil {
				o.Value += " s"
			}
		}
		all = append(all, o)
	}
	for _, n := range d.NotMeasured() {
		all = append(all, objective{Name: n.Subject, State: stateOf(reports.NotSeen), Note: n.Message})
	}
	for i := range d.Expectations {
		e := &d.Expectations[i]
		o := objective{Name: e.Title(), Bound: e.Kind, State: stateOf(e.Verdict), Note: e.Message, Change: compared.Change(d.Report, baseline.ExpectationName(e.ID))}
		if slices.ContainsFunc(d.Findings[:min(len(d.Findings), shownFindings)], func(f reports.Finding) bool { return f.Object == e.ID }) {
			o.Note = "" // It is above.
		}
		if e.At != nil {
			o.Value = "at " + clock(*e.At)
		}
		all = append(all, o)
	}
	slices.SortStableFunc(all, func(a, b objective) int { return order(a.State) - order(b.State) })
	return all
}

func order(state string) int {
	return slices.Index([]string{"failed", "undecided", "worse", "held"}, state)
}
